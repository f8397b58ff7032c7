package controllers

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/volume"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	originalName = agentName + "-taud"
	standbyName  = agentName + "-taud-1"
)

// witnessed starts an agent whose archive has a head.
func (w *world) witnessed() *v1alpha1.Report {
	w.t.Helper()
	r := w.archiving()
	r.Ledger = w.book.Head(9)
	w.report(r)
	w.settle()
	return r
}

// startStandby lets the agent fall silent, and gives its standby a volume and a pod.
func (w *world) startStandby() *corev1.Pod {
	w.t.Helper()
	w.later(20 * time.Second)
	w.settle()
	claim := &corev1.PersistentVolumeClaim{}
	w.must(w.c.Get(w.ctx, w.key(standbyName), claim))
	claim.Spec.VolumeName = w.ns
	w.must(w.c.Update(w.ctx, claim))
	set := &appsv1.StatefulSet{}
	w.must(w.c.Get(w.ctx, w.key(standbyName), set))
	return bootPod(w.t, w.ctx, w.c, set)
}

// instances names the StatefulSets, and the claims that are not being deleted.
type instances struct{ Sets, Claims []string }

func (w *world) instances() (found instances) {
	w.t.Helper()
	sets := &appsv1.StatefulSetList{}
	w.must(w.c.List(w.ctx, sets, client.InNamespace(w.ns)))
	for _, set := range sets.Items {
		found.Sets = append(found.Sets, set.Name)
	}
	claims := &corev1.PersistentVolumeClaimList{}
	w.must(w.c.List(w.ctx, claims, client.InNamespace(w.ns)))
	for _, claim := range claims.Items {
		if claim.DeletionTimestamp == nil {
			found.Claims = append(found.Claims, claim.Name)
		}
	}
	return found
}

func (w *world) expectInstances(set string, claims ...string) {
	w.t.Helper()
	if diff := cmp.Diff(instances{[]string{set}, claims}, w.instances()); diff != "" {
		w.t.Errorf("instances (-want +got):\n%s", diff)
	}
}

// freezeLease makes the operator's cache keep the current Lease.
func (w *world) freezeLease() {
	frozen := w.lease()
	get := func(
		ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption,
	) error {
		if lease, is := obj.(*coordinationv1.Lease); is {
			frozen.DeepCopyInto(lease)
			return nil
		}
		return c.Get(ctx, key, obj, opts...)
	}
	w.r.Client = interceptor.NewClient(w.r.Client.(client.WithWatch), interceptor.Funcs{Get: get})
}

func TestStandbyBecomesTheAgentAndTheOldClaimIsKept(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	r := w.witnessed()
	pod := w.startStandby()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, plan.ReasonFailingOver)
	r.PodUID = string(pod.UID)
	r.Epoch++
	r.UnixMilli = w.clock.Now().UnixMilli()
	w.report(r)
	for range 4 {
		w.restartOperator()
		w.pass()
	}
	w.expectInstances(standbyName, originalName, standbyName)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)

	service := &corev1.Service{}
	w.must(w.c.Get(w.ctx, w.key(originalName), service))
	claim := &corev1.PersistentVolumeClaim{}
	w.must(w.c.Get(w.ctx, w.key(standbyName), claim))
	avoided := pod.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution[0].Preference
	shunned := pod.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0].LabelSelector
	got := map[string]string{
		"status":  w.resource().Status.Daemon.Pod,
		"service": service.Spec.Selector[appsv1.StatefulSetPodNameLabel],
		"anchors": claim.Annotations[desired.AnnotationAnchors],
		"avoids":  avoided.MatchFields[0].Values[0],
		"shuns":   shunned.MatchLabels[appsv1.StatefulSetPodNameLabel],
	}
	_, got["advice"], _ = strings.Cut(w.condition(v1alpha1.ConditionVolumeKept).Message, ", run ")
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			got["mounts"] = v.PersistentVolumeClaim.ClaimName
		}
	}
	want := map[string]string{
		"status":  standbyName + "-0",
		"service": standbyName + "-0",
		"anchors": w.claim().Annotations[desired.AnnotationAnchors],
		"avoids":  w.ns,
		"shuns":   originalName + "-0",
		"advice":  "kubectl delete pvc --wait=false -n " + w.ns + " " + originalName,
		"mounts":  standbyName,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("after the failover (-want +got):\n%s", diff)
	}

	// The kept claim stays out even if nothing else is left of its successor.
	claim.Annotations = nil
	w.must(w.c.Update(w.ctx, claim))
	recreated := &plan.Observed{TauDaemon: w.manifest()}
	w.must(w.r.observeInstances(w.ctx, recreated))
	if got := recreated.InstanceName(); got != standbyName {
		t.Errorf("expected a recreated resource to use %s, found %s", standbyName, got)
	}

	w.must(w.c.Delete(w.ctx, w.claim()))
	w.settle()
	w.expectNo(v1alpha1.ConditionVolumeKept)
	w.expectInstances(standbyName, standbyName)
}

func TestStandbyOutwaitsAnAutoscaler(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.SetTime(time.Now()) // The API server stamps the standby's creation with the real time.
	w.witnessed()
	w.later(20 * time.Second)
	w.settle()
	set := &appsv1.StatefulSet{}
	w.must(w.c.Get(w.ctx, w.key(standbyName), set))
	pod := &corev1.Pod{ObjectMeta: set.Spec.Template.ObjectMeta, Spec: set.Spec.Template.Spec}
	pod.Namespace = w.ns
	pod.Name = standbyName + "-0"
	w.must(w.c.Create(w.ctx, pod))
	pod.Status.Conditions = []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "0/1 nodes are available",
	}}
	w.must(w.c.Status().Update(w.ctx, pod))
	w.later(3 * time.Minute)
	w.settle()
	expectSets := func(want ...string) {
		t.Helper()
		if diff := cmp.Diff(want, w.instances().Sets); diff != "" {
			t.Errorf("StatefulSets (-want +got):\n%s", diff)
		}
	}
	expectSets(originalName, standbyName)
	if c := w.condition(v1alpha1.ConditionReady); !strings.Contains(c.Message, "waits for a node") {
		t.Errorf("want a message that the standby waits for a node, got %q", c.Message)
	}

	// The new node gets the volume, and as much time as a first standby would, which is half of the silence.
	claim := &corev1.PersistentVolumeClaim{}
	w.must(w.c.Get(w.ctx, w.key(standbyName), claim))
	claim.Annotations[volume.AnnotationSelectedNode] = "new"
	w.must(w.c.Update(w.ctx, claim))
	w.later(time.Minute)
	w.settle()
	expectSets(originalName, standbyName)
	w.later(5 * time.Minute)
	w.pass()
	expectSets(originalName, agentName+"-taud-2") // That node is dead too.
}

func TestStoppedStandbyLosesItsClaimOnlyIfItNeverLedLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for epochs, claims := range map[int32][]string{0: {originalName}, 2: {originalName, standbyName}} {
		w := newWorld(t)
		r := w.witnessed()
		pod := w.startStandby()
		r.Tick++
		w.report(r)
		w.settle()
		w.expectInstances(originalName, originalName, standbyName)
		w.freezeLease()
		if lease := w.lease(); epochs > 0 {
			lease.Spec.LeaseTransitions = &epochs
			w.must(w.c.Update(w.ctx, lease))
		}
		w.must(w.c.Delete(w.ctx, pod, client.GracePeriodSeconds(0)))
		w.settle()
		w.expectInstances(originalName, claims...)
	}
}

func TestSilenceThatTheOperatorDidNotWatchGetsNoStandbyLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	r := w.witnessed()
	w.later(time.Hour)
	w.restartOperator()
	w.settle()
	w.expectInstances(originalName, originalName)

	w.freezeLease()
	r.Tick++
	w.report(r)
	w.later(time.Minute)
	w.settle()
	w.expectInstances(originalName, originalName)
}

func TestStandbyTakesNoForeignClaimLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.witnessed()
	name := metav1.ObjectMeta{Namespace: w.ns, Name: standbyName}
	w.must(w.c.Create(w.ctx, &corev1.PersistentVolumeClaim{ObjectMeta: name, Spec: w.claim().Spec}))
	w.later(time.Minute)
	_, err := w.tryPass()
	if message := w.condition(v1alpha1.ConditionReady).Message; !strings.Contains(message, "is not owned") {
		t.Errorf("expected the foreign claim in the status, found %q and %v", message, err)
	}
	w.expectInstances(originalName, originalName, standbyName)
}

func TestSilentFleetGetsItsStandbysGraduallyLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	const agents = 12
	first := newWorld(t)
	var fleet []*world
	for range agents {
		w := newWorldIn(t, first.c, first.scope)
		w.r = first.r
		w.writes = first.writes
		w.witnessed()
		first.events()
		fleet = append(fleet, w)
	}
	var got []int
	for _, wait := range []time.Duration{19 * time.Second, time.Second, time.Second, time.Second} {
		first.later(wait)
		standbys := 0
		for _, w := range fleet {
			w.pass()
			first.events()
			standbys += len(w.instances().Claims) - 1
		}
		got = append(got, standbys)
	}
	if diff := cmp.Diff([]int{0, 10, 10, 11}, got); diff != "" {
		t.Errorf("standbys after 19, 20, 21 and 22 s (-want +got):\n%s", diff)
	}
}

func TestStandbyBeyondAQuotaHoldsUpNoOtherLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	other := newWorldIn(t, w.c, w.scope)
	other.r = w.r
	other.writes = w.writes
	w.witnessed()
	other.witnessed()
	quota := w.quota(corev1.ResourcePersistentVolumeClaims, "1", "1")
	probe := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "probe"},
		Spec:       w.claim().Spec,
	}
	w.awaitAdmission(probe, true)
	w.later(20 * time.Second)
	for range standbysAtOnce + 1 {
		w.pass()
		w.expectStalled(plan.ReasonFailingOver, "exceeded quota: team")
	}
	w.must(w.c.Delete(w.ctx, quota))
	w.awaitAdmission(probe, false)
	for _, each := range []*world{other, w} {
		each.pass()
		if diff := cmp.Diff([]string{originalName, standbyName}, each.instances().Claims); diff != "" {
			t.Errorf("claims in %s (-want +got):\n%s", each.ns, diff)
		}
	}
}

func TestStrategyOnADeadNodeGetsAnotherPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(func(s *v1alpha1.TauDaemonSpec) {
		s.Strategy = &v1alpha1.StrategySpec{Program: &v1alpha1.ProgramStrategy{Image: "model:1"}}
	})
	set := &appsv1.StatefulSet{}
	key := w.key(desired.StrategyName(agentName))
	w.must(w.c.Get(w.ctx, key, set))
	pod := bootPod(t, w.ctx, w.c, set)
	pod.OwnerReferences = nil // as after the resource was deleted and applied again
	w.must(w.c.Update(w.ctx, pod))
	var got []int32
	for _, reason := range []string{"ContainersNotReady", "", ""} {
		pod.Status.Conditions = []corev1.PodCondition{
			{Type: corev1.PodReady, Status: corev1.ConditionFalse, Reason: reason},
		}
		w.must(w.c.Status().Update(w.ctx, pod))
		w.settle()
		w.must(w.c.Get(w.ctx, key, set))
		got = append(got, ordinal(set))
	}
	if diff := cmp.Diff([]int32{0, 1, 1}, got); diff != "" {
		t.Errorf("ordinals (-want +got):\n%s", diff)
	}
	w.settle()
	service := &corev1.Service{}
	w.must(w.c.Get(w.ctx, w.key(strategyName), service))
	if pod := service.Spec.Selector[appsv1.StatefulSetPodNameLabel]; pod != strategyName+"-1" {
		t.Errorf("want the Service to select the new pod, got %q", pod)
	}
}
