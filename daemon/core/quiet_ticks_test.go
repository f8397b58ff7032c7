package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/budget"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// quietAgent is a flat agent with 1,000 in cash, before a stretch of five ticks at prices from 99 to 101.
type quietAgent struct {
	p core.Params
	s core.State
	r core.Stretch
}

func newQuietAgent(edits ...func(*quietAgent)) *quietAgent {
	a := &quietAgent{
		p: core.Params{TradeQty: val("1"), MaxMoveBps: 500, Risk: guard.RiskLimits{
			MaxPositionTicks: 100, MaxPositionQty: fixed.Max, MaxDrawdownBps: 5000,
		}},
		s: core.State{Tick: 10, Cash: val("1000"), Peak: val("1000"), LastPrice: val("100")},
		r: core.Stretch{
			Ticks: 5, FirstMS: budget.DayMS + 1000, LastMS: budget.DayMS + 5000,
			Prices: core.Prices{Low: val("98"), Bottom: val("99"), Top: val("101"), High: val("102")},
			Signal: core.Proposal{Want: core.Long},
		},
	}
	for _, edit := range edits {
		edit(a)
	}
	return a
}

func holdsOneCoin(a *quietAgent) {
	a.s.Cash = val("900")
	a.s.Kernel.Holding = true
	a.s.Strategy = core.StrategyState{Stop: val("90"), Target: val("110")}
	a.s.Position = core.Position{Qty: val("1"), Cost: val("100"), Entry: val("100"), EntryTick: 10}
}

func TestEnduresFailsAtEachLimit(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		held bool
		// set applies a limit, which the stretch endures at the value within, and reaches at the value reached.
		set             func(a *quietAgent, value int64)
		within, reached int64
	}{
		"a jump up":        {false, func(a *quietAgent, v int64) { a.p.MaxMoveBps = v }, 203, 200},
		"a jump down":      {false, func(a *quietAgent, v int64) { a.s.LastPrice = units(v) }, 103, 105},
		"no drawdown":      {false, func(a *quietAgent, v int64) { a.s.Peak = units(v) }, 1999, 2000},
		"a long's stop":    {false, func(a *quietAgent, v int64) { a.r.Signal.Stop = units(v) }, 98, 99},
		"a long's target":  {false, func(a *quietAgent, v int64) { a.r.Signal.Target = units(v) }, 102, 101},
		"a long's price":   {false, func(a *quietAgent, v int64) { a.r.Signal.Below = units(v) }, 0, 90},
		"the holding time": {true, func(a *quietAgent, v int64) { a.p.Risk.MaxPositionTicks = uint64(v) }, 6, 5},
		"the stop-loss":    {true, func(a *quietAgent, v int64) { a.p.Risk.Stops.LossBps = v }, 201, 200},
		"the take-profit":  {true, func(a *quietAgent, v int64) { a.p.Risk.Stops.ProfitBps = v }, 201, 200},
		"the trailing stop, from the highest tick": {
			true, func(a *quietAgent, v int64) { a.p.Risk.Stops.TrailingBps = v }, 298, 297,
		},
		"the drawdown, from the highest tick": {
			true, func(a *quietAgent, v int64) { a.p.Risk.MaxDrawdownBps = v }, 31, 30,
		},
		"a raised stop": {
			true, func(a *quietAgent, v int64) { a.r.Signal.Stop = units(v) }, 90, 91,
		},
		"a moved target": {
			true, func(a *quietAgent, v int64) { a.r.Signal.Target = units(v) }, 110, 111,
		},
		"an exchange stop to place": {true, func(a *quietAgent, v int64) { a.p.StopStepBps = v }, 0, 25},
	} {
		for value, want := range map[int64]bool{c.within: true, c.reached: false} {
			a := newQuietAgent()
			if c.held {
				holdsOneCoin(a)
			}
			c.set(a, value)
			if got := a.s.Endures(&a.p, &a.r); got != want {
				t.Errorf("%s at %d: expected %v, found %v", name, value, want, got)
			}
		}
	}
}

func units(n int64) fixed.Value { return fixed.Value(n) * fixed.One }

func TestRestrictionIsKnownOnlyIfAllTicksAgree(t *testing.T) {
	t.Parallel()
	// Without a stop, a buy of one coin reserves its whole price. A smaller buy needs 150 of each limit.
	lost := func(inDay, inAll, ms int64) func(*quietAgent) {
		return func(a *quietAgent) {
			a.p.Budget = core.Amounts{PerDay: units(300), Total: units(600)}
			a.s.Losses[0] = budget.Loss{MS: ms, Amount: units(inDay)}
			a.s.RealizedPnL = -units(inAll)
		}
	}
	const today = budget.DayMS
	type result struct {
		code             reason.Code
		known, nearTotal bool
	}
	for name, c := range map[string]struct {
		edit func(*quietAgent)
		want result
	}{
		"no limit":                        {func(*quietAgent) {}, result{known: true}},
		"the buy fits at each price":      {lost(190, 300, today), result{known: true}},
		"the buy fits at the low price":   {lost(200, 200, today), result{}},
		"the daily limit is used up":      {lost(210, 210, today), result{reason.MaxDailyLoss, true, false}},
		"the loss expires in the stretch": {lost(210, 210, 3000), result{}},
		"the total limit is near":         {lost(0, 301, 0), result{"", true, true}},
		"the total limit is used up":      {lost(0, 510, 0), result{reason.MaxTotalLoss, true, true}},
		"the trades of the day are used up": {
			func(a *quietAgent) {
				a.p.Risk.MaxTradesPerDay = 1
				a.s.Trades = core.Trades{Day: 1, Count: 1}
			},
			result{reason.MaxTradesPerDay, true, false},
		},
		"the price is too small": {func(a *quietAgent) { a.r.Bottom = 5 }, result{}},
	} {
		a := newQuietAgent(c.edit)
		got := result{nearTotal: a.s.NearTotalLoss(&a.p)}
		got.code, got.known = a.s.Restriction(&a.p, &core.Account{Quote: a.s.Cash}, &a.r)
		if got != c.want {
			t.Errorf("%s: expected %+v, found %+v", name, c.want, got)
		}
	}
}
