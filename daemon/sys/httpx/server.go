package httpx

import (
	"log/slog"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/go-logr/logr"
)

// maxConnections is the maximum number of connections that a server keeps open. Each takes about
// 20 KiB.
const maxConnections = 128

// ConnLimit limits the open connections of a server. It closes the oldest to admit a new one, so
// that a connection flood cannot lock clients out. A short request on a new connection is served
// within milliseconds.
type ConnLimit struct {
	mu   sync.Mutex
	open []net.Conn // oldest first
}

// Changed is the server's http.Server.ConnState.
func (c *ConnLimit) Changed(conn net.Conn, state http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch state {
	case http.StateNew:
		if len(c.open) == maxConnections {
			_ = c.open[0].Close() // the server notices, and reports it as closed
			c.open = slices.Delete(c.open, 0, 1)
		}
		c.open = append(c.open, conn)
	case http.StateClosed, http.StateHijacked:
		c.open = slices.DeleteFunc(c.open, func(each net.Conn) bool { return each == conn })
	case http.StateActive, http.StateIdle:
	}
}

// ReadTime is how long a client may take to send a request to a server of NewServer.
const ReadTime = 5 * time.Second

// NewServer returns a server that bounds the time, the headers and the connections of its clients.
func NewServer(h http.Handler, log logr.Logger) *http.Server {
	return &http.Server{
		Handler:        h,
		ReadTimeout:    ReadTime,
		WriteTimeout:   2 * ReadTime,
		IdleTimeout:    time.Minute,
		MaxHeaderBytes: 8 << 10,
		ConnState:      new(ConnLimit).Changed,
		ErrorLog:       slog.NewLogLogger(logr.ToSlogHandler(log), slog.LevelDebug),
	}
}
