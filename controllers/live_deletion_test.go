package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

// reportHolding reports a position from a daemon that has obeyed the commands on its Lease.
func (w *world) reportHolding(pod *corev1.Pod, quantity string, phase v1alpha1.Phase) {
	w.t.Helper()
	commands, _ := w.commands()
	r := w.goodReport(pod)
	r.Position.Quantity = quantity
	r.Phase = phase
	r.ReduceOnly = commands.ReduceOnly
	w.report(r)
	w.settle()
}

// liveHolder starts a Live agent that holds 2 ETH.
func (w *world) liveHolder() *corev1.Pod {
	w.t.Helper()
	pod := w.running(plantest.OnKraken("kraken"))
	w.reportHolding(pod, "2", v1alpha1.PhaseRunning)
	w.events()
	return pod
}

// stoppedFlat leaves a Live agent that is suspended, and has no pod.
func (w *world) stoppedFlat() {
	w.t.Helper()
	pod := w.running(plantest.OnKraken("kraken"))
	w.setSuspend(true)
	w.reportHolding(pod, "0", v1alpha1.PhaseStopped)
	w.endPod()
	w.settle()
}

func (w *world) neverStarted() {
	w.t.Helper()
	w.create(plantest.OnKraken("missing"))
	w.settle()
	w.startPod()
	w.settle()
}

func (w *world) setSuspend(suspend bool) {
	w.t.Helper()
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = suspend })
	w.settle()
}

func (w *world) deleteAgent(policy metav1.DeletionPropagation) {
	w.t.Helper()
	w.must(w.c.Delete(w.ctx, w.resource(), client.PropagationPolicy(policy)))
	w.settle()
}

func (w *world) expectAgentGone() {
	w.t.Helper()
	td := &v1alpha1.TauDaemon{}
	if err := w.c.Get(w.ctx, w.key(agentName), td); !apierrors.IsNotFound(err) {
		w.t.Errorf("expected the resource to be gone, found %v and %+v", err, td.Status.Conditions)
	}
}

// expectWait expects an agent that may not buy, in that state and with that many pods.
func (w *world) expectWait(state v1alpha1.State, reason string, replicas int32) {
	w.t.Helper()
	w.expectCondition(v1alpha1.ConditionStopDelayed, metav1.ConditionTrue, reason)
	commands, _ := w.commands()
	want := []any{state, replicas, true, []string{Finalizer}}
	got := []any{w.resource().Status.State, *w.set().Spec.Replicas, commands.ReduceOnly, w.resource().Finalizers}
	if diff := cmp.Diff(want, got); diff != "" {
		w.t.Errorf("state, replicas, reduce-only and finalizers (-want +got):\n%s", diff)
	}
}

func TestDeletedHolderGuardsUntilItIsFlat(t *testing.T) {
	t.Parallel()
	for _, policy := range []metav1.DeletionPropagation{
		metav1.DeletePropagationBackground, metav1.DeletePropagationForeground, metav1.DeletePropagationOrphan,
	} {
		t.Run(string(policy), func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			pod := w.liveHolder()
			w.deleteAgent(policy)
			w.clock.SetTime(w.clock.Now().Add(30 * 24 * time.Hour))
			w.restartOperator()
			w.reportHolding(pod, "2", v1alpha1.PhaseRunning)
			w.expectWait(v1alpha1.StateDeleting, plan.ReasonHoldsPosition, 1)
			events := w.events()
			text := strings.Join(events, "\n")
			if len(events) != 1 || !strings.Contains(text, "2 ETH") || !strings.Contains(text, "--keep-coins") {
				t.Errorf("expected one Event with the position and the way out, found %q", events)
			}
			w.reportHolding(pod, "0", v1alpha1.PhaseRunning)
			w.expectAgentGone()
		})
	}
}

func TestHolderRestoredDuringItsSwitchToPaperKeepsItsFinalizer(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.liveHolder()
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper })
	w.settle()
	td := w.resource()
	w.must(w.r.releaseFinalizer(w.ctx, td))
	w.must(w.c.Delete(w.ctx, td))
	restored := metav1.ObjectMeta{Namespace: td.Namespace, Name: td.Name, Finalizers: []string{Finalizer}}
	w.must(w.c.Create(w.ctx, &v1alpha1.TauDaemon{ObjectMeta: restored, Spec: td.Spec}))
	w.deleteAgent(metav1.DeletePropagationBackground)
	w.expectWait(v1alpha1.StatePending, plan.ReasonHoldsPosition, 1)
}

func TestDeletionWaitsForABuyThatWasNotReportedYet(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(plantest.OnKraken("kraken"))
	w.deleteAgent(metav1.DeletePropagationBackground)
	w.expectWait(v1alpha1.StateDeleting, plan.ReasonConfirmingFlat, 1)
	buying := w.goodReport(pod)
	buying.ReduceOnly = true
	buying.OpenIntent = true
	w.report(buying)
	w.settle()
	w.expectWait(v1alpha1.StateDeleting, plan.ReasonHoldsPosition, 1)
}

func TestDeletionWaitsIfTheLeaseWentBeforeTheFirstReportWasSeen(t *testing.T) {
	t.Parallel()
	for name, recreated := range map[string]bool{"without a Lease": false, "with a new Lease": true} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.neverStarted()
			lease := w.lease()
			metav1.SetMetaDataAnnotation(&lease.ObjectMeta, v1alpha1.AnnotationKeyDigest, t.Name())
			w.must(w.c.Update(w.ctx, lease))
			w.settle()
			if commands, _ := w.commands(); commands.ReduceOnly || commands.ClearedLease == "" {
				t.Fatalf("want a daemon that is free to buy, got %+v", commands)
			}
			w.must(w.c.Delete(w.ctx, lease))
			w.endPod()
			if recreated {
				w.pass()
				if err := w.c.Get(w.ctx, client.ObjectKeyFromObject(lease), lease); !apierrors.IsNotFound(err) {
					t.Errorf("want no Lease until the status is stored, got %v", err)
				}
				w.settle()
			}
			w.deleteAgent(metav1.DeletePropagationBackground)
			if got := w.resource().Status.Position; got == nil || got.Quantity != v1alpha1.QuantityUnknown {
				t.Errorf("want an unknown position, got %+v", got)
			}
			w.reportHolding(w.startPod(), "0", v1alpha1.PhaseRunning)
			w.expectAgentGone()
		})
	}
}

func TestDeletedHolderIsReconciledAsUsual(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	old := w.liveHolder()
	w.deleteAgent(metav1.DeletePropagationBackground)

	w.must(w.c.Delete(w.ctx, w.set()))
	w.settle()
	w.endPod()
	w.settle()
	w.expectWait(v1alpha1.StatePending, plan.ReasonWaitingForDaemon, 1)
	if !unguarded(w.resource()) {
		t.Error("without a pod: expected the position to count as unguarded")
	}

	w.reportHolding(w.startPod(), "2", v1alpha1.PhaseRunning)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Risk.MaxLossPerDay = "1" })
	w.settle()
	if w.pod().DeletionTimestamp == nil {
		t.Fatal("after an edit: expected the pod to be replaced")
	}
	w.endPod()
	next := w.startPod()
	w.reportHolding(next, "2", v1alpha1.PhaseRunning)
	w.expectWait(v1alpha1.StateDeleting, plan.ReasonHoldsPosition, 1)
	if cmp.Equal(old.Annotations, next.Annotations) {
		t.Error("expected a pod of the edited template")
	}
}

func TestSuspendedHolderStopsOnceItIsFlat(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.liveHolder()
	w.setSuspend(true)
	w.expectWait(v1alpha1.StatePaused, plan.ReasonHoldsPosition, 1)
	w.reportHolding(pod, "0", v1alpha1.PhaseRunning)
	w.endPod()
	w.settle()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonSuspended)
	w.expectNo(v1alpha1.ConditionStopDelayed)
	w.setSuspend(false)
	if commands, _ := w.commands(); commands.ReduceOnly || *w.set().Spec.Replicas != 1 {
		t.Errorf("resumed: expected a pod that may buy, found %d replicas and %+v", *w.set().Spec.Replicas, commands)
	}
}

func TestStoppedHolderIsStalledAndOutlastsItsDeletion(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.reportHolding(w.liveHolder(), "2", v1alpha1.PhaseHalted)
	w.setSuspend(true)
	w.endPod()
	w.deleteAgent(metav1.DeletePropagationBackground)
	w.expectWait(v1alpha1.StateStalled, v1alpha1.ReasonPositionUnguarded, 0)
	if !unguarded(w.resource()) {
		t.Error("expected the position to count as unguarded")
	}
	w.setSuspend(false)
	w.expectWait(v1alpha1.StatePending, plan.ReasonWaitingForDaemon, 1)

	const patch = `{"metadata":{"finalizers":null}}`
	if message := w.condition(v1alpha1.ConditionStopDelayed).Message; !strings.Contains(message, patch) {
		t.Errorf("expected the way out that needs no daemon, found %q", message)
	}
	w.must(w.c.Patch(w.ctx, w.resource(), client.RawPatch(types.MergePatchType, []byte(patch))))
	w.expectAgentGone()
}

func TestIdleAgentGoesAtOnceAndMayBeOrphaned(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*world){
		"never started":    (*world).neverStarted,
		"stopped and flat": (*world).stoppedFlat,
		"stopped and flat, and its namespace has taken the Lease": func(w *world) {
			w.stoppedFlat()
			w.must(w.c.Delete(w.ctx, w.lease()))
			w.settle()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			prepare(w)
			if commands, _ := w.commands(); !commands.ReduceOnly || !plan.Idle(w.resource()) {
				t.Errorf("expected an idle agent that may not buy, found %+v and %+v", commands, w.resource().Status)
			}
			w.deleteAgent(metav1.DeletePropagationOrphan)
			if diff := cmp.Diff([]string{metav1.FinalizerOrphanDependents}, w.resource().Finalizers); diff != "" {
				t.Errorf("finalizers (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPaperDeletionWaitsOnlyBrieflyForItsSale(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(func(s *v1alpha1.TauDaemonSpec) { s.OnStop = v1alpha1.StopFlatten })
	w.deleteAgent(metav1.DeletePropagationBackground)
	w.clock.SetTime(w.resource().DeletionTimestamp.Time)
	w.reportHolding(pod, "2", v1alpha1.PhaseRunning)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, plan.ReasonFlattening)
	next, err := w.r.Reconcile(w.ctx, ctrlRequest(w))
	if err != nil || next.RequeueAfter != 10*time.Second {
		t.Errorf("expected the next reconcile in 10 s, found %s and %v", next.RequeueAfter, err)
	}
	w.clock.SetTime(w.clock.Now().Add(next.RequeueAfter))
	w.settle()
	w.expectAgentGone()
}

func TestUninstallKeepsTheFinalizerOfAnAgentThatMayTradeLive(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prepare func(*world)
		keeps   bool
	}{
		"flat and running": {func(w *world) { w.running(plantest.OnKraken("kraken")) }, true},
		"suspended holder": {func(w *world) {
			w.liveHolder()
			w.setSuspend(true)
		}, true},
		"stopped and flat": {(*world).stoppedFlat, false},
		"never started":    {(*world).neverStarted, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			c.prepare(w)
			w.must(Uninstall(w.ctx, w.c, *w.scope, ""))
			if got := slices.Contains(w.resource().Finalizers, Finalizer); got != c.keeps {
				t.Errorf("expected the finalizer: %t, found %t", c.keeps, got)
			}
		})
	}
}
