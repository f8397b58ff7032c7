package httpx_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// silenceable is a connection that drops what is written to it once silent is set.
type silenceable struct {
	net.Conn
	silent atomic.Bool
}

func (c *silenceable) Write(b []byte) (int, error) {
	if c.silent.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func TestRequestAfterATimeoutHasANewConnection(t *testing.T) {
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	var last atomic.Pointer[silenceable]
	transport := httpx.NewTransport()
	transport.Settings.TLSClientConfig = server.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
	transport.Settings.TLSClientConfig.NextProtos = nil
	transport.Settings.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := new(net.Dialer).DialContext(ctx, network, address)
		last.Store(&silenceable{Conn: c})
		return last.Load(), err
	}
	get := func(limit time.Duration) error {
		response, err := (&http.Client{Transport: transport, Timeout: limit}).Head(server.URL)
		if err == nil {
			err = response.Body.Close()
		}
		return err
	}
	if err := get(time.Minute); err != nil {
		t.Fatal(err)
	}
	last.Load().silent.Store(true)
	if err := get(50 * time.Millisecond); err == nil {
		t.Fatal("want a timeout on the silent connection")
	}
	if err := get(20 * time.Second); err != nil {
		t.Errorf("want a response on a new connection, got %v", err)
	}
}
