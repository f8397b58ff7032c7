package core_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestBreachesAgreesWithCheck(t *testing.T) {
	w := newWorld(t, testParams())
	w.enter()
	rapid.Check(t, func(t *rapid.T) {
		bps := func(name string) int64 { return 500 * rapid.Int64Range(0, 4).Draw(t, name) }
		near := func(v fixed.Value, name string) fixed.Value {
			return v / 100 * fixed.Value(rapid.Int64Range(80, 120).Draw(t, name))
		}
		p := w.params
		s := w.state
		p.Risk.Stops = guard.StopLimits{LossBps: bps("loss"), TrailingBps: bps("trailing"), ProfitBps: bps("profit")}
		p.Risk.MaxDrawdownBps = 500 + bps("drawdown")
		s.Position.High = near(s.Position.Entry, "high")
		s.Peak = near(s.Peak, "peak")
		price := near(s.Position.Entry, "price")
		o := w.observe(price.String())
		r := core.Reading{MS: o.MS, Quotes: o.Quotes}
		found := core.CheckReading(&p, &s, r)
		fresh := found.Fresh
		want := found.Breach
		if got := s.Breaches(&p, price); got != want || !fresh.OK {
			t.Fatalf("at %s: expected %t, found %t; fresh: %t", price, want, got, fresh.OK)
		}
	})
}
