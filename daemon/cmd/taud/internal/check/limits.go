package check

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/solver"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/report"
)

// TinyLimits warns of each risk limit below half the cost of a round trip. Trading costs alone can
// trigger such a limit, so the user probably wrote percent instead of basis points. worth is a
// buy's notional within the loss limits.
func TinyLimits(p *core.Params, worth fixed.Value) (warnings []string) {
	ofPrice, err := solver.RoundTrip(p.Costs) // in hundredths of a basis point
	if err != nil {
		return nil
	}
	ofEquity := ofPrice
	if worth < p.Capital {
		scaled, _ := fixed.MulDiv(fixed.Value(ofPrice), worth, p.Capital, fixed.Floor) // less than ofPrice
		ofEquity = int64(scaled)
	}
	check := func(field string, bps, cost int64, of string) {
		if bps > 0 && 100*bps < cost/2 {
			warnings = append(warnings, fmt.Sprintf("spec.risk.%s: %d is only %s %%, and a round trip costs up "+
				"to %s of %s. For 3 %%, write 300", field, bps, report.Hundredths(bps), percent((cost+50)/100), of))
		}
	}
	check("stopLossBps", p.Risk.Stops.LossBps, ofPrice, "the price")
	check("trailingStopBps", p.Risk.Stops.TrailingBps, ofPrice, "the price")
	check("takeProfitBps", p.Risk.Stops.ProfitBps, ofPrice, "the price")
	check("maxDrawdownBps", p.Risk.MaxDrawdownBps, ofEquity, "equity")
	return warnings
}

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
