package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// This file holds the rule for changing the exchange stop. It applies if Params.ChangesStop is set.
//
// A new order can't be repeated safely, because an exchange keeps client order IDs unique only among
// its open orders. A change can, because it needs the open order. So one order owns the coins from
// the buy to the sale:
//
//   - To move the stop, or to sell, a record names the order and its next terms. The order is
//     PendingCancel until the venue responds, and an outcome states the terms once they are in force.
//   - A sale that misses rests as a limit order. It is changed again as soon as the market is below
//     its limit and the floor allows a lower one.
//   - A sale that rests for saleRestMS although the bid meets its limit is swapped for a plain sell.
//   - A stop that the venue has not confirmed is left alone, because the venue repeats it.
//   - A stop is still swapped for a partial exit, if someone has edited it, if its quantity is not the
//     position's, and if the venue rejects the change. So it is for an exit while the owner may have
//     sold the position: see reconcile_sale_after_cancel.go.
//   - Terms that the venue shows at a start, and that the ledger lacks, have the reason Recovered: see
//     reconcile_unrecorded_sell.go.

// saleRestMS is for how long a sale may rest although the bid meets its limit, in milliseconds.
const saleRestMS = 3000

// oldestReadingMS is how much older than a change its step's prices can be at a slow exchange. An earlier time
// shows that the clock has gone back.
const oldestReadingMS = 60_000

// SaleRests reports whether the exchange stop has been changed into the sale, and has not filled yet.
func (s *State) SaleRests() bool { return s.Protected() && s.Open.Stop.SellingMS != 0 }

// SaleIsDue reports whether such a sale is so new at the Unix time ms that its fill is expected at any moment.
func (s *State) SaleIsDue(ms int64) bool {
	return s.SaleRests() && s.Open.Stop.SellingMS-oldestReadingMS < ms && ms < s.Open.Stop.SellingMS+saleRestMS
}

// awaitsStopConfirmation reports whether the open order is an exchange stop that the venue repeats
// until it is confirmed.
func (s *State) awaitsStopConfirmation(p *Params) bool {
	return p.ChangesStop && s.Open.Stop.State == StopPendingNew
}

// saleTerms returns the terms with which the exchange stop sells for the pending exit. It does not count
// a try, because only a change that the venue confirms is one.
func (s *State) saleTerms(p *Params, r Reading, flatten bool) *Action {
	untried := *s
	return untried.sellOrder(p, r, nil, flatten)
}

// saleHasMissed reports whether the market is below the limit of the resting sale, and a lower limit
// is allowed.
func (s *State) saleHasMissed(p *Params, r Reading, flatten bool) bool {
	v := s.exitPrices(p, r, flatten)
	price := min(v.bid, cmp.Or(v.market, v.bid)) // the venue's quote may be frozen
	return price < s.Open.Limit && s.saleTerms(p, r, flatten).Limit < s.Open.Limit
}

// pricesKeepSale returns why the resting sale is left as it is, or "".
func (s *State) pricesKeepSale(p *Params, r Reading, flatten bool) reason.Code {
	switch bid := s.exitPrices(p, r, flatten).bid; {
	case s.saleHasMissed(p, r, flatten):
		return ""
	case s.SaleIsDue(r.MS), 0 < bid && bid < s.Open.Limit:
		return reason.LeftToStop
	}
	return ""
}

// ownerMayHaveSold reports whether a sale of the owner's would count as the position's at the Unix time ms. The
// daemon looks for such a sale between the cancel of its stop and its own sell, and a change has no such moment.
func (s *State) ownerMayHaveSold(ms int64) bool {
	c := &s.Position.Cancel
	return c.MS != 0 && ms <= c.LastMS+SaleWindowMS
}

// changeStop marks the exchange stop as PendingCancel, and returns its ID. It also returns the terms
// that the order gets in place of a cancel, or nil if it must be swapped. expires is the deadline of
// that request, in Unix milliseconds.
func (s *State) changeStop(p *Params, r Reading, flatten bool, expires int64) (id string, next *Action) {
	switch {
	case !p.ChangesStop, s.StopEdited(), s.Open.Qty != s.Position.Qty:
	case s.Exit == "" && p.stopTrigger(s) > 0:
		next = p.stopOrder(s)
	case s.ownerMayHaveSold(r.MS):
	case s.Exit != "" && (!s.SaleRests() || s.saleHasMissed(p, r, flatten)):
		next = s.saleTerms(p, r, flatten)
	}
	id = s.cancelStop()
	if next != nil {
		next.Expires = expires
		s.Open.Stop.Next = *next
	}
	return id, next
}

// applyChange gives the stop the terms of an outcome that has Changed.
func (s *State) applyChange(stop *Intent, out *Outcome) {
	if out.Edited > stop.Trigger {
		s.Strategy.Stop = max(s.Strategy.Stop, out.Edited)
	}
	stop.Action = stop.WithTerms(out.Changed)
	stop.Stop.Next = Action{}
	if out.Changed.Trigger > 0 {
		return
	}
	stop.Stop.SellingMS = out.MS
	s.SellTried = true
	s.stopOut(breachOf(reason.Recovered), out.MS) // No exit is pending if its record was lost.
}

// WithTerms returns the exchange stop a after a change to the terms next, which may be nil. A sale keeps the
// stop's trigger, because that marks the order as an exchange stop.
func (a *Action) WithTerms(next *Action) Action {
	if next == nil {
		return *a
	}
	changed := *next
	changed.Qty = a.Qty
	changed.Trigger = cmp.Or(next.Trigger, a.Trigger)
	return changed
}
