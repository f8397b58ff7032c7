package httpx

import (
	"context"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// maxConnections is the size of each of a server's two pools. A connection takes about 20 KiB.
const maxConnections = 128

// While a pool is full, a server accepts crowdedRate connections a second, and the others wait in the
// kernel's backlog. A connection then has about 100 ms to show its token. Without this limit, clients
// that reconnect at once would displace each other as fast as the CPU allows.
const (
	crowdedRate  = 1000
	crowdedBurst = 16
)

// connLimit limits the open connections of a server. A full pool closes its oldest connection to
// admit a new one, so that idle connections can't lock clients out. Authenticated connections have
// their own pool. A flood can still close a connection whose headers arrive late.
type connLimit struct {
	crowded *rate.Limiter

	mu                 sync.Mutex
	strangers, trusted pool
}

func newConnLimit() *connLimit {
	return &connLimit{crowded: rate.NewLimiter(crowdedRate, crowdedBurst)}
}

// pool holds connections, the oldest first.
type pool []*connection

// connection is a context value at connectionKey.
type connection struct {
	net.Conn
	limit *connLimit
	// cancel ends the request in flight. The server does not notice a closed connection while a body
	// is unread, so the delayed handlers of a flood would otherwise pile up.
	cancel context.CancelFunc
}

type connectionKey struct{}

func (p *pool) add(c *connection) {
	if len(*p) == maxConnections {
		oldest := (*p)[0]
		_ = oldest.Close() // It may be closed already.
		oldest.cancel()
		*p = slices.Delete(*p, 0, 1)
	}
	*p = append(*p, c)
}

func (l *connLimit) hasFullPool() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return max(len(l.strangers), len(l.trusted)) == maxConnections
}

// accept is the server's http.Server.ConnContext. The server accepts nothing until it returns.
func (l *connLimit) accept(ctx context.Context, conn net.Conn) context.Context {
	if l.hasFullPool() {
		time.Sleep(l.crowded.Reserve().Delay())
	}
	ctx, cancel := context.WithCancel(ctx)
	c := &connection{conn, l, cancel}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.strangers.add(c)
	return context.WithValue(ctx, connectionKey{}, c)
}

// changed is the server's http.Server.ConnState.
func (l *connLimit) changed(conn net.Conn, state http.ConnState) {
	if state != http.StateClosed && state != http.StateHijacked {
		return
	}
	if c := l.remove(conn); c != nil {
		c.cancel()
	}
}

// remove takes a connection out of its pool. It returns nil if the connection is in none.
func (l *connLimit) remove(conn net.Conn) *connection {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range []*pool{&l.strangers, &l.trusted} {
		if i := slices.IndexFunc(*p, func(c *connection) bool { return c.Conn == conn }); i >= 0 {
			c := (*p)[i]
			*p = slices.Delete(*p, i, i+1)
			return c
		}
	}
	return nil
}

// Trust notes that r is authenticated. Its connection becomes the newest of the trusted ones, and is
// never closed to admit a stranger's.
func Trust(r *http.Request) {
	unpin := Pin(r)
	unpin()
}

// Pin keeps the connection of an authenticated request from being closed to admit any other. The
// handler must limit how many requests it pins, and call unpin, after which the connection is trusted.
func Pin(r *http.Request) (unpin func()) {
	c, ok := r.Context().Value(connectionKey{}).(*connection)
	if !ok || c.limit.remove(c.Conn) == nil {
		return func() {}
	}
	return func() {
		c.limit.mu.Lock()
		defer c.limit.mu.Unlock()
		c.limit.trusted.add(c)
	}
}
