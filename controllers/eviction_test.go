package controllers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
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
	w.r.ReadsNodes = true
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
		budget.Status = policyv1.PodDisruptionBudgetStatus{ObservedGeneration: budget.Generation, ExpectedPods: 1, CurrentHealthy: 1,
			DesiredHealthy: least, DisruptionsAllowed: 1 - least}
		w.must(w.c.Status().Update(w.ctx, budget))
	}
	err := w.c.SubResource("eviction").Create(w.ctx, w.pod(), &policyv1.Eviction{DeleteOptions: &metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}}})
	if want && err != nil || !want && !apierrors.IsTooManyRequests(err) {
		w.t.Fatalf("%s: want an eviction to pass %t, got error %v", when, want, err)
	}
}

func TestADrainWaitsUntilALiveAgentHasSold(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	node, r := w.holdingOnANode(plantest.OnKraken("kraken"))
	w.expectCondition(v1alpha1.ConditionEvictionPending, metav1.ConditionFalse, plan.ReasonBudgetInPlace)
	cordon(t, w.c, node, true)
	w.settle()
	if c, _ := w.commands(); !c.Flatten || !c.ReduceOnly {
		t.Errorf("on a cordoned node: want a sale and no buy, got %+v", c)
	}
	w.expectEvictable("before the sale", false)
	r.Position.Quantity, r.Draining = "0", true
	w.report(r)
	w.settle()
	w.expectEvictable("after the sale", true)
	if c, _ := w.commands(); !c.ReduceOnly {
		t.Errorf("until the pod is evicted: want no buy, got %+v", c)
	}
	cordon(t, w.c, node, false)
	w.settle()
	w.expectNo(v1alpha1.ConditionEvictionPending)
	if c, _ := w.commands(); c.Flatten || c.ReduceOnly {
		t.Errorf("after the drain is called off: want the agent to trade, got %+v", c)
	}
}

func TestTheTimeoutOfAnEvictionOutlastsTheOperator(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	node, r := w.holdingOnANode(func(s *v1alpha1.TauDaemonSpec) {
		s.OnEviction = v1alpha1.EvictionSpec{Action: v1alpha1.EvictionWaitUntilFlat, Timeout: "1h"}
	})
	cordon(t, w.c, node, true)
	w.settle()
	for _, c := range []struct {
		after     time.Duration
		evictable bool
	}{{59 * time.Minute, false}, {time.Minute, true}} {
		w.later(c.after)
		w.restartOperator()
		w.r.ReadsNodes, r.UnixMilli = true, w.clock.Now().UnixMilli()
		w.report(r)
		w.settle()
		w.expectEvictable(fmt.Sprint("after another ", c.after), c.evictable)
	}
	if events := w.events(); !slices.ContainsFunc(events, func(e string) bool { return strings.HasPrefix(e, "Warning EvictionPending") }) {
		t.Errorf("want a warning that the position is kept, got %q", events)
	}
}

func TestUninstallBlocksNoDrain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holdingOnANode(plantest.OnKraken("kraken"))
	w.must(Uninstall(w.ctx, w.c, *w.scope))
	w.expectEvictable("without an operator", true)
}

func TestTheManagerNoticesACordonWithoutAReport(t *testing.T) {
	t.Parallel()
	f := newFleet(t, 1)
	node := ownNode(t, f.c, f.ns)
	startManager(t, f)
	f.boot()
	f.report(1)
	td := f.edit(func(s *v1alpha1.TauDaemonSpec) { s.OnEviction.Action = v1alpha1.EvictionFlatten })
	until := func(what string, done func() bool) {
		f.eventually(what, func(ctx context.Context) (bool, error) {
			err := f.c.Get(ctx, client.ObjectKeyFromObject(td), td)
			return done(), err
		})
	}
	until("the edit", func() bool { return td.Status.ObservedGeneration == td.Generation })
	for _, on := range []bool{true, false} {
		cordon(t, f.c, node, on)
		until(fmt.Sprint("a pending eviction and a budget: ", on), func() bool {
			err := f.c.Get(f.ctx, client.ObjectKey{Namespace: f.ns, Name: desired.ChildName(td.Name)}, &policyv1.PodDisruptionBudget{})
			return (err == nil) == on && meta.IsStatusConditionTrue(td.Status.Conditions, v1alpha1.ConditionEvictionPending) == on
		})
	}
}
