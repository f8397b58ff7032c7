package httpx

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// farServer takes 100 ms to connect.
type farServer struct {
	mu                    sync.Mutex
	conns                 []net.Conn
	dials, open, requests int
	// header is added to each response.
	header string
	// delay holds up each response.
	delay time.Duration
}

func (s *farServer) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *farServer) dial(context.Context, string, string) (net.Conn, error) {
	time.Sleep(100 * time.Millisecond)
	client, server := net.Pipe()
	s.locked(func() {
		s.conns = append(s.conns, server)
		s.dials++
		s.open++
	})
	go func() {
		defer s.locked(func() { s.open-- })
		for in := bufio.NewReader(server); ; {
			if _, err := http.ReadRequest(in); err != nil {
				return
			}
			s.locked(func() { s.requests++ })
			time.Sleep(s.delay)
			_, _ = io.WriteString(server, "HTTP/1.1 200 OK\r\n"+s.header+"Content-Length: 2\r\n\r\n{}")
		}
	}()
	return client, nil
}

func TestWarmKeepsAConnectionOpenWithoutARequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := new(farServer)
		o := NewOnce(100)
		o.transport.Settings.DialContext = s.dial
		o.transport.Settings.Proxy = nil
		expect := func(when string, took time.Duration, dials, open, requests int) {
			t.Helper()
			begun := time.Now()
			r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://exchange.example/order", nil)
			if _, err := o.Send(r); err != nil || time.Since(begun) != took {
				t.Errorf("%s: want a response after %v, got %v after %v", when, took, err, time.Since(begun))
			}
			synctest.Wait()
			s.locked(func() {
				if s.dials != dials || s.open != open || s.requests != requests {
					t.Errorf("%s: want %d connections, %d open and %d requests, got %d, %d and %d",
						when, dials, open, requests, s.dials, s.open, s.requests)
				}
			})
		}
		for range 12 {
			o.Warm("http://exchange.example")
			time.Sleep(warmEvery)
		}
		expect("after a warm minute", 0, 6, 1, 1)
		o.Warm("http://exchange.example")
		time.Sleep(time.Second)
		expect("after a request", 0, 6, 1, 2)
		s.locked(func() { _ = s.conns[5].Close() })
		synctest.Wait()
		expect("after the server closed it", 100*time.Millisecond, 7, 1, 3)
		time.Sleep(time.Minute)
		o.Warm("http://exchange.example")
		time.Sleep(time.Minute)
		expect("after a cold minute", 100*time.Millisecond, 9, 1, 4)
		time.Sleep(time.Minute)
	})
}

func TestWarmConnectionIsNotReusedAfterItsLastResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &farServer{header: "Connection: close\r\n"}
		o := NewOnce(100)
		o.transport.Settings.DialContext = s.dial
		o.transport.Settings.Proxy = nil
		o.Warm("http://exchange.example")
		time.Sleep(time.Second)
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://exchange.example/order", nil)
		// The transport closes it too, but so late that the next order could take it and get no status.
		if _, err := o.Send(r); err != nil || o.standby.conn != nil {
			t.Errorf("want a response and no connection kept, got %v; kept: %t", err, o.standby.conn != nil)
		}
		time.Sleep(time.Minute)
	})
}
