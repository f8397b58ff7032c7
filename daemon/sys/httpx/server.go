package httpx

import (
	"log/slog"
	"net/http"
	"time"

	"github.com/go-logr/logr"
)

// ReadTime is how long a client may take to send a request to a server of NewServer.
const ReadTime = 5 * time.Second

// NewServer returns a server that bounds the time, the headers and the connections of its clients.
func NewServer(h http.Handler, log logr.Logger) *http.Server {
	limit := newConnLimit()
	return &http.Server{
		Handler:        h,
		ReadTimeout:    ReadTime,
		WriteTimeout:   2 * ReadTime,
		IdleTimeout:    time.Minute,
		MaxHeaderBytes: 8 << 10,
		ConnState:      limit.changed,
		ConnContext:    limit.accept,
		ErrorLog:       slog.NewLogLogger(logr.ToSlogHandler(log), slog.LevelDebug),
	}
}

// Delay waits for d, or until the request is cancelled.
func Delay(r *http.Request, d time.Duration) {
	select {
	case <-time.After(d):
	case <-r.Context().Done():
	}
}
