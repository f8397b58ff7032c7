package backtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Ticks is the Kind of a summary that was read from a ledger.
const Ticks Kind = "ticks"

// mostPoints is the number of points at which a ledger's equity curve is downsampled. It bounds the
// memory of a report.
const mostPoints = 1 << 16

// FromLedger returns the summary of the ledger in dir, with the accounting and the statistics of a
// backtest. It takes no lock, so the agent may be running. An open position is valued at price,
// or at the price of the last tick if that is 0.
//
// Equity leaves out changes of capital and the PnL of missing records, and the notes say so.
func FromLedger(ctx context.Context, dir string, price fixed.Value) (*Summary, error) {
	return FromPeriod(ctx, dir, records.Period{}, price)
}

// ErrNoTicks reports that a ledger has no tick with a price in a period.
var ErrNoTicks = errors.New("expected a tick with a price in the period, found none")

// FromPeriod is [FromLedger] for a period. The period begins with the equity at the last price before it, so
// the net results of adjacent periods add up. A period without a tick is an [ErrNoTicks].
func FromPeriod(ctx context.Context, dir string, period records.Period, price fixed.Value) (*Summary, error) {
	r := &ledgerRun{sinceMS: period.SinceMS}
	r.book = newBook(&core.Params{}, &r.reader.Journal)
	r.book.curve = []Point{}
	r.book.history = &history{limit: mostPoints}
	if err := trades.Walk(ctx, dir, period, r.take); err != nil {
		return nil, err
	}
	if err := r.reader.NameAgent(ctx, dir); err != nil {
		return nil, err
	}
	list := r.reader.List()
	switch {
	case r.data.FirstMS != 0:
		return r.summary(list, price)
	case period != records.Period{}:
		return nil, fmt.Errorf("%s, %s: %w", list.Title(), trades.DescribePeriod(period), ErrNoTicks)
	}
	return nil, fmt.Errorf("%s: expected a ledger with a price, found none yet in %s", list.Title(), dir)
}

// ledgerRun feeds a ledger's ticks into a backtest's accounting.
type ledgerRun struct {
	reader trades.Reader
	book   *book
	data   DataSummary
	// entry and price are the first and the latest price.
	entry, price fixed.Value
	// sinceMS is when the period begins. It is 0 for a whole ledger, and once the period has begun.
	sinceMS int64
	// capital and burned are those of the books at the beginning.
	capital, burned fixed.Value
	// books is the result of state, or nil once the books have changed.
	books *core.State
	// decision is reused for each tick.
	decision core.Decision
}

func (r *ledgerRun) take(rec *records.Record) error {
	begins := r.sinceMS != 0 && !rec.Early
	if begins {
		if err := r.begin(); err != nil {
			return err
		}
	}
	if err := r.reader.Take(rec); err != nil {
		return err
	}
	if boot := rec.Boot(); boot != nil && (begins || r.book.params != &boot.Params) {
		r.book.params = &boot.Params
		r.reader.Rules.List(boot.Params.OwnerRules)
	}
	if rec.Kind != ledger.KindTick || rec.HasBooks() {
		r.books = nil
	}
	if rec.Kind != ledger.KindTick || !r.reader.Current() {
		return nil
	}
	t, err := rec.Glance()
	switch {
	case err != nil || slices.Contains(t.Obs.Blocks, leadInBlock):
	case r.sinceMS != 0:
		r.price = cmp.Or(t.Facts.Price, r.price)
	default:
		r.tick(rec.MS, t)
	}
	return err
}

// begin starts the period, with the equity that the earlier ticks have left, if there are any.
func (r *ledgerRun) begin() (err error) {
	r.reader.BeginPeriod(r.sinceMS)
	r.sinceMS = 0
	r.books = nil
	if s := &r.reader.State; r.price > 0 {
		r.capital = s.Capital
		r.burned = s.Burned
		r.book.start, err = s.Equity(r.price)
	}
	return err
}

func (r *ledgerRun) tick(ms int64, t *core.Tick) {
	b := r.book
	price := t.Facts.Price
	if r.data.FirstMS == 0 {
		if price == 0 {
			return
		}
		if r.price == 0 {
			r.capital = r.reader.State.Capital
			b.start = r.capital
		}
		b.drawdown.peak = b.start
		r.data.FirstMS = ms
		r.entry = price
	}
	// A clock may step back.
	r.data.LastMS = max(ms, r.data.LastMS)
	r.price = cmp.Or(price, r.price)
	obs := t.Obs
	if obs.MS != r.data.LastMS {
		obs = new(*obs)
		obs.MS = r.data.LastMS
	}
	r.decision.Facts = *t.Facts
	r.decision.Facts.Price = r.price
	r.decision.Action = t.Act
	r.decision.Blocked = t.Blocked
	if r.books == nil {
		r.books = new(r.state())
	}
	r.books.Tick = t.Tick
	r.books.Quarantine = t.Quarantine
	b.tick(obs, &r.decision, r.books)
	if len(b.curve) >= mostPoints {
		b.halveCurve()
	}
}

// state returns the newest books. Their cash excludes changes of capital and the PnL of missing
// records, and their burns those before the period.
func (r *ledgerRun) state() core.State {
	s := r.reader.State
	totals, _ := r.reader.Totals() // Take has reported an overflow
	s.Cash = s.CashWith(r.capital) - totals.MissingPnL
	s.Burned -= r.burned
	return s
}

// halveCurve merges the points of a curve of ticks in pairs. A pair never spans two UTC days, so daily
// returns stay exact. The candles keep their order in memory, because scattered ones made a report a tenth
// slower.
func (b *book) halveCurve() {
	curve := b.curve
	kept := 0
	for i := 0; i < len(curve); i++ {
		p := curve[i]
		if i+1 < len(curve) && day(p.MS) == day(curve[i+1].MS) {
			i++
			first := p
			p = curve[i]
			p.MS = first.MS
			p.Open = first.Open
			p.High = max(first.High, p.High)
			p.Low = min(first.Low, p.Low)
			p.Held = p.Held || first.Held
			p.Quarantine = cmp.Or(p.Quarantine, first.Quarantine)
		}
		*curve[kept].Candle = *p.Candle
		p.Candle = curve[kept].Candle
		curve[kept] = p
		kept++
	}
	for i := len(curve) - 1; i >= kept; i-- {
		b.spare = append(b.spare, curve[i].Candle)
	}
	b.curve = curve[:kept]
	b.point.Candle = curve[kept-1].Candle
}

func (r *ledgerRun) summary(list *trades.List, price fixed.Value) (*Summary, error) {
	b := r.book
	last := r.state()
	b.hold(&last, cmp.Or(price, r.price)) // the last tick's order follows its record
	if c := b.point.Candle; price > 0 && c != nil {
		c.Close = price
		c.High = max(c.High, price)
		c.Low = min(c.Low, price)
	}
	b.mark(&last)
	if n := len(b.curve); n > 0 {
		b.curve[n-1].Equity = b.point.Equity
	}
	r.data.Kind = Ticks
	r.data.Rows = int(b.ticks)
	r.data.Notes = list.Warnings
	s, err := b.summary(explain.Units{Base: list.Base, Quote: list.Quote}, &r.data)
	if err != nil {
		return nil, err
	}
	s.BuyAndHold = newBuyAndHold(b.params, b.start, 0, r.prices)
	totals, _ := r.reader.Totals() // summary has reported an overflow
	if totals.MissingPnL != 0 {
		s.Notes = append(s.Notes,
			fmt.Sprintf("all figures leave out the realized PnL of the missing records, which is %s",
				s.gain(totals.MissingPnL)))
	}
	if capital := r.reader.State.Capital; capital != r.capital {
		s.Notes = append(s.Notes,
			fmt.Sprintf("the capital has changed from %s to %s; equity and returns are based on the first",
				s.units.Money(r.capital.String()), s.units.Money(capital.String())))
	}
	s.Notes = append(s.Notes, "equity includes any open position; the buy-and-hold figures are before costs")
	if s.OpenQty > 0 && price == 0 {
		s.Notes = append(s.Notes, "the open position is valued at the price of the last tick, not at the current one")
	}
	for _, text := range list.Warnings {
		s.Warnings = append(s.Warnings, Warning{Code: ofLedger, Message: text})
	}
	s.Agent = list.Title()
	s.Period = Period{FromMS: r.data.FirstMS, ToMS: r.data.LastMS}
	s.Measure()
	return s, nil
}

// prices yields the ledger's first price, which downsampling may have dropped from the curve, and
// then the curve's closes.
func (r *ledgerRun) prices(yield func(int64, fixed.Value) bool) {
	more := yield(r.data.FirstMS, r.entry)
	for i := 0; more && i < len(r.book.curve); i++ {
		more = yield(r.book.curve[i].MS, r.book.curve[i].Close)
	}
}
