package spot

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// feeTimeout is how long an executed order waits for its fee or its cost, and blocks other orders.
const feeTimeout = 3 * venue.ListsLag

// errNoCost means that the exchange shows a fill without its cost, as some do for a moment. Booked at a price
// of 0, a sale would count as the loss of the whole position.
var errNoCost = errors.New("the exchange shows a cost of 0")

// withFill adds to the live order's status what was executed beyond o.Booked. A fee or a cost that stays
// unknown for feeTimeout is estimated. That happens at once for a partly filled sell, so that the rest can be
// sold, and for the cost of a buy, which is corrected later.
func (v *Venue) withFill(
	ctx context.Context, o venue.Order, r *OrderReport, executed fixed.Value, status venue.OrderStatus,
) venue.OrderStatus {
	total, unknown := r.Totals(ctx, executed)
	var unreadable error
	if unknown != nil {
		total = o.Booked
		total.Qty = executed
		total.Notional, unreadable = r.Cost.Down()
	}
	missing := "fee"
	if unreadable == nil && lacksCost(o, r, total) {
		missing = "cost"
		unknown = errNoCost
	}
	noCost := errors.Is(unknown, errNoCost)
	if unknown == nil {
		v.live.unpricedSince = time.Time{}
	} else {
		v.live.unpricedSince = cmp.Or(v.live.unpricedSince, v.now())
		estimate, err := v.estimate(o, total, noCost)
		hurries := o.Side == core.Sell && status.Result != core.Filled || o.Side == core.Buy && noCost
		switch {
		case unreadable != nil || err != nil:
			return unclear("%v", unknown)
		case noCost && !status.Result.Final(): // The price of the stop's next fill would have to make up for an error.
			return status
		case !hurries && venue.Within(v.now(), v.live.unpricedSince, feeTimeout):
			return inconclusive(o, "executed, but its "+missing+" is not known yet: "+unknown.Error())
		}
		total = estimate
		status.Inferred = true
		status.Estimated = noCost
		status.Reason = strings.TrimPrefix(status.Reason+"; its "+missing+" is estimated: "+unknown.Error(), "; ")
	}
	total.BaseFee = max(total.BaseFee, o.Booked.BaseFee) // that may have been an estimate
	fill, err := nextFill(o, total, r.Cost.LastPlace())
	if err != nil {
		return unclear("%v", err)
	}
	status.Fills = []core.Fill{fill}
	return status
}

// lacksCost reports whether the totals give no cost to a new fill that is too large to round to 0.
func lacksCost(o venue.Order, r *OrderReport, total core.Booked) bool {
	worth, err := (total.Qty - o.Booked.Qty).Mul(o.Reference, fixed.Floor)
	noNewCost := total.Notional == 0 || total.Notional == o.Booked.Notional
	return noNewCost && (err != nil || worth > r.Cost.LastPlace())
}

// estimate completes the totals of an order. Unless they have a new fee, what is not booked yet pays the
// account's taker fee. With noCost, it has the price of the limit for a buy, and of the reference for a sell.
func (v *Venue) estimate(o venue.Order, t core.Booked, noCost bool) (core.Booked, error) {
	var s Sums
	m := v.driver.Market()
	qty := t.Qty - o.Booked.Qty
	if noCost {
		t.Notional = s.Add(o.Booked.Notional, s.Keep(qty.Mul(max(o.Limit, o.Reference), fixed.Floor)))
		t.Fee = max(t.Fee, o.Booked.Fee)
	}
	switch {
	case t.Fee > o.Booked.Fee || t.BaseFee > o.Booked.BaseFee || t.OtherFee > o.Booked.OtherFee:
	case o.Side == core.Buy && m.FeeInCoins: // so that the agent sells no more than it received
		t.BaseFee = s.Add(t.BaseFee, s.Keep(qty.Mul(m.TakerRate, fixed.Ceil)))
	default:
		t.Fee = s.Add(t.Fee, s.Keep((t.Notional-o.Booked.Notional).Mul(m.TakerRate, fixed.Ceil)))
	}
	return t, s.Err
}

// TakerRate implements venue.FillReporter.
func (v *Venue) TakerRate() fixed.Value { return v.driver.Market().TakerRate }

// ReportedFill implements venue.FillReporter.
func (v *Venue) ReportedFill(ctx context.Context, o venue.Order) (fill core.Fill, known bool) {
	if v.checkKey(ctx) != nil {
		return fill, false
	}
	l := Lookup{Order: o, Need: Move, Missing: true} // These give the request the lowest priority.
	if v.lastBuy.id == o.ID {
		l.Ref = v.lastBuy.ref
		l.MS = v.lastBuy.ms
	}
	r, _ := v.driver.Find(ctx, l) // Any failure leaves the fill unknown.
	if r == nil || r.State != Closed || r.contradicts(o) {
		return fill, false
	}
	r = r.upTo(o.Qty)
	executed, err := r.Executed.Exact()
	if err != nil || executed == 0 {
		return fill, err == nil
	}
	inCoins := o.Booked.BaseFee
	o.Booked = core.Booked{}
	total, err := r.Totals(ctx, executed)
	if err != nil || lacksCost(o, r, total) {
		return fill, false
	}
	// Kraken reports a fee in quote units even if it has taken coins, which only the balances have shown.
	if inCoins > 0 && total.BaseFee == 0 && !v.driver.Market().FeeInCoins {
		total.Fee = 0
		total.BaseFee = inCoins
	}
	fill, err = nextFill(o, total, r.Cost.LastPlace())
	return fill, err == nil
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
