package httpx_test

import (
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

type fakeConn struct {
	net.Conn
	closed bool
}

func (c *fakeConn) Close() error {
	c.closed = true
	return nil
}

func TestFloodClosesOnlyConnectionsOfItsOwnPool(t *testing.T) {
	stranger := func(*http.Request) {}
	pin := func(r *http.Request) { httpx.Pin(r) }
	for name, c := range map[string]struct {
		first, flood func(*http.Request)
		count        int
		closed       bool
		took         time.Duration
	}{
		"a pool with room":        {stranger, stranger, 127, false, 0},
		"a full pool":             {stranger, stranger, 128, true, 0},
		"trusted among strangers": {httpx.Trust, stranger, 1144, false, time.Second},
		"trusted among trusted":   {httpx.Trust, httpx.Trust, 128, true, 0},
		"pinned among trusted":    {pin, httpx.Trust, 1144, false, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := httpx.NewServer(nil, logr.Discard())
			connect := func(conn net.Conn) *http.Request {
				return httptest.NewRequestWithContext(server.ConnContext(t.Context(), conn), http.MethodPost, "/", nil)
			}
			began := time.Now()
			conn := &fakeConn{}
			request := connect(conn)
			c.first(request)
			for range c.count {
				c.flood(connect(&fakeConn{}))
			}
			if cancelled := request.Context().Err() != nil; conn.closed != c.closed || cancelled != c.closed {
				t.Errorf("%s: want closed and cancelled to be %v, got %v and %v",
					name, c.closed, conn.closed, cancelled)
			}
			if took := time.Since(began).Round(time.Millisecond); took != c.took {
				t.Errorf("%s: want the flood to take %v, got %v", name, c.took, took)
			}
		})
	}
}

func TestConnectionKeepsItsPlaceUntilItEnds(t *testing.T) {
	for state, wantDisplaced := range map[http.ConnState]bool{
		http.StateActive: true, http.StateIdle: true, http.StateClosed: false, http.StateHijacked: false,
	} {
		server := httpx.NewServer(nil, logr.Discard())
		oldest := &fakeConn{}
		server.ConnContext(t.Context(), oldest)
		for range 128 {
			conn := &fakeConn{}
			server.ConnContext(t.Context(), conn)
			server.ConnState(conn, state)
		}
		if oldest.closed != wantDisplaced {
			t.Errorf("after 128 connections that are %v: want the oldest closed to be %t", state, wantDisplaced)
		}
	}
}
