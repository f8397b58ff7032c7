package backtest

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/specs"
)

// omissible lists the settings whose effects on a tick the omitter knows. A name includes its
// subfields. Any other setting makes every tick run, so a new one costs speed until it is listed
// here and drawn by TestOmittedTicksChangeNoResult.
var omissible = strings.Fields(`
	engine lease ledger logLevel market mode notifications onStop pod suspend tick.deadline tick.interval
	economics.burnShareBps economics.capital economics.feeBpsBuy economics.feeBpsSell economics.gasUnitCost
	economics.minProfit economics.slippageBpsLimit economics.tradeQuantity economics.tradeShareBps
	oracle.exchanges oracle.maxAge oracle.maxAgeHeld oracle.maxMoveBps oracle.maxSkew oracle.minQuorum
	oracle.sources oracle.toleranceBps
	quarantine.clearTicks quarantine.failHoldTicks quarantine.release
	risk.approval risk.cooldown risk.cooldownTicks risk.emergencySlippageBps risk.exchangeStop risk.maxDrawdownBps
	risk.maxHoldingTime risk.maxLossPerDay risk.maxPositionQuantity risk.maxPositionTicks risk.maxTotalLoss
	risk.maxTradesPerDay risk.rules risk.stopCheckInterval risk.stopLossBps risk.takeProfitAfter risk.takeProfitBps
	risk.tradingHours risk.trailingStartBps risk.trailingStopBps
	strategy.candles strategy.every strategy.history strategy.program strategy.series strategy.silentTicks
	strategy.timeout
	venue.binance venue.kraken venue.paper.latency venue.paper.slippageBps`)

// allowsOmission reports whether a run has the bundled specs, and only listed settings.
func allowsOmission(o *Options) bool {
	isOwn := func(s core.Spec) bool { return !slices.Contains(bundledTexts(), s.Text) }
	if slices.ContainsFunc(o.Specs[:], isOwn) {
		return false
	}
	var settings map[string]any
	text, err := json.Marshal(&o.Config.Resource.Spec)
	return err == nil && json.Unmarshal(text, &settings) == nil && areListed(settings, "")
}

var bundledTexts = sync.OnceValue(func() []string { return slices.Collect(maps.Values(specs.Bundled())) })

// areListed reports whether omissible has all settings. prefix is their path.
func areListed(settings map[string]any, prefix string) bool {
	for name, value := range settings {
		if slices.Contains(omissible, prefix+name) {
			continue
		}
		if group, ok := value.(map[string]any); !ok || !areListed(group, prefix+name+".") {
			return false
		}
	}
	return true
}
