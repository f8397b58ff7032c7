package paper

import (
	"context"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// acceptStop lets a stop order that has arrived rest, or rejects it.
func (v *Venue) acceptStop(o *order) {
	switch free := v.base - v.locked(); {
	case o.Side != core.Sell || o.Qty <= 0 || o.Trigger < 0:
		v.reject(o,
			fmt.Sprintf("expected a stop order to sell a quantity above 0 at a trigger above 0, found %s %s at %s",
				o.Side, o.Qty, o.Trigger))
	case o.Qty > free:
		v.reject(o, fmt.Sprintf("insufficient balance: %s base is available", free))
	case v.stopBid > 0 && v.stopBid <= o.Trigger:
		o.wouldTrigger = true
		v.reject(o, fmt.Sprintf("the price %s has reached the trigger %s already", v.stopBid, o.Trigger))
	default:
		o.rest()
	}
}

// locked returns the quantity that accepted stop orders have yet to sell.
func (v *Venue) locked() (sum fixed.Value) {
	for _, o := range v.live {
		if o.resting() || o.triggered {
			sum += o.Qty - o.filled
		}
	}
	return sum
}

// AwaitsTrigger reports whether an order is an accepted stop that no price has triggered. Time alone does not
// change such an order.
func (v *Venue) AwaitsTrigger(id string) bool {
	o := v.restingStop()
	return o != nil && o.ID == id && !o.triggered
}

// restingStop returns the stop order that waits for a price, or nil. The daemon has one at a time.
func (v *Venue) restingStop() *order {
	for _, o := range v.live {
		if o.resting() {
			return o
		}
	}
	return nil
}

// move shows a bid to the stop order. If its trigger is at or above the bid, it becomes a limit
// order. Below its limit it rests, and it fills at that limit once the bid returns.
func (v *Venue) move(bid fixed.Value) {
	now := v.advance()
	v.stopBid = bid
	for _, o := range v.live {
		switch {
		case !o.resting():
		case !o.triggered && bid <= o.Trigger:
			o.triggered = true
			o.Reference = bid
			v.schedule(o, now, now)
		case o.triggered && bid >= o.Limit:
			o.Reference = o.Limit
			o.due = now
			o.known = now
		}
	}
	v.advance()
}

// Restore lets a stop order of an earlier process rest again. The balances given to New must
// already reflect o.Booked.
func (v *Venue) Restore(o venue.Order) {
	known := &order{Order: o, scenario: scenario{part: fixed.BpsScale}, result: core.Pending, due: never, known: never}
	known.comes = min(o.Expires, v.config.Now().UnixMilli()) // It can't have arrived any later.
	if o.Booked.Qty > 0 {
		// A placeholder for the booked fills, which are not reported again.
		known.fills = []core.Fill{{Qty: o.Booked.Qty}}
		known.filled = o.Booked.Qty
	}
	v.orders[o.ID] = known
	v.live = append(v.live, known)
	v.forget(o.ID)
}

// OpenOrders implements venue.StopOrders. It never fails.
func (v *Venue) OpenOrders(context.Context) ([]venue.OpenOrder, error) {
	now := v.advance()
	var open []venue.OpenOrder
	for _, o := range v.live {
		if now >= o.comes && o.Side != core.Burn {
			open = append(open, venue.OpenOrder{ID: o.ID, Stop: o.Trigger > 0})
		}
	}
	return open, nil
}
