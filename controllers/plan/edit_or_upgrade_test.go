package plan_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestAnotherArchiveIsAnEditThatRollsThePodAndSellsNothing(t *testing.T) {
	s := plantest.New(t)
	before := s.TD.DeepCopy()
	s.TD.Spec.Ledger.Archive.SecretRef.Name = "archive"
	if plan.InputsOf(s.TD, &plan.UserFiles{}) == plan.InputsOf(before, &plan.UserFiles{}) {
		t.Error("expected other inputs, found the same: the edit would wait like a new version")
	}
	if p := plan.Decide(s.Observed()); p.Template.Digest == s.Observed().PodDigest() {
		t.Error("expected another template, found the pod's")
	}
	if !configtest.SameDigest(s.TD, before) {
		t.Error("expected the same digest, found another: a RiskPolicy that requires an archive would sell")
	}
}
