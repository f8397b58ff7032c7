package check

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// FullWorthAtAnyPrice returns the most notional that the first buy can have before the loss limits
// cut it. known is false if a quantity limits the buy, so that it may be worth far less.
func FullWorthAtAnyPrice(p *core.Params) (worth fixed.Value, known bool) {
	if p.TradeShareBps == 0 {
		return p.Capital, false
	}
	unlimited := *p
	unlimited.Risk.MaxPositionQty = p.Capital // at a price of 1, it limits nothing
	return FullWorthAt(&unlimited, fixed.One), p.Risk.MaxPositionQty == fixed.Max
}

// FullWorthAt returns the notional of the first buy at a price, before the loss limits cut it. It is
// at most fixed.Max.
func FullWorthAt(p *core.Params, price fixed.Value) fixed.Value {
	qty, _ := p.FullEntry(p.Capital, p.Capital, price) // 0 after an overflow
	worth, err := qty.Mul(price, fixed.Floor)
	if err != nil {
		return fixed.Max
	}
	return worth
}
