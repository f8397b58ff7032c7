package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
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

	w.holdWithProblems("SellNotPermitted")
	w.expectReplaced("it can't sell", true)
	next := w.set().Spec.Template
	image := next.Spec.Containers[0].Image
	if image != nextImage || next.Annotations[desired.AnnotationLedger] != ledger {
		t.Errorf("expected %s on the ledger %s, found %s with %v", nextImage, ledger, image, next.Annotations)
	}
}

func TestSpecThatIsHeldBackHoldsUpNoRescue(t *testing.T) {
	t.Parallel()
	for reason, edit := range map[string]func(*v1alpha1.TauDaemonSpec){
		v1alpha1.ReasonInvalidConfig: func(s *v1alpha1.TauDaemonSpec) { s.Risk.StopLossBps = new(int32(3)) },
		plan.ReasonNotAllowed:        func(s *v1alpha1.TauDaemonSpec) { s.Pod.PriorityClassName = "not-allowed" },
		v1alpha1.ReasonChangingMode: func(s *v1alpha1.TauDaemonSpec) {
			s.Mode = v1alpha1.ModePaper
			s.Economics.FeeBpsBuy = new(int32(1))
		},
	} {
		t.Run(reason, func(t *testing.T) {
			w := newWorld(t)
			w.holding(liveOnKraken)
			configMap := w.configMap()
			w.edit(edit)
			w.upgradeOperator(nextImage)
			w.expectReplaced("it can sell", false)
			w.holdWithProblems("SellNotPermitted")
			w.expectReplaced("it can't sell", true)
			w.endPod()
			next := w.startPod()
			if image := next.Spec.Containers[0].Image; image != nextImage || w.configMap() != configMap {
				t.Errorf("want %s with %s, got %s with %s", nextImage, configMap, image, w.configMap())
			}
			w.holdWithProblems()
			w.expectReplaced("after the rescue", false)
			w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, reason)
			if commands, _ := w.commands(); !commands.ReduceOnly {
				t.Error("want no buys while the spec is held back")
			}
		})
	}
}

func TestFullQuotaDelaysARescueOnlyForSomeMinutes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	w.quota(corev1.ResourcePods, "1", "1")
	w.awaitAdmission(probePod(), true)
	w.upgradeOperator(nextImage)
	for _, delay := range []time.Duration{0, 30 * time.Second, time.Minute, 2 * time.Minute} {
		w.expectReplaced("before the fourth rejection", false)
		w.later(delay)
		w.holdWithProblems("SellNotPermitted")
	}
	w.expectReplaced("after the fourth rejection", true)
	if phase := w.resource().Status.Rollout.Phase; phase != v1alpha1.RolloutUpdating {
		t.Errorf("want a rollout slot, got the phase %q", phase)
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
