package preflight

import (
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// amountsBelow returns the fields of the loss limits that are less than need.
func amountsBelow(a core.Amounts, need fixed.Value) string {
	var fields []string
	if a.PerDay < need {
		fields = append(fields, "spec.risk.maxLossPerDay")
	}
	if a.Total < need {
		fields = append(fields, "spec.risk.maxTotalLoss")
	}
	return strings.Join(fields, " and ")
}

// minimumOrder warns if an unsellable remainder can pause buying for a day. The books value a
// remainder at 0, and a buy that the loss limits cut needs half of the daily limit to be free.
func (r *run) minimumOrder(lot *core.Lot) {
	least, _ := max(lot.MinQty, lot.Step).Mul(r.price, fixed.Floor) // after an overflow, the order size fails
	least = max(least, lot.MinNotional)
	if budget := r.Params.Budget; budget.IsSet() && least > budget.PerDay/2 {
		r.add("minimum order", Warn, "the exchange's minimum of %s is more than half of this market's daily loss "+
			"limit of %s. If a sale leaves less than the minimum, that remainder counts as lost, and can pause buying "+
			"for a day", r.money(least), r.money(budget.PerDay))
	}
}

// leastAmount returns a loss limit that allows the venue's smallest order at the current price. It is
// rounded up to three digits.
func (r *run) leastAmount(a *core.Account) fixed.Value {
	step := max(a.Lot.Step, 1)
	qty, _ := a.Lot.MinNotional.Div(r.price, fixed.Ceil) // at most the full entry, which meets the minimum
	qty = roundUp(max(qty, a.Lot.MinQty, step), step)
	need := r.Params.WorstCase(qty, r.ask, a.Dust()) + 1 // a cut buy leaves one unit for rounding
	unit := fixed.Value(1)
	for need/unit >= 1000 {
		unit *= 10
	}
	return roundUp(need, unit)
}

func roundUp(v, step fixed.Value) fixed.Value { return v + (step-v%step)%step }
