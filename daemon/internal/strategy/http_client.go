package strategy

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// HTTP calls a strategy service, with one POST per request.
type HTTP struct {
	// Quote adds an excerpt of an invalid response to the error. Only a backtest sets it, because
	// only its user reads that.
	Quote bool

	plotter
	url     string
	token   credential.File
	timeout time.Duration
	client  *http.Client
	asked   bool
	window  int
	// ownPod is true if the service is the agent's own strategy pod.
	ownPod  bool
	failure Failure // of the last request
}

// NewHTTP returns a strategy that is served at a URL. Each request carries the token file's content
// as its Bearer token, unless the file name is empty. A request waits for at most timeout.
func NewHTTP(url string, token credential.File, timeout time.Duration) *HTTP {
	return newHTTP(url, token, timeout, httpx.NewTransport())
}

// NewContainer returns the strategy in the agent's own strategy pod. It uses no proxy, which could
// not reach that pod.
func NewContainer(url string, timeout time.Duration) *HTTP {
	transport := httpx.NewTransport()
	transport.Settings.Proxy = nil
	s := newHTTP(url, "", timeout, transport)
	s.ownPod = true
	return s
}

func newHTTP(address string, token credential.File, timeout time.Duration, transport *httpx.Transport) *HTTP {
	return &HTTP{url: address, token: token, timeout: timeout, client: &http.Client{
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return errors.New("redirects are not followed") },
	}}
}

// WantsHistory reports whether the next request is the first one, or the first after the service
// could not be reached. A service that declares a window always gets the history, because it may
// have been restarted unnoticed between two requests.
func (s *HTTP) WantsHistory() bool { return !s.asked || s.window > 0 }

// StartOver makes the next request carry the whole history.
func (s *HTTP) StartOver() { s.asked = false }

// LastFailure classifies the last request, if that has failed.
func (s *HTTP) LastFailure() Failure { return s.failure }

// Window returns the number of candles that the service's signals depend on, or 0 if it declared none.
func (s *HTTP) Window() int { return s.window }

// Ask returns the service's proposal.
func (s *HTTP) Ask(ctx context.Context, q *Request) core.Proposal {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	s.failure = OtherFailure
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { connected.Store(false) },
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	})
	body := *q
	body.plot = s.unplotted(q)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url, bytes.NewReader(body.Append(nil)))
	if err != nil {
		return missing("the request could not be sent")
	}
	request.Header.Set("Content-Type", "application/json")
	if s.token != "" {
		token, err := s.token.Token(s.url)
		if err != nil {
			return missing("%v", err)
		}
		request.Header.Set("Authorization", "Bearer "+token.Reveal())
	}
	reply, err := s.client.Do(request)
	if err != nil {
		return s.noReply(ctx.Err() != nil, connected.Load())
	}
	defer reply.Body.Close()
	content, err := io.ReadAll(io.LimitReader(reply.Body, MaxResponseBytes+1))
	var r response
	var p conditional
	switch {
	case reply.StatusCode != http.StatusOK:
		err = s.statusError(reply.StatusCode, content)
	case err != nil:
		s.failure = TimedOut
		err = fmt.Errorf("no complete response within %v", s.timeout)
	default:
		p, err = r.parse(content, q.Tick)
	}
	switch {
	case err != nil && s.Quote:
		return missing("%v; it responded %s", err, excerpt(bytes.TrimSpace(content)))
	case err != nil:
		return missing("%v", err)
	case s.Quote:
		p = withResponse(p, content)
	}
	s.asked = true
	s.window = r.Window
	s.plotted(&body, r.Plot)
	return p.resolve(q.Position)
}

// noReply describes a request that got no HTTP response.
func (s *HTTP) noReply(timedOut, connected bool) core.Proposal {
	if timedOut && connected {
		s.failure = TimedOut
		return missing("no response within %v", s.timeout)
	}
	// The service may have crashed, and restart without its state. A deleted pod causes a connect
	// timeout, not a refusal.
	s.asked = false
	if s.ownPod { // A proxy in front of the pod accepts the connection, and then closes it.
		s.failure = NotListening
	}
	return missing("the service could not be reached")
}

// statusError describes a response whose status is not 200. It quotes only the agent's own pod,
// because an editor could otherwise read any service through the agent's status.
func (s *HTTP) statusError(status int, content []byte) error {
	var r response
	if s.ownPod && json.Unmarshal(content, &r) == nil && r.Failed != "" {
		return fmt.Errorf("it failed with %s", excerpt([]byte(r.Failed)))
	}
	return fmt.Errorf("expected status 200, found %d", status)
}

// Close closes idle connections.
func (s *HTTP) Close() error {
	s.client.CloseIdleConnections()
	return nil
}
