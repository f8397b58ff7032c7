package controllers

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// holdWithProblems reports a position and those problems.
func (w *world) holdWithProblems(codes ...string) {
	w.t.Helper()
	r := w.goodReport(w.pod())
	r.Position.Quantity = "10"
	for _, code := range codes {
		r.Problems = append(r.Problems, v1alpha1.Problem{Code: code, Since: r.Time(), Endangers: true})
	}
	w.report(r)
	w.settle()
}

func TestHolderThatCannotSellGetsANewVersionDuringAPausedRollout(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	for _, name := range []string{"a", "b", "c"} {
		other := w.manifest()
		other.Name = name
		w.must(w.c.Create(w.ctx, other))
		other.Status.Rollout.Phase = v1alpha1.RolloutFailed
		w.must(w.c.Status().Update(w.ctx, other))
	}
	w.upgradeOperator(nextImage)
	w.expectReplaced("it can sell", false)
	w.holdWithProblems("ExitPending")
	w.expectReplaced("its sale fails, which no trial can show", false)
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonUpdateStopped)
	w.holdWithProblems("SellNotPermitted")
	w.expectReplaced("it can't sell", true)
}

func TestSwitchToPaperHoldsUpNoRescue(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	ledger := w.pod().Annotations[desired.AnnotationLedger]
	fee := w.resource().Spec.Economics.FeeBpsBuy
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper })
	expectWait := func(when string) {
		t.Helper()
		w.expectReplaced(when, false)
		w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, v1alpha1.ReasonChangingMode)
	}
	w.holdWithProblems("SellNotPermitted")
	expectWait("without a new version")

	w.holdWithProblems()
	w.upgradeOperator(nextImage)
	expectWait("it can sell")

	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Economics.FeeBpsBuy = new(int32(1)) })
	w.holdWithProblems("SellNotPermitted")
	expectWait("with an edit that is meant for paper")

	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Economics.FeeBpsBuy = fee })
	w.expectReplaced("it can't sell", true)
	next := w.set().Spec.Template
	image := next.Spec.Containers[0].Image
	if image != nextImage || next.Annotations[desired.AnnotationLedger] != ledger {
		t.Errorf("expected %s on the ledger %s, found %s with %v", nextImage, ledger, image, next.Annotations)
	}
}

func TestHolderWhosePodIsNotAdmittedGetsTheNewSettings(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	w.upgradeOperator(nextImage)
	w.endPod()
	w.pass()
	w.later(plan.LongestFailure)
	w.settle()
	if image := w.set().Spec.Template.Spec.Containers[0].Image; image != nextImage {
		t.Errorf("expected %s, found %s: %s", nextImage, image, w.condition(v1alpha1.ConditionUpToDate).Message)
	}
}

func TestOutageOfTheExchangeRestartsNoHolderAndLeavesNoTrace(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	w.upgradeOperator(nextImage)
	w.holdsTrials = true
	w.holdWithProblems("VenueUnavailable")
	if phase := w.resource().Status.Rollout.Phase; phase != "" {
		t.Errorf("expected a trial without a rollout slot, found the phase %s", phase)
	}
	w.failTrial("the exchange is unavailable")
	w.expectReplaced("during the outage", false)
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonUpdateWouldNotHelp)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)

	w.holdWithProblems()
	w.expectReplaced("after the outage", false)
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonHoldsPosition)
}

func TestHoldKeepsThePodUntilItIsRemoved(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(nil)
	w.annotate(v1alpha1.AnnotationHoldUpgrades, "true")
	w.upgradeOperator(nextImage)
	w.expectReplaced("with the hold", false)
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonUpdateHeld)
	if image := w.set().Spec.Template.Spec.Containers[0].Image; image != testImage || len(w.r.slots.of) > 0 {
		t.Errorf("expected %s for a next pod, and no slot; found %s and %v", testImage, image, w.r.slots.of)
	}
	w.annotate(v1alpha1.AnnotationHoldUpgrades, "")
	w.expectReplaced("without the hold", true)
}
