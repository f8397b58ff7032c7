package httpx

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

func TestLatencyCountsResponsesThatNobodyWaitedFor(t *testing.T) {
	const ms = time.Millisecond
	type result struct {
		sent     bool
		requests int
		latency  Latency
	}
	for name, c := range map[string]struct {
		delay, timeout time.Duration // Connecting adds 100 ms to the delay.
		want           result
	}{
		"quick":                     {899 * ms, time.Minute, result{true, 1, Latency{}}},
		"slow with the handshake":   {900 * ms, time.Minute, result{true, 1, Latency{Slow: true}}},
		"slow":                      {1000 * ms, time.Minute, result{true, 1, Latency{Slow: true, Response: 1000 * ms}}},
		"given up":                  {10_000 * ms, 1000 * ms, result{true, 1, Latency{Slow: true, Response: 10 * time.Second}}},
		"given up early":            {9900 * ms, 999 * ms, result{true, 1, Latency{}}},
		"given up while connecting": {0, 50 * ms, result{}},
		"given up before":           {0, 0, result{}},
		"never answered":            {LongestRequest, 2000 * ms, result{true, 1, Latency{Slow: true}}},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &farServer{delay: c.delay}
			o := NewOnce(100)
			o.transport.Settings.DialContext = s.dial
			o.transport.Settings.Proxy = nil
			ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
			defer cancel()
			r, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://exchange.example/order", nil)
			begun := time.Now()
			reply, _ := o.Send(r)
			took := time.Since(begun)
			time.Sleep(LongestRequest)
			got := result{sent: reply.Sent, latency: o.Latency()}
			s.locked(func() { got.requests = s.requests })
			if got != c.want || took > c.timeout {
				t.Errorf("%s: want %+v within %v, got %+v after %v", name, c.want, c.timeout, got, took)
			}
			time.Sleep(slowMemory - LongestRequest)
			if got := o.Latency(); got != (Latency{}) {
				t.Errorf("%s: want no latency a minute later, got %+v", name, got)
			}
		})
	}
}

func TestSlowResponsesAreRareWhileTheyAreUnderAThird(t *testing.T) {
	o := NewOnce(100)
	for i, step := range []struct {
		took time.Duration
		rare bool
	}{{0, false}, {time.Second, false}, {0, false}, {0, true}, {3 * time.Second, false}} {
		o.latency.noteResponse(step.took)
		if got := o.Latency(); got.Rare != step.rare {
			t.Errorf("after response %d: want rare=%t, got %+v", i, step.rare, got)
		}
	}
}
