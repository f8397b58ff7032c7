package httpx

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/go-logr/logr"
)

// listenPause is the time between two attempts to bind an address.
const listenPause = time.Second

// Bind opens the port of each Listener. Only a simulation replaces it, as it does Dial.
var Bind = new(net.ListenConfig).Listen

// Listener is a TCP listener whose address may be unavailable at first. Accept then keeps trying to
// bind it. Another process that occupies a port therefore cannot keep the daemon from running.
type Listener struct {
	address string
	log     logr.Logger
	closed  chan struct{}

	mu    sync.Mutex
	bound net.Listener // nil until the address is bound
	err   error
}

// Listen binds the address, or else the first of the fallbacks that is free. If it can bind none, it
// logs the error. It fails only for a malformed address.
func Listen(address string, log logr.Logger, fallbacks ...string) (*Listener, error) {
	_, port, err := net.SplitHostPort(address)
	if err == nil {
		_, err = net.DefaultResolver.LookupPort(context.Background(), "tcp", port)
	}
	if err != nil {
		return nil, err
	}
	l := &Listener{address: address, log: log, closed: make(chan struct{})}
	l.bound, l.err = Bind(context.Background(), "tcp", address)
	for i := 0; l.err != nil && i < len(fallbacks); i++ {
		l.bound, l.err = Bind(context.Background(), "tcp", fallbacks[i])
	}
	if l.err != nil {
		log.Error(l.err,
			"can't listen: the daemon runs without this address, and keeps trying; is another taud listening there?")
	}
	return l, nil
}

// Err returns why the address is not bound, or nil.
func (l *Listener) Err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.err
}

// Accept waits until the address is bound, and then for the next connection.
func (l *Listener) Accept() (net.Conn, error) {
	for {
		if bound := l.bind(); bound != nil {
			return bound.Accept()
		}
		select {
		case <-l.closed:
			return nil, net.ErrClosed
		case <-time.After(listenPause):
		}
	}
}

// bind returns the underlying listener, or nil if the address is still unavailable.
func (l *Listener) bind() net.Listener {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.bound == nil && !errors.Is(l.err, net.ErrClosed) {
		l.bound, l.err = Bind(context.Background(), "tcp", l.address)
		if l.err == nil {
			l.log.Info("listening", "address", l.bound.Addr().String())
		}
	}
	return l.bound
}

// Close frees the address, or ends the attempts to bind it. Further calls do nothing.
func (l *Listener) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if errors.Is(l.err, net.ErrClosed) {
		return nil
	}
	l.err = net.ErrClosed
	close(l.closed)
	if l.bound == nil {
		return nil
	}
	return l.bound.Close()
}

// Addr returns the bound address, or the requested one until then.
func (l *Listener) Addr() net.Addr {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.bound == nil {
		return requested(l.address)
	}
	return l.bound.Addr()
}

// requested is an address that is not bound yet.
type requested string

func (requested) Network() string  { return "tcp" }
func (r requested) String() string { return string(r) }
