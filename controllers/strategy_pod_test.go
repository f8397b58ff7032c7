package controllers

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const strategyName = agentName + "-strategy"

func withModel(image string) func(*v1alpha1.TauDaemonSpec) {
	return func(s *v1alpha1.TauDaemonSpec) {
		s.Strategy = &v1alpha1.StrategySpec{Program: &v1alpha1.ProgramStrategy{Image: image}}
	}
}

func (w *world) strategySet() *appsv1.StatefulSet {
	w.t.Helper()
	seeSet(w.t, w.ctx, w.c, w.key(strategyName))
	set := &appsv1.StatefulSet{}
	w.must(w.c.Get(w.ctx, w.key(strategyName), set))
	return set
}

func (w *world) expectStrategy(when, image string, replicas int32) {
	w.t.Helper()
	w.settle()
	if s := w.strategySet().Spec; s.Template.Spec.Containers[0].Image != image || *s.Replicas != replicas {
		w.t.Errorf("%s: expected %d of %s, found %d of %s",
			when, replicas, image, *s.Replicas, s.Template.Spec.Containers[0].Image)
	}
	w.settle()
}

func TestStrategysPodFollowsTheDaemonsLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.running(withModel("model:1"))
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonWaitingForStrategy)
	pod := bootPod(t, w.ctx, w.c, w.strategySet())
	w.expectStrategy("at the start", "model:1", 1)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	terminating := func() bool {
		w.must(w.c.Get(w.ctx, client.ObjectKeyFromObject(pod), pod))
		return pod.DeletionTimestamp != nil
	}

	w.edit(func(s *v1alpha1.TauDaemonSpec) { withModel("model:2")(s); s.Pod.Image = "not-allowed" })
	if w.expectStrategy("the update is held", "model:1", 1); terminating() {
		t.Error("the update is held: expected the strategy's pod to stay, found it terminating")
	}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Pod.Image = "" })
	w.expectStrategy("the old daemon may still tick", "model:1", 1)
	w.endPod()
	if w.expectStrategy("the daemon is replaced", "model:2", 1); !terminating() {
		t.Error("the daemon is replaced: expected the strategy's pod to terminate, found it running")
	}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true })
	w.expectStrategy("suspended", "model:2", 0)

	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Strategy = nil })
	w.settle()
	w.must(w.c.Get(w.ctx, w.key(strategyName), &networkingv1.NetworkPolicy{})) // its pod is still there
	w.must(w.c.Delete(w.ctx, pod, client.GracePeriodSeconds(0)))
	w.settle()
	for _, child := range []client.Object{&appsv1.StatefulSet{}, &corev1.Service{}, &networkingv1.NetworkPolicy{}} {
		if err := w.c.Get(w.ctx, w.key(strategyName), child); !apierrors.IsNotFound(err) {
			t.Errorf("without a container: expected no %s, found %v", kindOf(child), err)
		}
	}
}

func TestRejectedStrategyKeepsBothPods(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(withModel("model:1"))
	w.edit(func(s *v1alpha1.TauDaemonSpec) {
		withModel("model:2")(s)
		s.Strategy.Program.Resources.Limits = v1alpha1.ResourceList{"no such": "1"}
	})
	w.settle()
	w.expectStalled(v1alpha1.ReasonTrialFailed, "create Pod eth-usd-strategy-trial")
	image := w.strategySet().Spec.Template.Spec.Containers[0].Image
	if image != "model:1" || w.pod().DeletionTimestamp != nil {
		t.Errorf("expected the daemon's pod to stay with model:1, found %s", image)
	}
}

func TestForeignServiceIsNeitherCalledAsAStrategyNorDeleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	foreign := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: strategyName},
		Spec: corev1.ServiceSpec{ClusterIP: corev1.ClusterIPNone}}
	w.must(w.c.Create(w.ctx, foreign))
	w.running(nil)
	w.must(w.c.Get(w.ctx, w.key(strategyName), foreign))
	w.edit(withModel("model:1"))
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonNameTaken)
	if !strings.Contains(w.condition(v1alpha1.ConditionStalled).Message, strategyName) ||
		w.pod().DeletionTimestamp != nil {
		t.Errorf("expected the pod to stay because of %s, found %+v",
			strategyName, w.condition(v1alpha1.ConditionStalled))
	}
}

func TestRejectedStrategyPodStallsUntilAnEditFixesIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	daemon := w.running(withModel("model:1"))
	w.quota(corev1.ResourceLimitsMemory, "128Mi", "400Mi")
	w.awaitAdmission(probePod(), true)
	w.clock.SetTime(w.clock.Now().Add(plan.PodOverdue))
	w.report(w.goodReport(daemon))
	w.settle()
	w.expectStalled(v1alpha1.ReasonStrategyDown, "exceeded quota")
	w.expectCondition(v1alpha1.ConditionCanBuy, metav1.ConditionFalse, v1alpha1.ReasonStrategyDown)
	if w.pod().DeletionTimestamp != nil || *w.set().Spec.Replicas != 1 {
		t.Error("expected the daemon to keep guarding, found it stopping")
	}

	w.edit(func(s *v1alpha1.TauDaemonSpec) {
		withModel("model:2")(s)
		s.Strategy.Program.Resources.Limits = v1alpha1.ResourceList{corev1.ResourceMemory: "64Mi"}
	})
	w.settle()
	w.endPod()
	w.expectStrategy("after the fix", "model:2", 1)
	w.expectNo(v1alpha1.ConditionStalled)
}
