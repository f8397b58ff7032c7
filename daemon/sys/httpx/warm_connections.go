package httpx

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// standby is a connection that was opened before it was needed. Like one of the transport's, it is
// closed after orderIdleTimeout without a request.
type standby struct {
	mu      sync.Mutex
	conn    *http.ClientConn // nil if there is none, or while a request has it
	expiry  *time.Timer      // closes conn
	renewAt time.Time
}

// Warm opens a connection to the server at a URL, unless one was recently opened or used. It does not
// wait. It sends no request, so it uses up no rate limit. All requests of o must go to that server.
func (o *Once) Warm(server string) {
	u, err := url.Parse(server)
	if err != nil || !o.standby.renew() {
		return
	}
	port := map[string]string{"http": "80", "https": "443"}[u.Scheme]
	// A failure here is harmless: the next request opens its own connection, and reports any error.
	report := func(p *task.PanicError) { fmt.Fprintf(os.Stderr, "%v\n%s", p, p.Stack) }
	task.Go(report, func() {
		ctx, cancel := context.WithTimeout(context.Background(), connectTimeout+HandshakeTimeout)
		defer cancel()
		address := net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
		conn, err := o.transport.current().NewClientConn(ctx, u.Scheme, address)
		if err == nil {
			o.standby.put(conn)
		}
	})
}

// renew reports whether a new connection is due, and then counts it as opened.
func (s *standby) renew() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Now().Before(s.renewAt) {
		return false
	}
	s.renewAt = time.Now().Add(renewAge)
	return true
}

// put keeps conn, and closes the connection that it replaces.
func (s *standby) put(conn *http.ClientConn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn != nil {
		s.expiry.Reset(0)
	}
	s.conn = conn
	s.expiry = time.AfterFunc(orderIdleTimeout, func() { _ = conn.Close() })
}

// take returns the connection if it is still open, or nil. The caller must put it back or close it.
func (s *standby) take() *http.ClientConn {
	s.mu.Lock()
	defer s.mu.Unlock()
	conn := s.conn
	s.conn = nil
	if conn == nil || !s.expiry.Stop() || conn.Err() != nil {
		return nil
	}
	return conn
}

// used notes whether a request has left an open connection, which makes a new one needless.
func (s *standby) used(open bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.renewAt = time.Time{}
	if open {
		s.renewAt = time.Now().Add(renewAge)
	}
}
