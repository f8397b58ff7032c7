package backtest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/market/candle"
	"github.com/taudaemon/taudaemon/daemon/report/chart"
	"github.com/taudaemon/taudaemon/daemon/strategy"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// book does a run's accounting alongside the loop. It only observes each tick and each venue
// response.
type book struct {
	start    fixed.Value // the cash at the beginning
	done     []done      // at the venue since the last tick
	costs    Costs
	trades   []Trade
	open     *Trade
	buys     int
	sells    int
	rejected int
	strategy StrategyStats
	missed   missedEntries

	params    *core.Params
	ignored   string // the first part of a signal that had no effect
	hadLevels bool   // the strategy has proposed a stop or a target
	byCandle  bool
	point     Point   // the candle that is forming, or the last tick
	curve     []Point // nil if it is not kept

	ticks, fresh, held, quarantined uint64
	incident                        string
	noEntry                         map[string]uint64 // ticks without a position, by the limit that allowed no buy
	reasons                         map[core.Code]*Quarantines
	peak, drawdown                  fixed.Value
	drawdownBps                     int64
	last                            holdings

	err     error // the first overflow
	refused error // the first signal with an unknown key
}

// holdings is what the summary needs of the state after the last tick.
type holdings struct {
	position              core.Position
	open                  *core.Intent
	burned, price, equity fixed.Value
	err                   error // of equity
}

// done is an order and the venue's response. more is true if earlier responses had fills of the
// same order.
type done struct {
	core.Action
	venue.OrderStatus
	more bool
}

func newBook(c *config.Config, o *Options) *book {
	cash := c.Params.Capital
	b := &book{start: cash, peak: cash, trades: []Trade{}, noEntry: map[string]uint64{}, reasons: map[core.Code]*Quarantines{},
		missed: missedEntries{}, params: &c.Params, byCandle: o.Data.Kind == Candles}
	if !o.noCurve {
		b.curve = make([]Point, 0, len(o.Data.Candles))
	}
	return b
}

// outcome books an outcome that has fills or a terminal status. "Not found" ends an order only
// after its expiry, and then it never arrived.
func (b *book) outcome(o venue.Order, out *core.Outcome) {
	if len(out.Fills) > 0 || out.Result.Final() && out.Result != core.NotFound {
		b.done = append(b.done, done{o.Action, venue.OrderStatus{Result: out.Result, Fills: out.Fills, Gas: out.Gas}, o.Booked.Qty > 0})
	}
}

// tick adds a tick that has ended, with the venue's responses in it.
func (b *book) tick(o *core.Observation, d *core.Decision, s *core.State) {
	b.last = holdings{position: s.Position, open: s.Open, burned: s.Burned, price: d.Facts.Price}
	if b.last.equity, b.last.err = s.Equity(d.Facts.Price); o.Unlock { // it is no part of the market's time
		return
	}
	b.ticks++
	b.missed.tick(o, d)
	if d.Facts.Fresh.OK {
		b.fresh++
	}
	if o.Proposal != nil {
		b.takeProposal(o.Proposal)
	}
	if s.Position.Qty > 0 {
		b.held++
	} else if why := d.Facts.Risk.NoEntry; why != "" && o.Closed == "" {
		b.noEntry[explain.ByRule(why, blockingRule(why, d))]++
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
		price := d.Facts.Price
		b.begin(&candle.Candle{MS: o.MS, Open: price, High: price, Low: price, Close: price}, s)
		b.end(s)
	}
	if len(b.curve) > 0 { // the tick is at the close of the last point
		p := &b.curve[len(b.curve)-1]
		p.Tick, p.Flags = s.Tick, chart.FlagsOf(&d.Facts, &s.Quarantine, p.Held)
		if s.Quarantine.Active {
			p.Quarantine = s.Quarantine.Reason
		}
	}
}

// takeProposal notes a response of the strategy.
func (b *book) takeProposal(p *core.Proposal) {
	b.strategy.take(p)
	b.ignored = cmp.Or(b.ignored, p.Ignored)
	b.hadLevels = b.hadLevels || p.Stop > 0 || p.Target > 0
	if b.refused == nil {
		b.refused = strategy.CheckKeys(p)
	}
}

// begin starts the point of a candle, or of a tick on trades.
func (b *book) begin(c *candle.Candle, s *core.State) {
	b.point = Point{MS: c.MS, Open: c.Open, High: c.High, Low: c.Low, Close: c.Close}
	b.levels(s)
}

// levels notes the stop price and the nearest target of a position in the current point.
func (b *book) levels(s *core.State) {
	held, p := &s.Position, &b.point
	if held.Qty == 0 || b.curve == nil {
		return
	}
	stops := b.params.Risk.StopsAt(s.Tick-held.EntryTick, held.Entry, held.High)
	target, _ := guard.Target(stops, held.Entry) // 0 on an overflow
	if own := s.Strategy.Target; own > 0 {
		target = min(cmp.Or(target, own), own)
	}
	p.Held, p.Stop, p.Target = true, s.StopPrice(b.params), target
}

// end completes the current point. Its time is that of the fills since the last one, because the
// time within a candle is unknown.
func (b *book) end(s *core.State) {
	for i := range b.done {
		b.take(&b.done[i], s.Tick, b.point.MS)
	}
	b.done = b.done[:0]
	b.mark(s)
	if b.curve != nil {
		b.levels(s)
		b.curve = append(b.curve, b.point)
	}
}

// mark values the account at the current point's close, and tracks its drawdown. Burned amounts are
// added back, because a burn is not a loss of the strategy.
func (b *book) mark(s *core.State) {
	m := checked{b.err}
	earned := m.add(m.keep(s.Equity(b.point.Close)), s.Burned)
	b.point.Equity = earned
	b.peak = max(b.peak, earned)
	lost := m.sub(b.peak, earned)
	b.drawdown = max(b.drawdown, lost)
	if b.peak > 0 {
		b.drawdownBps = max(b.drawdownBps, int64(m.keep(fixed.MulDiv(lost, fixed.BpsScale, b.peak, fixed.Ceil))))
	}
	b.err = m.err
}

// take books the fills. Slippage is the difference between a fill and the reference price of its
// decision, so it includes the market's move in between. Both are rounded as core rounds them. So
// the sums agree to the last unit.
func (b *book) take(did *done, tick uint64, ms int64) {
	m := checked{b.err}
	defer func() { b.err = m.err }()
	if did.Side == core.Burn {
		b.costs.Gas = m.add(b.costs.Gas, did.Gas)
		if did.Result == core.Filled {
			if n := len(b.trades); n > 0 {
				b.trades[n-1].Burned = m.add(b.trades[n-1].Burned, did.Qty)
			}
		}
		return
	}
	if len(did.Fills) == 0 && !did.more {
		if did.Trigger == 0 || did.Result == core.Rejected { // a cancelled stop has done its job
			b.rejected++
		}
		if did.Side == core.Buy && b.strategy.Requests > 0 {
			b.missed[obstacle{code: buyNotFilled}]++
		}
		b.costs.Gas = m.add(b.costs.Gas, did.Gas)
		return
	}
	if b.open == nil {
		b.open = &Trade{EntryTick: tick, EntryMS: ms}
	}
	t := b.open
	t.Costs.Gas = m.add(t.Costs.Gas, did.Gas)
	for _, f := range did.Fills {
		t.Costs.Fees = m.add(t.Costs.Fees, f.Fee)
		if did.Side == core.Buy {
			real, ideal := m.keep(f.Qty.Mul(f.Price, fixed.Ceil)), m.keep(f.Qty.Mul(did.Reference, fixed.Ceil))
			t.Gross, t.Costs.Slippage = m.sub(t.Gross, ideal), m.add(t.Costs.Slippage, m.sub(real, ideal))
			t.Qty, t.paid = m.add(t.Qty, f.Qty), m.add(t.paid, real)
			continue
		}
		real, ideal := m.keep(f.Qty.Mul(f.Price, fixed.Floor)), m.keep(f.Qty.Mul(did.Reference, fixed.Floor))
		t.Gross, t.Costs.Slippage = m.add(t.Gross, ideal), m.add(t.Costs.Slippage, m.sub(ideal, real))
		t.sold, t.got = m.add(t.sold, f.Qty), m.add(t.got, real)
	}
	if did.Result.Final() && did.Side == core.Buy {
		b.buys++
	} else if did.Result.Final() {
		b.sells++
	}
	if did.Side == core.Buy || t.sold < t.Qty {
		return
	}
	t.ExitTick, t.ExitMS, t.Reason, t.Forced = tick, ms, explain.Exit(&did.Action), did.Forced
	t.Entry, t.Exit = m.keep(fixed.MulDiv(t.paid, fixed.One, t.Qty, fixed.Ceil)), m.keep(fixed.MulDiv(t.got, fixed.One, t.sold, fixed.Floor))
	t.Net = m.sub(t.Gross, t.Costs.total(&m))
	b.costs.plus(&t.Costs, &m)
	b.trades, b.open = append(b.trades, *t), nil
}

// summary closes the accounts. An open position is marked at the last price.
func (b *book) summary(d *Data) (*Summary, error) {
	m := checked{b.err}
	s := &Summary{
		Data: DataSummary{Kind: d.Kind, Rows: len(d.Rows), Digest: d.Digest, SpacingMS: d.SpacingMS, FirstMS: d.Rows[0].MS,
			LastMS: d.Rows[len(d.Rows)-1].MS, Notes: d.Notes},
		Ticks: b.ticks, FreshTicks: b.fresh, QuarantinedTicks: b.quarantined,
		Buys: b.buys, Sells: b.sells, RejectedOrders: b.rejected, Trades: b.trades,
		Burned: b.last.burned, MaxDrawdown: b.drawdown, MaxDrawdownBps: b.drawdownBps,
		OpenQty: b.last.position.Qty, EquityStart: b.start, Exits: exits(b.trades), Quarantines: []Quarantines{},
	}
	if b.strategy.Requests > 0 {
		s.Strategy = &b.strategy
		if open := b.last.open; open != nil && open.Side == core.Buy && b.last.position.Qty == 0 {
			b.missed[obstacle{code: dataEnded}]++
		}
	}
	s.MissedEntries, s.Curve = b.missed.sorted(), b.curve
	s.PnL.Costs = b.costs
	for _, t := range b.trades {
		s.PnL.Gross = m.add(s.PnL.Gross, t.Gross)
		if t.Net > 0 {
			s.Won++
		}
	}
	if b.open != nil {
		s.OpenEntry, s.OpenMS = b.last.position.Entry, b.open.EntryMS
		s.PnL.Costs.plus(&b.open.Costs, &m)
		s.PnL.Gross = m.add(m.add(s.PnL.Gross, b.open.Gross), m.keep(s.OpenQty.Mul(b.last.price, fixed.Floor)))
	}
	s.PnL.Net = m.sub(s.PnL.Gross, s.PnL.Costs.total(&m))
	s.EquityEnd = m.keep(b.last.equity, b.last.err)
	if b.ticks > 0 {
		s.ExposureBps = int64(b.held * 10_000 / b.ticks)
	}
	for _, r := range b.reasons {
		s.Quarantines = append(s.Quarantines, *r)
	}
	slices.SortFunc(s.Quarantines, func(x, y Quarantines) int {
		return cmp.Or(cmp.Compare(y.Incidents, x.Incidents), cmp.Compare(x.Reason, y.Reason))
	})
	s.Notes = b.notes(s, &m)
	return s, m.err
}

// notes returns the caveats that the summary's figures do not show.
func (b *book) notes(s *Summary, m *checked) (notes []string) {
	for _, why := range slices.Sorted(maps.Keys(b.noEntry)) {
		notes = append(notes, fmt.Sprintf("buys were blocked at %s of the ticks: %s", share(b.noEntry[why], b.ticks), why))
	}
	if b.ignored != "" {
		notes = append(notes, "a part of a signal had no effect: "+b.ignored)
	}
	if s.PnL.Slippage < 0 {
		notes = append(notes, "negative slippage is a gain: an order fills at a better next price, but is rejected at a much worse one. "+
			"Do not count on that gain in a real market")
	}
	if unbooked := m.sub(m.add(s.EquityStart, s.PnL.Net), m.add(s.EquityEnd, s.Burned)); unbooked > 0 {
		notes = append(notes, fmt.Sprintf("equity is %s lower than net PnL implies: a fill was far better than its decision price, and "+
			"the agent booked it at the best plausible price (%s)", unbooked, core.SettlementMismatch))
	}
	return notes
}

// exits groups trades by the reason of their exit, the most frequent first.
func exits(trades []Trade) []Exits {
	all := []Exits{}
	for i := range trades {
		t := &trades[i]
		at := slices.IndexFunc(all, func(e Exits) bool { return e.Reason == t.Reason })
		if at < 0 {
			at, all = len(all), append(all, Exits{Reason: t.Reason})
		}
		e := &all[at]
		e.Trades++
		e.Net += t.Net // a part of the sum that summary checks
		if t.Net > 0 {
			e.Won++
		}
	}
	slices.SortFunc(all, func(x, y Exits) int { return cmp.Or(cmp.Compare(y.Trades, x.Trades), cmp.Compare(x.Reason, y.Reason)) })
	return all
}

// checked adds and multiplies, and keeps the first error.
type checked struct{ err error }

func (m *checked) keep(v fixed.Value, err error) fixed.Value {
	if m.err == nil {
		m.err = err
	}
	return v
}

func (m *checked) add(v, w fixed.Value) fixed.Value { return m.keep(v.Add(w)) }
func (m *checked) sub(v, w fixed.Value) fixed.Value { return m.keep(v.Sub(w)) }
