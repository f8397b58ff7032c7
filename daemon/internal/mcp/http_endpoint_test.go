package mcp_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/mcp"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

const (
	ping   = `{"jsonrpc": "2.0", "id": 1, "method": "ping"}`
	newest = "2026-07-28"
	listen = `{"jsonrpc": "2.0", "id": 1, "method": "subscriptions/listen", "params": {
		"notifications": {"toolsListChanged": true, "resourceSubscriptions": ["a:b"]},
		"_meta": {"io.modelcontextprotocol/protocolVersion": "2026-07-28",
			"io.modelcontextprotocol/clientCapabilities": {}}}}`
)

var (
	statusCall = toolCall("get_status", `{}`)
	flatCall   = toolCall("propose", `{"want": "flat"}`)
	longCall   = toolCall("propose", `{"want": "long", "id": "a", "why": "flat", "amount": "50", "stop": 1}`)
)

func toolCall(name, arguments string) string {
	return fmt.Sprintf(`{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": %q, "arguments": %s}}`,
		name, arguments)
}

// served is the endpoint of an agent that accepts each proposal, and never decides one.
type served struct {
	http.Handler
	link   mcp.Local
	report v1alpha1.Report

	mu      sync.Mutex
	refused []string
}

func serve(o mcp.Options) *served {
	s := &served{report: v1alpha1.Report{Tick: 1}}
	s.link = mcp.Local{
		Status: func() report.Status { return report.Status{Market: "ETH/USD", Report: &s.report} },
		History: func(history.Query) *history.Response {
			return &history.Response{
				Agent: history.Agent{Market: "ETH/USD", IntervalMillis: 1000, Inbox: true},
				Ticks: []history.Tick{{Tick: 1, Price: 1}},
			}
		},
		Trades: func() *trades.List { return &trades.List{} },
		Push:   func([]byte) (int, strategy.Reply) { return http.StatusAccepted, strategy.Reply{Tick: 2} },
	}
	o.Find = s.link.Find
	s.Handler = mcp.NewEndpoint(o, func(reason string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.refused = append(s.refused, reason)
	}, logr.Discard())
	return s
}

// recorder has a write deadline, as a connection has.
type recorder struct {
	*httptest.ResponseRecorder
	deadline time.Time
}

func (r *recorder) SetWriteDeadline(at time.Time) error {
	r.deadline = at
	return nil
}

// post returns the code, the duration and the body of the response. header has names and values.
func (s *served) post(ctx context.Context, body string, header ...string) string {
	r := httptest.NewRequestWithContext(ctx, http.MethodPost, "/mcp", strings.NewReader(body))
	r.ContentLength = -1
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", "application/json, text/event-stream")
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	began := time.Now()
	w := &recorder{httptest.NewRecorder(), began.Add(10 * time.Second)}
	s.ServeHTTP(w, r)
	if time.Now().After(w.deadline) {
		return "timed out"
	}
	return fmt.Sprintf("%d after %v: %s", w.Code, time.Since(began), w.Body)
}

func (s *served) expectRefused(t *testing.T, want string) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if got := strings.Join(s.refused, " "); got != want {
		t.Errorf("want the refusals %q, got %q", want, got)
	}
}

func expectIn(t *testing.T, got string, want ...string) {
	t.Helper()
	for _, text := range want {
		if !strings.Contains(got, text) {
			t.Errorf("want %s, got %s", text, got)
		}
	}
}

func TestEndpointServesOnlyOneSmallMessage(t *testing.T) {
	nested := func(n int) string { return toolCall("get_status", strings.Repeat("[", n)+strings.Repeat("]", n)) }
	for name, c := range map[string]struct {
		body, want, refused string
		header              []string
	}{
		"32 KiB":       {fmt.Sprintf("%32768s", ping), "200", "", nil},
		"a byte more":  {fmt.Sprintf("%32769s", ping), "413", "size", nil},
		"a batch":      {" [" + ping + "]", "400", "invalid", nil},
		"two messages": {ping + ping, "400", "invalid", nil},
		"32 levels":    {nested(30), "200", "", nil},
		"33 levels":    {nested(31), "400", "invalid", nil},
		"a web page":   {ping, "403", "origin", []string{"Origin", "null"}},
		"a subscription": {
			listen, "200", "", []string{"Mcp-Protocol-Version", newest, "Mcp-Method", "subscriptions/listen"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := serve(mcp.Options{})
				expectIn(t, s.post(t.Context(), c.body, c.header...), c.want+" after 0s")
				s.expectRefused(t, c.refused)
			})
		})
	}
}

func TestEndpointLimitsTheRateOfFlatsAndOfOtherRequestsSeparately(t *testing.T) {
	for flood, other := range map[string]string{longCall: flatCall, flatCall: ping} {
		synctest.Test(t, func(t *testing.T) {
			s := serve(mcp.Options{})
			for _, allowed := range []int{30, 5} {
				for range allowed {
					expectIn(t, s.post(t.Context(), flood), "200 after 0s")
				}
				expectIn(t, s.post(t.Context(), other), "200 after 0s")
				expectIn(t, s.post(t.Context(), flood), "429 after 1s")
			}
			s.expectRefused(t, "rate rate")
		})
	}
}

func TestEndpointRunsFourCallsAtOnceAndStillTakesAFlat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := serve(mcp.DefaultOptions(""))
		for range 4 {
			go func() { expectIn(t, s.post(t.Context(), longCall), "200 after 20s", `"outcome":"pending"`) }()
		}
		synctest.Wait()
		expectIn(t, s.post(t.Context(), ping), "200 after 0s")
		expectIn(t, s.post(t.Context(), statusCall), "after 7s", "4 other calls are running")
		expectIn(t, s.post(t.Context(), flatCall), "200 after 20s", `"outcome":"pending"`)
		expectIn(t, s.post(t.Context(), statusCall), "200 after 0s", `"market":"ETH/USD"`)
		s.expectRefused(t, "busy")
	})
}

func TestEndpointEndsAWaitingCallWithItsRequestOrAfter50Seconds(t *testing.T) {
	for end, want := range map[time.Duration]string{time.Second: "after 1s", time.Hour: "after 50s"} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), end)
			defer cancel()
			expectIn(t, serve(mcp.Options{Wait: time.Hour}).post(ctx, flatCall),
				want, "the inbox accepted the proposal, but its outcome is unknown")
		})
	}
}

func TestEndpointSurvivesAPanicInATool(t *testing.T) {
	s := serve(mcp.Options{})
	s.link.Status = func() report.Status { panic("a bug") }
	for range 5 { // more than may run at once
		expectIn(t, s.post(t.Context(), statusCall), "its outcome is unknown")
	}
	s.expectRefused(t, "panic panic panic panic panic")
}

func TestEndpointLeavesThePublishedReportUnchanged(t *testing.T) {
	s := serve(mcp.Options{})
	s.report.UnresolvedOrder = &v1alpha1.UnresolvedOrder{LastError: "the exchange's words"}
	expectIn(t, s.post(t.Context(), statusCall), "untrusted_text_1")
	expectIn(t, s.report.UnresolvedOrder.LastError, "the exchange's words")
}

func TestCandlesInALoopStopReachingTheExchange(t *testing.T) {
	r := newRig(t)
	for range 15 { // Each call tries two exchanges.
		r.call("get_candles", `{}`, "The request to Binance failed")
	}
	r.call("get_candles", `{}`, "requested too often", "Sampled from one price")
}

// FuzzEndpoint checks that no message causes a panic, hangs, or pushes a proposal that is invalid.
func FuzzEndpoint(f *testing.F) {
	f.Add(listen, newest, "subscriptions/listen")
	for _, seed := range []string{
		ping, "[" + ping + "]", statusCall, flatCall, longCall,
		toolCall("get_candles", `{"count": 5, "intervalSeconds": 60}`), toolCall("get_trades", `null`),
		toolCall("explain_tick", `{"tick": 1}`), toolCall("get_proposal", `{"id": "a", "market": "ETH/USD"}`),
	} {
		f.Add(seed, "2025-06-18", "")
	}
	for _, method := range []string{
		"initialize", "server/discover", "tools/list", "tools/call", "logging/setLevel", "resources/subscribe",
		"completion/complete", "notifications/initialized", "notifications/cancelled", "notifications/progress",
	} {
		f.Add(strings.Replace(listen, "subscriptions/listen", method, 1), newest, method)
		f.Add(fmt.Sprintf(`{"jsonrpc": "2.0", "id": 1, "method": %q, "params": null}`, method), "", "")
		f.Add(fmt.Sprintf(`{"jsonrpc": "2.0", "method": %q, "params": {"requestId": 1}}`, method), "", "")
	}
	s := serve(mcp.Options{})
	mcp.LiftRate(s.Handler)
	accept := s.link.Push
	s.link.Push = func(body []byte) (int, strategy.Reply) {
		if _, err := strategy.ParsePushed(body); err != nil {
			panic(err)
		}
		return accept(body)
	}
	f.Fuzz(func(t *testing.T, body, version, method string) {
		s.refused = nil
		got := s.post(t.Context(), body, "Mcp-Protocol-Version", version, "Mcp-Method", method)
		if slices.Contains(s.refused, "panic") || got == "timed out" {
			t.Errorf("want a response without a panic, got %s", got)
		}
	})
}
