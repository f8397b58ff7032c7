package speccmd

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

func TestProofStopsAtItsMemoryBound(t *testing.T) {
	r := &proof.Request{Limits: proof.Limits{FailHoldTicks: 2, ClearTicks: 1, MaxPositionTicks: 9}}
	for id := range contract.Supporting {
		r.Specs[id] = []byte(specs.Bundled()[id.File()])
	}
	r.Specs[contract.Kernel] = []byte(specs.Bundled()["v35_integrated.tau"])
	outcome, detail := proveWithin(t.Context(), r, 1<<20)
	if outcome != proof.Unfinished || !strings.Contains(detail, "more than 1 MiB") {
		t.Errorf("expected Unfinished for lack of memory, found %s: %s", outcome, detail)
	}
}

// The kernel never burns, which a comment accepts, and always sells after one tick.
func TestRemovedEventWithoutItsCommentFailsTheProofLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	r := &proof.Request{Limits: proof.Limits{FailHoldTicks: 2, ClearTicks: 1, MaxPositionTicks: 2}}
	for id := range contract.Supporting {
		r.Specs[id] = []byte(specs.Bundled()[id.File()])
	}
	r.Specs[contract.Kernel] = []byte("# accept: never a burn\n# accept: never a timeout\n" + strings.NewReplacer(
		"(iprice[t] & oholding[t-1])'", "(iprice[t] | oholding[t-1])'",
		"oentry_price[t-1]' & iprofit_guard[t]", "oentry_price[t-1] & iprofit_guard[t]",
	).Replace(specs.Bundled()["v35_integrated.tau"]))
	outcome, detail := proveRequest(t.Context(), r)
	if outcome != proof.Vacuous || !strings.HasPrefix(detail, "kernel.tau:2: the comment has no effect") ||
		!strings.HasSuffix(detail, "at the top of kernel.tau:\n# accept: never a sale by timeout") {
		t.Errorf("expected Vacuous, the unknown name and the comment to add, found %s: %s", outcome, detail)
	}
}

func TestUnprovableSpecsGetAFinalOutcome(t *testing.T) {
	if outcome, detail := proveRequest(t.Context(), &proof.Request{}); outcome != proof.NotChecked {
		t.Errorf("expected NotChecked for empty specs, found %s: %s", outcome, detail)
	}
}
