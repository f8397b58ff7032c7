package core_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// The exchange stop has the trigger 97, and an exit is left to it for 5 s.
func TestWaitThatCoreChoosesDoesNotCountTowardsAStall(t *testing.T) {
	for name, c := range map[string]struct {
		price, bid string
		waitedMS   int64
		lease      core.LeaseState
		refusals   int
		counts     bool
	}{
		"the stop may be cancelled":    {"100", "100", 0, core.LeaseHeld, 0, true},
		"the stop is about to sell":    {"97.5", "97.5", 4999, core.LeaseHeld, 0, false},
		"the stop has had its turn":    {"97.5", "97.5", 5000, core.LeaseHeld, 0, true},
		"the bid is below the floor":   {"100", "80", 9000, core.LeaseHeld, 0, false},
		"the Lease is about to expire": {"100", "100", 9000, core.LeaseMarginThin, 0, false},
		"the Lease is lost":            {"100", "100", 9000, core.LeaseLost, 0, true},
		"one sell was refused":         {"100", "100", 9000, core.LeaseHeld, 1, true},
		"the first pause":              {"100", "100", 9000, core.LeaseHeld, 2, false},
		"the second pause":             {"100", "100", 9000, core.LeaseHeld, 3, true},
	} {
		w := protected(t)
		seen := w.observe(c.price)
		seen.Account.Bid = fixed.MustParse(c.bid)
		seen.Lease = c.lease
		w.state.Exit = reason.StrategyFlat
		w.state.ExitMS = seen.MS - c.waitedMS
		w.state.Refusals = core.Refusals{Count: c.refusals, MS: seen.MS}
		spy := inputSpy{}
		core.Consult(&w.params, &w.state, &seen, &core.Facts{}, spy)
		want := contract.LivenessInputs{Held: c.counts, ExitPending: true, LimitTicks: core.StallLimit}.Append(nil)
		if diff := cmp.Diff(want, spy[contract.LivenessMonitor]); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
