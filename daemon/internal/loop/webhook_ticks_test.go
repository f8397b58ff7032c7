package loop_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// pushedHourly runs f in virtual time, half an hour after the first tick of an hourly agent with an
// inbox. push sends a proposal, and lets time pass.
func pushedHourly(t *testing.T, f func(r *agenttest.Agent, push func(body string, wait time.Duration))) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := agenttest.New(t, withInbox, "tick: {interval: 1h}", "risk: {cooldownTicks: 3, maxPositionTicks: 100}",
			"quarantine: {clearTicks: 10}")
		r.Time = loop.Clock{Wall: time.Now, Boot: func() time.Duration { return time.Since(time.UnixMilli(0)) }}
		r.UseMarket(paper.Config{})
		openInbox(r)
		r.Must(r.Inbox.Listener().Close()) // an open socket would stop virtual time
		r.Start()
		stop := runInBackground(r)
		time.Sleep(30 * time.Minute)
		f(r, func(body string, wait time.Duration) {
			request := httptest.NewRequest(http.MethodPost, "/"+pushToken, strings.NewReader(body))
			r.Inbox.ServeHTTP(httptest.NewRecorder(), request)
			time.Sleep(wait)
			synctest.Wait()
		})
		r.Must(stop())
		r.CheckReplay()
		r.Crash()
	})
}

func TestPushStartsATickAndAFloodShortensNoCooldown(t *testing.T) {
	pushedHourly(t, func(r *agenttest.Agent, push func(string, time.Duration)) {
		if push("want=long", 2*time.Second); r.Flat() {
			t.Error("want a buy within 2s, got none")
		}
		if push("want=long&stop=90", 2*time.Second); r.State().Strategy.Stop.String() != "90" {
			t.Errorf("want a stop of 90 within 2s, got %s", r.State().Strategy.Stop)
		}
		sold := time.Now()
		if push("want=flat", 2*time.Second); !r.Flat() {
			t.Error("want a sell within 2s, got none")
		}
		for r.Flat() && time.Since(sold) < 5*time.Hour {
			push("want=long", time.Minute)
		}
		if got := time.Since(sold); got < 3*time.Hour || got > 3*time.Hour+2*time.Minute {
			t.Errorf("want the next buy right after the cooldown of 3h, got it after %v", got)
		}
	})
}

func TestFloodOfPushesGetsFewTicksAndDelaysNoExit(t *testing.T) {
	for _, c := range []struct {
		first, flood string
		ticks        uint64
	}{
		{"want=keep", "want=keep", 5},
		{"want=keep", "want=flat", 5},
		{"want=keep", "want=long&stop=200", 5}, // which never buys
		{"want=long", "want=long", 4},
		{"want=long", "want=long&stop=90", 4},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			pushedHourly(t, func(r *agenttest.Agent, push func(string, time.Duration)) {
				push(c.first, 2*time.Second)
				before := r.State().Tick
				for range 100 {
					push(c.flood, time.Second)
				}
				if got := r.State().Tick - before; got != c.ticks {
					t.Errorf("want %d ticks, got %d", c.ticks, got)
				}
				if push("want=flat", 2*time.Second); !r.Flat() {
					t.Error("want a sell within 2s, got none")
				}
			})
		})
	}
}

func TestFloodOfPushesShortensNoQuarantine(t *testing.T) {
	pushedHourly(t, func(r *agenttest.Agent, push func(string, time.Duration)) {
		synctest.Wait()
		r.Loop.Rechecks = false // They would end the quarantine before the flood.
		r.Price = func(tick uint64) string {
			if tick == 3 || tick == 4 {
				return ""
			}
			return "100"
		}
		push("want=long", 5*time.Hour+time.Minute)
		before := r.State().Tick
		for _, body := range []string{"want=long", "want=long&stop=90", "want=keep", "want=flat"} {
			push(body, 2*time.Second)
		}
		if s := r.State(); !s.Quarantine.Active || s.Tick != before {
			t.Errorf("want a quarantine at tick %d, got %+v at tick %d", before, s.Quarantine, s.Tick)
		}
	})
}
