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
