package core

import (
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// StallLimit is the number of ticks in a row after which 05 calls a stall. It counts ticks without
// the kernel's progress while a position is held, and ticks with an exit owed. With the long-hold
// kernel it counts from the end of the allowed holding time.
const StallLimit = 4

// Params are the part of the configuration that core decides by. Every boot record holds them, so a
// ledger can be replayed without anything else.
type Params struct {
	// FailHoldTicks is how long the failure echo lasts after an anomaly's tick, 2 to 63.
	FailHoldTicks uint64 `json:"fail_hold_ticks"`
	// ClearTicks is the number of clean ticks in a row that end an automatic quarantine, at least
	// 1.
	ClearTicks uint64 `json:"clear_ticks"`
	// ManualRelease: every quarantine waits for a person's release.
	ManualRelease bool `json:"manual_release"`
	// Freshness has one maximum age for each source, in the configured order.
	Freshness guard.FreshnessLimits `json:"freshness"`
	// MaxMoveBps is how far the median may move between two ticks; 0: no limit.
	MaxMoveBps int64 `json:"max_move_bps,omitzero"`
	// Costs of trading.
	Costs guard.Costs `json:"costs"`
	// TradeQty is the quantity of one buy, in base units, above 0.
	TradeQty fixed.Value `json:"trade_qty"`
	// MinProfit must be exceeded for the profit guard to hold, in quote units.
	MinProfit fixed.Value `json:"min_profit"`
	// BurnShareBps is the share of a realised profit that is burned, 0 to 10000.
	BurnShareBps int64 `json:"burn_share_bps"`
	// EmergencySlippageBps is how far below the last good price a forced exit may sell. See
	// exitPrice for the lower price that may count instead.
	EmergencySlippageBps int64 `json:"emergency_slippage_bps"`
	// MostGainBps bounds how much better than its reference price a fill is booked.
	MostGainBps int64 `json:"most_gain_bps"`
	// CooldownTicks is the number of ticks without an entry after a sell; 0: no cooldown.
	CooldownTicks uint64 `json:"cooldown_ticks"`
	// Risk limits.
	Risk guard.RiskLimits `json:"risk"`
	// Signal windows and limits.
	Signal signal.Params `json:"signal"`
	// ExitOnLeaseRisk: a thin margin of the Lease is an anomaly. So the position is sold while it
	// still may be.
	ExitOnLeaseRisk bool `json:"exit_on_lease_risk"`
	// Strategy is set for a strategy of the user's own. Then Signal is not used.
	Strategy StrategyParams `json:"strategy,omitzero"`
	// HeldMaxAgeMS are the maximum ages of prices while a position is held, in the order of the
	// sources. Without them the ages of Freshness apply.
	HeldMaxAgeMS []int64 `json:"held_max_age_ms,omitempty"`
	// HoldIsProgress: with the long-hold kernel, a position whose time is not up makes progress. So
	// 05 need not count for as long as a position may be held.
	HoldIsProgress bool `json:"hold_is_progress,omitempty"`
}

// FreshnessAt returns the freshness limits that apply in a state.
func (p *Params) FreshnessAt(s *State) guard.FreshnessLimits {
	l := p.Freshness
	if s.Position.Qty > 0 && len(p.HeldMaxAgeMS) > 0 {
		l.MaxAgeMS = p.HeldMaxAgeMS
	}
	return l
}
