package backtest

import (
	"cmp"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// book does a run's accounting alongside the loop. It only observes each tick and each venue
// response.
type book struct {
	start    fixed.Value // the cash at the beginning
	done     []done      // at the venue since the last tick
	journal  *trades.Journal
	strategy StrategyStats
	missed   missedEntries
	budget   BudgetUse
	rejected []Rejections

	params            *core.Params
	ignored           string      // the first part of a signal that had no effect
	farStop           string      // the first strategy.StopWarning
	partialExitDenied reason.Code // why the first share to hold was denied
	hadLevels         bool        // the strategy has proposed a stop or a target
	byCandle          bool
	daily             bool     // a point replaces the previous one of its day
	point             Point    // the candle that is forming, or the last tick
	curve             []Point  // nil if it is not kept
	plot              *plot    // nil unless a report needs the points that a daily curve drops
	history           *history // nil if it is not kept

	// spare has the candles that halveCurve has dropped.
	spare []*candle.Candle

	ticks, fresh, held, quarantined uint64
	incident                        string
	stopped                         *Stopped
	reasons                         map[core.AnomalyCode]*Quarantines
	drawdown                        drawdown
	last                            holdings
	track                           track // of equity, for a search

	err error // the first overflow
}

// holdings is what the summary needs of the state after the last tick.
type holdings struct {
	position       core.Position
	open           *core.Intent
	burned, equity fixed.Value
	cash, price    fixed.Value
	err            error // of equity
}

// done is an outcome of an order, and the books after it.
type done struct {
	order core.Intent
	out   core.Outcome
	books trades.Books
	// missedLimit is the result of paper.Venue.MissedLimit.
	missedLimit bool
}

func newBook(p *core.Params, j *trades.Journal) *book {
	return &book{
		start:    p.Capital,
		drawdown: drawdown{peak: p.Capital},
		journal:  j,
		reasons:  map[core.AnomalyCode]*Quarantines{},
		params:   p,
		point:    Point{Candle: &candle.Candle{}},
		track:    newTrack(p.Capital),
	}
}

// outcome notes an outcome, after which the state is s.
func (b *book) outcome(o *venue.Order, out *core.Outcome, s *core.State, missedLimit bool) {
	b.done = append(b.done, done{})
	did := &b.done[len(b.done)-1]
	did.order.Action = o.Action
	did.order.Booked = o.Booked
	did.out = *out
	did.out.ID = "" // it depends on whether the run is recorded, and the result must not
	did.books = trades.BooksOf(s)
	did.missedLimit = missedLimit
}

// hold notes what the account holds, and its price.
func (b *book) hold(s *core.State, price fixed.Value) {
	b.last = holdings{position: s.Position, open: s.Open, burned: s.Burned, cash: s.Cash, price: price}
	b.last.equity, b.last.err = s.Equity(price)
}

// tick adds a tick that has ended, with the venue's responses in it.
func (b *book) tick(o *core.Observation, d *core.Decision, s *core.State) {
	b.hold(s, d.Facts.Price)
	if o.Unlock || o.Extra { // it is no part of the market's time
		b.journal.Rules.Tick(o, d)
		return
	}
	b.repeat(o, d, s, 1)
	if o.Proposal != nil {
		b.takeProposal(o.Proposal, d.Facts.Price)
	}
	if d.Facts.PartialExit.Denied != reason.NoPosition {
		b.partialExitDenied = cmp.Or(b.partialExitDenied, d.Facts.PartialExit.Denied)
	}
	if q := &s.Quarantine; q.Active {
		b.quarantined++
		r := b.reasons[q.Reason]
		if r == nil {
			r = &Quarantines{Reason: q.Reason}
			b.reasons[q.Reason] = r
		}
		r.Ticks++
		if q.Incident != b.incident {
			r.Incidents++
		}
		b.incident = q.Incident
	}
	if !b.byCandle {
		b.begin(b.candleAt(o.MS, d.Facts.Price), s)
		b.end(s)
	}
	b.completePoint(s)
}

// repeat counts n equal regular ticks, which is all that quiet ticks need. o has the time of the last of them.
func (b *book) repeat(o *core.Observation, d *core.Decision, s *core.State, n int) {
	b.journal.Rules.Tick(o, d)
	b.missed.tick(o, d, s, b.journal.Rules.Signal(), n)
	b.budget.tick(d, n)
	b.stopped = stoppedAfter(b.stopped, o.MS, &d.Facts, s)
	b.ticks += uint64(n)
	if d.Facts.Fresh.OK {
		b.fresh += uint64(n)
	}
	if o.Proposal != nil {
		b.strategy.take(o.Proposal, uint64(n))
	}
	if s.Position.Qty > 0 {
		b.held += uint64(n)
	}
}

// completePoint gives the curve's last point the tick at its close, after which the state is s.
func (b *book) completePoint(s *core.State) {
	if len(b.curve) > 0 {
		p := &b.curve[len(b.curve)-1]
		p.Tick = s.Tick
		if s.Quarantine.Active {
			p.Quarantine = s.Quarantine.Reason
		}
	}
}

// candleAt returns the candle of a single price. It takes the memory of a spare one, if there is any.
func (b *book) candleAt(ms int64, price fixed.Value) (c *candle.Candle) {
	if last := len(b.spare) - 1; last >= 0 {
		c = b.spare[last]
		b.spare = b.spare[:last]
	} else {
		c = new(candle.Candle)
	}
	*c = candle.Candle{MS: ms, Open: price, High: price, Low: price, Close: price}
	return c
}

// takeProposal notes a response of the strategy.
func (b *book) takeProposal(p *core.Proposal, price fixed.Value) {
	b.ignored = cmp.Or(b.ignored, p.Ignored)
	if b.farStop == "" {
		b.farStop = strategy.StopWarning(p, price)
	}
	b.hadLevels = b.hadLevels || p.Stop > 0 || p.Target > 0
}

// begin starts the equity curve's next point, for a candle or, in a recording of trades, for a
// tick.
func (b *book) begin(c *candle.Candle, s *core.State) {
	b.point = Point{Candle: c}
	b.levels(s)
}

// levels notes the stop price and the nearest target of a position in the current point.
func (b *book) levels(s *core.State) {
	held := &s.Position
	p := &b.point
	if held.Qty == 0 || b.curve == nil {
		return
	}
	stops := b.params.Risk.StopsAt(s.Age(), held.Entry, held.High)
	target, _ := guard.Target(stops, held.Entry) // 0 on an overflow
	if own := s.Strategy.Target; own > 0 {
		target = min(cmp.Or(target, own), own)
	}
	p.Held = true
	p.Stop = s.StopPrice(b.params)
	p.Target = target
}

// end completes the current point. All fills since the previous point get this point's time,
// because the time within a candle is unknown.
func (b *book) end(s *core.State) {
	b.settle(b.point.MS)
	b.plotLast()
	b.mark(s)
	if b.history != nil {
		b.history.add(&b.point)
	}
	if b.curve == nil {
		return
	}
	if n := len(b.curve); b.daily && n > 0 && day(b.curve[n-1].MS) == day(b.point.MS) {
		b.curve = b.curve[:n-1]
	}
	b.levels(s)
	b.curve = append(b.curve, b.point)
}

// needsEveryPoint reports whether each candle must be booked with begin and end.
func (b *book) needsEveryPoint() bool {
	return b.history != nil || b.plot != nil || b.curve != nil && !b.daily
}

// passCandles books candles in which nothing happens, and after which another one of the same day follows. Only a
// drawdown can matter then, so it marks only the highs from which the close falls, and the lowest close after
// each of them. It returns the highest open, or 0 without a position.
func (b *book) passCandles(candles []candle.Candle, s *core.State) (top fixed.Value) {
	if s.Position.Qty == 0 {
		return 0
	}
	mark := func(c *candle.Candle) {
		b.point.Candle = c
		b.mark(s)
	}
	high := &candles[0]
	low := high
	mark(high)
	for i := range candles {
		c := &candles[i]
		top = max(top, c.Open)
		switch {
		case c.Close < low.Close:
			low = c
		case c.Close > high.Close:
			if low != high {
				mark(high)
				mark(low)
			}
			high = c
			low = c
		}
	}
	mark(high)
	mark(low)
	return top
}

// settle books the outcomes that were noted since its last call, with the Unix time ms.
func (b *book) settle(ms int64) {
	for i := range b.done {
		did := &b.done[i]
		b.journal.Outcome(ms, &did.order, &did.out, &did.books)
		if trades.Unfilled(&did.order, &did.out) {
			b.rejected = addRejections(b.rejected, rejectionOf(&did.order.Action, &did.out, did.missedLimit))
		}
	}
	b.done = b.done[:0]
}

// plotLast draws the curve's last point, which its tick has completed.
func (b *book) plotLast() {
	if b.plot != nil && len(b.curve) > 0 {
		p := &b.curve[len(b.curve)-1]
		b.plot.add(p, 1-float(p.Equity)/float(max(b.drawdown.peak, 1)))
	}
}

// mark values the account at the current point's close, and tracks its drawdown. Burned amounts are
// added back, because a burn is not a loss of the strategy.
func (b *book) mark(s *core.State) {
	m := checked{b.err}
	earned := m.add(m.keep(s.Equity(b.point.Close)), s.Burned)
	b.point.Equity = earned
	b.drawdown.add(earned, &m)
	b.track.add(b.point.MS, float(earned))
	if b.err == nil && m.err != nil {
		b.err = fmt.Errorf("the strategy's equity at %s is too large; lower economics.capital or the size of a buy: %w",
			moment(b.point.MS), m.err)
	}
}

// drawdown follows the largest fall from a peak of equity, as an amount and in basis points of its peak.
type drawdown struct {
	peak, most fixed.Value
	mostBps    int64
}

func (d *drawdown) add(equity fixed.Value, m *checked) {
	d.peak = max(d.peak, equity)
	lost := m.sub(d.peak, equity)
	if lost <= d.most { // the peak never falls, so mostBps can't grow either
		return
	}
	d.most = lost
	if d.peak > 0 {
		d.mostBps = max(d.mostBps, int64(m.keep(fixed.MulDiv(lost, fixed.BpsScale, d.peak, fixed.Ceil))))
	}
}

// checked adds and multiplies, and keeps the first error.
type checked struct{ err error }

func (m *checked) keep(v fixed.Value, err error) fixed.Value {
	if err != nil && m.err == nil {
		m.err = err
	}
	return v
}

func (m *checked) add(v, w fixed.Value) fixed.Value { return m.keep(v.Add(w)) }
func (m *checked) sub(v, w fixed.Value) fixed.Value { return m.keep(v.Sub(w)) }
