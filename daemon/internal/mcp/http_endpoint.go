package mcp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/go-logr/logr"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"golang.org/x/time/rate"

	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file serves the tools over HTTP, in the process that trades. The client has the token, but may
// be hostile, so these limits bound the CPU time and the memory that it can use.

const (
	maxMessage        = 32 << 10 // bytes
	requestsPerSecond = 5
	requestBurst      = 30
	// maxCalls tools run at once. A further call waits for at most callWait, because a proposal must
	// not arrive long after it was made.
	maxCalls = 4
	callWait = 7 * time.Second
	// callTime bounds a call, and responseTime its whole request. MCP clients commonly wait for 60 s.
	callTime     = 50 * time.Second
	responseTime = callTime + 5*time.Second
	// refusalDelay slows down a client that is over the rate, and retries at once.
	refusalDelay = time.Second
)

// The reasons for which a request is refused.
const (
	refusedRate    = "rate"
	refusedBusy    = "busy"
	refusedSize    = "size"
	refusedInvalid = "invalid"
	refusedOrigin  = "origin"
	refusedPanic   = "panic"
)

// RefusalReasons returns the values that NewEndpoint passes to refused.
func RefusalReasons() []string {
	return []string{refusedRate, refusedBusy, refusedSize, refusedInvalid, refusedOrigin, refusedPanic}
}

// processExchanges is shared by all endpoints, because the agents of a process share an IP address.
var processExchanges = newExchangeLimit()

// quota limits one class of requests.
type quota struct {
	requests *rate.Limiter
	calls    chan struct{} // holds a value for each running tool
}

func newQuota() *quota {
	return &quota{rate.NewLimiter(requestsPerSecond, requestBurst), make(chan struct{}, maxCalls)}
}

// beginCall reports whether a tool may run. If so, the caller must call endCall.
func (q *quota) beginCall(ctx context.Context) bool {
	select {
	case q.calls <- struct{}{}: // even if ctx is done, because a flat's sender need not wait for the result
		return true
	default:
	}
	select {
	case q.calls <- struct{}{}:
		return true
	case <-time.After(callWait):
	case <-ctx.Done():
	}
	return false
}

func (q *quota) endCall() { <-q.calls }

type endpoint struct {
	// transport is built at the first request, so that an agent without a model does not pay for it.
	transport func() http.Handler
	// Proposals of flat have their own quota, so that no other calls can delay a sale.
	flats, others *quota
	refused       func(reason string)
	log           logr.Logger
	panicLog      rate.Sometimes
}

// NewEndpoint returns a handler that serves the tools over Streamable HTTP, without sessions. The
// caller must authenticate each request. refused is called for each request that a limit refuses.
func NewEndpoint(o Options, refused func(reason string), log logr.Logger) http.Handler {
	e := &endpoint{
		flats: newQuota(), others: newQuota(), refused: refused,
		log: log, panicLog: rate.Sometimes{Interval: time.Minute},
	}
	e.transport = sync.OnceValue(func() http.Handler {
		server := newServer(o, processExchanges)
		server.AddReceivingMiddleware(e.recoverPanics, e.limitCalls)
		// A page that rebinds its name has no token. The SDK's check of Host would only refuse the
		// clients behind a service mesh or a local proxy, which connect from a loopback address.
		return sdk.NewStreamableHTTPHandler(func(*http.Request) *sdk.Server { return server },
			&sdk.StreamableHTTPOptions{Stateless: true, JSONResponse: true, DisableLocalhostProtection: true})
	})
	return e
}

// ServeHTTP passes a request to the SDK if it is within the limits.
func (e *endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	refuse := func(reason string, code int, why string) {
		e.refused(reason)
		http.Error(w, "nothing was done, because "+why, code)
	}
	body, err := readMessage(w, r)
	q := e.others
	if proposesFlat(body) {
		q = e.flats
	}
	switch {
	case !q.requests.Allow(): // No request is queued, so that a flood ends when its sender stops.
		httpx.Delay(r, refusalDelay)
		w.Header().Set("Retry-After", "1")
		refuse(refusedRate, http.StatusTooManyRequests,
			fmt.Sprintf("there were more than %d requests a second", requestsPerSecond))
	case r.Header["Origin"] != nil:
		refuse(refusedOrigin, http.StatusForbidden, "the request has an Origin header, and web pages are not served")
	case r.Method != http.MethodPost: // Clients ask for a stream with GET, so this is not counted.
		w.Header().Set("Allow", http.MethodPost)
		http.Error(w, "expected a POST of the transport Streamable HTTP", http.StatusMethodNotAllowed)
	case errors.As(err, new(*http.MaxBytesError)):
		refuse(refusedSize, http.StatusRequestEntityTooLarge, fmt.Sprintf("the body exceeds %d bytes", maxMessage))
	case err != nil || !isOneMessage(body):
		refuse(refusedInvalid, http.StatusBadRequest,
			fmt.Sprintf("the body must be one JSON object with at most %d levels, and no batch", maxDepth))
	default:
		e.forward(w, r, body, q)
	}
}

// admission is what limitCalls must know of an HTTP request. It is a context value at admissionKey.
type admission struct {
	quota *quota
	// onEnd calls f when the client has left or the inbox closes, as context.AfterFunc does.
	onEnd func(f func()) (stop func() bool)
}

type admissionKey struct{}

// forward lets the SDK respond. The end of the request's context cancels only the tool, which then
// reports what it has done. The SDK itself would leave the tool running, and send an empty response.
func (e *endpoint) forward(w http.ResponseWriter, r *http.Request, body []byte, q *quota) {
	defer httpx.Pin(r)()
	// The server's own deadline is shorter than the wait of propose. Only a closed connection fails.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(responseTime))
	request := r.Context()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(request), responseTime)
	defer cancel()
	onEnd := func(f func()) func() bool { return context.AfterFunc(request, f) }
	inner := r.WithContext(context.WithValue(ctx, admissionKey{}, admission{q, onEnd}))
	inner.Body = io.NopCloser(bytes.NewReader(body))
	e.transport().ServeHTTP(w, inner)
}

// limitCalls bounds how many tools run at once, and for how long.
func (e *endpoint) limitCalls(next sdk.MethodHandler) sdk.MethodHandler {
	return func(ctx context.Context, method string, r sdk.Request) (sdk.Result, error) {
		if method != "tools/call" {
			return next(ctx, method, r)
		}
		admitted, _ := ctx.Value(admissionKey{}).(admission) // forward has set it
		ctx, cancel := context.WithTimeout(ctx, callTime)
		defer cancel()
		defer admitted.onEnd(cancel)()
		if !admitted.quota.beginCall(ctx) {
			e.refused(refusedBusy)
			return nil, fmt.Errorf("nothing was done, because %d other calls are running. Try again shortly", maxCalls)
		}
		defer admitted.quota.endCall()
		return next(ctx, method, r)
	}
}

// recoverPanics turns a panic into an error. The SDK runs each call on a goroutine of its own, where a
// panic would end the daemon.
func (e *endpoint) recoverPanics(next sdk.MethodHandler) sdk.MethodHandler {
	return func(ctx context.Context, method string, r sdk.Request) (result sdk.Result, err error) {
		p := task.Catch(func() { result, err = next(ctx, method, r) })
		if p == nil {
			return result, err
		}
		e.refused(refusedPanic)
		e.panicLog.Do(func() { e.log.Error(p, "an MCP call panicked; please report this", "stack", p.Stack) })
		return nil, errors.New("the call failed because of a bug in taud, and its outcome is unknown. Tell the user")
	}
}
