package check

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// FullWorthAtAnyPrice returns the most notional that the first buy can have before the loss limits
// cut it.
func FullWorthAtAnyPrice(p *core.Params) fixed.Value {
	if p.TradeShareBps == 0 {
		return p.Capital
	}
	unlimited := *p
	unlimited.Risk.MaxPositionQty = p.Capital // at a price of 1, it limits nothing
	return FullWorthAt(&unlimited, fixed.One)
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
