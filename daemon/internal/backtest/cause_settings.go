package backtest

import (
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// This file names the user's settings behind a run's rejected orders, skipped buys and quarantines.
// The report of a ledger names none, because its settings may have changed over time.

// The values of these maps are paths as for --set, separated by spaces. A setting that is off is
// not named.
const (
	sizeSettings  = "economics.tradeQuantity economics.tradeShareBps"
	stopSettings  = "risk.stopLossBps risk.trailingStopBps"
	delaySettings = "venue.paper.latency tick.deadline"
)

var (
	rejectionSettings = map[RejectionCode]string{
		BeyondLimit:          "economics.slippageBpsLimit venue.paper.slippageBps",
		BeyondEmergencyLimit: "risk.emergencySlippageBps venue.paper.slippageBps",
		NoPriceInTime:        delaySettings,
		StopAlreadyReached:   stopSettings,
	}
	skipSettings = map[reason.Code]string{
		reason.Cooldown:            "risk.cooldown risk.cooldownTicks",
		reason.FailureEcho:         "quarantine.failHoldTicks",
		reason.StalePrices:         "oracle.maxAge",
		reason.Warning:             "oracle.maxMoveBps", // a recording causes no other warning
		reason.OutsideTradingHours: "risk.tradingHours",
		reason.MaxDailyLoss:        "risk.maxLossPerDay",
		reason.MaxTotalLoss:        "risk.maxTotalLoss",
		reason.MaxTradesPerDay:     "risk.maxTradesPerDay",
		reason.InsufficientCapital: "economics.capital " + sizeSettings,
		reason.InsufficientFunds:   "economics.capital " + sizeSettings,
		reason.BelowMinimum:        sizeSettings,
		reason.OrderTooLarge:       "risk.maxPositionQuantity " + sizeSettings,
		reason.OrderUnresolved:     "venue.paper.latency",
		reason.PriceTooSmall:       "economics.slippageBpsLimit",
		reason.SpreadTooWide:       stopSettings + " risk.maxDrawdownBps",
		// These are the limits that a skipped buy with the code RiskLimit has breached.
		reason.MaxDrawdown:     "risk.maxDrawdownBps",
		reason.StopLoss:        "risk.stopLossBps",
		reason.TrailingStop:    "risk.trailingStopBps",
		reason.TakeProfit:      "risk.takeProfitBps",
		reason.MaxPositionSize: "risk.maxPositionQuantity",
	}
	quarantineSettings = map[core.AnomalyCode]string{
		core.RiskHalted:     "risk.maxDrawdownBps",
		core.OracleStale:    "oracle.maxAge oracle.maxAgeHeld",
		core.OrderAmbiguous: delaySettings,
	}
)

// nameSettings fills in the field Setting of each cause.
func (s *Summary) nameSettings(c *config.Config) {
	values := slices.Concat(s.Settings, timingSettings(c))
	name := func(paths string) string {
		var named []string
		for _, set := range values {
			if slices.Contains(strings.Fields(paths), set.Path) && set.Value != "0" && set.Value != "0s" {
				named = append(named, c.DescribeSetting(set.Path, set.Value))
			}
		}
		return strings.Join(named, ", and ")
	}
	var ofBuys, ofSells string
	for i := range s.Rejections {
		r := &s.Rejections[i]
		paths := rejectionSettings[r.Code]
		r.Setting = name(paths)
		if r.Buys > 0 {
			ofBuys += " " + paths
		}
		if r.Sells > 0 {
			ofSells += " " + paths
		}
	}
	for i := range s.MissedEntries {
		m := &s.MissedEntries[i]
		switch m.Code {
		case buyNotFilled:
			m.Setting = name(ofBuys)
		case reason.Quarantined:
			if s.Releases == 0 && s.Stopped == nil { // the length of a manual quarantine is no setting
				m.Setting = name("quarantine.clearTicks")
			}
		case reason.RiskLimit:
			m.Setting = name(skipSettings[m.breach])
		default:
			m.Setting = name(skipSettings[m.Code])
		}
	}
	for i := range s.Quarantines {
		q := &s.Quarantines[i]
		q.Setting = name(quarantineSettings[q.Reason])
		if q.Reason == core.PositionMismatch || q.Reason == core.Stalled { // each follows a sell without a fill
			q.Setting = name(ofSells)
		}
	}
}

// timingSettings returns the settings that can be a cause, but that a report does not list.
func timingSettings(c *config.Config) []Setting {
	spec := &c.Resource.Spec
	all := []Setting{
		{"venue.paper.latency", c.Venue.Paper.Latency.String()},
		{"tick.deadline", c.Tick.Deadline.String()},
		{"oracle.maxAge", c.Oracle.MaxAge.String()},
		{"oracle.maxAgeHeld", span(c.Params.Outage.GraceMS)},
		{"quarantine.clearTicks", strconv.Itoa(int(spec.Quarantine.ClearTicks))},
		{"quarantine.failHoldTicks", strconv.Itoa(int(spec.Quarantine.FailHoldTicks))},
	}
	if c.Hours != nil {
		all = append(all, Setting{"risk.tradingHours", c.Hours.String()})
	}
	return all
}

// withSetting returns a cause, and the settings behind it if there are any.
func withSetting(cause, setting string) string {
	if setting == "" {
		return cause
	}
	return cause + "; " + setting
}
