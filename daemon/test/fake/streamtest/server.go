package streamtest

import (
	"context"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Hosts maps the hosts of the tickers and the streams to their exchanges.
var Hosts = map[string]string{
	"api.kraken.com": "kraken", "ws.kraken.com": "kraken",
	"api.binance.com": "binance", "stream.binance.com": "binance",
	"api.exchange.coinbase.com": "coinbase", "ws-feed.exchange.coinbase.com": "coinbase",
	"www.bitstamp.net": "bitstamp", "ws.bitstamp.net": "bitstamp",
}

// Fault is what is wrong with a Server's streams. Its ticker is not affected.
type Fault struct {
	// Silent streams lose every message.
	Silent bool
	// Frozen streams send heartbeats, but no prices.
	Frozen bool
	// Unsubscribed streams respond to requests, but send neither prices nor heartbeats.
	Unsubscribed bool
	// Crossed streams swap bid and ask.
	Crossed bool
	// Delay is how long each message is on its way.
	Delay time.Duration
	// Status, if set, is the response to a handshake.
	Status int
}

// Server is one market of one exchange. It is safe for concurrent use.
type Server struct {
	// Levels is how many levels of each side Bitstamp sends. Change it before the first request.
	Levels int

	dialect     dialect
	base, quote string

	mu                sync.Mutex
	bid, ask          fixed.Value
	sequence          int64
	fault             Fault
	clients           map[*client]bool
	polls, handshakes int
}

// client is one connection.
type client struct {
	conn     *websocket.Conn
	outgoing chan message
	close    context.CancelFunc
	channels map[string]bool
	bid, ask fixed.Value // as last sent
}

type message struct {
	text string
	due  time.Time
}

// New returns a server. The exchange is a value of Hosts, and the market is one such as ETH/USD.
func New(exchange, market string, bid, ask fixed.Value) *Server {
	base, quote, _ := strings.Cut(market, "/")
	return &Server{
		Levels:  100,
		dialect: dialects[exchange],
		base:    base,
		quote:   quote,
		bid:     bid,
		ask:     ask,
		clients: map[*client]bool{},
	}
}

// Set sets the best bid and ask, and sends them to all subscribers.
func (s *Server) Set(bid, ask fixed.Value) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bid = bid
	s.ask = ask
	s.sequence++
	for c := range s.clients {
		if s.sendsPrices() {
			s.dialect.update(s, c)
		}
	}
}

// SetFault replaces the fault.
func (s *Server) SetFault(f Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fault = f
}

// Send sends a message on every connection.
func (s *Server) Send(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.clients {
		s.send(c, text)
	}
}

// Ping sends a ping frame on every connection, and returns how many responded with a pong.
func (s *Server) Ping(ctx context.Context) (pongs int) {
	s.mu.Lock()
	clients := maps.Clone(s.clients)
	s.mu.Unlock()
	for c := range clients {
		if c.conn.Ping(ctx) == nil {
			pongs++
		}
	}
	return pongs
}

// Drop closes every connection.
func (s *Server) Drop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.clients {
		c.close()
	}
}

// Counts returns the number of requests for the ticker, and for a stream.
func (s *Server) Counts() (polls, handshakes int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.polls, s.handshakes
}

// IsHandshake reports whether a request asks for a WebSocket.
func IsHandshake(r *http.Request) bool {
	return strings.EqualFold(r.Header.Get("Upgrade"), "websocket")
}

// ServeHTTP serves a stream until it is closed, or the ticker.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	if !IsHandshake(r) {
		s.polls++
		text := s.dialect.ticker(s)
		s.mu.Unlock()
		_, _ = io.WriteString(w, text)
		return
	}
	s.handshakes++
	status := s.fault.Status
	s.mu.Unlock()
	if status != 0 {
		w.WriteHeader(status)
		return
	}
	conn, err := websocket.Accept(w, r, nil)
	if err != nil {
		return // Accept has responded
	}
	s.serve(r.Context(), conn)
}

// serve responds to the requests that were already read, and then to those of conn.
func (s *Server) serve(ctx context.Context, conn *websocket.Conn, read ...[]byte) {
	var running sync.WaitGroup
	defer running.Wait()
	defer func() { _ = conn.CloseNow() }()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c := &client{conn: conn, outgoing: make(chan message, 1024), close: cancel, channels: map[string]bool{}}
	s.locked(func() { s.clients[c] = true })
	defer s.locked(func() { delete(s.clients, c) })

	running.Go(func() { c.write(ctx) })
	running.Go(func() {
		for sleep(ctx, time.Second) {
			s.heartbeat(c)
		}
	})
	for _, request := range read {
		s.locked(func() { s.dialect.respond(s, c, request) })
	}
	for {
		_, request, err := conn.Read(ctx)
		if err != nil {
			return
		}
		s.locked(func() { s.dialect.respond(s, c, request) })
	}
}

func (c *client) write(ctx context.Context) {
	defer c.close()
	for {
		select {
		case m := <-c.outgoing:
			if !sleep(ctx, time.Until(m.due)) || c.conn.Write(ctx, websocket.MessageText, []byte(m.text)) != nil {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

func (s *Server) heartbeat(c *client) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.fault.Unsubscribed {
		s.dialect.heartbeat(s, c)
	}
}

func (s *Server) sendsPrices() bool { return !s.fault.Frozen && !s.fault.Unsubscribed }

func (s *Server) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// send queues a message. Like an exchange, it disconnects a client that reads too slowly.
func (s *Server) send(c *client, text string) {
	if s.fault.Silent {
		return
	}
	select {
	case c.outgoing <- message{text, time.Now().Add(s.fault.Delay)}:
	default:
		c.close()
	}
}

// streamed returns the bid and ask as the streams show them.
func (s *Server) streamed() (bid, ask fixed.Value) {
	if s.fault.Crossed {
		return s.ask, s.bid
	}
	return s.bid, s.ask
}

// sleep returns false if ctx ends before d has passed.
func sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
