package dashboard

import (
	"math"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/chart"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// The latest chart has a column for each of the last latestTicks ticks. The chart of the whole run
// is merged into wholeColumns columns.
const (
	latestTicks  = 400
	wholeColumns = 600
)

// The history of an agent that has no candles of its own is PastCandles candles of PastCandle.
const (
	PastCandle  = 15 * time.Minute
	PastCandles = 200
)

// plots turns records into the page's two charts. They have a column for each candle, or for each
// tick of an agent without candles.
type plots struct {
	candleMS      int64 // 0 without candles
	latest, whole *chart.Chart
	last          uint64 // tick
	action        core.Action
	quarantine    core.Quarantine // at the last tick
	silent        bool            // the strategy had stopped responding at the last tick

	// sampled has the ticks as candles of PastCandle. It replaces latest for an agent without
	// candles, once there is history to continue.
	sampled *chart.Chart

	// wholeOnly leaves latest empty, because it is by far the slowest chart to add to.
	wholeOnly bool

	newest chart.Point
	// forming has the fills whose candle has not closed yet.
	forming []fill
}

type fill struct {
	ms int64
	chart.Order
}

func (p *plots) reset() {
	*p = plots{candleMS: p.candleMS, wholeOnly: p.wholeOnly}
	p.latest = chart.NewRolling(latestTicks)
	p.whole = chart.New(wholeColumns)
	p.sampled = chart.NewPeriodic(PastCandles, PastCandle.Milliseconds())
}

// tick adds the tick's candles, or its price. After a gap in the ticks' numbers the charts start over.
func (p *plots) tick(t *core.Tick) {
	if t.Tick != p.last+1 {
		p.reset()
	}
	p.last = t.Tick
	p.quarantine = t.Quarantine
	p.silent = t.Facts.WantWhy == reason.StrategySilent
	p.intent(t.Act)
	f := t.Facts
	candles := []core.Candle{{MS: t.Obs.MS, Open: f.Price, High: f.Price, Low: f.Price, Close: f.Price}}
	if c := t.Obs.Candles; c != nil {
		candles = append(slices.Clone(c.Missed), c.Candle)
	} else if t.Obs.Unlock || p.candleMS > 0 { // an unlock tick repeats the previous observation
		return
	}
	for _, c := range candles {
		p.newest = chart.Point{
			Tick: t.Tick, MS: c.MS, Open: c.Open, High: c.High, Low: c.Low, Close: c.Close,
			Equity: f.Equity, Drawdown: 100 * f.Risk.DrawdownBps, Quarantine: p.quarantineReason(),
			Paused:  f.Risk.NoEntry == reason.MaxDailyLoss || f.Risk.NoEntry == reason.MaxTotalLoss,
			Blocked: explain.Refusal(t) != "",
		}
		if !p.wholeOnly {
			p.latest.Add(&p.newest)
		}
		p.whole.Add(&p.newest)
		p.sampled.Add(&p.newest)
	}
	for ; len(p.forming) > 0 && p.forming[0].ms < p.newest.MS+p.candleMS; p.forming = p.forming[1:] {
		p.mark(p.forming[0])
	}
}

func (p *plots) quarantineReason() core.AnomalyCode {
	if !p.quarantine.Active {
		return ""
	}
	return p.quarantine.Reason
}

func (p *plots) mark(f fill) {
	p.latest.Mark(f.ms, f.Order)
	p.whole.Mark(f.ms, f.Order)
	p.sampled.Mark(f.ms, f.Order)
}

// intent remembers an order, because its outcome record does not include the reason.
func (p *plots) intent(a *core.Action) {
	if a != nil {
		p.action = *a
	}
}

// outcome marks an order's first fill, or a burn. ms is the time of its record, and o has passed
// explain.AsSale.
func (p *plots) outcome(ms int64, o *core.Outcome) {
	p.intent(o.Changed)
	order := chart.Order{Side: o.Side}
	if o.Stop {
		order.Reason = "exchange stop"
	} else if p.action.Side == o.Side {
		order.Qty = p.action.Qty
		if o.Side == core.Sell {
			order.Reason = trades.ExitLabel(explain.Exit(&p.action, &p.quarantine, p.silent))
		}
	}
	switch {
	case len(o.Fills) > 0:
		order.Price = o.Fills[0].Price
		order.Qty = o.Fills[0].Qty
	case o.Side != core.Burn || o.Result != core.Filled:
		return
	}
	if p.candleMS == 0 {
		p.mark(fill{math.MaxInt64, order})
	} else if len(p.forming) < latestTicks {
		p.forming = append(p.forming, fill{ms, order})
	}
}

// current returns the chart of the whole run if whole is set, and otherwise the latest chart
// preceded by history. It adds the price, equity and position levels of s.
func (p *plots) current(whole bool, history []chart.Point, s *report.Status) *chart.Chart {
	c := p.recorded(whole, history)
	price, errPrice := fixed.Parse(s.Price.Value)
	equity, errEquity := fixed.Parse(s.Equity)
	if errPrice == nil && errEquity == nil && s.Ready() && p.newest.Close > 0 {
		c.Add(p.pointAt(s.Price.Time.UnixMilli(), price, equity))
	}
	for _, f := range p.forming {
		c.Mark(math.MaxInt64, f.Order)
	}
	if l := s.Limits; l != nil && l.EntryPrice != "" && s.Ready() {
		c.Levels = &chart.Levels{Entry: l.EntryPrice, Stop: l.StopPrice, Target: l.TargetPrice, Floor: l.FloorPrice}
	}
	return c
}

// recorded returns a copy of the chart that current begins with.
func (p *plots) recorded(whole bool, history []chart.Point) *chart.Chart {
	switch {
	case whole:
		return p.whole.After(nil)
	case p.candleMS == 0 && len(history) > 0:
		return p.sampled.After(history)
	}
	return p.latest.After(history)
}

// pointAt returns the column that follows the newest one: the forming candle, or the latest price.
func (p *plots) pointAt(ms int64, price, equity fixed.Value) *chart.Point {
	before := &p.newest
	open := price
	if p.candleMS > 0 {
		open = before.Close
		ms = before.MS + p.candleMS
	}
	const million = 1e6
	ofPeak := float64(equity) / float64(max(before.Equity, 1)) * (million - float64(before.Drawdown))
	return &chart.Point{
		Tick: p.last, MS: max(ms, before.MS), Open: open, High: max(open, price), Low: min(open, price), Close: price,
		Paused: before.Paused,
		Equity: equity, Drawdown: int64(max(million-ofPeak, 0)), Quarantine: p.quarantineReason(),
	}
}
