package prove

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/core"
)

// Limits are the settings that a proof depends on, such as the lengths of a cooldown and a
// quarantine.
type Limits proof.Limits

// These are the ranges of tick limits that the prover supports. They include every value that a
// manifest may set.
const (
	minFailHold = 2
	maxFailHold = 63
	maxCooldown = 1023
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

// LimitsOf extracts from the daemon's parameters the settings that a proof depends on.
func LimitsOf(p core.Params) Limits {
	return Limits{
		FailHoldTicks:    p.FailHoldTicks,
		ClearTicks:       p.ClearTicks,
		CooldownTicks:    p.CooldownTicks,
		MaxPositionTicks: p.Risk.MaxPositionTicks,
		ManualRelease:    p.ManualRelease,
		HoldIsProgress:   p.HoldIsProgress,
		Share:            p.TradeShareBps > 0,
	}
}
