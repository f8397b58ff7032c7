package execution

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/budget"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file computes what the orders that the ledger lacks have gained or lost. Package core has the rule for
// counting that.
//
//   - A sell is matched with the newest buys before it. What it sells beyond them has no known cost, and is
//     left out.
//   - Coins that no sell matches may have been sold manually, or still be there. As in a write-off, they are
//     valued at a market price, but never above their cost. That is the price of the next buy, by which their trade
//     had ended, or else the present bid.
//   - On a chain, a sale of the ledger's position is not adopted. The user later writes that position off at
//     the present price, so only the difference from that price counts here.
//   - An exchange's fees are the configured ones, because the real ones can need a request for each order.

// lot is the unsold part of a buy.
type lot struct {
	qty, cost fixed.Value
	// next is the following buy, or nil.
	next *venue.Execution
}

// result is a gain or a loss at a Unix time in milliseconds, which is 0 for the present.
type result struct {
	ms  int64
	pnl fixed.Value
}

// tradeMatcher matches executions, oldest first.
type tradeMatcher struct {
	lots    []lot
	results []result
	// overflowed is set once an amount was out of range.
	overflowed bool
}

func (m *tradeMatcher) keep(v fixed.Value, err error) fixed.Value {
	m.overflowed = m.overflowed || err != nil
	return v
}

// part returns the share of amount that qty has in whole.
func (m *tradeMatcher) part(amount, qty, whole fixed.Value) fixed.Value {
	return m.keep(fixed.MulDiv(amount, qty, whole, fixed.Floor))
}

func (m *tradeMatcher) add(x *venue.Execution) {
	if x.Side == core.Buy {
		if n := len(m.lots); n > 0 {
			m.lots[n-1].next = cmp.Or(m.lots[n-1].next, x)
		}
		m.lots = append(m.lots, lot{qty: x.Qty, cost: x.Cash})
		return
	}
	for left := x.Qty; left > 0 && len(m.lots) > 0; {
		newest := &m.lots[len(m.lots)-1]
		qty := min(left, newest.qty)
		cost := m.part(newest.cost, qty, newest.qty)
		m.results = append(m.results, result{x.MS, m.keep(m.part(x.Cash, qty, x.Qty).Sub(cost))})
		left -= qty
		newest.qty -= qty
		newest.cost -= cost
		if newest.qty == 0 {
			m.lots = m.lots[:len(m.lots)-1]
		}
	}
}

// total values the unsold coins, and sums the results at the Unix time nowMS. bid is 0 if it is unknown.
func (m *tradeMatcher) total(bid fixed.Value, nowMS int64) (t core.UnrecordedTrades) {
	for _, l := range m.lots {
		switch {
		case l.next != nil:
			m.results = append(m.results, result{l.next.MS, min(m.part(l.next.Cash, l.qty, l.next.Qty)-l.cost, 0)})
		case bid > 0:
			t.Unsold = l.qty
			m.results = append(m.results, result{0, min(m.keep(l.qty.Mul(bid, fixed.Floor))-l.cost, 0)})
		default:
			t.Unsold = l.qty
			t.Partial = true
		}
	}
	slices.SortStableFunc(m.results, func(a, b result) int {
		return cmp.Compare(cmp.Or(a.ms, nowMS), cmp.Or(b.ms, nowMS))
	})
	var day budget.Window
	for _, r := range m.results {
		t.PnL = m.keep(t.PnL.Add(r.pnl))
		if r.ms != 0 && nowMS-r.ms >= budget.DayMS {
			continue
		}
		day.Book(r.pnl)
		if r.pnl < 0 {
			t.LossMS = min(r.ms, nowMS)
		}
	}
	t.LostInDay = day.Lost()
	t.Partial = t.Partial || m.overflowed
	return t
}

// withTrades adds the result of the executions to u. They are oldest first, and their Cash is after all costs.
// bid is 0 if it is unknown.
func (e *Executor) withTrades(u Unrecorded, all []venue.Execution, bid fixed.Value) Unrecorded {
	all = slices.DeleteFunc(all, func(x venue.Execution) bool { return x.MS <= e.State.UnrecordedLosses.UntilMS })
	var m tradeMatcher
	held := &e.State.Position
	sellsPosition := e.OnChain() && held.Qty > 0
	if sellsPosition {
		bid = min(cmp.Or(bid, held.Entry), held.Entry)
		worth := m.keep(held.Qty.Mul(bid, fixed.Floor))
		m.lots = []lot{{qty: held.Qty, cost: worth, next: &venue.Execution{Qty: held.Qty, Cash: worth}}}
	}
	for i := range all {
		m.add(&all[i])
		u.UntilMS = max(u.UntilMS, all[i].MS)
	}
	if e.NewBudget && e.startup.firstLedger {
		return u
	}
	u.Trades = m.total(bid, e.Clock.Wall().UnixMilli())
	// The ledger's position guards coins that were bought again, and a fee in coins leaves a few after each sale.
	if sellsPosition {
		u.Trades.Unsold = -held.Qty
		for _, l := range m.lots {
			u.Trades.Unsold += l.qty
		}
	}
	if u.Trades.Unsold <= 0 || e.State.TooLittle(u.Trades.Unsold, bid) {
		u.Trades.Unsold = 0
	}
	return u
}

// strayExecutions returns the fills of the agents' orders that the ledger lacks, and that are not of its position.
func (e *Executor) strayExecutions(orders []venue.Listed) (all []venue.Execution) {
	for i := range orders {
		o := &orders[i]
		x := o.Execution
		booked := slices.Contains(e.startup.known, o.ID) || e.State.IsOwnSell(o.ID)
		if booked || x.Qty <= 0 || !strings.HasPrefix(o.ID, core.OrderIDMark) {
			continue
		}
		feeBps := e.Params.Costs.FeeBpsBuy
		if x.Side == core.Sell {
			feeBps = -e.Params.Costs.FeeBpsSell
		}
		if cash, err := x.Cash.MulBps(fixed.BpsScale+feeBps, fixed.Floor); err == nil {
			x.Cash = cash
		}
		all = append(all, x)
	}
	return all
}

// bidFor returns the venue's bid for valuing the executions. It is 0 if there are none, or if the venue does
// not respond.
func (e *Executor) bidFor(ctx context.Context, all []venue.Execution) fixed.Value {
	v, ok := e.Venue.(venue.Bidder)
	if !ok || len(all) == 0 {
		return 0
	}
	ctx, cancel := e.Clock.WithTimeout(ctx, min(listPatience, e.readTimeout()/4))
	defer cancel()
	bid, err := v.Bid(ctx, 0)
	if err != nil {
		return 0
	}
	return bid
}
