package execution

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// warnOfFee logs a warning if an outcome's fills cost more than the configured fee. The guards
// estimate with that fee, so they then take losing trades for profitable ones. One basis point is
// allowed for the venue's rounding.
func (e *Executor) warnOfFee(out *core.Outcome) {
	field, configured := "economics.feeBpsBuy", e.Params.Costs.FeeBpsBuy
	if out.Side == core.Sell {
		field, configured = "economics.feeBpsSell", e.Params.Costs.FeeBpsSell
	}
	var notional, fees fixed.Value
	for _, f := range out.Fills { // they are booked, so their products are in range
		value, _ := f.Qty.Mul(f.Price, fixed.Floor)
		coins, _ := f.BaseFee.Mul(f.Price, fixed.Floor)
		notional, fees = notional+value, fees+f.Fee+f.OtherFee+coins
	}
	if charged, err := fixed.MulDiv(fees, fixed.BpsScale, notional, fixed.Floor); err == nil && int64(charged) > configured+1 {
		e.Log.Info("the venue charged more than the configured fee, so profits are overestimated; raise "+field,
			"chargedBps", int64(charged), "configuredBps", configured, "id", out.ID)
	}
}
