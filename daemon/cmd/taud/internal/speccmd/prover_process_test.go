package speccmd

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/config/proof"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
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

func TestUnprovableSpecsGetAFinalOutcome(t *testing.T) {
	if outcome, detail := proveRequest(t.Context(), &proof.Request{}); outcome != proof.NotChecked {
		t.Errorf("expected NotChecked for empty specs, found %s: %s", outcome, detail)
	}
}
