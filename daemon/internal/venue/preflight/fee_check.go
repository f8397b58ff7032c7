package preflight

import (
	"cmp"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// basisPoint is 0.01 % as a fraction.
const basisPoint = fixed.One / 10_000

// bpsUp returns a fraction in basis points, rounded up.
func bpsUp(fraction fixed.Value) int64 { return int64((fraction + basisPoint - 1) / basisPoint) }

// fee fails if the configured fee is too low: the profit guard would then approve losing trades.
func (r *run) fee(f venue.Fact[venue.Fee]) {
	if !known(r, "fee", f, "compare spec.economics.feeBpsBuy and feeBpsSell with the exchange's fee schedule") {
		return
	}
	c := r.Params.Costs
	buy := bpsUp(f.Value.Buy)
	sell := bpsUp(f.Value.Sell)
	if buy > c.FeeBpsBuy || sell > c.FeeBpsSell {
		r.add("fee", Fail, "%s charges more than the configured %d and %d bps; "+
			"set spec.economics.feeBpsBuy: %d and feeBpsSell: %d",
			r.counterpart(), c.FeeBpsBuy, c.FeeBpsSell, buy, sell)
		return
	}
	r.add("fee", Pass, "you pay %d bps to buy and %d bps to sell, within the configured %d and %d bps",
		buy, sell, c.FeeBpsBuy, c.FeeBpsSell)
}

// FillFee returns a warning if a fill paid more than the configured fee, in whichever asset. One
// basis point is tolerated, because venues round fees up.
func FillFee(c guard.Costs, side core.Side, f core.Fill) (warning Check, tooHigh bool) {
	configured := c.FeeBpsBuy
	field := "feeBpsBuy"
	if side == core.Sell {
		configured = c.FeeBpsSell
		field = "feeBpsSell"
	}
	notional, errNotional := f.Qty.Mul(f.Price, fixed.Ceil)
	inQuote, errQuote := fixed.MulDiv(f.Fee+f.OtherFee, fixed.One, notional, fixed.Floor)
	inBase, errBase := fixed.MulDiv(f.BaseFee, fixed.One, f.Qty, fixed.Floor)
	paid := int64((inQuote + inBase + basisPoint/2) / basisPoint)
	if cmp.Or(errNotional, errQuote, errBase) != nil || side == core.Burn || paid <= configured+1 {
		return Check{}, false
	}
	return Check{Name: "fee paid", Verdict: Warn,
		Text: fmt.Sprintf("a %s paid %d bps, more than the configured %d; set spec.economics.%s: %[2]d",
			side, paid, configured, field)}, true
}
