package loop_test

import (
	"context"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// rangeKeeper is a strategy that keeps the range of the last request that had the history.
type rangeKeeper struct {
	want    core.Want
	started bool
	got     string
}

func (k *rangeKeeper) WantsHistory() bool { return !k.started }

func (k *rangeKeeper) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	if !k.started && q.Position != nil {
		k.got = fixed.Value(q.Position.Low).String() + " to " + fixed.Value(q.Position.High).String()
	}
	k.started = true
	return core.Proposal{Want: k.want}
}

// spreadCandles closes a candle of one second at each tick, whose extremes are 0.1 from the price.
type spreadCandles struct{ a *agenttest.Agent }

func (s spreadCandles) Closed(ms int64) ([]candle.Candle, bool, error) {
	price := fixed.MustParse(s.a.Price(0))
	return []candle.Candle{{
		MS: ms - 1000, Open: price, High: price + fixed.One/10, Low: price - fixed.One/10, Close: price, Volume: "1",
	}}, false, nil
}

func TestFirstRequestHasTheRangeOfAPositionThatIsOlderThanTheHistory(t *testing.T) {
	for name, c := range map[string]struct {
		candles      bool
		first, later string
	}{
		"sampled bars": {false, "99.5 to 101", "100 to 100"},
		"candles":      {true, "99.4 to 101.1", "99.9 to 100.1"},
	} {
		t.Run(name, func(t *testing.T) {
			a := agenttest.New(t, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}, history: 3}")
			if c.candles {
				a.NewCandles = func(*config.Config, *core.State) proposal.Candles { return spreadCandles{a} }
			}
			k := &rangeKeeper{want: core.Keep}
			a.Strategy = k
			move := func(prices ...string) {
				for _, price := range prices {
					a.Price = agenttest.At(price)
					a.Tick(8)
				}
			}
			expect := func(when, want string) {
				t.Helper()
				*k = rangeKeeper{want: core.Keep}
				a.Tick(1)
				if k.got != want {
					t.Errorf("%s: expected the range %q, found %q", when, want, k.got)
				}
			}
			buy := func() {
				k.want = core.Long
				a.Until("a position", 20, a.Holding)
			}
			a.Start()
			defer a.Crash()
			move("102", "100")
			buy()
			move("101", "99.5", "100")
			expect("after the strategy's restart", c.first)
			a.Restart()
			expect("after the daemon's restart", c.first)
			a.Restart()
			expect("after another restart", c.first)

			k.want = core.Flat
			a.Until("the sale", 5, a.Flat)
			a.Restart()
			buy()
			move("100")
			expect("with the next position", c.later)
			a.CheckReplay()
		})
	}
}
