package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// guardOnly reports whether the StatefulSet has a guard-only template.
func (w *world) guardOnly() bool {
	return slices.ContainsFunc(w.set().Spec.Template.Spec.Containers[0].Env, func(v corev1.EnvVar) bool { return v.Name == agentspec.EnvGuardOnly })
}

func TestATightenedAllowListTrapsNoPosition(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for name, c := range map[string]struct {
		quantity  string
		deleteSet bool
	}{"stopped": {"10", false}, "without a StatefulSet": {"10", true}, "flat": {"0", false}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.r.Allowed = desired.Allowed{Images: []string{"registry.test/mine:1"}, TauClaims: []string{w.key("").Namespace + "/tau"},
				Tolerations: []string{"kept", "revoked"}, PodAnnotations: []string{"inject"}}
			r := w.goodReport(w.running(func(s *v1alpha1.TauDaemonSpec) {
				liveOnKraken(s)
				s.Engine.Type, s.Engine.Tau = v1alpha1.EngineTau, &v1alpha1.TauBinarySpec{ClaimName: "tau", Path: "/tau"}
				s.Pod.Image, s.Pod.Annotations = "registry.test/mine:1", map[string]string{"inject": "sidecar"}
				s.Pod.Tolerations = []corev1.Toleration{{Key: "kept"}, {Key: "revoked"}}
			}))
			w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true })
			r.Position.Quantity, r.Phase = c.quantity, v1alpha1.PhaseStopped
			w.report(r)
			w.settle()
			w.endPod()
			if c.deleteSet {
				w.must(w.c.Delete(w.ctx, w.set()))
			}
			w.r.Allowed = desired.Allowed{Tolerations: []string{"kept"}}
			w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = false })
			w.settle()
			if c.quantity == "0" {
				w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, plan.ReasonNotAllowed)
				if got := *w.set().Spec.Replicas; got != 0 {
					t.Errorf("expected no pod, found %d replicas", got)
				}
				return
			}
			if commands, _ := w.commands(); *w.set().Spec.Replicas != 1 || !w.guardOnly() || !commands.ReduceOnly {
				t.Fatalf("expected one guard-only pod, found %d replicas and %+v", *w.set().Spec.Replicas, commands)
			}
			pod := w.startPod()
			tau := slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == "tau" })
			if s := w.set().Spec.Template; tau || s.Spec.Containers[0].Image != testImage || s.Annotations["inject"] != "" || len(s.Spec.Tolerations) != 1 {
				t.Errorf("expected only what is allowed, found %+v", s)
			}
			r = w.goodReport(pod)
			r.Position.Quantity = "10"
			w.report(r)
			w.annotate(v1alpha1.AnnotationStop, string(v1alpha1.StopFlatten))
			w.settle()
			w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonGuardOnly)
			w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, v1alpha1.ReasonGuardOnly)
			if commands, _ := w.commands(); !commands.Flatten || *w.set().Spec.Replicas != 1 {
				t.Errorf("expected the pod to flatten, found %+v", commands)
			}
		})
	}
}

func TestASecretThatCannotBeMountedTrapsNoPosition(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.holding(func(s *v1alpha1.TauDaemonSpec) {
		liveOnKraken(s)
		s.Strategy = &v1alpha1.StrategySpec{Inbox: &v1alpha1.InboxStrategy{SecretRef: v1alpha1.SecretReference{Name: "webhook"}}}
	})
	w.endPod()
	stuck := w.startPod()
	stuck.Status.Phase = corev1.PodPending
	stuck.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}
	w.must(w.c.Status().Update(w.ctx, stuck))
	w.clock.SetTime(stuck.CreationTimestamp.Add(plan.LongestStart - time.Second))
	if w.settle(); w.guardOnly() {
		t.Fatal("expected the pod to get its time to start")
	}
	w.clock.SetTime(stuck.CreationTimestamp.Add(plan.LongestStart))
	w.settle()
	seeSet(t, w.ctx, w.c, w.key(w.set().Name))
	if w.settle(); w.pod().DeletionTimestamp == nil {
		t.Fatal("expected the stuck pod to be deleted")
	}
	w.endPod()
	w.settle()
	pod := w.startPod()
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonGuardOnly)
	if spec := pod.Spec.String(); !w.guardOnly() || strings.Contains(spec, "webhook") || !strings.Contains(spec, "kraken/api-key") {
		t.Errorf("expected a guard-only pod with the venue's Secret alone, found %s", spec)
	}
	w.must(w.c.Delete(w.ctx, pod))
	if w.settle(); w.guardOnly() {
		t.Error("expected the complete pod after the user deleted the guard-only one")
	}
}

func TestTheProverRunsOnTheAgentsNodesIfThatIsAllowed(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.running(liveOnKraken)
	w.edit(func(s *v1alpha1.TauDaemonSpec) {
		withMySpecs(s)
		s.Pod.NodeSelector, s.Pod.Tolerations = map[string]string{"pool": "trading"}, []corev1.Toleration{{Key: "trading"}}
	})
	if w.settle(); w.resource().Status.Proof.JobUID != "" {
		t.Error("expected no Job with a toleration that is not allowed")
	}
	w.r.Allowed.Tolerations = []string{"trading"}
	w.settle()
	if pod := w.proofJob().Spec.Template.Spec; pod.NodeSelector["pool"] != "trading" || len(pod.Tolerations) != 1 {
		t.Errorf("expected the agent's node selector and toleration, found %v and %v", pod.NodeSelector, pod.Tolerations)
	}
}

// editUntilOOMKilled replaces the pod of a Live agent with one that keeps running out of memory,
// and returns the old and the new pod.
func (w *world) editUntilOOMKilled() (old, failing *corev1.Pod) {
	w.t.Helper()
	old = w.pod()
	w.edit(memoryLimit("6Mi"))
	w.expectReplaced("the edit", true)
	w.endPod()
	failing = w.startPod()
	status := &failing.Status.ContainerStatuses[0]
	status.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}
	w.must(w.c.Status().Update(w.ctx, failing))
	w.clock.SetTime(failing.CreationTimestamp.Add(plan.LongestFailure - time.Second))
	w.expectReplaced("before the deadline", false)
	w.clock.SetTime(failing.CreationTimestamp.Add(plan.LongestFailure))
	return old, failing
}

func TestAPodThatNeverTicksIsRolledBackToGuardThePosition(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.holding(func(s *v1alpha1.TauDaemonSpec) { liveOnKraken(s); s.Risk.StopLossBps = new(int32(300)) })
	w.edit(tighterStop) // a ConfigMap of its own, which must outlive the next edit
	w.expectReplaced("an edit that works", true)
	w.endPod()
	ticks := func(epoch int64) *corev1.Pod {
		pod := w.startPod()
		r := w.goodReport(pod)
		r.Epoch, r.Position.Quantity = epoch, "10"
		w.report(r)
		w.settle()
		return pod
	}
	if ticks(2); w.set().Annotations[desired.AnnotationLastTicked] != "" {
		t.Error("the new template has ticked: expected no record of the earlier one")
	}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Risk.StopLossBps = new(int32(40)) })
	old, _ := w.editUntilOOMKilled()
	w.restartOperator()
	w.expectReplaced("at the deadline", true)
	w.expectStalled(v1alpha1.ReasonGuardOnly, "No daemon is known to guard the position yet")
	w.endPod()
	w.settle()
	guard := ticks(3)
	w.restartOperator()
	w.expectReplaced("the guard-only pod runs", false)
	w.expectStalled(v1alpha1.ReasonGuardOnly, "OOMKilled")
	config := guard.Spec.Volumes[0].ConfigMap.Name
	w.must(w.c.Get(w.ctx, w.key(config), &corev1.ConfigMap{}))
	if commands, _ := w.commands(); !commands.ReduceOnly || !w.guardOnly() || config != old.Spec.Volumes[0].ConfigMap.Name ||
		guard.Spec.Containers[0].Resources.Limits.Memory().String() != "128Mi" || w.resource().Status.Effective != nil {
		t.Errorf("expected the earlier pod, guard-only, and no effective values; found %+v and %s", commands, guard.Spec.String())
	}

	w.edit(memoryLimit("256Mi"))
	w.expectReplaced("the spec is corrected", true)
	w.endPod()
	ticks(4)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	if commands, _ := w.commands(); commands.ReduceOnly || w.guardOnly() {
		t.Errorf("expected an agent that may buy, found %+v", commands)
	}
}

func TestARollbackDoesNotMountAForgedConfigMap(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	w.edit(tighterStop)
	old, _ := w.editUntilOOMKilled()
	config := &corev1.ConfigMap{}
	w.must(w.c.Get(w.ctx, w.key(old.Spec.Volumes[0].ConfigMap.Name), config))
	w.must(w.c.Delete(w.ctx, config))
	config.ResourceVersion, config.Data["agent.yaml"] = "", "forged"
	w.must(w.c.Create(w.ctx, config))
	w.expectReplaced("at the deadline", false)
}
