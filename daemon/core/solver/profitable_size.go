package solver

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// ErrFlat means that the profit is almost independent of the quantity. The result then depends on
// rounding, over more sizes than Size searches.
var ErrFlat = errors.New("the costs hardly depend on the size: the result depends on single units of rounding")

// Size returns the largest quantity, at most limit, for which the profit guard holds when buying at
// the median entry and selling at the median exit. It returns 0 if there is none. Quantities are in
// base units.
//
// If every unit is profitable, the result is limit, or 0 if limit does not cover gas and the
// minimum profit. If every unit loses, the result is the size at which the loss reaches a negative
// minProfit.
//
// A quantity that overflows counts as failing the guard. Size returns ErrFlat if the search is
// inconclusive. It returns [fixed.ErrOverflow] if a limit price is out of range. It also fails if a
// price is not above 0, or if limit or the gas is negative.
func Size(c guard.Costs, entry, exit, minProfit, limit fixed.Value) (fixed.Value, error) {
	if entry <= 0 || exit <= 0 || limit < 0 || c.Gas < 0 {
		return 0, fmt.Errorf("expected prices above 0, and a limit and gas of at least 0, found %s, %s, %s and %s",
			entry, exit, limit, c.Gas)
	}
	t, err := newTrade(c, entry, exit, minProfit)
	if err != nil {
		return 0, err
	}
	size := t.upperBound(limit)
	for range maxSearchSteps {
		if size < 1 || t.hopeless(size) {
			return 0, nil
		}
		if t.holds(size) {
			return size, nil
		}
		if size, err = t.next(size); err != nil {
			return 0, err
		}
	}
	return 0, ErrFlat
}

// maxSearchSteps bounds the number of sizes searched. If costs are at least one basis point of the
// notional, a step changes the profit by 1e-4 units, so fewer than 50,000 steps outweigh all
// rounding.
const maxSearchSteps = 1 << 16

// trade models a round trip of any size. Without rounding, a quantity of q units yields this
// profit:
//
//	ideal(q) = q * slope / (1e9 * 1e4) - 2 gas
//	slope    = worstSell * (1e4 - feeSell) - worstBuy * (1e4 + feeBuy)
//
// All rounding is conservative, so the real profit is never above ideal, and less than five units
// below it.
type trade struct {
	costs                  guard.Costs
	entry, exit, minProfit fixed.Value
	worstBuy               fixed.Value
	// The profit before rounding exceeds minProfit exactly if quantity * slope exceeds needed.
	slope, needed *big.Int
}

func newTrade(c guard.Costs, entry, exit, minProfit fixed.Value) (*trade, error) {
	worstBuy, err := guard.LimitAbove(entry, c.SlippageBps)
	if err != nil {
		return nil, fmt.Errorf("the limit of a buy at %s: %w", entry, err)
	}
	worstSell, err := guard.LimitBelow(exit, c.SlippageBps)
	if err != nil {
		return nil, fmt.Errorf("the limit of a sell at %s: %w", exit, err)
	}
	product := func(v fixed.Value, n int64) *big.Int { return new(big.Int).Mul(big.NewInt(int64(v)), big.NewInt(n)) }
	t := &trade{costs: c, entry: entry, exit: exit, minProfit: minProfit, worstBuy: worstBuy}
	t.slope = new(big.Int).Sub(product(worstSell, fixed.BpsScale-c.FeeBpsSell),
		product(worstBuy, fixed.BpsScale+c.FeeBpsBuy))
	needed := new(big.Int).Add(big.NewInt(int64(minProfit)), product(c.Gas, 2))
	t.needed = needed.Mul(needed, big.NewInt(fixed.Scale*fixed.BpsScale))
	return t, nil
}

// holds reports whether a round trip of this size passes the profit guard.
func (t *trade) holds(size fixed.Value) bool {
	cost, err := guard.BuyCost(t.costs, size, t.entry)
	return err == nil && holds(t.costs, size, cost, t.exit, t.minProfit) == passes
}

// upperBound returns a size above which the guard cannot hold. That is the limit, or less if the
// arithmetic overflows, or if every unit loses and even the ideal profit is too low.
func (t *trade) upperBound(limit fixed.Value) fixed.Value {
	if limit == 0 {
		return 0
	}
	beyond := lowestWhere(1, limit, func(size fixed.Value) bool {
		_, buy := guard.BuyCost(t.costs, size, t.entry)
		_, sell := guard.SellProceeds(t.costs, size, t.exit)
		return buy != nil || sell != nil
	})
	most := limit
	if beyond > 0 {
		most = beyond - 1
	}
	if t.slope.Sign() >= 0 || t.needed.Sign() >= 0 {
		return most // Either the profit grows with the size, or no size can pass.
	}
	// Every unit loses money and a loss is allowed, so the quantity must stay below needed / slope.
	// The largest such quantity is the quotient rounded up, minus one.
	q, rest := new(big.Int).QuoRem(t.needed, t.slope, new(big.Int))
	if rest.Sign() == 0 {
		q.Sub(q, big.NewInt(1))
	}
	if q.IsInt64() {
		most = min(most, fixed.Value(q.Int64()))
	}
	return most
}

// hopeless reports whether the profit guard must fail for this size and all smaller ones, because
// even their profit without rounding is too low.
func (t *trade) hopeless(size fixed.Value) bool {
	ideal := new(big.Int).Mul(big.NewInt(int64(size)), t.slope)
	return ideal.Cmp(t.needed) <= 0 && (t.slope.Sign() >= 0 || t.needed.Sign() >= 0)
}

// next returns the next smaller size for which the guard may hold. Sizes whose notional rounds up
// to the same value cost the same, and the largest of them has the highest proceeds. So next
// returns the largest size whose notional is one unit less.
func (t *trade) next(size fixed.Value) (fixed.Value, error) {
	notional, err := size.Mul(t.worstBuy, fixed.Ceil)
	if err != nil {
		// This can't happen, because upperBound excludes sizes that overflow.
		return 0, fmt.Errorf("the notional of %s: %w", size, err)
	}
	return fixed.MulDiv(notional-1, fixed.One, t.worstBuy, fixed.Floor)
}

// Affordable returns the largest quantity, at most limit, that the budget pays for. It counts the
// worst price that the slippage limit allows above the median entry, the fee and the gas.
// Quantities are in base units, the budget in quote units. It fails if entry is not above 0, or if
// limit or the gas is negative. A negative fee can cause [fixed.ErrOverflow] or
// [fixed.ErrDivideByZero].
func Affordable(c guard.Costs, entry, budget, limit fixed.Value) (fixed.Value, error) {
	if entry <= 0 || limit < 0 || c.Gas < 0 {
		return 0, fmt.Errorf("expected a price above 0, and a limit and gas of at least 0, found %s, %s and %s",
			entry, limit, c.Gas)
	}
	worst, err := guard.LimitAbove(entry, c.SlippageBps)
	if err != nil || budget <= c.Gas {
		return 0, nil //nolint:nilerr // no budget pays a price that overflows
	}
	// This inverts guard.BuyCost exactly: each amount that it rounds up is rounded down here.
	notional, err := fixed.MulDiv(budget-c.Gas, fixed.BpsScale, fixed.Value(fixed.BpsScale+c.FeeBpsBuy), fixed.Floor)
	if err != nil {
		return 0, err
	}
	size, err := notional.Div(worst, fixed.Floor)
	if err != nil {
		return limit, nil //nolint:nilerr // the budget pays for more than any quantity
	}
	return min(size, limit), nil
}
