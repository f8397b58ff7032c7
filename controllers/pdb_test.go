package controllers

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

// ownNode creates the node on which bootPod starts the pods of a namespace, and returns its name.
func ownNode(t *testing.T, c client.Client, namespace string) string {
	t.Helper()
	if err := c.Create(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: namespace}}); err != nil {
		t.Fatal(err)
	}
	return namespace
}

func cordon(t *testing.T, c client.Client, node string, on bool) {
	t.Helper()
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"unschedulable":%t}}`, on))
	if err := c.Patch(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node}}, patch); err != nil {
		t.Fatal(err)
	}
}

// holdingOnANode runs an agent with a position and a ready pod, and returns its node and its report.
func (w *world) holdingOnANode(change func(*v1alpha1.TauDaemonSpec)) (string, *v1alpha1.Report) {
	w.t.Helper()
	node := ownNode(w.t, w.c, w.ns)
	pod := w.running(change)
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	w.must(w.c.Status().Update(w.ctx, pod))
	w.expectEvictable("flat", true)
	r := w.goodReport(pod)
	r.Position.Quantity = "2"
	w.report(r)
	w.settle()
	w.expectEvictable("with a position", false)
	return node, r
}

// expectEvictable plays the disruption controller, and tries the eviction API in a dry run.
func (w *world) expectEvictable(when string, want bool) {
	w.t.Helper()
	budget := &policyv1.PodDisruptionBudget{}
	if err := w.c.Get(w.ctx, w.key(desired.ChildName(agentName)), budget); !apierrors.IsNotFound(err) {
		w.must(err)
		least := budget.Spec.MinAvailable.IntVal
		var healthy int32
		for _, c := range w.pod().Status.Conditions {
			if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue {
				healthy = 1
			}
		}
		budget.Status = policyv1.PodDisruptionBudgetStatus{
			ObservedGeneration: budget.Generation,
			ExpectedPods:       1,
			CurrentHealthy:     healthy,
			DesiredHealthy:     least,
			DisruptionsAllowed: max(healthy-least, 0),
		}
		w.must(w.c.Status().Update(w.ctx, budget))
	}
	err := w.c.SubResource("eviction").Create(w.ctx, w.pod(), &policyv1.Eviction{
		DeleteOptions: &metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}},
	})
	if want && err != nil || !want && !apierrors.IsTooManyRequests(err) {
		w.t.Fatalf("%s: want an eviction to pass %t, got error %v", when, want, err)
	}
}

func TestDrainSellsNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	node, r := w.holdingOnANode(plantest.OnKraken("kraken"))
	cordon(t, w.c, node, true)
	w.settle()
	if c, _ := w.commands(); c.Flatten || c.ReduceOnly {
		t.Errorf("on a cordoned node: want no command, got %+v", c)
	}
	w.expectEvictable("without an exchange stop", false)
	r.ExchangeStop = &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopWorking}
	w.report(r)
	w.settle()
	w.expectEvictable("with a working exchange stop", true)
	r.ExchangeStop.State = v1alpha1.ExchangeStopPendingCancel
	w.report(r)
	w.settle()
	w.expectEvictable("while the stop is replaced", false)
	r.Position.Quantity = "0"
	r.ExchangeStop = nil
	w.report(r)
	w.settle()
	w.expectEvictable("flat", true)
}

func TestDrainWaitsForAReadyDaemonInAnUnreadyPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holdingOnANode(plantest.OnKraken("kraken"))
	for _, step := range []struct {
		name, reason           string
		daemonReady, evictable bool
	}{
		{"only a sidecar is not ready", "ContainersNotReady", true, false},
		{"the daemon is not ready", "ContainersNotReady", false, true},
		{"the daemon has recovered", "ContainersNotReady", true, false},
		{"the node is dead", "NodeNotReady", true, true},
	} {
		pod := w.pod()
		pod.Status.Conditions = []corev1.PodCondition{
			{Type: corev1.PodReady, Status: corev1.ConditionFalse, Reason: step.reason},
		}
		pod.Status.ContainerStatuses[0].Ready = step.daemonReady
		w.must(w.c.Status().Update(w.ctx, pod))
		w.settle()
		w.expectEvictable(step.name, step.evictable)
	}
}
