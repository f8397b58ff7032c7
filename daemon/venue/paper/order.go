package paper

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// order is a submitted order with its predetermined outcome and current status. Times are Unix
// milliseconds.
type order struct {
	venue.Order
	scenario scenario
	// comes is when the venue receives it, due when the next part of it is executed, and silent
	// until when its status is withheld. known is when its price is known: due, or later in a
	// recorded market.
	comes, due, known, silent int64

	result core.Result
	reason string
	fills  []core.Fill
	filled fixed.Value // the sum of fills
	gas    fixed.Value
}

// answer returns the state of the order, with the fills that the daemon has not booked yet.
func (o *order) answer(booked core.Booked) venue.OrderStatus {
	a := venue.OrderStatus{Result: o.result, Reason: o.reason}
	if booked.Qty == 0 {
		a.Gas = o.gas // reported with the first fill
	}
	for _, f := range o.fills {
		switch {
		case booked.Qty >= f.Qty:
			booked.Qty -= f.Qty
		case booked.Qty == 0:
			a.Fills = append(a.Fills, f)
		default:
			return venue.OrderStatus{Result: core.Ambiguous, Reason: fmt.Sprintf("%s of a fill of %s is booked, but fills are only reported whole",
				booked.Qty, f.Qty)}
		}
	}
	return a
}
