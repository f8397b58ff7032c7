package loop_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// feeds are the sources s0 to s2, of which s0 is the venue's ticker.
type feeds struct {
	changed chan struct{}

	mu     sync.Mutex
	prices [3]string
	// polled sources have no stream, and respond after slowness.
	polled   [3]bool
	slowness time.Duration
	// silent streams send no heartbeats.
	silent bool
	polls  int
}

func (f *feeds) Changed() <-chan struct{} { return f.changed }

func (f *feeds) Latest(ms int64) []guard.Quote { return f.quotes(ms, false) }

func (f *feeds) quotes(ms int64, withPolled bool) (quotes []guard.Quote) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i, price := range f.prices {
		q := guard.Quote{Price: fixed.MustParse(price), Published: ms, Received: ms}
		if !f.silent {
			q.Server = ms
		}
		if f.polled[i] && !withPolled {
			q = guard.Quote{Err: "deadline"}
		}
		q.Source = fmt.Sprint("s", i)
		quotes = append(quotes, q)
	}
	return quotes
}

func (f *feeds) poll(ctx context.Context, _ uint64, ms int64) []guard.Quote {
	all := f.quotes(ms, true)
	streamed := f.quotes(ms, false)
	f.mu.Lock()
	f.polls++
	slowness := f.slowness
	f.mu.Unlock()
	if slowness == 0 {
		return all
	}
	select {
	case <-time.After(slowness):
		return all
	case <-ctx.Done():
		return streamed
	}
}

// show sets the prices, and lets d pass.
func (f *feeds) show(s0, s1, s2 string, d time.Duration) {
	f.mu.Lock()
	f.prices = [3]string{s0, s1, s2}
	f.mu.Unlock()
	select {
	case f.changed <- struct{}{}:
	default:
	}
	time.Sleep(d)
}

// streamCase is a guarded agent whose sources stream. It runs for 20 s, in virtual time.
type streamCase struct {
	name, spec string
	polled     [3]bool
	slowness   time.Duration
	silent     bool
	// noVenueSource makes the loop ask the venue for its bid, which stays at 100.
	noVenueSource bool
	// play begins 500 ms after the start of Run.
	play func(f *feeds)
	// sold is the time from then to the sell, or "never".
	sold string
}

func (c *streamCase) run(t *testing.T) (g *guarded, f *feeds, sold string) {
	f = &feeds{
		changed: make(chan struct{}, 1),
		prices:  [3]string{"100", "100", "100"},
		polled:  c.polled,
		silent:  c.silent,
	}
	g = newGuarded(t, "tick: {interval: 1h, deadline: 5s}", "risk: {stopCheckInterval: 1h}", c.spec)
	g.Time = loop.Clock{Wall: time.Now, Boot: func() time.Duration { return time.Since(time.UnixMilli(0)) }}
	g.Sources = f.poll
	g.Streams = f
	g.showsBid = true
	if !c.noVenueSource {
		g.Edit = func(c *config.Config) { c.Oracle.VenueSource = "s0" }
	}
	g.Start()
	g.Until("a position", 1, g.Holding)
	f.polls = 0
	f.slowness = c.slowness
	g.requests = nil
	stop := runInBackground(g.Agent)
	time.Sleep(500 * time.Millisecond)
	begun := time.Now()
	c.play(f)
	time.Sleep(20*time.Second - time.Since(begun))
	g.Must(stop())
	g.CheckReplay()
	sold = "never"
	for _, r := range g.Records() {
		if r.Kind == ledger.KindOutcome && g.Flat() {
			sold = time.UnixMilli(r.UnixMilli).Sub(begun).String()
		}
	}
	g.Crash()
	return g, f, sold
}

func TestStreamedBreachIsSoldOnceItIsConfirmed(t *testing.T) {
	fall := func(f *feeds) { f.show("96", "96", "100", 0) }
	venueFalls := func(f *feeds) { f.show("96", "100", "100", 0) }
	wick := func(f *feeds) {
		f.show("96", "100", "100", 900*time.Millisecond)
		f.show("100", "100", "100", 200*time.Millisecond)
	}
	const checks = "risk: {stopCheckInterval: 10s}"
	lastPolled := [3]bool{2: true}
	for _, c := range []streamCase{
		{name: "market and venue fall", play: fall, sold: "0s"},
		{name: "the same with an exchange stop", spec: "risk: {exchangeStop: true}", play: fall, sold: "0s"},
		{name: "the venue falls", play: venueFalls, sold: "1s"},
		{name: "the market falls", play: func(f *feeds) { f.show("100", "96", "96", 0) }, sold: "1s"},
		{name: "the market follows the venue", sold: "30ms", play: func(f *feeds) {
			f.show("96", "100", "100", 30*time.Millisecond)
			fall(f)
		}},
		{name: "the venue has wicks", play: func(f *feeds) { wick(f); wick(f) }, sold: "never"},
		{name: "the venue's stream ends in a wick", silent: true, play: venueFalls, sold: "never"},
		{name: "another exchange falls", play: func(f *feeds) { f.show("100", "50", "100", 0) }, sold: "never"},
		{
			name: "the venue falls below the floor",
			play: func(f *feeds) { f.show("90", "100", "100", 0) },
			sold: "never",
		},
		{name: "the same while only it streams", polled: [3]bool{false, true, true}, sold: "never",
			play: func(f *feeds) { f.show("90", "100", "100", 0) }},
		{name: "another exchange dips while a third is polled", polled: lastPolled, sold: "never",
			play: func(f *feeds) { f.show("97.3", "96.5", "97.3", 0) }},
		{name: "the venue falls while a third is polled", polled: lastPolled, play: venueFalls, sold: "1s"},
		{name: "stop checks are off", spec: "risk: {stopCheckInterval: 0s}", play: fall, sold: "never"},
		{name: "no source streams", spec: checks, polled: [3]bool{true, true, true}, play: fall, sold: "9.5s"},
		{
			name:     "a stop check waits for a slow source",
			spec:     checks,
			polled:   lastPolled,
			slowness: 3 * time.Second,
			sold:     "10s",
			play:     func(f *feeds) { time.Sleep(10 * time.Second); fall(f) },
		},
		{
			name:     "a tick waits for a slow source",
			spec:     "tick: {interval: 10s}",
			polled:   lastPolled,
			slowness: 3 * time.Second,
			sold:     "13s",
			play:     func(f *feeds) { time.Sleep(13 * time.Second); fall(f) },
		},
		{
			name:     "a wick while a tick waits",
			spec:     "tick: {interval: 10s}",
			polled:   lastPolled,
			slowness: 3 * time.Second,
			sold:     "never",
			play: func(f *feeds) {
				time.Sleep(13 * time.Second)
				f.show("96", "97.1", "100", time.Millisecond)
				f.show("100", "100", "100", 0)
			},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if _, _, sold := c.run(t); sold != c.sold {
					t.Errorf("want the sell after: %s, got: %s", c.sold, sold)
				}
			})
		})
	}
}

func TestBusyStreamsCostNoRequestAndNoRecord(t *testing.T) {
	cost := func(play func(*feeds)) (text string) {
		synctest.Test(t, func(t *testing.T) {
			c := streamCase{spec: "risk: {stopCheckInterval: 7s}", polled: [3]bool{2: true}, play: play}
			g, f, sold := c.run(t)
			text = fmt.Sprintf("sold %s, %d polls, %d records, requests %q",
				sold, f.polls, len(g.Records()), g.requests)
		})
		return text
	}
	quiet := cost(func(*feeds) {})
	busy := cost(func(f *feeds) {
		time.Sleep(5 * time.Millisecond) // so that each stop check finds the price above the stop
		for range 190 {
			f.show("96", "100", "100", 50*time.Millisecond)
			f.show("100", "100", "100", 50*time.Millisecond)
		}
	})
	if busy != quiet {
		t.Errorf("want the cost of quiet streams: %s; got: %s", quiet, busy)
	}
}

func TestTargetThatTheVenueDoesNotPayIsRarelyAskedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := streamCase{spec: "risk: {takeProfitBps: 500}", noVenueSource: true, play: func(f *feeds) {
			for range 190 {
				f.show("106", "106", "106", 100*time.Millisecond)
			}
		}}
		g, _, sold := c.run(t)
		bids := len(slices.DeleteFunc(g.requests, func(r string) bool { return r != "bid" }))
		if sold != "never" || bids != 3 { // one at the start, and two tries
			t.Errorf("want no sell and 3 requests for the bid, got the sell after %s and %d", sold, bids)
		}
	})
}

// warmed counts the calls of Warm.
type warmed struct {
	*exchange
	calls int
}

func (w *warmed) Warm() { w.calls++ }

func TestConnectionIsKeptWarmOnlyForAPosition(t *testing.T) {
	for price, want := range map[string]bool{"100": true, "": false} {
		synctest.Test(t, func(t *testing.T) {
			g := newGuarded(t)
			v := &warmed{exchange: g.exchange}
			g.UseVenue(v)
			g.Time = loop.Clock{Wall: time.Now, Boot: func() time.Duration { return time.Since(time.UnixMilli(0)) }}
			g.Price = agenttest.At(price)
			g.Start()
			stop := runInBackground(g.Agent)
			time.Sleep(time.Minute + time.Second)
			g.Must(stop())
			if g.Holding() != want || want && v.calls < 12 || !want && v.calls > 0 {
				t.Errorf("want a position and a call each 5 s: %t; got %t and %d calls", want, g.Holding(), v.calls)
			}
			g.Crash()
		})
	}
}

func TestAgentsThatStartTogetherTickApart(t *testing.T) {
	for phase, want := range map[config.Phase]string{0: "[0 60 120]", 1 << 14: "[0 45 105]", 1 << 15: "[0 30 90]"} {
		synctest.Test(t, func(t *testing.T) {
			a := agenttest.New(t, "tick: {interval: 1m}")
			begun := time.Now()
			a.Time = loop.Clock{Wall: time.Now, Boot: func() time.Duration { return time.Since(begun) }}
			a.Edit = func(c *config.Config) { c.Tick.Phase = phase }
			a.Price = agenttest.At("")
			a.Start()
			stop := runInBackground(a)
			time.Sleep(121 * time.Second)
			a.Must(stop())
			var seconds []int64
			for _, r := range a.Records() {
				if r.Kind == ledger.KindTick {
					seconds = append(seconds, r.UnixMilli/1000-begun.Unix())
				}
			}
			if fmt.Sprint(seconds) != want {
				t.Errorf("phase %d: want ticks at the seconds %s, got %v", phase, want, seconds)
			}
			a.Crash()
		})
	}
}
