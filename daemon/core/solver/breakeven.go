package solver

import (
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// ErrNone means that the profit guard holds at no representable price.
var ErrNone = errors.New("no price makes the profit guard hold")

// BreakEven returns the lowest median at which the profit guard holds for a position. quantity is
// in base units and above 0. cost is in quote units and at least 0. It returns ErrNone if there is
// no such price, for example if the fee consumes all proceeds. It also fails if quantity or cost is
// outside its range, or if the gas is negative.
func BreakEven(c guard.Costs, quantity, cost, minProfit fixed.Value) (fixed.Value, error) {
	if quantity <= 0 || cost < 0 || c.Gas < 0 {
		return 0, fmt.Errorf("expected a quantity above 0, and a cost and gas of at least 0, found %s, %s and %s",
			quantity, cost, c.Gas)
	}
	// Proceeds are monotonic in the price, so binary search applies. If they overflow (unknown),
	// they also overflow at every higher price.
	at := func(median fixed.Value) verdict { return holds(c, quantity, cost, median, minProfit) }
	least := lowestWhere(1, fixed.Max, func(median fixed.Value) bool { return at(median) != fails })
	if least == 0 || at(least) != passes {
		return 0, ErrNone
	}
	return least, nil
}

// verdict is the profit guard's result at one price.
type verdict int

const (
	fails verdict = iota
	passes
	unknown // The proceeds overflow at this price.
)

func holds(c guard.Costs, quantity, cost, median, minProfit fixed.Value) verdict {
	if _, err := guard.SellProceeds(c, quantity, median); err != nil {
		return unknown
	}
	r, err := guard.Profit(c, quantity, cost, median, minProfit)
	if err != nil || !r.OK { // An error means that the loss overflows, which is no profit either.
		return fails
	}
	return passes
}

// lowestWhere returns the lowest value in [low, high] that satisfies the predicate, or 0 if there
// is none. The predicate must be monotonic.
func lowestWhere(low, high fixed.Value, is func(fixed.Value) bool) fixed.Value {
	if !is(high) {
		return 0
	}
	for low < high {
		middle := low + (high-low)/2
		if is(middle) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return low
}

// RoundTrip returns how far the median must rise to make up for a buy and a sell. It counts
// slippage at its limit and both fees, but no gas and no rounding. The result is in hundredths of a
// basis point of the first median, rounded up. It is the least h with
//
//	(10000 + slippage)(10000 + feeBuy) * 10^6 <= (10000 - slippage)(10000 - feeSell) * (10^6 + h)
//
// It fails if the slippage or a fee is outside 0 to 9999 bps.
func RoundTrip(c guard.Costs) (int64, error) {
	paid := (fixed.BpsScale + c.SlippageBps) * (fixed.BpsScale + c.FeeBpsBuy)
	got := (fixed.BpsScale - c.SlippageBps) * (fixed.BpsScale - c.FeeBpsSell)
	for _, bps := range []int64{c.SlippageBps, c.FeeBpsBuy, c.FeeBpsSell} {
		if bps < 0 || bps >= fixed.BpsScale {
			return 0, fmt.Errorf("expected costs from 0 to 9999 bps, found %d", bps)
		}
	}
	rise, err := fixed.MulDiv(fixed.Value(paid-got), 1_000_000, fixed.Value(got), fixed.Ceil)
	return int64(rise), err
}
