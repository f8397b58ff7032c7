package budget

import "github.com/taudaemon/taudaemon/daemon/fixed"

// Number is the arithmetic that the loss formulas use. The methods that end in Up or Down round in
// that direction, by less than 1e-9.
type Number[T any] interface {
	Add(T) T
	Sub(T) T
	Min(T) T
	MulUp(T) T
	MulDown(T) T
	DivDown(T) T
	// IfAtMost returns then if the receiver is known to be at most b.
	IfAtMost(b, then, otherwise T) T
	// Const converts a constant to this number type. It ignores its receiver.
	Const(fixed.Value) T
}

// Terms are the settings that determine a buy's worst-case loss. Fees, stop distance and emergency
// slippage are fractions from 0 to 1. Without a stop, Stop is 1.
type Terms[T Number[T]] struct {
	FeeBuy, FeeSell, Stop, Emergency T
	// Gas is the cost of one transaction. Step is the venue's increment of a quantity.
	Gas, Step T
}

// margin is added to a buy's cost, as a fraction, to cover rounding of its fills by the venue and
// by core.
const margin = fixed.One / fixed.BpsScale

// Floor returns the lowest sale price that a buy budgets for: the stop price less the emergency
// slippage.
func (t Terms[T]) Floor(entry T) T {
	one := entry.Const(fixed.One)
	return entry.MulDown(one.Sub(t.Stop)).MulDown(one.Sub(t.Emergency))
}

// perCoin returns the most that one coin bought at the limit price can lose. It adds 4e-9 to cover
// rounding in the lowest sale price.
func (t Terms[T]) perCoin(limit T) T {
	paid := limit.MulUp(limit.Const(fixed.One + margin).Add(t.FeeBuy))
	back := t.Floor(limit).MulDown(limit.Const(fixed.One).Sub(t.FeeSell))
	return paid.Sub(back).Add(limit.Const(4))
}

// perTrade returns the most that a trade loses whatever its size: one step of dust, and the gas of
// a buy, a sale, and a failed sale or a burn. It adds 4e-9 to cover the rounding of its totals.
func (t Terms[T]) perTrade(limit T) T {
	dust := t.Step.MulUp(limit.Add(limit.Const(1)))
	return dust.Add(t.Gas).Add(t.Gas).Add(t.Gas).Add(limit.Const(4))
}

// Worst returns the most that a buy of qty at the limit price can lose, if it is sold at or above
// its Floor. That is what the buy reserves.
func (t Terms[T]) Worst(qty, limit T) T { return qty.MulUp(t.perCoin(limit)).Add(t.perTrade(limit)) }

// Fit returns the largest quantity whose worst-case loss is at most room. It is 0 or less if there
// is none.
func (t Terms[T]) Fit(room, limit T) T {
	return room.Sub(t.perTrade(limit)).Sub(room.Const(1)).DivDown(t.perCoin(limit))
}

// Cut returns the part of qty whose worst-case loss is at most room, or 0 or less if there is none.
// It tests qty first, because Fit rounds down and could shrink a buy that just fits.
func (t Terms[T]) Cut(qty, limit, room T) T {
	return t.Worst(qty, limit).IfAtMost(room, qty, qty.Min(t.Fit(room, limit)))
}

// Room returns the loss budget that is left for a buy, given the daily and the total limit and what
// is lost of each.
func Room[T Number[T]](perDay, lostInDay, total, lostInAll T) T {
	return perDay.Sub(lostInDay).Min(total.Sub(lostInAll))
}
