package controllers

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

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

func TestWebhookThatIsDownHoldsUpNoEdit(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(nil)
	w.failApplies("Role", apierrors.NewInternalError(errors.New(`failed calling webhook "policy": timeout`)))
	w.edit(tighterStop)
	w.passes()
	w.passes()
	if w.pod().DeletionTimestamp == nil {
		t.Errorf("want the pod to be replaced, got %+v", w.condition(v1alpha1.ConditionUpToDate))
	}
}

func TestTrialFailsIfAnEarlierTrialPodCannotBeDeleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holdsTrials = true
	w.running(nil)
	w.edit(tighterStop)
	w.settle()
	w.r.Client = interceptor.NewClient(w.r.Client.(client.WithWatch), interceptor.Funcs{
		Delete: func(context.Context, client.WithWatch, client.Object, ...client.DeleteOption) error {
			return apierrors.NewBadRequest("denied by a webhook")
		},
	})
	w.edit(memoryLimit("300Mi"))
	w.passes()
	w.expectStalled(v1alpha1.ReasonTrialFailed, "denied by a webhook")
}

func TestStrategyIsNotMovedWithoutItsNetworkPolicy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(withModel("model:1"))
	pod := bootPod(t, w.ctx, w.c, w.strategySet())
	w.settle()
	w.denyApplies("NetworkPolicy")
	name := metav1.ObjectMeta{Namespace: w.ns, Name: strategyName}
	w.must(w.c.Delete(w.ctx, &networkingv1.NetworkPolicy{ObjectMeta: name}))
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
	w.must(w.c.Status().Update(w.ctx, pod))
	w.passes()
	if n := ordinal(w.strategySet()); n != 0 {
		t.Errorf("want no other pod of the strategy, got the ordinal %d", n)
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

func TestOldScriptStaysWhileTheUpdateOfTheStrategyIsRejected(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.must(w.c.Create(w.ctx, w.script("one")))
	w.running(withScript)
	w.must(w.c.Update(w.ctx, w.script("two")))
	w.r.Client = interceptor.NewClient(w.r.Client.(client.WithWatch), interceptor.Funcs{
		Apply: func(
			ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, a ...client.ApplyOption,
		) error {
			if set, ok := o.(*appsv1ac.StatefulSetApplyConfiguration); ok && *set.Name == strategyName {
				return apierrors.NewBadRequest("denied by a webhook")
			}
			return c.Apply(ctx, o, a...)
		},
	})
	w.after(plan.FilesRefresh)
	w.endPod()
	w.passes()
	w.report(w.goodReport(w.startPod()))
	w.passes()
	w.passes()
	w.expectStalled(plan.ReasonApplyRejected, "denied by a webhook")
	mounted := w.strategySet().Spec.Template.Spec.Volumes[0].ConfigMap.Name
	if got := w.configMaps()[mounted].Data["s.py"]; got != "one" {
		t.Errorf("want the script that the strategy's next pod would mount, got %q", got)
	}
}
