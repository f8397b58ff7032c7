package stream

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// MaxLag is the maximum age of a live feed's latest price or heartbeat. Heartbeats come once a
// second.
const MaxLag = 3 * time.Second

// These are timeouts, in seconds without a usable price. Heartbeats alone can't distinguish a
// broken feed from a quiet market.
const (
	renewAfter    = 8  // the subscription is renewed, where that brings a snapshot
	distrustAfter = 10 // heartbeats no longer date the price
	closeAfter    = 30 // the connection is closed
)

var errNoPrice = fmt.Errorf("no usable price for %d s", closeAfter)

// Client is the remote.Listener for one market of one exchange.
type Client struct {
	// OnBid, if set, is called after each change of the bid. Set it before Listen.
	OnBid func()

	name, url   string
	base, quote string
	protocol    func(base, quote string) protocol
	http        *http.Client
}

// New returns a client. The exchange is a name in lower case, and the market is such as ETH/USD.
func New(name, exchange, url, market string) (*Client, error) {
	p, ok := protocols[exchange]
	if !ok {
		return nil, fmt.Errorf("exchange %s has no stream", exchange)
	}
	base, quote, _ := strings.Cut(market, "/")
	return &Client{name: name, url: url, base: base, quote: quote, protocol: p, http: httpx.NewClient()}, nil
}

// Name implements remote.Listener.
func (c *Client) Name() string { return c.name }

// Backoff returns the pauses between connections. They grow fast, and a short-lived connection does
// not reset them, because Kraken bans an address for about 150 attempts in ten minutes.
func (c *Client) Backoff() remote.Backoff {
	spread := c.protocol(c.base, c.quote).spread
	return remote.Backoff{First: spread / 2, Jitter: 1, Growth: 5, Longest: 5 * time.Minute, Stable: time.Minute}
}

// Listen implements remote.Listener. A quote's Published and Server are the exchange's time.
func (c *Client) Listen(ctx context.Context, onQuote func(guard.Quote, *remote.Failure)) *remote.Failure {
	p := c.protocol(c.base, c.quote)
	socket, failure := remote.Dial(ctx, c.http, c.url, p.maxBytes)
	if failure != nil {
		return failure
	}
	var writer task.Group
	defer writer.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var quiet atomic.Int64 // seconds without a usable price
	writer.Go(func() {
		defer socket.Close()
		cancel(p.write(ctx, socket, &quiet))
	})

	var top top
	var lastBid fixed.Value
	for {
		data, failure := socket.Read() //nolint:contextcheck // the writer closes the socket when ctx ends
		if errors.Is(context.Cause(ctx), errNoPrice) {
			return remote.Failed(remote.Deadline, errNoPrice)
		}
		if failure != nil {
			return failure
		}
		m, failure := p.parse(data)
		if failure != nil {
			onQuote(guard.Quote{}, failure)
			return failure
		}
		if m.reconnect {
			return &remote.Failure{
				Code:    remote.Connect,
				Detail:  "the exchange requested a new connection",
				Passing: true,
			}
		}
		if top.apply(m) {
			quiet.Store(0)
		}
		heartbeat := m.timeMS != 0 && quiet.Load() < distrustAfter
		news := m.hasPrice || heartbeat
		if !news || !top.known() {
			continue
		}
		q := top.quote()
		onQuote(q, top.failure)
		if q.Price != 0 && q.Price != lastBid && c.OnBid != nil {
			c.OnBid()
		}
		lastBid = q.Price
	}
}

// write sends the subscriptions and pings, and increments quiet, the seconds without a usable
// price. It returns why the connection must end.
func (p *protocol) write(ctx context.Context, socket *remote.Socket, quiet *atomic.Int64) error {
	send := func(messages ...string) {
		ctx, cancel := context.WithTimeout(ctx, MaxLag)
		defer cancel()
		socket.Write(ctx, messages...)
	}
	send(p.subscribe)
	seconds := time.NewTicker(time.Second)
	defer seconds.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-seconds.C:
		}
		n := quiet.Add(1)
		if n >= closeAfter {
			return errNoPrice
		}
		if p.ping != "" {
			send(p.ping)
		}
		if n == renewAfter && p.unsubscribe != "" {
			send(p.unsubscribe, p.subscribe)
		}
	}
}

// top is the top of the book, as one connection has reported it.
type top struct {
	bid, ask fixed.Value
	failure  *remote.Failure // why the last price is unusable
	timeMS   int64           // the exchange's latest time
	sequence int64           // the highest so far
}

// apply takes in a message, and reports whether it had a usable price.
func (t *top) apply(m message) bool {
	t.timeMS = max(t.timeMS, m.timeMS)
	if !m.hasPrice {
		return false
	}
	t.bid = m.bid
	t.ask = m.ask
	t.failure = t.check(m)
	t.sequence = max(t.sequence, m.sequence)
	return t.failure == nil
}

func (t *top) check(m message) *remote.Failure {
	switch {
	case m.bid <= 0 || m.ask <= 0:
		return &remote.Failure{Code: remote.Price, Detail: "a side of the book is empty"}
	case m.ask < m.bid:
		return &remote.Failure{Code: remote.Price, Detail: "the book is crossed"}
	case m.sequence != 0 && m.sequence < t.sequence:
		return errOutOfOrder
	case m.timeMS != 0 && t.timeMS-m.timeMS > MaxLag.Milliseconds():
		return &remote.Failure{Code: remote.Time, Detail: "the prices lag behind the heartbeats"}
	}
	return nil
}

// known reports whether there is something to report: a dated price, or a failure.
func (t *top) known() bool { return t.failure != nil || t.bid != 0 && t.timeMS != 0 }

func (t *top) quote() guard.Quote {
	if t.failure != nil {
		return guard.Quote{}
	}
	server := t.timeMS / 1000 * 1000 // a guard.Clock has whole seconds
	return guard.Quote{Price: t.bid, Ask: t.ask, Published: t.timeMS, Server: server, Streamed: true}
}
