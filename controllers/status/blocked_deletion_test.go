package status

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestHolderWithAnotherAgentsKeyOutlastsItsDeletion(t *testing.T) {
	for name, c := range map[string]struct {
		recorded, quantity string
		waits              bool
	}{
		"a holder":                {"own", "2", true},
		"a flat agent":            {"own", "0", false},
		"a copy, with its status": {"other's", "2", false},
	} {
		s := plantest.New(t)
		s.Live()
		s.TD.Spec.OnStop = v1alpha1.StopFlatten
		s.TD.Status.APIKeyID = c.recorded
		s.Report.Position.Quantity = c.quantity
		s.Report.Phase = v1alpha1.PhaseHalted
		reconcile := func() *plan.Plan {
			o := s.Observed()
			o.Lease.Annotations[v1alpha1.AnnotationKeyDigest] = "digest"
			o.APIKey = plan.APIKey{ID: "other's", User: "TauDaemon other"}
			p := plan.Decide(o)
			s.TD.Status = *Compute(o, p, Result{})
			return p
		}
		reconcile()
		s.Delete()
		reconcile()
		p := reconcile()
		told := meta.IsStatusConditionTrue(s.TD.Status.Conditions, v1alpha1.ConditionStopDelayed)
		if p.ReleaseFinalizer == c.waits || told != c.waits {
			t.Errorf("%s: want a wait: %t, got a release: %t, and StopDelayed: %t",
				name, c.waits, p.ReleaseFinalizer, told)
		}
		if c := p.Commands; c.Flatten || c.Halt == "" || c.ClearedLease != "" {
			t.Errorf("%s: want only a halt, got %+v", name, c)
		}
	}
}

func TestRejectedWriteShowsWhyADeletionWaits(t *testing.T) {
	s := plantest.New(t)
	s.Live()
	s.Report.ReduceOnly = true
	s.Delete()
	o := s.Observed()
	const cause = "note the losses: denied by a webhook"
	got := Compute(o, plan.Decide(o), Result{Rejected: &plan.Cause{Reason: plan.ReasonApplyRejected, Message: cause}})
	delayed := meta.FindStatusCondition(got.Conditions, v1alpha1.ConditionStopDelayed)
	if got.State != v1alpha1.StateStalled || delayed == nil || !strings.Contains(delayed.Message, cause) {
		t.Errorf("want Stalled, and StopDelayed with the cause, got %s and %+v", got.State, delayed)
	}
}

// TestReleaseOfAStoppedAgentCanBeRepeated: the namespace is being deleted, and the Lease's report has gone.
func TestReleaseOfAStoppedAgentCanBeRepeated(t *testing.T) {
	s := plantest.New(t)
	s.Live()
	s.TD.Spec.Suspend = true
	s.TD.Status.State = v1alpha1.StateSuspended
	s.TD.Status.Position = &v1alpha1.PositionReport{Quantity: "0"}
	s.Report = nil
	s.NoPod = true
	s.Replicas = 0
	s.Delete()
	for attempt := range 2 {
		o := s.Observed()
		p := plan.Decide(o)
		if !p.ReleaseFinalizer {
			t.Fatalf("attempt %d: want a release, got a wait, because %s", attempt+1, p.Holds)
		}
		s.TD.Status = *Compute(o, p, Result{})
	}
}
