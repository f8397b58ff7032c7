package loop

import (
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// mostGainBps is the width of the price band: a fill is booked at most this much better than the
// decision price. An order lives for at most a minute, in which a market rarely moves by 10 %, so a
// better price from the venue is not trusted.
const mostGainBps = 1_000

// Params extracts core's decision parameters from a configuration.
func Params(c *config.Config) core.Params {
	p := core.Params{
		FailHoldTicks: uint64(c.Tick.FailHoldTicks), ClearTicks: uint64(c.Quarantine.ClearTicks),
		ManualRelease: c.Quarantine.Release == config.ReleaseManual,
		Freshness: guard.FreshnessLimits{
			MinQuorum: int(c.Oracle.MinQuorum), ToleranceBps: c.Oracle.ToleranceBps, MaxSkewMS: c.Oracle.MaxSkew.Milliseconds(),
		},
		MaxMoveBps: c.Oracle.MaxMoveBps,
		Costs: guard.Costs{
			FeeBpsBuy: c.Economics.FeeBpsBuy, FeeBpsSell: c.Economics.FeeBpsSell, SlippageBps: c.Economics.SlippageBpsLimit,
			Gas: c.Economics.GasUnitCost,
		},
		TradeQty: c.Economics.TradeQty, MinProfit: c.Economics.MinProfit, BurnShareBps: c.Economics.BurnShareBps,
		EmergencySlippageBps: c.Risk.EmergencySlippageBps, MostGainBps: mostGainBps,
		Risk: guard.RiskLimits{
			MaxPositionTicks: uint64(c.Risk.MaxPositionTicks), MaxPositionQty: c.Risk.MaxPositionQty, MaxDrawdownBps: c.Risk.MaxDrawdownBps,
		},
		ExitOnLeaseRisk: c.Report.OnLeaseRisk == config.LeaseRiskExit,
	}
	p.Signal.BandWindow, p.Signal.BandBps, p.Signal.TargetBps = int(c.Signal.BandWindow), c.Signal.BandBps, c.Signal.TargetBps
	p.Signal.TrendWindow, p.Signal.VolumeWindow, p.Signal.MinVolume = int(c.Signal.TrendWindow), int(c.Signal.VolumeWindow), c.Signal.MinVolume
	p.Risk.Stops = guard.StopLimits{LossBps: c.Risk.StopLossBps, TrailingBps: c.Risk.TrailingStopBps, ProfitBps: c.Risk.TakeProfitBps}
	p.Risk.MaxTradesPerDay, p.Risk.MaxDailyLossBps = uint64(c.Risk.MaxTripsPerDay), c.Risk.MaxDailyLossBps
	if kind := c.Strategy.Kind(); kind != "" {
		p.Strategy = core.StrategyParams{Kind: kind, SilentTicks: uint64(c.Strategy.SilentTicks)}
		p.HoldIsProgress = true
	}
	if c.Cooldown.Enabled {
		p.CooldownTicks = uint64(c.Cooldown.Ticks)
	}
	for _, s := range c.Oracle.Sources {
		p.Freshness.MaxAgeMS = append(p.Freshness.MaxAgeMS, s.MaxAge.Milliseconds())
		if c.Oracle.MaxAgeHeld > 0 {
			p.HeldMaxAgeMS = append(p.HeldMaxAgeMS, max(s.MaxAge, c.Oracle.MaxAgeHeld).Milliseconds())
		}
	}
	return p
}
