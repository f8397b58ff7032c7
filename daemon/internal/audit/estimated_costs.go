package audit

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file books the venue's late report of an order that was booked at an estimated cost.

// correction is the member "correction" of a command record. Reported is zero if the estimate stands.
type correction struct {
	ID, Side string
	Estimate totals
	Reported fill
}

// estimate is an order whose correction is awaited. entryTick identifies its position.
type estimate struct {
	*order
	entryTick uint64
}

// noteEstimate remembers the order o, whose outcome is estimated.
func (a *Auditor) noteEstimate(o *order, out *outcomeRecord) {
	if a.estimates == nil {
		a.estimates = map[string]estimate{}
	}
	e := estimate{order: o}
	if out.Books != nil {
		e.entryTick = out.Books.Position.EntryTick
	}
	a.estimates[o.ID] = e
}

// correctEstimate checks and books a correction. Each estimate has at most one, which can't change its quantity
// or leave its price band.
func (a *Auditor) correctEstimate(rec *ledger.Record, c *correction) error {
	o, found := a.estimates[c.ID]
	delete(a.estimates, c.ID)
	f := c.Reported
	switch {
	case !found || o.Side != c.Side:
		return fmt.Errorf("correction: expected an order with an estimated cost, found the %.20q %.40q", c.Side, c.ID)
	case c.Estimate.Notional.compare(o.Booked.Notional) != 0 || c.Estimate.fees().compare(o.Booked.fees()) != 0:
		return fmt.Errorf("correction.estimate: expected %+v, found %+v", o.Booked, c.Estimate)
	case f.Qty.isZero():
		return nil
	case f.Qty.compare(o.Booked.Qty) != 0 || f.hasNegativeAmount():
		return fmt.Errorf("correction.reported: expected a fill of %s without a negative amount, found %+v",
			o.Booked.Qty, f)
	case o.Best.positive() && (o.Side == buy && f.Px.below(o.Best) || o.Side == sell && f.Px.above(o.Best)):
		return fmt.Errorf("correction.reported.px: expected no better than %s, found %s", o.Best, f.Px)
	}
	a.noteUnusualFills(rec, o.order, []fill{f})

	reported := totals{}.with(o.Side, f)
	gain := reported.cashFlow(o.Side).sub(o.Booked.cashFlow(o.Side))
	a.fees = a.fees.add(reported.fees()).sub(o.Booked.fees())
	a.own.Cash = a.own.Cash.add(gain)
	if gain.below(zero) {
		a.trade.fail(corrected, "the venue's report of order %s is %s worse than its estimate", c.ID, gain.neg())
	}
	held := &a.own.Position
	if !held.Qty.positive() || a.stated.Position.EntryTick != o.entryTick {
		a.realize(gain)
		return nil
	}
	if o.Side == buy {
		unrealized := gain.mul(lower(held.Qty, f.Qty)).div(f.Qty).down()
		held.Cost = held.Cost.sub(unrealized)
		held.Entry = f.Px
		gain = gain.sub(unrealized)
	}
	a.realizeInTrade(gain)
	return nil
}
