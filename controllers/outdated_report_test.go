package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

// flatUnderBan returns, without sending it, the report of a flat daemon that obeys the ban on its Lease.
func (w *world) flatUnderBan(pod *corev1.Pod) *v1alpha1.Report {
	w.t.Helper()
	commands, _ := w.commands()
	r := w.goodReport(pod)
	r.Proof = w.prove(r.Ledger)
	r.ReduceOnly = true
	r.BanSerial = commands.BanSerial
	return r
}

func TestDeletionWaitsForAReportOfTheCurrentBan(t *testing.T) {
	t.Parallel()
	lift := func(w *world) { w.setSuspend(false) } // the pod has not ended, so its daemon may buy again
	for name, c := range map[string]struct {
		change  func(*v1alpha1.Report)
		between func(*world)
	}{
		"a late report of an earlier ban": {func(*v1alpha1.Report) {}, lift},
		"a late report of a sale":         {func(r *v1alpha1.Report) { r.Draining = true }, lift},
		"a sale without a ban": {func(r *v1alpha1.Report) {
			r.Draining = true
			r.ReduceOnly = false
		}, func(*world) {}},
		"a late report without a serial": {func(r *v1alpha1.Report) { r.BanSerial = 0 }, lift},
		"a late report of a ban that the Lease has lost": {func(*v1alpha1.Report) {}, func(w *world) {
			w.clock.SetTime(w.clock.Now().Add(time.Second))
			lease := w.lease()
			delete(lease.Annotations, v1alpha1.AnnotationCommands)
			w.must(w.c.Update(w.ctx, lease))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			pod := w.running(plantest.OnKraken("kraken"))
			w.setSuspend(true)
			late := w.flatUnderBan(pod)
			c.change(late)
			c.between(w)
			w.deleteAgent(metav1.DeletePropagationBackground)
			w.settle()
			w.send(late)
			w.restartOperator()
			w.settle()
			w.expectWait(v1alpha1.StateDeleting, plan.ReasonConfirmingFlat, 1)
			w.reportHolding(pod, "0", v1alpha1.PhaseRunning)
			w.expectAgentGone()
		})
	}
}

func TestReportWithoutASerialCountsAMinuteAfterTheBan(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(plantest.OnKraken("kraken"))
	w.deleteAgent(metav1.DeletePropagationBackground)
	w.settle()
	banned := w.clock.Now()
	report := func(made, seen time.Duration) {
		w.clock.SetTime(banned.Add(seen))
		r := w.flatUnderBan(pod)
		r.BanSerial = 0
		r.UnixMilli = banned.Add(made).UnixMilli()
		w.send(r)
		w.settle()
	}
	report(time.Hour, time.Second) // the daemon's clock is ahead
	w.expectWait(v1alpha1.StateDeleting, plan.ReasonConfirmingFlat, 1)
	report(time.Second, 61*time.Second)
	w.expectWait(v1alpha1.StateDeleting, plan.ReasonConfirmingFlat, 1)
	report(62*time.Second, 62*time.Second)
	w.expectAgentGone()
}
