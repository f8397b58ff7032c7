package paper

import (
	"fmt"
	"math"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// order is a submitted order with its predetermined outcome and current status. Times are Unix
// milliseconds.
type order struct {
	venue.Order
	scenario scenario
	// comes is when the order arrives, due when its next part executes, and silent when queries
	// begin to get a response. known is when its fill price becomes known: at due, or later in a
	// backtest.
	comes, due, known, silent int64
	// triggered is set for a stop order once the price has reached its trigger.
	triggered bool
	// wouldTrigger is set for a stop order that was rejected because the price was at its trigger.
	wouldTrigger bool
	// missedLimit is set if the price was worse than the order's limit.
	missedLimit bool
	// soldMS is the time of the missed candle that has filled a stop order, or 0.
	soldMS int64

	result core.Result
	reason string
	fills  []core.Fill
	filled fixed.Value // the sum of fills
	gas    fixed.Value
}

// never is the due time of a resting stop order.
const never = math.MaxInt64

// rest lets a stop order wait for a price.
func (o *order) rest() {
	o.due = never
	o.known = never
}

// resting reports whether o is a stop order that waits for its trigger or, after that, for its limit.
func (o *order) resting() bool { return o.due == never }

// orderStatus returns the state of the order, with the fills that the daemon has not booked yet.
func (o *order) orderStatus(booked core.Booked) venue.OrderStatus {
	a := venue.OrderStatus{Result: o.result, Reason: o.reason, WouldTrigger: o.wouldTrigger, MS: o.soldMS}
	a.Transient = o.result == core.Rejected && o.Trigger > 0 && o.scenario.rejected // it simulates an outage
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
			return venue.OrderStatus{
				Result: core.Ambiguous,
				Reason: fmt.Sprintf("%s of a fill of %s is booked, but fills are only reported whole",
					booked.Qty, f.Qty),
			}
		}
	}
	return a
}
