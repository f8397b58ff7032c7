package core_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestABreachedLimitIsToldAlsoWhileNobodyWantsToBuy(t *testing.T) {
	facts := core.Facts{Want: core.Keep, Affordable: true, Cooldown: true}
	facts.Fresh.OK, facts.Risk.Reason = true, "daily loss"
	tick := core.Tick{Obs: &core.Observation{Lease: core.LeaseHeld, Proposal: &core.Proposal{Want: core.Keep}}, Facts: &facts}
	if why, want := tick.Why(), "nothing was bought: risk limit: daily loss"; !strings.HasSuffix(why, want) {
		t.Errorf("expected a sentence that ends in %q, found %q", want, why)
	}
}
