package httpx

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

// A request waits for up to mountWait for an agent that is starting, as it would in the backlog of
// the agent's own port. It must still have time to be read afterwards.
const (
	mountWait = ReadTime - time.Second
	mountPoll = 20 * time.Millisecond
)

// Mount is one agent's path on a port that several share. It outlives the agent's runs, each of
// which attaches its own handler.
type Mount struct {
	// Listener is the shared port, which the agent must not close.
	Listener *Listener
	// Path is the prefix of the agent's requests, such as "/eth".
	Path string

	attached atomic.Pointer[http.HandlerFunc]
}

// Attach serves the agent's requests with h, which sees them without Path. detach ends that, and
// cancels the contexts of the requests in flight.
func (m *Mount) Attach(h http.Handler) (detach func()) {
	attached, end := context.WithCancel(context.Background())
	onDetach := func(f func()) (stop func() bool) { return context.AfterFunc(attached, f) }
	serve := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		defer onDetach(cancel)()
		inner := r.Clone(ctx)
		inner.URL.Path = "/" + strings.TrimPrefix(strings.TrimPrefix(r.URL.Path, m.Path), "/")
		inner.URL.RawPath = ""
		h.ServeHTTP(w, inner)
	})
	m.attached.Store(&serve)
	return func() {
		m.attached.CompareAndSwap(&serve, nil)
		end()
	}
}

// AtRoot returns a handler for the agent's requests that come without Path.
func (m *Mount) AtRoot() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		named := r.Clone(r.Context())
		named.URL.Path = m.Path + r.URL.Path
		m.ServeHTTP(w, named)
	})
}

// ServeHTTP passes a request to the attached handler, or responds with 503.
func (m *Mount) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	for waited := time.Duration(0); waited < mountWait && r.Context().Err() == nil; waited += mountPoll {
		if h := m.attached.Load(); h != nil {
			h.ServeHTTP(w, r)
			return
		}
		time.Sleep(mountPoll)
	}
	http.Error(w, "this agent is halted or still starting: see taud status", http.StatusServiceUnavailable)
}
