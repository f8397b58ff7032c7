package backtest

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// rerunAccounts does the accounting of a rerun, which may begin with a position and with earlier results.
type rerunAccounts struct {
	*book
	journal trades.Journal
	data    DataSummary
	// entry and price are the first and the latest price. burned is what was burned before the period.
	entry, price, burned fixed.Value
}

// begin opens the accounts with the state s before the first tick.
func (a *rerunAccounts) begin(o *Options, c *config.Config, s *core.State) {
	a.entry = o.Data.Rows[o.Data.LeadIn].Price
	a.price = a.entry
	a.burned = s.Burned
	a.book = newBook(&c.Params, &a.journal)
	a.journal.Rules.List(c.Params.OwnerRules)
	a.start, a.err = s.Equity(a.entry)
	a.drawdown.peak = a.start
	a.track = newTrack(a.start)
	a.curve = []Point{} // A search needs it too, for the benchmark.
	if o.InPortfolio {
		a.history = &history{limit: mostPoints}
	}
}

// settle books the outcomes so far, unless the accounts are not open yet.
func (a *rerunAccounts) settle(ms int64) {
	if a.book != nil {
		a.book.settle(ms)
	}
}

// tick adds a tick that has ended at the Unix time ms.
func (a *rerunAccounts) tick(e *loop.TickEvent, ms int64) {
	a.journal.Decided(&core.Tick{
		Obs: e.Obs, Facts: &e.Decision.Facts, Act: e.Decision.Action, Request: e.State.Request,
	})
	a.settle(ms)
	obs := *e.Obs
	decision := *e.Decision
	a.data.FirstMS = cmp.Or(a.data.FirstMS, obs.MS)
	a.data.LastMS = max(a.data.LastMS, obs.MS) // A clock may step back.
	a.price = cmp.Or(decision.Facts.Price, a.price)
	obs.MS = a.data.LastMS
	decision.Facts.Price = a.price
	a.book.tick(&obs, &decision, a.inPeriod(e.State))
	if len(a.curve) >= mostPoints {
		a.halveCurve()
	}
}

// inPeriod returns a state without the burns from before the period.
func (a *rerunAccounts) inPeriod(s *core.State) *core.State {
	if a.burned == 0 {
		return s
	}
	own := *s
	own.Burned -= a.burned
	return &own
}

// prices yields the first price, which downsampling may have dropped from the curve, and then the curve's closes.
func (a *rerunAccounts) prices(yield func(int64, fixed.Value) bool) {
	more := yield(a.data.FirstMS, a.entry)
	for i := 0; more && i < len(a.curve); i++ {
		more = yield(a.curve[i].MS, a.curve[i].Close)
	}
}

// noteOutcome is the loop's observer of outcomes. Its trades get the ledger's tick numbers.
func (r *rerun) noteOutcome(order venue.Order, out *core.Outcome) {
	if r.accounts.book == nil { // The first start confirms the exchange stop, which changes no books.
		return
	}
	s := *r.script.own
	s.Tick = r.script.tick
	r.accounts.outcome(&order, out, &s, r.market.MissedLimit(order.ID))
}

// summary closes the accounts, and compares the trades.
func (r *rerun) summary() (*Summary, error) {
	a := &r.accounts
	last := a.inPeriod(r.l.State())
	if len(a.curve) == 0 { // The period has only extra ticks.
		a.book.begin(a.candleAt(a.data.FirstMS, a.price), last)
		a.end(last)
	}
	a.hold(last, a.price) // A sale may follow the last tick.
	a.mark(last)
	a.curve[len(a.curve)-1].Equity = a.point.Equity
	a.data.Kind = Ticks
	a.data.Rows = int(a.ticks)
	a.data.TickMS = r.config.Tick.Interval.Milliseconds()
	a.data.Notes = r.o.Data.Notes
	s, err := a.summary(explain.UnitsOf(r.boot.Symbol), &a.data)
	if err != nil {
		return nil, err
	}
	s.Period = Period{FromMS: a.data.FirstMS, ToMS: a.data.LastMS}
	s.Releases = r.releases
	s.BuyAndHold = newBuyAndHold(a.params, a.start, 0, a.prices).afterCosts(r.config)
	if r.o.track != nil { // A search reports no single trade.
		*r.o.track = a.track
		s.Notes = append(s.Notes, r.notes(nil)...)
		return s, nil
	}
	s.Comparison = r.compare()
	return s, nil
}
