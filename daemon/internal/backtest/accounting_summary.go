package backtest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// summary closes the accounts. An open position is marked at the last price.
func (b *book) summary(units explain.Units, d *DataSummary) (*Summary, error) {
	totals, err := b.journal.Totals()
	m := checked{cmp.Or(b.err, err)}
	s := &Summary{
		Data:             *d,
		Ticks:            b.ticks,
		FreshTicks:       b.fresh,
		QuarantinedTicks: b.quarantined,
		Buys:             totals.Buys,
		Sells:            totals.Sells,
		RejectedOrders:   totals.Rejected,
		Rejections:       b.rejected,
		Rules:            b.journal.Rules.Effects(),
		pushed:           b.params.Strategy.Kind == core.Inbox,
		Burned:           b.last.burned,
		MaxDrawdown:      b.drawdown.most,
		MaxDrawdownBps:   b.drawdown.mostBps,
		OpenQty:          b.last.position.Qty,
		OpenEntry:        b.last.position.Entry,
		EquityStart:      b.start,
		Quarantines:      []Quarantines{},
		Stopped:          b.stopped,
	}
	if b.strategy.Requests > 0 && b.strategy.Why != core.NothingPushed { // an inbox gets no requests
		s.Strategy = &b.strategy
	}
	b.missed.addOrders(buyNotFilled, totals.UnfilledBuys)
	if open := b.last.open; open != nil && open.Side == core.Buy && b.last.position.Qty == 0 {
		b.missed.addOrders(dataEnded, 1)
	}
	s.MissedEntries = b.missed.sorted()
	s.Curve = b.curve
	if b.daily {
		b.plotLast()
		s.dailyCurveDrawdown = b.track.drawdown
		s.plot = b.plot
	}
	rows := b.journal.Rows()
	results := resultsOf(rows)
	s.WorstDay = worstDay(results)
	if amounts := b.params.Budget; amounts.IsSet() {
		s.Budget = &b.budget
		s.Budget.Exceeded = s.WorstDay > amounts.PerDay
	}
	if s.OpenQty > 0 && len(rows) > 0 {
		s.OpenMS = rows[len(rows)-1].EntryMS
		s.OpenPartialExits = rows[len(rows)-1].PartialExits
	}
	if b.history != nil {
		b.history.end(m.add(b.last.equity, s.Burned), results)
		s.history = b.history
	}
	for i := range rows {
		s.NetParts.Realized = m.add(s.NetParts.Realized, rows[i].Net)
	}
	s.setRows(rows)
	s.Exits = exits(s.Trades)
	for _, e := range s.Exits {
		s.Won += e.Won
	}
	s.EquityEnd = m.keep(b.last.equity, b.last.err)
	net := m.sub(m.add(s.EquityEnd, s.Burned), s.EquityStart)
	s.PnL = PnL{
		Gross: m.add(net, m.add(m.add(totals.Fees, totals.Slippage), totals.Gas)),
		Costs: totals.Costs,
		Net:   net,
	}
	s.lastPrice = b.last.price
	parts := &s.NetParts
	parts.Unrealized = m.sub(m.sub(s.EquityEnd, b.last.cash), b.last.position.Cost)
	parts.MissingRecords = -totals.MissingPnL
	parts.BeforePeriod = m.sub(net, m.add(m.add(parts.Realized, parts.Unrealized), parts.MissingRecords))
	if b.ticks > 0 {
		s.ExposureBps = int64(b.held * 10_000 / b.ticks)
	}
	for _, r := range b.reasons {
		s.Quarantines = append(s.Quarantines, *r)
	}
	slices.SortFunc(s.Quarantines, func(x, y Quarantines) int {
		return cmp.Or(cmp.Compare(y.Incidents, x.Incidents), cmp.Compare(x.Reason, y.Reason))
	})
	s.units = units
	s.Notes = b.notes(s, totals.Unbooked)
	return s, m.err
}

// notes returns the caveats that the summary's figures do not show.
func (b *book) notes(s *Summary, unbooked fixed.Value) (notes []string) {
	if b.farStop != "" {
		notes = append(notes, b.farStop)
	}
	if b.ignored != "" {
		notes = append(notes, explain.WithDetail("part of a signal had no effect", b.ignored))
	}
	if b.partialExitDenied != "" {
		notes = append(notes, "a signal with hold sold nothing, because "+explain.Reason(b.partialExitDenied))
	}
	if s.PnL.Slippage < 0 && s.Data.Kind != Ticks {
		notes = append(notes, "negative slippage is a gain, because an order fills at a better next price, "+
			"but is rejected at a much worse one. Do not count on that gain in a real market")
	}
	if unbooked > 0 {
		notes = append(notes, fmt.Sprintf("net PnL is %s lower than the fills imply, because "+
			"a fill was far better than its decision price, and the agent booked it at the best plausible price (%s)",
			s.money(unbooked), core.SettlementMismatch))
	}
	return notes
}

// exits groups trades by the reason of their exit, the most frequent first.
func exits(closed []trades.Trade) []Exits {
	all := []Exits{}
	for i := range closed {
		t := &closed[i]
		at := slices.IndexFunc(all, func(e Exits) bool { return e.Reason == t.Reason })
		if at < 0 {
			at = len(all)
			all = append(all, Exits{Reason: t.Reason})
		}
		e := &all[at]
		e.Trades++
		e.Net += t.Net // a part of the realized PnL, which did not overflow
		if t.Net > 0 {
			e.Won++
		}
	}
	slices.SortFunc(all, func(x, y Exits) int {
		return cmp.Or(cmp.Compare(y.Trades, x.Trades), cmp.Compare(x.Reason, y.Reason))
	})
	return all
}
