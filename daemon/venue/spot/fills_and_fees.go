package spot

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// feeTimeout is how long an executed order waits for its fee, and blocks other orders.
const feeTimeout = 3 * venue.ListsLag

// withFill adds to the live order's status what was executed beyond o.Booked. A fee that stays
// unknown for feeTimeout is estimated, so that bought coins get their stop. A partly filled sell's
// fee is estimated at once, so that the rest can be sold.
func (v *Venue) withFill(
	ctx context.Context, o venue.Order, r *OrderReport, executed fixed.Value, status venue.OrderStatus,
) venue.OrderStatus {
	total, unpriced := r.Totals(ctx, executed)
	if unpriced == nil {
		v.live.unpricedSince = time.Time{}
	} else {
		v.live.unpricedSince = cmp.Or(v.live.unpricedSince, v.now())
		estimate, err := v.estimate(o, r, executed)
		leavesCoins := o.Side == core.Sell && status.Result != core.Filled
		switch {
		case err != nil:
			return unclear("%v", unpriced)
		case !leavesCoins && venue.Within(v.now(), v.live.unpricedSince, feeTimeout):
			return inconclusive(o, "executed, but its fees are not known yet: "+unpriced.Error())
		}
		total = estimate
		status.Inferred = true
		status.Reason = strings.TrimPrefix(status.Reason+"; its fee is estimated: "+unpriced.Error(), "; ")
	}
	total.BaseFee = max(total.BaseFee, o.Booked.BaseFee) // that may have been an estimate
	fill, err := nextFill(o, total, r.Cost.LastPlace())
	if err != nil {
		return unclear("%v", err)
	}
	status.Fills = []core.Fill{fill}
	return status
}

// estimate returns the totals of an order, with the account's taker fee on what is not booked yet.
func (v *Venue) estimate(o venue.Order, r *OrderReport, executed fixed.Value) (core.Booked, error) {
	var s Sums
	m := v.driver.Market()
	t := o.Booked
	t.Qty = executed
	t.Notional = s.Keep(r.Cost.Down())
	if o.Side == core.Buy && m.FeeInCoins { // so that the agent sells no more than it received
		t.BaseFee = s.Add(t.BaseFee, s.Keep((t.Qty-o.Booked.Qty).Mul(m.TakerRate, fixed.Ceil)))
	} else {
		t.Fee = s.Add(t.Fee, s.Keep((t.Notional-o.Booked.Notional).Mul(m.TakerRate, fixed.Ceil)))
	}
	return t, s.Err
}

// nextFill returns the fill that takes an order from o.Booked to the totals that an exchange
// reports. Its price is the average. The price's rounding remainder goes into the fee, so that
// price, quantity and fee together give the exchange's cash exactly.
//
// The exchange rounds total.Notional to a multiple of unit. A price that is beyond the limit by no
// more than that rounding counts as the limit.
func nextFill(o venue.Order, total core.Booked, unit fixed.Value) (f core.Fill, err error) {
	var s Sums
	// The price is rounded so that the remainder makes the fee larger, never smaller.
	sign := fixed.Value(1)
	against := fixed.Ceil
	with := fixed.Floor
	if o.Side != core.Buy {
		sign = -1
		against = fixed.Floor
		with = fixed.Ceil
	}
	f.Qty = s.Keep(total.Qty.Sub(o.Booked.Qty))
	f.BaseFee = s.Keep(total.BaseFee.Sub(o.Booked.BaseFee))
	f.OtherFee = max(s.Keep(total.OtherFee.Sub(o.Booked.OtherFee)), 0) // its asset's price may have fallen
	notional := s.Keep(total.Notional.Sub(o.Booked.Notional))
	// cash is what a buy paid or a sell received with this fill, fees included.
	cash := s.Keep(notional.Add(sign * s.Keep(total.Fee.Sub(o.Booked.Fee))))
	f.Price = s.Keep(fixed.MulDiv(notional, fixed.One, f.Qty, with))
	if beyond := sign * s.Keep(f.Price.Sub(o.Limit)); beyond > 0 && s.Keep(f.Qty.Mul(beyond, fixed.Floor)) <= unit {
		f.Price = o.Limit
	}
	f.Fee = sign * s.Keep(cash.Sub(s.Keep(f.Qty.Mul(f.Price, against))))
	if f.Fee < 0 { // earlier fills had more of the rounding in their fees
		f.Price = s.Keep(fixed.MulDiv(cash, fixed.One, f.Qty, with))
		f.Fee = sign * s.Keep(cash.Sub(s.Keep(f.Qty.Mul(f.Price, against))))
	}
	if s.Err == nil && (f.Qty <= 0 || min(f.Price, f.Fee, f.BaseFee) < 0) {
		return f, errors.New("its cost and fee are inconsistent with the earlier fills")
	}
	return f, s.Err
}
