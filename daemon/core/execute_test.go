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
		p.Risk.MaxDailyLossBps = bps("daily")
		p.Risk.MaxDrawdownBps = 500 + bps("drawdown")
		s.Position.High = near(s.Position.Entry, "high")
		s.Peak = near(s.Peak, "peak")
		s.DayStart.Equity = near(s.DayStart.Last, "day")
		s.DayStart.Last = near(s.DayStart.Last, "last")
		s.DayStart.Day -= rapid.Int64Range(0, 1).Draw(t, "days")
		price := near(s.Position.Entry, "price")
		o := w.observe(price.String())
		r := core.Reading{MS: o.MS, Quotes: o.Quotes, Overnight: rapid.Bool().Draw(t, "overnight")}
		found := core.Check(&p, &s, r)
		fresh := found.Fresh
		want := found.Breach
		if got := s.Breaches(&p, price, r.MS, r.Overnight); got != want || !fresh.OK {
			t.Fatalf("at %s: expected %t, found %t; fresh: %t", price, want, got, fresh.OK)
		}
	})
}
