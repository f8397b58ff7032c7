package page

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"net/http"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/report/chart"
)

var (
	//go:embed page.html
	layout string
	//go:embed page.css
	style string
	//go:embed page.js
	script string
	//go:embed control.css
	controlStyle string
	//go:embed control.js
	controlScript string
)

// document is the whole page. It is the same for every agent: what it shows comes as events.
// documentID identifies it, and policy allows its style and script.
var (
	document, policy = assemble(chart.Style(controlStyle+style), chart.Script(controlScript+script))
	documentID       = func() string { sum := sha256.Sum256(document); return hex.EncodeToString(sum[:8]) }()
)

func assemble(style, script string) (page []byte, policy string) {
	text := strings.NewReplacer("{{style}}", style, "{{script}}", script, "{{charts}}", chart.HTML).Replace(layout)
	return []byte(text), chart.Policy(style, script) + "; connect-src 'self'; img-src data:; frame-ancestors 'none'"
}

// Document serves the page.
func (p *Page) Document() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		h := w.Header()
		h.Set("Content-Type", "text/html; charset=utf-8")
		h.Set("Content-Security-Policy", policy)
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cache-Control", "no-store")
		_, _ = w.Write(document)
	})
}

const (
	// alive is the stream's keep-alive interval. The page reconnects after a longer silence.
	alive = 10 * time.Second
	// slowest is the write timeout for one event.
	slowest = 10 * time.Second
)

// Events serves the contents as server-sent events, whenever they have changed. With the query
// "whole" they draw the whole run.
func (p *Page) Events() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		whole := r.URL.Query().Has("whole")
		stream := http.NewResponseController(w)
		_ = stream.SetReadDeadline(time.Time{}) // the stream lasts longer than a request may take to arrive
		w.Header().Set("Content-Type", "text/event-stream")
		w.Header().Set("Cache-Control", "no-store")
		look := time.NewTicker(renewed)
		defer look.Stop()
		var sent []byte
		var at time.Time
		for {
			text, err := p.text(whole)
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
				return
			}
			if !bytes.Equal(text, sent) || time.Since(at) > alive {
				sent = text
				at = time.Now()
				_ = stream.SetWriteDeadline(at.Add(slowest))
				_, err := w.Write(append(append([]byte("data: "), text...), "\n\n"...))
				if err != nil || stream.Flush() != nil {
					return
				}
			}
			select {
			case <-r.Context().Done():
				return
			case <-look.C:
			}
		}
	})
}
