package venuetest

import (
	"bytes"
	"cmp"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"sync"
)

// Proxy changes the responses of a fake exchange. It is safe for concurrent use.
type Proxy struct {
	Exchange http.Handler

	mu    sync.Mutex
	edits []*Edit
}

// Edit is a change of the responses to some requests.
type Edit struct {
	// Request is a regular expression for a request's method, URL and body, separated by spaces.
	Request string
	// With replaces what the regular expression Replace matches. Without Replace, the exchange does not
	// get the request, and the response is With under that Status.
	Replace, With string
	Status        int
	// Times is how many requests it affects; 0 for all until Heal.
	Times int
}

// Add applies an edit from now on.
func (p *Proxy) Add(e Edit) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.edits = append(p.edits, &e)
}

// Heal ends all edits.
func (p *Proxy) Heal() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.edits = nil
}

func (p *Proxy) take(request string) *Edit {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, e := range p.edits {
		if regexp.MustCompile(e.Request).MatchString(request) {
			e.Times--
			if e.Times == 0 {
				p.edits = slices.Delete(p.edits, i, i+1)
			}
			return e
		}
	}
	return nil
}

// ServeHTTP implements http.Handler.
func (p *Proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // a truncated body fails its signature
	r.Body = io.NopCloser(bytes.NewReader(body))
	switch e := p.take(r.Method + " " + r.URL.String() + " " + string(body)); {
	case e == nil:
		p.Exchange.ServeHTTP(w, r)
	case e.Replace == "":
		w.WriteHeader(cmp.Or(e.Status, http.StatusOK))
		_, _ = io.WriteString(w, e.With)
	default:
		response := httptest.NewRecorder()
		p.Exchange.ServeHTTP(response, r)
		maps.Copy(w.Header(), response.Header())
		w.WriteHeader(response.Code)
		_, _ = w.Write(regexp.MustCompile(e.Replace).ReplaceAll(response.Body.Bytes(), []byte(e.With)))
	}
}
