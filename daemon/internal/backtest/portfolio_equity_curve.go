package backtest

import (
	"iter"
	"math"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

// DailyEquity is a portfolio's equity at the end of a UTC day, with burned amounts added back.
type DailyEquity struct {
	Day    string      `json:"day"`
	Equity fixed.Value `json:"equity"`
}

// history is what [Portfolio] needs of a run, apart from its figures.
type history struct {
	points  []equityPoint
	results []result
	// limit, if set, is the number of points beyond which only the last of each minute is kept.
	limit   int
	thinned bool
}

// equityPoint is the equity and the price at the close of the candle that opens at ms, or at a tick.
type equityPoint struct {
	ms            int64
	equity, price fixed.Value
}

func (h *history) add(p *Point) {
	const minuteMS = 60_000
	if n := len(h.points); h.limit > 0 && n > h.limit && h.points[n-1].ms/minuteMS == p.MS/minuteMS {
		h.points = h.points[:n-1]
		h.thinned = true
	}
	h.points = append(h.points, equityPoint{p.MS, p.Equity, p.Close})
}

// end sets the last point to the run's final equity, which includes the last tick's order. It also
// keeps what the run has realized.
func (h *history) end(equity fixed.Value, results []result) {
	if n := len(h.points); n > 0 {
		h.points[n-1].equity = equity
	}
	h.results = results
}

// cursor walks through the points of one market.
type cursor struct {
	of   *Summary
	left []equityPoint
	// equity and hold, the benchmark's PnL, are those of the last point that was taken.
	equity fixed.Value
	hold   float64
}

// knownMS returns when the next point becomes known, as Row.MS does. It is MaxInt64 after the last.
func (c *cursor) knownMS() int64 {
	switch len(c.left) {
	case 0:
		return math.MaxInt64
	case 1:
		return c.left[0].ms + c.of.Data.SpacingMS
	}
	return min(c.left[0].ms+c.of.Data.SpacingMS, c.left[1].ms)
}

// equityPoints yields the portfolio's equity whenever a candle of any market closes. Ordering by close time
// keeps a long candle's close from counting before it is known. A point's time is the latest open so
// far, and its price is the benchmark's equity.
func (s *Summary) equityPoints(m *checked) iter.Seq[equityPoint] {
	return func(yield func(equityPoint) bool) {
		cursors := make([]cursor, len(s.Markets))
		now := int64(math.MaxInt64)
		for i, of := range s.Markets {
			left := of.history.points
			for len(left) > 0 && left[0].ms < of.Period.FromMS { // the warm-up
				left = left[1:]
			}
			cursors[i] = cursor{of: of.Summary, left: left, equity: of.EquityStart}
			now = min(now, cursors[i].knownMS())
		}
		sum := equityPoint{ms: math.MinInt64, equity: s.EquityStart}
		for now != math.MaxInt64 {
			next := int64(math.MaxInt64)
			hold := float(s.EquityStart)
			for i := range cursors {
				c := &cursors[i]
				for ; c.knownMS() == now; c.left = c.left[1:] {
					own := c.left[0]
					sum.ms = max(sum.ms, own.ms)
					sum.equity = m.add(sum.equity, m.sub(own.equity, c.equity))
					c.equity = own.equity
					c.hold = float(c.of.BuyAndHold.Qty) * float(own.price-c.of.BuyAndHold.Entry)
				}
				hold += c.hold
				next = min(next, c.knownMS())
			}
			// Clamp the benchmark: an overflow must not fail the run, and a chart leaves out a
			// price of 0.
			sum.price = max(1, fixed.Value(min(hold, math.Floor(float(fixed.Max)))*float64(fixed.One)))
			if !yield(sum) {
				return
			}
			now = next
		}
	}
}

// addCurves sets the portfolio's daily curve, its drawdown and the benchmark's ratios, and draws s.plot
// if there is one. It returns the track of the equity.
func (s *Summary) addCurves() (track, error) {
	var m checked
	equity := newTrack(s.EquityStart)
	hold := newTrack(s.EquityStart)
	fall := drawdown{peak: s.EquityStart}
	for at := range s.equityPoints(&m) {
		equity.add(at.ms, float(at.equity))
		hold.add(at.ms, float(at.price))
		fall.add(at.equity, &m)
		if n := len(s.Curve); n < 2 || day(s.Curve[n-1].MS) != day(at.ms) {
			s.Curve = append(s.Curve, Point{Candle: &candle.Candle{}})
		}
		p := &s.Curve[len(s.Curve)-1]
		p.MS = at.ms
		p.Equity = at.equity
		if s.plot != nil {
			p.Close = at.price.Rounded()
			s.plot.add(p, 1-float(at.equity)/float(max(fall.peak, 1)))
		}
	}
	for i, p := range s.Curve {
		if i+1 == len(s.Curve) || day(p.MS) != day(s.Curve[i+1].MS) {
			s.Days = append(s.Days, DailyEquity{time.UnixMilli(p.MS).UTC().Format(time.DateOnly), p.Equity})
		}
	}
	s.MaxDrawdown = fall.most
	s.MaxDrawdownBps = fall.mostBps
	s.dailyCurveDrawdown = equity.drawdown
	if s.hasBenchmark() {
		s.BuyAndHold.Sharpe = hold.returns(s.Data.SpacingMS).sharpe()
		s.BuyAndHold.MaxDrawdown = defined(hold.drawdown)
	}
	return equity, tooLarge(m.err)
}
