package report_test

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

// TestFloodOfConnectionsIsBoundedAndKeepsNobodyOut: whoever can reach the port may open as many
// connections as they like and leave them open.
func TestFloodOfConnectionsIsBoundedAndKeepsNobodyOut(t *testing.T) {
	s, err := report.Listen(report.Options{Listen: "127.0.0.1:0", Interval: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = s.Serve(t.Context()) }()
	var flood []net.Conn
	for range 1000 {
		c, err := net.Dial("tcp", s.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = c.Close() }()
		_, _ = fmt.Fprint(c, "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n")
		response, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err != nil {
			t.Fatalf("connection %d: expected an response, found %v", len(flood), err)
		}
		_ = response.Body.Close()
		flood = append(flood, c)
	}
	open := 0
	for _, c := range flood {
		// A closed connection ends a read at once. An open one is quiet, and its answer has no body
		// left to read.
		_ = c.SetReadDeadline(time.Now().Add(time.Millisecond))
		if _, err := c.Read(make([]byte, 100)); err != nil && isTimeout(err) {
			open++
		}
	}
	if open > 200 {
		t.Errorf("expected at most 200 open connections of 1000, found %d", open)
	}
}

func isTimeout(err error) bool {
	timeout, ok := errors.AsType[net.Error](err)
	return ok && timeout.Timeout()
}
