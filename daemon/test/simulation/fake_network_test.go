package simulation

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/fake/streamtest"
)

// certificate is that of every server, and the daemon's only root.
var certificate = func() tls.Certificate {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{
		DNSNames: slices.AppendSeq([]string{
			"a.example", "b.example", "c.example", "d.example", "e.example",
			"strategy.example", "hook.example", storeHost, otherStoreHost, nodeHost,
		}, maps.Keys(streamtest.Hosts)),
		NotAfter: time.Date(2100, time.January, 1, 0, 0, 0, 0, time.UTC),
	}
	der := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: must(x509.ParseCertificate(der))}
}()

// newServer returns the server of all hosts. Like the real ones, it offers HTTP/2.
func (w *world) newServer() *http.Server {
	return &http.Server{
		Handler: w, ErrorLog: log.New(io.Discard, "", 0),
		TLSConfig: &tls.Config{
			Certificates:           []tls.Certificate{certificate},
			CurvePreferences:       []tls.CurveID{tls.X25519},
			SessionTicketsDisabled: true,
		},
	}
}

// dial is the process's httpx.Dial.
//
//nolint:contextcheck // a connection lasts as long as its process
func (p *process) dial(_ context.Context, _, address string) (net.Conn, error) {
	w := p.world
	w.mu.Lock()
	defer w.mu.Unlock()
	if p.dead() || address == w.deadHost+":443" || w.during(outage) && strings.HasPrefix(address, "api."+w.venue) {
		return nil, syscall.ECONNREFUSED
	}
	l := new(link)
	client, toClient := net.Pipe()
	server, toServer := net.Pipe()
	context.AfterFunc(p.life, func() {
		_ = toClient.Close() // closing a pipe never fails
		_ = toServer.Close()
	})
	p.links = append(p.links, l)
	var handshake time.Duration
	if strings.HasPrefix(address, "api."+w.venue) {
		handshake = w.delays.whole(handshakes)
	}
	w.listener.accepted <- l.newEnd(p.life, server, toClient, handshake)
	return mortalConn{l.newEnd(p.life, client, toServer, 0), p}, nil
}

// mortalConn sends nothing once its process is dead. A kill cancels the contexts of a process one
// after another, so the dead daemon could otherwise still announce that its ledger has failed.
type mortalConn struct {
	net.Conn
	process *process
}

func (c mortalConn) Write(packet []byte) (int, error) {
	if c.process.dead() {
		return 0, net.ErrClosed
	}
	return c.Conn.Write(packet)
}

// silence makes the open connections drop all packets for good, as a NAT gateway does that has lost
// its table. New connections work.
func (w *world) silence() {
	w.hindered = time.Now()
	if w.process != nil {
		for _, l := range w.process.links {
			l.silent.Store(true)
		}
	}
}

// link is a connection in memory.
type link struct{ silent atomic.Bool }

// end is one end of a link. Unlike that of a net.Pipe, its Write does not wait for the reader: TLS
// writes under a mutex, and waiting for a mutex stops virtual time.
type end struct {
	net.Conn // the pipe that it reads
	outgoing chan []byte
	open     context.Context
	close    context.CancelFunc
}

// newEnd returns an end that reads from in and writes to out, until life ends. Its first packet
// arrives after delay.
func (l *link) newEnd(life context.Context, in, out net.Conn, delay time.Duration) *end {
	e := &end{Conn: in, outgoing: make(chan []byte, 64)}
	e.open, e.close = context.WithCancel(life)
	send := func(packet []byte) {
		if !l.silent.Load() {
			_, _ = out.Write(packet) // it is lost if the other end is closed
		}
	}
	go func() {
		time.Sleep(delay)
		for e.open.Err() == nil || len(e.outgoing) > 0 {
			select {
			case packet := <-e.outgoing:
				send(packet)
			case <-e.open.Done():
			}
		}
		if !l.silent.Load() {
			_ = out.Close()
		}
	}()
	return e
}

func (e *end) Write(packet []byte) (int, error) {
	if e.open.Err() != nil {
		return 0, net.ErrClosed
	}
	select {
	case e.outgoing <- bytes.Clone(packet):
		return len(packet), nil
	case <-e.open.Done():
		return 0, net.ErrClosed
	}
}

func (e *end) Close() error {
	e.close()
	return e.Conn.Close()
}

// listener is a net.Listener in memory.
type listener struct {
	accepted chan net.Conn
	open     context.Context
	close    context.CancelFunc
}

func newListener() *listener {
	l := &listener{accepted: make(chan net.Conn, 64)}
	l.open, l.close = context.WithCancel(context.Background())
	return l
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.accepted:
		return conn, nil
	case <-l.open.Done():
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.close()
	return nil
}

func (*listener) Addr() net.Addr { return &net.TCPAddr{} }
