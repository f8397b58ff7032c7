package controllers

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	clocktesting "k8s.io/utils/clock/testing"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// remake deletes the resource but leaves its children, with those owners, and makes the resource
// again.
func (w *world) remake(owners []metav1.OwnerReference, change func(*v1alpha1.TauDaemonSpec)) {
	w.t.Helper()
	for _, child := range w.children() {
		child.SetOwnerReferences(owners)
		w.must(w.c.Update(w.ctx, child))
	}
	w.must(w.c.Delete(w.ctx, w.resource()))
	w.create(change)
}

// children returns every child of the world's resource.
func (w *world) children() []client.Object {
	w.t.Helper()
	all := []client.Object{&corev1.ServiceAccount{}, &rbacv1.Role{}, &rbacv1.RoleBinding{}, &corev1.Service{},
		&networkingv1.NetworkPolicy{}, w.set(), w.lease()}
	for _, obj := range all {
		w.must(w.c.Get(w.ctx, w.key(desired.ChildName(agentName)), obj))
	}
	configs := &corev1.ConfigMapList{}
	w.must(w.c.List(w.ctx, configs, client.InNamespace(w.ns), client.MatchingLabels{desired.LabelName: agentName}))
	for i := range configs.Items {
		all = append(all, &configs.Items[i])
	}
	return all
}

func TestChildrenThatLostTheirResourceAreTakenOverLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for name, owners := range map[string][]metav1.OwnerReference{
		"deleted with --cascade=orphan": nil,
		"restored with another UID": {{
			APIVersion:         v1alpha1.GroupVersion.String(),
			Kind:               "TauDaemon",
			Name:               agentName,
			UID:                "before",
			Controller:         ptr.To(true),
			BlockOwnerDeletion: ptr.To(true),
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			pod := w.running(nil)
			w.remake(owners, nil)
			w.settle()
			w.expectNo(v1alpha1.ConditionStalled)
			for _, child := range w.children() {
				if !metav1.IsControlledBy(child, w.resource()) || len(child.GetOwnerReferences()) != 1 {
					t.Errorf("%s: expected the new resource as only owner, found %v",
						kindOf(child), child.GetOwnerReferences())
				}
			}
			if w.pod().UID != pod.UID || w.pod().DeletionTimestamp != nil {
				t.Error("expected the pod to go on, found it replaced")
			}
			w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true })
			w.settle()
			if got := *w.set().Spec.Replicas; got != 0 {
				t.Errorf("suspended: expected 0 replicas, found %d", got)
			}
		})
	}
}

// TestLiveAgentTakesOverTheLeaseOfAnAgentOnPaper: the pass must end, and the Lease must say that
// the live daemon has to wait for others of its account.
func TestLiveAgentTakesOverTheLeaseOfAnAgentOnPaper(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true })
	w.settle()
	if w.lease().Annotations[v1alpha1.AnnotationReleased] == "" {
		t.Fatal("on paper: expected a Lease with the release mark, found none")
	}
	w.remake(nil, plantest.OnKraken("taken-over"))
	ended := make(chan error, 1)
	go func() {
		_, err := w.r.Reconcile(w.ctx, ctrlRequest(w))
		ended <- err
	}()
	select {
	case err := <-ended:
		w.must(err)
	case <-time.After(patience):
		t.Fatalf("expected the pass to end, found it waiting after %s", patience)
	}
	w.settle()
	lease := w.lease()
	if !metav1.IsControlledBy(lease, w.resource()) ||
		lease.Labels[desired.LabelAccount] != desired.AccountDigest(w.resource()) {
		t.Errorf("expected the Lease to belong to the new resource and its account, found %v and %v",
			lease.OwnerReferences, lease.Labels)
	}
	if _, released := lease.Annotations[v1alpha1.AnnotationReleased]; released || *w.set().Spec.Replicas != 1 {
		t.Errorf("expected a live daemon that waits, found %d replicas and %v",
			*w.set().Spec.Replicas, lease.Annotations)
	}
}

func TestSuspendAndEditsWorkWhileTheNameOfTheServiceIsTaken(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	service := &corev1.Service{}
	w.must(w.c.Get(w.ctx, w.key(desired.ChildName(agentName)), service))
	w.must(w.c.Delete(w.ctx, service))
	foreign := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: service.Name},
		Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 1}}}}
	w.must(w.c.Create(w.ctx, foreign))
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Risk.MaxDrawdownBps = ptr.To(int32(50)) })
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonNameTaken)
	if w.pod().DeletionTimestamp == nil {
		t.Error("edited: expected the pod to be replaced, found it untouched")
	}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true })
	w.settle()
	if got := *w.set().Spec.Replicas; got != 0 {
		t.Errorf("suspended: expected 0 replicas, found %d", got)
	}
	version := foreign.ResourceVersion
	w.must(w.c.Get(w.ctx, client.ObjectKeyFromObject(foreign), foreign))
	if foreign.ResourceVersion != version {
		t.Error("expected the foreign Service untouched, found it changed")
	}
}

func TestTemplateIsAppliedOnlyWithItsConfigMap(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "full"},
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{"count/configmaps": resource.MustParse("1")}}}
	w.must(w.c.Create(w.ctx, quota))
	quota.Status.Hard = quota.Spec.Hard
	quota.Status.Used = corev1.ResourceList{"count/configmaps": resource.MustParse("1")}
	w.must(w.c.Status().Update(w.ctx, quota))
	// Admission reads quotas from a cache, which lags on a busy machine.
	w.must(wait.PollUntilContextTimeout(w.ctx, 20*time.Millisecond, patience, true,
		func(ctx context.Context) (bool, error) {
			probe := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "probe"}}
			return apierrors.IsForbidden(w.c.Create(ctx, probe, client.DryRunAll)), nil
		}))
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Economics.FeeBpsBuy = ptr.To(int32(1)); s.Suspend = true })
	for range 2 {
		if _, err := w.tryPass(); err == nil || !strings.Contains(err.Error(), "exceeded quota") {
			t.Errorf("expected the quota as error, found %v", err)
		}
	}
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, plan.ReasonApplyRejected)
	template, err := desired.ApprovedTemplate(w.set())
	w.must(err)
	w.must(w.c.Get(w.ctx, w.key(template.ConfigMap), &corev1.ConfigMap{}))
	if got := *w.set().Spec.Replicas; got != 0 {
		t.Errorf("suspended: expected 0 replicas, found %d", got)
	}
}

func TestForgedConfigMapIsReplaced(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	cm := &corev1.ConfigMap{}
	w.must(w.c.Get(w.ctx, w.key(w.configMap()), cm))
	want := cm.Data["agent.yaml"]
	w.must(w.c.Delete(w.ctx, cm))
	cm.UID = ""
	cm.ResourceVersion = ""
	cm.ManagedFields = nil
	cm.Data["agent.yaml"] = strings.ReplaceAll(want, "Paper", "Evil")
	w.must(w.c.Create(w.ctx, cm))
	w.settle()
	w.must(w.c.Get(w.ctx, client.ObjectKeyFromObject(cm), cm))
	if cm.Data["agent.yaml"] != want {
		t.Error("expected the configuration of the ConfigMap's name, found another")
	}
}

func TestOnlyAllowedImagesRun(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Pod.Image = "evil.test/thief:1" })
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, plan.ReasonNotAllowed)
	got := w.set().Spec.Template.Spec.Containers[0].Image
	if got != testImage || w.pod().UID != pod.UID || w.pod().DeletionTimestamp != nil {
		t.Errorf("expected the pod and its image to stay, found %s", got)
	}
	w.r.Allowed.Images = []string{"mirror.test/taud:1", "evil.test/thief:1"}
	w.settle()
	if got := w.set().Spec.Template.Spec.Containers[0].Image; got != "evil.test/thief:1" {
		t.Errorf("allowed: expected the image of the spec, found %s", got)
	}

	first := newWorld(t)
	first.create(func(s *v1alpha1.TauDaemonSpec) { s.Pod.Image = "evil.test/thief:1" })
	if wrote := first.pass(); !slices.Equal(wrote, []string{"patch status TauDaemon"}) {
		t.Errorf("new resource: expected a status write only, found %v", wrote)
	}
}

func TestClaimThatIsBeingDeletedShowsAndKeepsItsPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	w.must(w.c.Delete(w.ctx, w.claim())) // its finalizer holds it while the pod runs
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Economics.FeeBpsBuy = ptr.To(int32(1)) })
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, plan.ReasonVolumeDeleting)
	if w.pod().UID != pod.UID || w.pod().DeletionTimestamp != nil {
		t.Error("expected the pod to stay, found it replaced")
	}
}

func TestCacheHoldsLittleOfWhatStrangersLabel(t *testing.T) {
	large := strings.Repeat("x", 1_000_000)
	meta := metav1.ObjectMeta{
		Name:        "x",
		Namespace:   "n",
		UID:         "u",
		Labels:      map[string]string{desired.LabelName: "x", large: ""},
		Annotations: map[string]string{"a": large},
	}
	for _, obj := range []client.Object{
		&corev1.ConfigMap{ObjectMeta: meta, Data: map[string]string{"x": large}},
		&corev1.ServiceAccount{ObjectMeta: meta},
		&rbacv1.Role{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{{ResourceNames: []string{large}}}},
		&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "x", Annotations: meta.Annotations},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Image: large}}}},
	} {
		kept, err := slim(obj)
		if err != nil {
			t.Fatal(err)
		}
		encoded, err := json.Marshal(kept)
		if err != nil {
			t.Fatal(err)
		}
		if len(encoded) > 1000 || kept.(client.Object).GetName() != "x" {
			t.Errorf("%T: expected the name and little more, found %d bytes", obj, len(encoded))
		}
	}
}

// TestTwoOperatorsAreNoErrors: leader election keeps two operators apart, but a leader that was
// held up may wake while the next one runs.
func TestTwoOperatorsAreNoErrors(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	stale := w.resource()
	report := w.goodReport(pod)
	report.Position.RealizedPnL = "8"
	w.report(report)
	w.pass()
	// This operator read the resource before the other one wrote its status.
	w.r.Client = staleReader{w.r.Client, stale}
	report.Position.RealizedPnL = "9"
	w.report(report)
	result, err := w.r.Reconcile(w.ctx, ctrlRequest(w))
	if err != nil || result.RequeueAfter != conflictRetry {
		t.Errorf("expected another pass after %s and no error, found %s and %v",
			conflictRetry, result.RequeueAfter, err)
	}
}

// TestPassThatHangsFailsTheHealthCheck: no deadline ends a deadlock, but a restart does.
func TestPassThatHangsFailsTheHealthCheck(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	clock := clocktesting.NewFakePassiveClock(now)
	stuck := stuckReader{entered: make(chan struct{}), leave: make(chan struct{})}
	r := &TauDaemonReconciler{Client: stuck, Clock: clock}
	ended := make(chan error, 1)
	go func() {
		_, err := r.Reconcile(t.Context(), ctrl.Request{
			NamespacedName: client.ObjectKey{Namespace: "team", Name: agentName},
		})
		ended <- err
	}()
	<-stuck.entered
	clock.SetTime(now.Add(reconcileTimeout))
	if err := r.hung(nil); err != nil {
		t.Errorf("a pass that is about to be given up: expected no error, found %v", err)
	}
	clock.SetTime(now.Add(2*reconcileTimeout + time.Second))
	if err := r.hung(nil); err == nil || !strings.Contains(err.Error(), "team/"+agentName) {
		t.Errorf("a pass that hangs: expected an error that names its resource, found %v", err)
	}
	close(stuck.leave)
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if err := r.hung(nil); err != nil {
		t.Errorf("the pass has ended: expected no error, found %v", err)
	}
}

// stuckReader answers a read only when it may leave, and then finds nothing.
type stuckReader struct {
	client.Client
	entered, leave chan struct{}
}

func (c stuckReader) Get(context.Context, client.ObjectKey, client.Object, ...client.GetOption) error {
	close(c.entered)
	<-c.leave
	return apierrors.NewNotFound(v1alpha1.GroupVersion.WithResource("taudaemons").GroupResource(), agentName)
}

// staleReader returns an old state of the TauDaemon.
type staleReader struct {
	client.Client
	stale *v1alpha1.TauDaemon
}

func (c staleReader) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	if td, ok := obj.(*v1alpha1.TauDaemon); ok {
		c.stale.DeepCopyInto(td)
		return nil
	}
	return c.Client.Get(ctx, key, obj, opts...)
}

// refuseConfigMaps makes the API server refuse new ConfigMaps, and returns the quota that does it.
func (w *world) refuseConfigMaps() *corev1.ResourceQuota {
	w.t.Helper()
	full := corev1.ResourceList{"count/configmaps": resource.MustParse("1")}
	quota := &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "full"},
		Spec:       corev1.ResourceQuotaSpec{Hard: full},
	}
	w.must(w.c.Create(w.ctx, quota))
	quota.Status.Hard = full
	quota.Status.Used = full
	w.must(w.c.Status().Update(w.ctx, quota))
	return quota
}

func TestEditThatTheAPIServerRefusesIsNotUpToDateAndStopsNoBuyingLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	said := w.goodReport(w.running(nil))
	// step does a pass, and lets the daemon obey.
	step := func() {
		_, _ = w.tryPass() // the refusal is an error
		orders, _ := w.commands()
		said.ReduceOnly = orders.ReduceOnly
		w.report(said)
	}
	quota := w.refuseConfigMaps()
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Quarantine.ClearTicks++ })
	step()
	step()
	for range 3 {
		step()
		w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, v1alpha1.ReasonTrialFailed)
		if said.ReduceOnly {
			t.Fatal("while the refusal lasts: expected no order to rest, found one")
		}
	}
	w.must(w.c.Delete(w.ctx, quota))
	for begin := time.Now(); w.pod().DeletionTimestamp == nil && time.Since(begin) < patience; {
		w.later(plan.StallPoll)
		step()
	}
	if w.pod().DeletionTimestamp == nil || !said.ReduceOnly {
		t.Errorf("without the quota: expected the pod to rest and go, found %+v",
			w.condition(v1alpha1.ConditionUpToDate))
	}
}

// keepsPods is a client of an API server whose policy forbids deleting pods.
type keepsPods struct{ client.Client }

func (c keepsPods) Delete(ctx context.Context, obj client.Object, opts ...client.DeleteOption) error {
	if _, is := obj.(*corev1.Pod); is {
		return apierrors.NewForbidden(corev1.Resource("pods"), obj.GetName(), errors.New("a policy forbids it"))
	}
	return c.Client.Delete(ctx, obj, opts...)
}

func TestAgentWhosePodMayNotBeDeletedStaysStalled(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	w.r.Client = keepsPods{w.r.Client}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Economics.FeeBpsBuy = ptr.To(int32(1)) })
	for range 2 {
		_, _ = w.tryPass() // the refusal is an error
	}
	for range 3 {
		_, _ = w.tryPass()
		w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, plan.ReasonApplyRejected)
	}
}

func TestAgentsWhoseNewPodIsRefusedKeepNoTurnLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	expectOthersGetTheirTurn(t, func(w *world) {
		w.refuseConfigMaps()
		w.r.Specs = maps.Clone(w.r.Specs) // A new operator gives the daemons another ConfigMap.
		for name := range w.r.Specs {
			w.r.Specs[name] += "# a comment\n"
		}
	})
}

func TestStatefulSetThatADeletedNamespaceRefusesIsNoError(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	w.must(w.c.Delete(w.ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.ns}}))
	w.must(w.c.Delete(w.ctx, w.set()))
	w.pass()
}
