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
		"quick":                   {899 * ms, time.Minute, result{true, 1, Latency{}}},
		"slow with the handshake": {900 * ms, time.Minute, result{true, 1, Latency{Slow: true}}},
		"slow": {
			1000 * ms, time.Minute, result{true, 1, Latency{Slow: true, Response: 1000 * ms, Rare: true}},
		},
		"given up": {
			10_000 * ms, 1000 * ms, result{true, 1, Latency{Slow: true, Response: 10 * time.Second}},
		},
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

func TestSlowResponsesThatAreRare(t *testing.T) {
	// Each digit is the time of one response in seconds, and each dot is a pause of a minute.
	for responses, want := range map[string]bool{
		"000":            false,
		"5":              true,
		"6":              false,
		"6000":           true,
		"2.2.2":          true,
		"2.2.2.2":        false,
		"2.0.2.0.2.0.2":  false,
		"2.00000.2.2.2":  true,
		"000000002222":   false,
		"0000000002222":  true,
		"2.2.2.2.2.2.00": false,
	} {
		synctest.Test(t, func(t *testing.T) {
			o := NewOnce(100)
			for _, digit := range responses {
				if digit == '.' {
					time.Sleep(time.Minute)
				} else {
					o.latency.noteResponse(time.Duration(digit-'0') * time.Second)
				}
			}
			if got := o.Latency(); got.Rare != want {
				t.Errorf("%s: want rare=%t, got %+v", responses, want, got)
			}
		})
	}
}
