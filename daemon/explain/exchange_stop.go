package explain

import (
	"cmp"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
)

var stopSources = map[core.StopSource]string{
	core.FromStopLoss:     "risk.stopLossBps",
	core.FromTrailingStop: "risk.trailingStopBps",
	core.FromDrawdown:     "risk.maxDrawdownBps",
	core.FromPolicy:       "the RiskPolicy's stopLossBps",
	core.FromStrategy:     "the strategy's stop",
}

// StopSource names the limit that sets the trigger of an exchange stop.
func StopSource(source core.StopSource) string { return cmp.Or(stopSources[source], "your stop") }

// StopAdvice says how to bring an exchange stop that source sets nearer to the price. widestBps is the
// furthest below the price that the venue accepts a stop, or 0 if that is not the problem.
func StopAdvice(source core.StopSource, widestBps int64) string {
	// The highest stop price applies, so a stop-loss also overrides the policy's and the strategy's.
	setting := stopSources[core.FromStopLoss]
	if source == core.FromTrailingStop || source == core.FromDrawdown {
		setting = stopSources[source]
	}
	switch {
	case widestBps > 0 && source != core.FromDrawdown: // a drawdown is a share of equity, not of the price
		return fmt.Sprintf("set %s below %d", setting, widestBps)
	case source == core.FromStrategy:
		return "set a tighter " + setting
	}
	return "lower " + setting
}

// OrWithoutStop adds to advice that the exchange stop can be turned off, unless the policy requires
// one. policy may be nil.
func OrWithoutStop(advice string, policy *core.Policy) string {
	if policy.RequiresExchangeStop() {
		return advice
	}
	return advice + ", or set risk.exchangeStop: false"
}
