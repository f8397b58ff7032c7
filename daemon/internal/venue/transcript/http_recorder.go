package transcript

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"sync"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// File is a transcript as it is written.
type File struct {
	Market
	// Simulated marks the transcript of a fake, which proves nothing about the exchange.
	Simulated bool   `json:"simulated,omitempty"`
	Calls     []Call `json:"calls"`
}

// Market is what a replay needs of the configuration.
type Market struct {
	Venue  string `json:"venue"`
	Pair   string `json:"pair"`
	Symbol string `json:"market"`
	// US is true for Binance.US.
	US bool `json:"us,omitempty"`
}

// Call is one call of the venue.
type Call struct {
	Step string `json:"step,omitempty"`
	// Client numbers the venue instances from 0. Each starts with empty state, as after a restart.
	Client int `json:"client,omitempty"`
	// Method is empty for a request of a method whose result is not recorded.
	Method string `json:"method,omitempty"`
	// MS is the Unix time in milliseconds at which the call began.
	MS       int64        `json:"ms"`
	Order    *venue.Order `json:"order,omitempty"`
	Requests []Request    `json:"requests,omitempty"`
	// Status, Account and Err are what the client returned.
	Status  *venue.OrderStatus `json:"status,omitempty"`
	Account *core.Account      `json:"account,omitempty"`
	Err     string             `json:"error,omitempty"`
}

// Request is an HTTP request and its response.
type Request struct {
	// Endpoint is the method and the path.
	Endpoint string `json:"endpoint"`
	Params   string `json:"params,omitempty"`
	// Status is 0 if no response arrived.
	Status int             `json:"status"`
	Body   json.RawMessage `json:"body,omitempty"`
	// Malformed is the outline of a body that is not JSON.
	Malformed string `json:"malformed,omitempty"`
	Err       string `json:"error,omitempty"`

	raw credential.Hidden[raw]
}

// raw is a Request's unredacted data. Redaction happens later, outside the venue's call.
type raw struct {
	Scope
	params url.Values
	body   []byte
	signed bool
}

// Scope is what redaction must know of the venue at the time of a request.
type Scope struct {
	// Ours are the exchange's names for the market and its two assets.
	Ours []string
	// Secrets are the credentials, and the account's ID if it is known.
	Secrets []string
}

// Recorder is a venue that can be recorded.
type Recorder interface {
	// Record adds all further calls to t.
	Record(t *Transcript)
}

// Transcript collects calls. It is safe for concurrent use.
type Transcript struct {
	mu     sync.Mutex
	market Market
	step   string
	taps   int
	calls  []Call
	unread *unread // nil if every call is kept
}

// New returns a Transcript that keeps every call in memory.
func New() *Transcript { return new(Transcript) }

// Step names the step of the calls that follow.
func (t *Transcript) Step(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.step = name
}

// WriteFile replaces the file at path with the redacted calls so far. Only its owner can read it.
// WriteFile fails if the calls can't be encoded, or the file can't be written.
func (t *Transcript) WriteFile(path string) error {
	f := t.File()
	return f.write(path)
}

// File returns the redacted calls so far.
func (t *Transcript) File() File {
	t.mu.Lock()
	f := File{Market: t.market, Calls: t.calls}
	t.mu.Unlock()
	f.Calls = redact(f.Calls)
	return f
}

func (f *File) write(path string) error {
	text, err := json.MarshalIndent(f, "", " ")
	if err != nil {
		return err
	}
	return durable.Replace(path, append(text, '\n'))
}

func (t *Transcript) add(c Call) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.unread != nil {
		t.unread.add(t.market, c)
		return
	}
	c.Step = t.step
	t.calls = append(t.calls, c)
}

// Tap connects one venue to a Transcript. A nil Tap records nothing. Like its venue, it is not safe
// for concurrent use.
type Tap struct {
	to     *Transcript
	client int
	clock  venue.Clock
	scope  func() Scope
	call   *Call // in progress
}

// Tap returns the Tap of a venue, which calls scope after each request.
func (t *Transcript) Tap(m Market, clock venue.Clock, scope func() Scope) *Tap {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.market = m
	t.taps++
	return &Tap{to: t, client: t.taps - 1, clock: clock, scope: scope}
}

// begin starts recording a call, unless it is nested in another. The returned function ends it.
func (p *Tap) begin(method string, setResult func(*Call)) func() {
	if p == nil || p.call != nil {
		return func() {}
	}
	p.call = &Call{Client: p.client, Method: method, MS: p.clock.Wall().UnixMilli()}
	return func() {
		setResult(p.call)
		p.to.add(*p.call)
		p.call = nil
	}
}

// Order starts a call about an order. The returned function ends it, and reads the result.
func (p *Tap) Order(method string, o venue.Order, result *venue.OrderStatus) func() {
	return p.begin(method, func(c *Call) {
		status := *result
		status.Fills = append([]core.Fill(nil), status.Fills...)
		c.Order = &o
		c.Status = &status
	})
}

// Account is like Order, for a call of Account.
func (p *Tap) Account(result *core.Account) func() {
	return p.begin("Account", func(c *Call) {
		c.Account = &core.Account{Base: result.Base, Quote: result.Quote, Held: result.Held, Lot: result.Lot}
		c.Err = result.Err
	})
}

// List is like Order, for a call that lists orders.
func (p *Tap) List(method string, result *error) func() {
	return p.begin(method, func(c *Call) {
		if *result != nil {
			c.Err = (*result).Error()
		}
	})
}

// Send sends a request through via, and records it. form is the request's body, if any. It fails as
// [httpx.Once.Send] does, if the response's body is missing or incomplete.
func (p *Tap) Send(via *httpx.Once, r *http.Request, form string) (httpx.Reply, error) {
	if p == nil {
		return via.Send(r)
	}
	defer p.begin("", func(*Call) {})()
	reply, err := via.Send(r)
	params, _ := url.ParseQuery(cmp.Or(form, r.URL.RawQuery)) // we have encoded it
	signature := cmp.Or(r.Header.Get("API-Sign"), params.Get("signature"))
	params.Del("signature")
	scope := p.scope()
	scope.Secrets = append(scope.Secrets, signature)
	request := Request{
		Endpoint: r.Method + " " + apiPath.FindString(r.URL.Path),
		Status:   reply.Status,
		raw:      credential.Hide(raw{Scope: scope, params: params, body: reply.Body, signed: signature != ""}),
	}
	if err != nil {
		request.Err = err.Error()
	}
	p.call.Requests = append(p.call.Requests, request)
	return reply, err
}
