package page

import (
	"math"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/report/chart"
	"github.com/taudaemon/taudaemon/daemon/report/trades"
)

// latestTicks are shown one by one. All other ticks share the columns of the whole run.
const (
	latestTicks  = 400
	wholeColumns = 600
)

// plots turns records into the page's two charts.
type plots struct {
	latest, whole *chart.Chart
	last          uint64 // tick
	action        core.Action
	quarantine    core.Quarantine // at the last tick

	// A tick's record has no stop levels, so the manifest's follow from the boot record and the fills.
	// If the page has not seen either, it draws no level. The card "Mark price" has the whole stop.
	limits          guard.RiskLimits
	qty, cost, high fixed.Value
}

func (p *plots) reset() {
	*p = plots{latest: chart.NewRolling(latestTicks), whole: chart.New(wholeColumns), limits: p.limits}
}

// tick adds the tick's candles, or its price if it has none. After a gap in the ticks' numbers the
// charts start over.
func (p *plots) tick(t *core.Tick) {
	if t.Tick != p.last+1 {
		p.reset()
	}
	p.last = t.Tick
	p.quarantine = t.Quarantine
	p.intent(t.Act)
	if t.Obs.Unlock { // it repeats the previous observation
		return
	}
	f := t.Facts
	point := chart.Point{
		Tick:     t.Tick,
		Equity:   f.Equity,
		Drawdown: 100 * f.Risk.DrawdownBps,
		Flags:    chart.FlagsOf(f, &t.Quarantine, t.Position > 0),
	}
	if t.Quarantine.Active {
		point.Quarantine = t.Quarantine.Reason
	}
	if t.Position == 0 {
		p.qty = 0
		p.cost = 0
		p.high = 0
	} else if entry, err := p.cost.Div(p.qty, fixed.Ceil); err == nil {
		p.high = max(p.high, f.Price)
		stops := p.limits.StopsAt(f.TicksHeld, entry, p.high)
		point.Stop = guard.HighestStop(stops, entry, p.high)
		point.TakeProfit, _ = guard.Target(stops, entry) // 0 if it overflows
	}
	candles := []core.Candle{{MS: t.Obs.MS, Open: f.Price, High: f.Price, Low: f.Price, Close: f.Price}}
	if c := t.Obs.Candles; c != nil {
		candles = append(slices.Clone(c.Missed), c.Candle)
	}
	for _, c := range candles {
		point.MS = c.MS
		point.Open = c.Open
		point.High = c.High
		point.Low = c.Low
		point.Close = c.Close
		p.latest.Add(&point)
		p.whole.Add(&point)
	}
}

// intent remembers an order, whose reason its outcome lacks.
func (p *plots) intent(a *core.Action) {
	if a != nil {
		p.action = *a
	}
}

// outcome marks an order's first fill, or a burn, at the last tick.
func (p *plots) outcome(o *core.Outcome) {
	order := chart.Order{Side: o.Side}
	if o.Stop {
		order.Reason = "exchange stop"
	} else if p.action.Side == o.Side {
		order.Qty = p.action.Qty
		if o.Side == core.Sell {
			order.Reason = trades.ExitLabel(explain.Exit(&p.action, &p.quarantine))
		}
	}
	switch {
	case len(o.Fills) > 0:
		order.Price = o.Fills[0].Price
		order.Qty = o.Fills[0].Qty
	case o.Side != core.Burn || o.Result != core.Filled:
		return
	}
	p.latest.Mark(math.MaxInt64, order)
	p.whole.Mark(math.MaxInt64, order)
	for _, f := range o.Fills {
		if cost, err := f.Qty.Mul(f.Price, fixed.Ceil); err == nil && o.Side == core.Buy {
			// The core has booked both without overflow.
			p.qty += f.Qty
			p.cost += cost
		}
	}
}
