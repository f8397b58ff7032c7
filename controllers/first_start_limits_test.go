package controllers

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func liveWithStopInPercent(s *v1alpha1.TauDaemonSpec) {
	plantest.OnKraken("first-start")(s)
	s.Risk.StopLossBps = new(int32(5))
}

func TestNewLiveAgentWithAStopInPercentStartsOnlyIfItIsForced(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(liveWithStopInPercent)
	w.settle()
	w.expectStalled(v1alpha1.ReasonInvalidConfig, "For 3 %, write 300. If you meant that, set spec.suspend")
	w.expectNoStatefulSet("with a stop in percent")

	for _, suspend := range []bool{true, false} {
		w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = suspend })
		w.settle()
	}
	if got := *w.set().Spec.Replicas; got != 1 {
		t.Errorf("want 1 replica after the limit was forced, got %d", got)
	}
}

func TestNewLiveAgentWithAnArchiveStartsBecauseItMayHoldAPosition(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(func(s *v1alpha1.TauDaemonSpec) {
		liveWithStopInPercent(s)
		s.Ledger.Archive.SecretRef.Name = "archive"
	})
	w.settle()
	if got := *w.set().Spec.Replicas; got != 1 {
		t.Errorf("want 1 replica, got %d", got)
	}
}
