package evm

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
)

// fault is what a proxy does with a request.
type fault int

const (
	pass      fault = iota
	loseReply       // the node gets the request, and its response is lost
	cut             // the connection breaks before the node gets the request
	gateway         // the response is 502
	refuse          // the node rejects a transaction for good
)

// proxy stands before a node. It applies a fault to requests with one of the given methods.
type proxy struct {
	*httptest.Server // nil if another server uses the proxy
	t                *testing.T
	node             string
	mu               sync.Mutex
	fault            fault
	methods          []string
	seen             map[string]int
	// hooks are called once, by the method of a request. The node has answered then, but the caller
	// has no response yet.
	hooks map[string]func()
	// refuseNext, if not 0, is the HTTP status of the next request, which the node does not get.
	refuseNext atomic.Int32
}

// standing returns a proxy for another server.
func standing(t *testing.T, node string) *proxy {
	return &proxy{t: t, node: node, seen: map[string]int{}, hooks: map[string]func(){}}
}

func newProxy(t *testing.T, node string) *proxy {
	p := standing(t, node)
	p.Server = httptest.NewServer(p)
	t.Cleanup(p.Close)
	return p
}

// ServeHTTP implements http.Handler.
func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the caller has closed the connection
	}
	if status := p.refuseNext.Swap(0); status != 0 {
		w.WriteHeader(int(status))
		return
	}
	methods := methodsOf(body)
	f := p.of(methods)
	var status int
	var reply []byte
	if f == pass || f == loseReply {
		response, err := http.Post(p.node, "application/json", bytes.NewReader(body))
		if err != nil {
			p.t.Error(err)
			return
		}
		status = response.StatusCode
		if reply, err = io.ReadAll(response.Body); err != nil {
			p.t.Error(err)
		}
		_ = response.Body.Close()
		p.answered(methods)
	}
	switch f {
	case pass:
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_, _ = w.Write(reply)
	case refuse:
		_, _ = io.WriteString(w, `{"id":1,"error":{"code":-32000,"message":"exceeds the configured cap"}}`)
	case gateway:
		w.WriteHeader(http.StatusBadGateway)
	case loseReply, cut:
		conn, _, err := w.(http.Hijacker).Hijack()
		if err != nil {
			p.t.Error(err)
			return
		}
		_ = conn.Close()
	}
}

// on applies a fault to every request with one of the methods, or to all requests if none is
// named.
func (p *proxy) on(f fault, methods ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fault = f
	p.methods = methods
}

// count returns how many calls of the method came.
func (p *proxy) count(method string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.seen[method]
}

// after sets a hook. It is called once, when the node has answered a request with the method.
func (p *proxy) after(method string, hook func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hooks[method] = hook
}

func (p *proxy) answered(methods []string) {
	p.mu.Lock()
	var due []func()
	for _, m := range methods {
		if hook := p.hooks[m]; hook != nil {
			delete(p.hooks, m)
			due = append(due, hook)
		}
	}
	p.mu.Unlock()
	for _, hook := range due {
		hook()
	}
}

// methodsOf returns the method of a call, or the methods of a batch.
func methodsOf(body []byte) (all []string) {
	type call struct {
		Method string `json:"method"`
	}
	var calls []call
	if json.Unmarshal(body, &calls) != nil {
		calls = make([]call, 1)
		_ = json.Unmarshal(body, &calls[0])
	}
	for _, c := range calls {
		all = append(all, c.Method)
	}
	return all
}

func (p *proxy) of(methods []string) fault {
	p.mu.Lock()
	defer p.mu.Unlock()
	hit := len(p.methods) == 0
	for _, m := range methods {
		p.seen[m]++
		hit = hit || slices.Contains(p.methods, m)
	}
	if hit {
		return p.fault
	}
	return pass
}
