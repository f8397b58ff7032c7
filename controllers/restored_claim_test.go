package controllers

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

func toPaper(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper }

// restoreWithOnlyItsClaim creates the agent again from its edited spec, as in a new cluster to which only
// the volume claim was restored.
func (w *world) restoreWithOnlyItsClaim(edit func(*v1alpha1.TauDaemonSpec)) {
	w.t.Helper()
	td := w.resource()
	w.must(w.r.releaseFinalizer(w.ctx, td))
	gone := []client.Object{td, w.pod(), w.set(), w.lease()}
	for _, obj := range gone {
		w.must(w.c.Delete(w.ctx, obj, client.GracePeriodSeconds(0)))
	}
	w.create(func(s *v1alpha1.TauDaemonSpec) {
		*s = td.Spec
		edit(s)
	})
	w.restartOperator()
	w.settle()
}

func (w *world) expectNextPodIn(want v1alpha1.Mode) {
	w.t.Helper()
	got := desired.ModeOf(w.set().Spec.Template.Annotations[desired.AnnotationLedger])
	if shown := w.resource().Status.Mode; got != want || shown != want {
		w.t.Fatalf("want mode %s, got a pod in mode %s and the status %s", want, got, shown)
	}
}

func TestHolderRestoredWithOnlyItsClaimFinishesItsSwitchToPaper(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.liveHolder()
	w.edit(toPaper)
	w.settle()
	w.restoreWithOnlyItsClaim(toPaper)
	w.expectNextPodIn(v1alpha1.ModeLive)
	pod := w.startPod()
	w.reportHolding(pod, "2", v1alpha1.PhaseRunning)
	w.expectMayBuy("during the switch", false)
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, v1alpha1.ReasonChangingMode)

	w.reportHolding(pod, "0", v1alpha1.PhaseStopped)
	w.endPod()
	w.settle()
	w.expectNextPodIn(v1alpha1.ModePaper)
	w.startPod()
	w.restoreWithOnlyItsClaim(toPaper)
	w.expectNextPodIn(v1alpha1.ModePaper)
}

func TestPaperAgentWithoutTheVenueIgnoresAnUnfinishedSwitch(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.liveHolder()
	w.edit(toPaper)
	w.settle()
	w.restoreWithOnlyItsClaim(func(s *v1alpha1.TauDaemonSpec) { s.Venue = v1alpha1.VenueSpec{} })
	w.expectNextPodIn(v1alpha1.ModePaper)
}

func TestRestoredHolderIsInUseBeforeItsFirstStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.liveHolder()
	w.restoreWithOnlyItsClaim(func(*v1alpha1.TauDaemonSpec) {})
	if td := w.resource(); plan.Idle(td) {
		t.Errorf("want a status that the admission policy protects, got %+v", td.Status)
	}
}
