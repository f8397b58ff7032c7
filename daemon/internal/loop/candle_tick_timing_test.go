package loop_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	candles "github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
)

// candleAgent is an agent on the minute candles of a local Kraken, and its own strategy. Its clock
// begins 20 s after a close.
type candleAgent struct {
	*agenttest.Agent
	feed *candles.Feed
	down atomic.Bool
	// want is the strategy's response. warm is false until a process has called it.
	want  func(q *strategy.Request) core.Want
	warm  bool
	asked []strategy.Request
}

const candleSpec = `
market: ETH/USD
tick: {interval: 1m}
strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}, history: 5, candles: Kraken}
`

func newCandleAgent(t *testing.T, want core.Want, spec ...string) *candleAgent {
	a := &candleAgent{
		Agent: agenttest.New(t, append([]string{candleSpec}, spec...)...),
		want:  func(*strategy.Request) core.Want { return want },
	}
	kraken := &candletest.Exchange{Now: a.Clock.Now, At: candletest.Wave}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if a.down.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		kraken.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	a.Strategy = a
	a.Edit = func(c *config.Config) {
		c.Tick.Phase = 0
		c.Strategy.Candles.Offset = 0
	}
	a.NewCandles = func(c *config.Config, s *core.State) proposal.Candles {
		c.Strategy.Candles.URL = server.URL
		a.feed = candles.NewFeed(candles.NewClient(c.Strategy.Candles), c.Strategy.History,
			s.Strategy.LastAnswered(60_000), logr.Discard())
		a.warm = false
		return a.feed
	}
	a.Wait = func() { // until 2 s after the next close, with the feed's poll before that
		now := a.Clock.Now()
		a.Clock.Advance(now.Truncate(time.Minute).Add(time.Minute + time.Second).Sub(now))
		a.poll()
		a.Clock.Advance(time.Second)
	}
	a.Start()
	return a
}

func (a *candleAgent) poll() { a.feed.Poll(a.T.Context(), a.Clock.Now().UnixMilli()) }

// tickNow polls and ticks without waiting for a close, as a process does when it starts.
func (a *candleAgent) tickNow() {
	a.poll()
	a.Must(a.Loop.Tick(a.T.Context()))
}

func (a *candleAgent) WantsHistory() bool { return !a.warm }

func (a *candleAgent) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	a.asked = append(a.asked, *q)
	a.warm = true
	if want := a.want(q); want != "" {
		return core.Proposal{Want: want}
	}
	return core.Proposal{Missing: "it failed"}
}

func TestNoCandleIsLostOrRepeatedAfterFailedFetchesAndRestarts(t *testing.T) {
	a := newCandleAgent(t, core.Long)
	a.Tick(3)
	a.down.Store(true)
	a.Tick(4)
	if p := a.LastTick().Obs.Proposal; p == nil || !strings.Contains(p.Missing, "the candle of Kraken is late") {
		t.Fatalf("want a missing response, got %+v", p)
	}
	a.down.Store(false)
	a.Tick(2)
	a.Restart() // within a candle
	a.tickNow()
	a.Tick(1)
	a.Clock.Advance(9 * time.Minute) // longer than the history
	a.Restart()
	a.Tick(2)
	a.Stop()

	var sent, recorded []int64
	for _, q := range a.asked {
		for _, bar := range q.History[len(q.History)-q.Missed:] {
			sent = append(sent, bar.MS)
		}
		if sent = append(sent, q.Bar.MS); q.Price != strategy.Number(q.Bar.Close) {
			t.Errorf("tick %d: want the close %s as the price, got %d", q.Tick, q.Bar.Close, q.Price)
		}
	}
	for _, tick := range a.Ticks() {
		if c := tick.Obs.Candles; c != nil {
			for _, missed := range c.Missed {
				recorded = append(recorded, missed.MS)
			}
			recorded = append(recorded, c.MS)
		}
	}
	var want []int64
	for i := range int64(21) {
		want = append(want, 1_699_999_980_000+i*60_000)
	}
	if fmt.Sprint(sent) != fmt.Sprint(want) || fmt.Sprint(recorded) != fmt.Sprint(want) {
		t.Errorf("want each candle once\n%v\nsent\n%v\nrecorded\n%v", want, sent, recorded)
	}
	codes := a.Anomalies(0)
	if len(codes) > 0 || a.State().Quarantine.Active || !a.Holding() || len(a.Outcomes()) != 1 {
		t.Errorf("want the first position kept without an anomaly, got %v and the outcomes %+v", codes, a.Outcomes())
	}
	a.down.Store(true)
	a.CheckReplay()
}

func TestUnansweredCandleThatIsFetchedAgainCountsAsNoMissingResponse(t *testing.T) {
	a := newCandleAgent(t, "")
	defer a.Stop()
	a.tickNow()
	a.down.Store(true)
	a.Restart()
	a.tickNow()
	if own := a.State().Strategy; own.Silent != 0 || !own.Awaits() {
		t.Errorf("want an unanswered candle and no missed response, got %+v", own)
	}
}

func TestFirstRequestHasTheWarmUpAndItsLongIsVoidIfStale(t *testing.T) {
	a := newCandleAgent(t, core.Long)
	a.tickNow()
	tick := a.LastTick()
	q := a.asked[0]
	if a.Holding() || tick.Facts.WantWhy != reason.StaleCandle || q.May.Enter {
		t.Errorf("want no entry 20 s after the close, got %q and %+v", tick.Facts.WantWhy, q.May)
	}
	var lines []byte
	for i := range q.History {
		lines = q.History[i].AppendCSV(lines)
	}
	want := core.WarmUp{Count: 5, From: q.Bar.MS - 5*60_000, Digest: fmt.Sprintf("sha256:%x", sha256.Sum256(lines))}
	if tick.Obs.Candles.WarmUp != want {
		t.Errorf("want the warm-up %+v, got %+v", want, tick.Obs.Candles.WarmUp)
	}
	if a.Tick(1); !a.Holding() {
		t.Error("want an entry on the next candle")
	}
	a.Stop()
	a.CheckReplay()
}

func TestTicksFollowTheCloseAndALateCandleDelaysNoExit(t *testing.T) {
	a := newCandleAgent(t, core.Keep, "risk: {stopLossBps: 200, stopCheckInterval: 5s}")
	defer a.Stop()
	expect := func(when string, want time.Duration) {
		t.Helper()
		if got := max(a.Loop.NextTick()-a.Clock.Elapsed(), 0); got != want {
			t.Fatalf("%s: want the next tick in %v, got %v", when, want, got)
		}
	}
	a.tickNow()
	expect("flat, without the candle", 72*time.Second)
	a.Clock.Advance(41 * time.Second)
	a.poll()
	expect("with the candle, 1 s after the close", time.Second)
	a.Clock.Advance(time.Second)
	a.want = func(*strategy.Request) core.Want { return core.Long }
	a.tickNow()
	expect("with a position, without the candle", time.Minute)
	a.Clock.Advance(time.Minute)
	a.Must(a.Loop.Tick(t.Context()))
	a.Clock.Advance(9 * time.Second)
	a.poll()
	expect("when the late candle arrives", 0)

	a.down.Store(true)
	a.Tick(2)
	a.Price = agenttest.At("97")
	if a.Idle(7 * time.Second); a.Holding() {
		t.Error("want the stop check to sell while candles are missing")
	}
}

// arrivals are LiveCandles whose channel holds at most one candle.
type arrivals struct {
	candle  chan candle.Candle
	arrived chan struct{}
}

func (a arrivals) Ready() bool              { return len(a.candle) > 0 }
func (a arrivals) Arrived() <-chan struct{} { return a.arrived }

func (a arrivals) Closed(int64) (closed []candle.Candle, stale bool, err error) {
	if a.Ready() {
		closed = append(closed, <-a.candle)
	}
	return closed, false, nil
}

func TestRunTicksOnceForEachCandle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := agenttest.New(t, candleSpec)
		midnight := time.Now()
		feed := arrivals{make(chan candle.Candle, 1), make(chan struct{}, 1)}
		a.Time = loop.Clock{Wall: time.Now, Boot: func() time.Duration { return time.Since(midnight) }}
		a.Strategy = &keeper{}
		a.NewCandles = func(*config.Config, *core.State) proposal.Candles { return feed }
		a.Edit = func(c *config.Config) { c.Tick.Phase = 1 << 15 } // 7.5 s
		a.Start()
		ctx, stop := context.WithTimeout(t.Context(), 250*time.Second)
		defer stop()
		go func() { // on time, late, not at all, and on time
			for _, at := range []time.Duration{68 * time.Second, 136 * time.Second, 248 * time.Second} {
				time.Sleep(at - time.Since(midnight))
				c, _ := candletest.Wave(time.Now().Truncate(time.Minute).Add(-time.Minute).UnixMilli())
				feed.candle <- c
				feed.arrived <- struct{}{}
			}
		}()
		a.Must(a.Loop.Run(ctx))
		a.Crash()
		var seconds []int64
		for _, r := range a.Records() {
			if r.Kind == ledger.KindTick {
				seconds = append(seconds, r.UnixMilli/1000-midnight.Unix())
			}
		}
		got := fmt.Sprint(seconds)
		want := "[0 69 136 219 249]"
		if got != want {
			t.Errorf("want ticks at the seconds %s, got %s", want, got)
		}
	})
}

func TestLateCandlesDoNotShortenTheCooldown(t *testing.T) {
	a := newCandleAgent(t, core.Long, "risk: {cooldownTicks: 5}")
	defer a.Stop()
	a.Until("a position", 3, a.Holding)
	a.want = func(*strategy.Request) core.Want { return core.Flat }
	a.Until("a sale", 3, func() bool { return !a.Holding() })
	a.Clock.Advance(a.Loop.NextTick() - a.Clock.Elapsed()) // 32 s after the close, without the candle
	a.Must(a.Loop.Tick(t.Context()))
	a.Clock.Advance(10 * time.Second)
	a.poll()
	a.Must(a.Loop.Tick(t.Context()))
	if got := a.State().CooldownLeft(); got != 4 {
		t.Errorf("want 4 ticks of cooldown left after two for one candle, got %d", got)
	}
}

func TestStopChecksResumeAfterSourcesFailedInALongInterval(t *testing.T) {
	g := startGuarded(t, "tick: {interval: 24h}")
	defer g.Stop()
	check := g.Loop.Check
	failed := false
	g.Loop.Check = func(ctx context.Context, ms int64) []guard.Quote {
		quotes := check(ctx, ms)
		if !failed {
			for i := range quotes {
				quotes[i] = guard.Quote{Source: quotes[i].Source, Err: "timeout"}
			}
		}
		failed = true
		return quotes
	}
	g.Idle(30 * time.Second)
	g.move("96")
	if g.Idle(time.Minute); !failed || g.Holding() {
		t.Error("want the stop to sell within a minute of one failed reading, not at tomorrow's tick")
	}
}

func TestCandlesBeyondTheRecordedOnesCountAsWarmUp(t *testing.T) {
	a := newCandleAgent(t, core.Flat, "strategy: {history: 100}")
	a.Tick(1)
	a.Clock.Advance(40 * time.Minute)
	a.Restart()
	a.Tick(1)
	c := a.LastTick().Obs.Candles
	ends := c.WarmUp.From + int64(c.WarmUp.Count)*60_000
	if len(c.Missed) != core.MaxMissedCandles || ends != c.Missed[0].MS {
		t.Fatalf("want a warm-up that ends where 32 recorded candles begin, got %+v and %+v", c.WarmUp, c.Missed)
	}
}
