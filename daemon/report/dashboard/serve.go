package dashboard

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
	//go:embed money.html
	moneyLayout string
	//go:embed page.css
	style string
	//go:embed page.js
	script string
	//go:embed control.css
	controlStyle string
	//go:embed control.js
	controlScript string
	//go:embed shared.js
	sharedScript string
)

// document is a dashboard's static HTML. It is the same for every agent or account, because the
// data arrives as server-sent events.
type document struct {
	text []byte
	// id identifies this version of the HTML. policy is its Content Security Policy.
	id, policy string
}

var agentDocument = assemble(layout, "", script)

func assemble(layout, ownStyle, ownScript string) *document {
	css := chart.Style(controlStyle + style + ownStyle)
	js := chart.Script(controlScript + sharedScript + ownScript)
	parts := strings.NewReplacer("{{style}}", css, "{{script}}", js, "{{charts}}", chart.HTML, "{{money}}", moneyLayout)
	text := []byte(parts.Replace(layout))
	sum := sha256.Sum256(text)
	return &document{
		text:   text,
		id:     hex.EncodeToString(sum[:8]),
		policy: chart.Policy(css, js) + "; connect-src 'self'; img-src data:; frame-ancestors 'none'",
	}
}

// Document serves the page.
func (p *Page) Document() http.Handler { return agentDocument }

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
	// alive is the stream's keep-alive interval. The page reconnects after a longer silence.
	alive = 10 * time.Second
	// slowest is the write timeout for one event.
	slowest = 10 * time.Second
)

// Events serves the contents as server-sent events, whenever they have changed. With the query
// "whole" they draw the whole run.
func (p *Page) Events() http.Handler { return events(p.text) }

func events(render func(whole bool) ([]byte, error)) http.Handler {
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
			text, err := render(whole)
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
