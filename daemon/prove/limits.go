package prove

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// Limits are the settings that a proof is made for.
type Limits struct {
	// FailHoldTicks is how long a failure is reported after an anomaly: 2 to 63 ticks. ClearTicks
	// is how many clean ticks end an Auto quarantine, at least 1.
	FailHoldTicks uint64 `json:"fail_hold_ticks"`
	ClearTicks    uint64 `json:"clear_ticks"`
	// CooldownTicks is the pause after a sell: 0 to 1023 ticks. MaxPositionTicks is the longest
	// time from a fill to the exit, at least 1 tick.
	CooldownTicks    uint64 `json:"cooldown_ticks"`
	MaxPositionTicks uint64 `json:"max_position_ticks"`
	// ManualRelease means that every quarantine requires a manual release. HoldOnLeaseRisk means
	// that a Lease about to expire is not an anomaly.
	ManualRelease   bool `json:"manual_release,omitempty"`
	HoldOnLeaseRisk bool `json:"hold_on_lease_risk,omitempty"`
	// HoldIsProgress is the rule for 05 that applies with a user strategy. See core.Params.
	HoldIsProgress bool `json:"hold_is_progress,omitempty"`
	// Share means that a buy is sized as a share of equity.
	Share bool `json:"share,omitempty"`
}

// The ranges of the limits. Those of daemon/config are no wider.
const (
	minFailHold, maxFailHold = 2, 63
	maxCooldown              = 1023
)

func (l Limits) check() error {
	for _, c := range []struct {
		name      string
		v, lo, hi uint64
	}{
		{"failHoldTicks", l.FailHoldTicks, minFailHold, maxFailHold},
		{"clearTicks", l.ClearTicks, 1, 1 << 32},
		{"cooldownTicks", l.CooldownTicks, 0, maxCooldown},
		{"maxPositionTicks", l.MaxPositionTicks, 1, 1 << 32},
	} {
		if c.v < c.lo || c.v > c.hi {
			return fmt.Errorf("%s: expected %d to %d, found %d", c.name, c.lo, c.hi, c.v)
		}
	}
	return nil
}

// LimitsOf returns the limits in the daemon's parameters.
func LimitsOf(p core.Params) Limits {
	return Limits{
		FailHoldTicks: p.FailHoldTicks, ClearTicks: p.ClearTicks, CooldownTicks: p.CooldownTicks, MaxPositionTicks: p.Risk.MaxPositionTicks,
		ManualRelease: p.ManualRelease, HoldOnLeaseRisk: !p.ExitOnLeaseRisk, HoldIsProgress: p.HoldIsProgress, Share: p.TradeShareBps > 0,
	}
}
