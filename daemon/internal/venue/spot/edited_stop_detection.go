package spot

import (
	"cmp"
	"context"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file detects that someone has edited our stop in the exchange's app, which keeps the order's IDs.

// shown returns t with the quantity and the prices that r shows, as far as they can be read.
func (r *OrderReport) shown(t Terms) Terms {
	qty, _ := r.Qty.Exact()
	limit, _ := r.Limit.Exact()
	trigger, _ := r.Trigger.Exact()
	t.Qty = cmp.Or(qty, t.Qty)
	t.Limit = cmp.Or(limit, t.Limit)
	t.Trigger = cmp.Or(trigger, t.Trigger)
	return t
}

// edited returns the trigger of our stop o if r shows other terms than it was placed with, and
// otherwise 0.
func (v *Venue) edited(ctx context.Context, o venue.Order, r *OrderReport) fixed.Value {
	if o.Trigger == 0 {
		return 0
	}
	placed, known := v.termsOf(o.ID)
	if !known { // an earlier process placed it
		if v.driver.Refresh(ctx, Anytime) != nil {
			return 0
		}
		m := v.driver.Market()
		placed, _ = m.fit(o) // after an error, the stop could not be replaced
		if placed.Trigger == 0 {
			return 0
		}
		if m.Floor > 0 && r.Type != RestingLimit { // the price band of that time may have raised its limit
			placed.Limit = max(r.shown(placed).Limit, min(m.down(o.Limit), placed.Trigger))
		}
	}
	if now := r.shown(placed); now != placed {
		return now.Trigger
	}
	return 0
}

// upTo returns the report of an order as if it had executed at most qty. An enlarged stop also sells the
// owner's coins, whose share of its proceeds and fees is not ours.
func (r *OrderReport) upTo(qty fixed.Value) *OrderReport {
	executed, err := r.Executed.Exact()
	if err != nil || executed <= qty {
		return r
	}
	share := func(v fixed.Value) fixed.Value {
		v, _ = fixed.MulDiv(v, qty, executed, fixed.Floor) // it shrinks, so it can't overflow
		return v
	}
	part := *r
	part.Executed = Amount(qty.String())
	if cost, err := r.Cost.Down(); err == nil {
		part.Cost = Amount(share(cost).String())
	}
	part.Totals = func(ctx context.Context, _ fixed.Value) (core.Booked, error) {
		t, err := r.Totals(ctx, executed)
		return core.Booked{
			Qty:      qty,
			Notional: share(t.Notional),
			Fee:      share(t.Fee),
			BaseFee:  share(t.BaseFee),
			OtherFee: share(t.OtherFee),
		}, err
	}
	return &part
}
