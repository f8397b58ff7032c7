package controllers

import (
	"slices"
	"strings"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

// passes reconciles three times, and expects no error. An agent with a rejected child may never settle.
func (w *world) passes() {
	w.t.Helper()
	for range 3 {
		w.pass()
	}
}

func TestRejectedBudgetWarnsOnceAndHoldsUpNoEdit(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	r := w.goodReport(w.running(plantest.OnKraken("kraken")))
	w.denyApplies("PodDisruptionBudget")
	hold := func(quantity string) {
		w.later(plan.RejectionRetry)
		r.Position.Quantity = quantity
		r.UnixMilli = w.clock.Now().UnixMilli()
		w.report(r)
		w.settle()
	}
	warnings := func() int {
		return len(slices.DeleteFunc(w.events(), func(e string) bool { return !strings.Contains(e, "a node drain") }))
	}
	hold("2")
	hold("0")
	if n := warnings(); n != 0 {
		t.Errorf("want no warning for a budget that is wanted only briefly, got %d", n)
	}
	for _, quantity := range []string{"2", "2", "2", "0", "2", "2"} {
		hold(quantity)
		w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	}
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionTrue, plan.ReasonBudgetRejected)
	if n := warnings(); n != 1 {
		t.Errorf("want one warning, got %d", n)
	}
	w.edit(tighterStop)
	w.expectReplaced("a tighter stop", true)
}

func TestRejectedAnchorHoldsUpNoEdit(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(nil)
	w.settle()
	pod := w.startPod()
	w.denyApplies("PersistentVolumeClaim")
	w.report(w.goodReport(pod))
	w.passes()
	w.expectStalled(plan.ReasonApplyRejected, "apply anchor")
	w.edit(tighterStop)
	w.passes()
	if w.pod().DeletionTimestamp == nil {
		t.Errorf("want the pod to be replaced, got %+v", w.condition(v1alpha1.ConditionUpToDate))
	}
}

func TestNoPodIsTriedOrReplacedWithoutItsNetworkPolicy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(nil)
	w.holdsTrials = true
	w.denyApplies("NetworkPolicy")
	name := metav1.ObjectMeta{Namespace: w.ns, Name: desired.ChildName(agentName)}
	w.must(w.c.Delete(w.ctx, &networkingv1.NetworkPolicy{ObjectMeta: name}))
	w.edit(tighterStop)
	w.failingPasses()
	w.expectStalled(plan.ReasonApplyRejected, "apply NetworkPolicy")
	if w.trialPod() != nil || w.pod().DeletionTimestamp != nil {
		t.Errorf("want no trial pod and the old pod, got %+v", w.condition(v1alpha1.ConditionUpToDate))
	}
}
