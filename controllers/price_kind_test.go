package controllers

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

func withRealPrices(s *v1alpha1.TauDaemonSpec) {
	s.Market = "ETH/USD"
	s.Oracle.Sources = nil
	s.Oracle.Exchanges = []v1alpha1.Exchange{"Kraken"}
}

// haltForPrices reports that the pod's daemon has found the other kind of prices in its ledger.
func (w *world) haltForPrices(pod *corev1.Pod, epoch int64) {
	w.t.Helper()
	r := w.goodReport(pod)
	r.Epoch = epoch
	r.Phase = v1alpha1.PhaseHalted
	r.Reason = string(fault.HaltOtherPrices)
	r.Healthy = false
	r.Ledger = nil
	w.report(r)
	w.settle()
}

// Without a status, the operator takes the ledger for one of the prices that the spec has now.
func TestPodThatFindsOtherPricesGetsAnotherLedger(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	expect := func(when, folder string, first v1alpha1.PriceKind) {
		t.Helper()
		got := w.set().Spec.Template.Annotations[desired.AnnotationLedger]
		if s := w.resource().Status; got != folder || s.FirstPrices != first || *w.set().Spec.Replicas != 1 {
			t.Fatalf("%s: want 1 replica in %s and the first prices %s, got %d in %s and %s",
				when, folder, first, *w.set().Spec.Replicas, got, s.FirstPrices)
		}
	}
	pod := w.running(withRealPrices)
	expect("at first", "paper-ETH-USD", v1alpha1.PricesReal)

	w.haltForPrices(pod, 1)
	w.endPod()
	w.settle()
	expect("after the halt", "paper-real-ETH-USD", v1alpha1.PricesSimulated)

	// An agent with an archive restores the old ledger into any folder.
	w.haltForPrices(w.startPod(), 2)
	expect("after a halt in the other folder", "paper-real-ETH-USD", v1alpha1.PricesSimulated)

	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Oracle.Exchanges = nil })
	w.settle()
	w.endPod()
	w.settle()
	expect("with the earlier sources", "paper-ETH-USD", v1alpha1.PricesSimulated)
}
