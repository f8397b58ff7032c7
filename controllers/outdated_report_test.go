package controllers

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestDeletionJustAfterAResumeWaitsForANewReport(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(plantest.OnKraken("kraken"))
	w.setSuspend(true)
	w.reportHolding(pod, "0", v1alpha1.PhaseRunning)
	w.setSuspend(false) // before the pod has ended, so its daemon may buy again
	w.deleteAgent(metav1.DeletePropagationBackground)
	w.restartOperator()
	w.settle()
	w.expectWait(v1alpha1.StateDeleting, plan.ReasonConfirmingFlat, 1)
	w.clock.SetTime(w.clock.Now().Add(time.Second))
	w.reportHolding(pod, "0", v1alpha1.PhaseRunning)
	w.expectAgentGone()
}
