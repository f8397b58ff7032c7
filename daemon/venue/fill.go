package venue

import (
	"errors"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// NextFill returns the fill that takes an order from o.Booked to the totals that an exchange
// reports. Its price is the average. The price's rounding remainder goes into the fee, so that
// price, quantity and fee together give the exchange's cash exactly.
//
// The exchange rounds total.Notional to a multiple of unit. A price that is beyond the limit by no
// more than that rounding counts as the limit.
func NextFill(o Order, total core.Booked, unit fixed.Value) (f core.Fill, err error) {
	keep := func(v fixed.Value, e error) fixed.Value {
		if err == nil {
			err = e
		}
		return v
	}
	// The price is rounded so that the remainder makes the fee larger, never smaller.
	sign := fixed.Value(1)
	against := fixed.Ceil
	with := fixed.Floor
	if o.Side != core.Buy {
		sign = -1
		against = fixed.Floor
		with = fixed.Ceil
	}
	f.Qty = keep(total.Qty.Sub(o.Booked.Qty))
	f.BaseFee = keep(total.BaseFee.Sub(o.Booked.BaseFee))
	f.OtherFee = max(keep(total.OtherFee.Sub(o.Booked.OtherFee)), 0) // its asset's price may have fallen
	notional := keep(total.Notional.Sub(o.Booked.Notional))
	// cash is what a buy paid or a sell received with this fill, fees included.
	cash := keep(notional.Add(sign * keep(total.Fee.Sub(o.Booked.Fee))))
	f.Price = keep(fixed.MulDiv(notional, fixed.One, f.Qty, with))
	if beyond := sign * keep(f.Price.Sub(o.Limit)); beyond > 0 && keep(f.Qty.Mul(beyond, fixed.Floor)) <= unit {
		f.Price = o.Limit
	}
	f.Fee = sign * keep(cash.Sub(keep(f.Qty.Mul(f.Price, against))))
	if f.Fee < 0 { // earlier fills had more of the rounding in their fees
		f.Price = keep(fixed.MulDiv(cash, fixed.One, f.Qty, with))
		f.Fee = sign * keep(cash.Sub(keep(f.Qty.Mul(f.Price, against))))
	}
	if err == nil && (f.Qty <= 0 || f.Price < 0 || f.Fee < 0 || f.BaseFee < 0) {
		err = errors.New("its cost and fee are inconsistent with the earlier fills")
	}
	return f, err
}

// Inconclusive returns the status of an order that an exchange cannot be asked about yet. An
// immediate-or-cancel order stays pending. For a stop order that would mean that it rests.
func Inconclusive(o Order, why string) OrderStatus {
	if o.Trigger > 0 {
		return OrderStatus{Result: core.Ambiguous, Reason: why}
	}
	return OrderStatus{Result: core.Pending, Reason: why}
}

// Contradicts reports whether an exchange describes our order with another word than we sent, such as
// another side. A missing word does not: the ID and the quantity identify the order.
func Contradicts[F, S ~string](found F, sent S) bool {
	return found != "" && !strings.EqualFold(string(found), string(sent))
}
