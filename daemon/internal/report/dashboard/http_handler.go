package dashboard

import (
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/report/chart"
)

var (
	//go:embed frame.html
	frame string
	//go:embed page.html
	layout string
	//go:embed page.css
	style string
	//go:embed page.js
	script string
	//go:embed control.js
	controlScript string
	//go:embed shared.js
	sharedScript string
)

// document is a dashboard's static HTML. It is the same for every agent or portfolio, because the
// data arrives as server-sent events.
type document struct {
	text []byte
	// id identifies this version of the HTML. policy is its Content Security Policy.
	id, policy string
}

// agentDocument is assembled when it is first needed, because most commands serve no page.
var agentDocument = sync.OnceValue(func() *document { return assemble(layout, script) })

func assemble(layout, ownScript string) *document {
	css := chart.Style(style)
	js := chart.Script(controlScript + sharedScript + ownScript)
	parts := strings.NewReplacer("{{style}}", css, "{{script}}", js, "{{charts}}", chart.HTML)
	text := []byte(parts.Replace(strings.Replace(frame, "{{page}}", layout, 1)))
	return &document{
		text:   text,
		id:     digest(text),
		policy: chart.Policy(css, js) + "; connect-src 'self'; img-src data:; frame-ancestors 'none'",
	}
}

// Document serves the page.
func (p *Page) Document() http.Handler { return agentDocument() }

// ServeHTTP serves the document.
func (d *document) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	h := w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", d.policy)
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cache-Control", "no-store")
	_, _ = w.Write(d.text)
}

const (
	// renewed is how long contents are cached, and how long a browser waits before it asks again.
	renewed = time.Second
	// maxViews is how many views are rendered in that time.
	maxViews = 16
	// slowest is the time that a client gets to read a response.
	slowest = 10 * time.Second
)

// Events serves the contents as server-sent events. With the query "whole" they draw the whole run.
// The query "zone" names the time zone of their texts, by default UTC.
//
// A response has one event and ends, and the browser reconnects a second later. A browser opens only
// six connections to a host, so six tabs with lasting streams would leave none for the button that
// sells. Unlike a script's timer, the reconnection is not slowed down in a background tab. If the
// browser already has the contents, the event is named "unchanged" and has no data.
func (p *Page) Events() http.Handler { return events(p.text) }

// view is what a client has asked to see.
type view struct {
	whole bool
	zone  string
}

// renderer renders each view at most once a second, for all its clients.
type renderer struct {
	render func(whole bool, now time.Time) ([]byte, error)

	mu     sync.Mutex
	made   map[view][]byte
	madeAt time.Time
}

func (r *renderer) text(whole bool, zone *time.Location) (_ []byte, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.madeAt) >= renewed {
		r.made = map[view][]byte{}
		r.madeAt = time.Now()
	}
	if len(r.made) >= maxViews { // In a pod, clients need no token, so they must not cause work without bounds.
		zone = time.UTC
	}
	v := view{whole, zone.String()}
	if r.made[v] == nil {
		r.made[v], err = r.render(whole, time.Now().In(zone))
	}
	return r.made[v], err
}

func events(render func(whole bool, now time.Time) ([]byte, error)) http.Handler {
	views := &renderer{render: render}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		whole := r.URL.Query().Has("whole")
		text, err := views.text(whole, zoneOf(r))
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(slowest))
		w.Header().Set("Content-Type", "text/event-stream")
		w.Header().Set("Cache-Control", "no-store")
		id := digest(text)
		if r.Header.Get("Last-Event-ID") == id {
			fmt.Fprint(w, "event: unchanged\ndata:\n")
		} else {
			fmt.Fprintf(w, "data: %s\n", text)
		}
		fmt.Fprintf(w, "id: %s\nretry: %d\n\n", id, renewed.Milliseconds())
	})
}

// zoneOf returns the time zone that the query "zone" names, or else UTC.
func zoneOf(r *http.Request) *time.Location {
	zone, err := time.LoadLocation(r.URL.Query().Get("zone"))
	if err != nil {
		return time.UTC
	}
	return zone
}

// digest returns a short name for a version of a text.
func digest(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}
