package controllers

import (
	"context"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func tighterStop(s *v1alpha1.TauDaemonSpec) { s.Risk.StopLossBps = new(int32(60)) }

func memoryLimit(limit string) func(*v1alpha1.TauDaemonSpec) {
	return func(s *v1alpha1.TauDaemonSpec) {
		s.Pod.Resources.Limits = v1alpha1.ResourceList{corev1.ResourceMemory: v1alpha1.Quantity(limit)}
	}
}

// quota creates a quota of one resource, and sets its status as its controller would.
func (w *world) quota(name corev1.ResourceName, used, hard string) *corev1.ResourceQuota {
	w.t.Helper()
	q := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "team"}}
	q.Spec.Hard = corev1.ResourceList{name: resource.MustParse(hard)}
	w.must(w.c.Create(w.ctx, q))
	q.Status.Hard = q.Spec.Hard
	q.Status.Used = corev1.ResourceList{name: resource.MustParse(used)}
	w.must(w.c.Status().Update(w.ctx, q))
	return q
}

// awaitAdmission waits until the API server rejects or accepts obj. Admission reads from caches.
func (w *world) awaitAdmission(obj client.Object, rejects bool) {
	w.t.Helper()
	obj.SetNamespace(w.ns)
	obj.SetName("probe")
	w.must(wait.PollUntilContextTimeout(w.ctx, 20*time.Millisecond, patience, true,
		func(ctx context.Context) (bool, error) {
			return apierrors.IsForbidden(w.c.Create(ctx, obj.DeepCopyObject().(client.Object),
				client.DryRunAll)) == rejects, nil
		}))
}

// probePod returns a pod that Pod Security's restricted level rejects.
func probePod() *corev1.Pod {
	return &corev1.Pod{
		Spec: corev1.PodSpec{
			Containers: []corev1.Container{
				{
					Name:  "c",
					Image: testImage,
					Resources: corev1.ResourceRequirements{
						Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")},
					},
				},
			},
		},
	}
}

func (w *world) expectStalled(reason, words string) {
	w.t.Helper()
	if c := w.condition(v1alpha1.ConditionStalled); c.Reason != reason || !strings.Contains(c.Message, words) {
		w.t.Errorf("expected Stalled with %s and %q, found %s: %s", reason, words, c.Reason, c.Message)
	}
}

func TestPodIsKeptIfAdmissionRejectsItsSuccessorLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for words, reject := range map[string]func(*world){
		"no PriorityClass with name no-such-class": func(w *world) {
			w.r.Allowed.PriorityClasses = []string{"no-such-class"}
			w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Pod.PriorityClassName = "no-such-class" })
		},
		"must specify limits.cpu": func(w *world) {
			w.quota(corev1.ResourceLimitsCPU, "0", "4")
			w.awaitAdmission(probePod(), true)
			w.edit(tighterStop)
		},
		"exceeded quota": func(w *world) {
			w.quota(corev1.ResourceLimitsMemory, "128Mi", "200Mi")
			w.awaitAdmission(probePod(), true)
			w.edit(memoryLimit("201Mi"))
		},
		"maximum memory usage per Container": func(w *world) {
			w.must(w.c.Create(w.ctx, &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "small"},
				Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{{Type: corev1.LimitTypeContainer,
					Max: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("256Mi")}}}}}))
			w.awaitAdmission(probePod(), true)
			w.edit(memoryLimit("1Gi"))
		},
		"violates PodSecurity": func(w *world) {
			const profile = "container.apparmor.security.beta.kubernetes.io/taud"
			ns := &corev1.Namespace{}
			w.must(w.c.Get(w.ctx, client.ObjectKey{Name: w.ns}, ns))
			ns.Labels["pod-security.kubernetes.io/enforce"] = "restricted"
			w.must(w.c.Update(w.ctx, ns))
			w.awaitAdmission(probePod(), true)
			w.r.Allowed.PodAnnotations = []string{profile}
			w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Pod.Annotations = map[string]string{profile: "unconfined"} })
		},
	} {
		t.Run(words, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.holding(nil)
			spec := w.resource().Spec
			generation := w.set().Generation
			reject(w)
			w.expectReplaced("the next pod is rejected", false)
			w.expectStalled(v1alpha1.ReasonTrialFailed, words)
			w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, v1alpha1.ReasonTrialFailed)
			if w.set().Generation != generation {
				t.Errorf("expected the StatefulSet to keep generation %d, found %d", generation, w.set().Generation)
			}
			w.edit(func(s *v1alpha1.TauDaemonSpec) { *s = spec })
			w.expectReplaced("the edit is reverted", false)
			w.expectNo(v1alpha1.ConditionStalled)
		})
	}
}

func TestStatusShowsWhyNoPodIsCreatedLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	quota := w.quota(corev1.ResourcePods, "0", "0")
	w.awaitAdmission(probePod(), true)
	w.create(nil)
	w.settle()
	w.expectNo(v1alpha1.ConditionStalled)
	w.clock.SetTime(w.clock.Now().Add(plan.PodOverdue))
	w.settle()
	w.expectStalled(v1alpha1.ReasonPodRejected, "exceeded quota: team")

	w.must(w.c.Delete(w.ctx, quota))
	w.awaitAdmission(probePod(), false)
	w.clock.SetTime(w.clock.Now().Add(plan.RejectionRetry))
	w.settle()
	w.expectNo(v1alpha1.ConditionStalled)
}

func TestNoFirstPodStartsWithoutItsNetworkPolicyLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.quota("count/networkpolicies.networking.k8s.io", "0", "0")
	w.awaitAdmission(&networkingv1.NetworkPolicy{}, true)
	w.create(nil)
	for range 2 {
		_, _ = w.tryPass() // the rejection is an error
		set := &appsv1.StatefulSet{}
		if w.must(w.c.Get(w.ctx, w.key(desired.ChildName(agentName)), set)); *set.Spec.Replicas != 0 {
			t.Fatal("expected no pod, found one requested")
		}
	}
	w.expectStalled(plan.ReasonApplyRejected, "apply NetworkPolicy")

	w.r.Network.Disabled = true
	if w.settle(); *w.set().Spec.Replicas != 1 {
		t.Error("policies are switched off: expected a pod, found none requested")
	}
}

func TestAgentWithoutItsNetworkPolicyOnlyGuardsLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.holding(nil)
	quota := w.quota("count/networkpolicies.networking.k8s.io", "0", "0")
	w.awaitAdmission(&networkingv1.NetworkPolicy{}, true)
	w.must(w.c.Delete(w.ctx, &networkingv1.NetworkPolicy{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: desired.ChildName(agentName)},
	}))
	_, _ = w.tryPass() // it never settles, because each pass tries the policy again
	w.expectStalled(plan.ReasonApplyRejected, "apply NetworkPolicy")
	if c, _ := w.commands(); !c.ReduceOnly || c.Flatten || *w.set().Spec.Replicas != 1 {
		t.Errorf("expected a pod that is reduce-only, found %+v and %d replicas", c, *w.set().Spec.Replicas)
	}

	w.must(w.c.Delete(w.ctx, quota))
	w.awaitAdmission(&networkingv1.NetworkPolicy{}, false)
	w.settle()
	if c, _ := w.commands(); c.ReduceOnly {
		t.Errorf("the policy is back: expected buys to be allowed, found %+v", c)
	}
}

func TestRejectedServiceHoldsUpNoEditLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.holding(nil)
	w.must(w.c.Delete(w.ctx, &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: desired.ChildName(agentName)},
	}))
	w.quota(corev1.ResourceServices, "0", "0")
	w.awaitAdmission(&corev1.Service{Spec: corev1.ServiceSpec{ClusterIP: corev1.ClusterIPNone}}, true)
	_, _ = w.tryPass()
	w.expectStalled(plan.ReasonApplyRejected, "apply Service")
	w.edit(tighterStop)
	for range 3 {
		_, _ = w.tryPass()
	}
	if w.pod().DeletionTimestamp == nil {
		t.Errorf("expected the pod to be replaced, found %+v", w.condition(v1alpha1.ConditionUpToDate))
	}
}

func TestRejectedUpdateHoldsUpOnlyAnEditThatNeedsItLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	newPort := func(s *v1alpha1.TauDaemonSpec) {
		s.Oracle.Sources = append(s.Oracle.Sources,
			v1alpha1.OracleSource{
				Name: "other",
				HTTP: &v1alpha1.HTTPSource{URL: "https://feed.test:8443", Price: "$.price"},
			})
	}
	for _, c := range []struct {
		kind     string
		child    client.Object
		edit     func(*v1alpha1.TauDaemonSpec)
		replaced bool
	}{
		{"ServiceAccount", &corev1.ServiceAccount{}, tighterStop, true},
		{"Role", &rbacv1.Role{}, tighterStop, true},
		{"RoleBinding", &rbacv1.RoleBinding{}, tighterStop, true},
		{"NetworkPolicy", &networkingv1.NetworkPolicy{}, tighterStop, true},
		{"NetworkPolicy", &networkingv1.NetworkPolicy{}, newPort, false},
	} {
		t.Run(c.kind, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.holding(nil)
			w.must(w.c.Get(w.ctx, w.key(desired.ChildName(agentName)), c.child))
			c.child.GetAnnotations()[desired.AnnotationApplied] = "by an earlier operator"
			w.must(w.c.Update(w.ctx, c.child))
			w.r.Client = interceptor.NewClient(w.r.Client.(client.WithWatch), interceptor.Funcs{
				Apply: func(
					ctx context.Context, k client.WithWatch, obj runtime.ApplyConfiguration, opts ...client.ApplyOption,
				) error {
					if *obj.(interface{ GetKind() *string }).GetKind() == c.kind {
						return apierrors.NewBadRequest("denied by a webhook")
					}
					return k.Apply(ctx, obj, opts...)
				},
			})
			_, _ = w.tryPass()
			w.expectStalled(plan.ReasonApplyRejected, "apply "+c.kind)
			w.edit(c.edit)
			for range 3 {
				_, _ = w.tryPass()
			}
			if replaced := w.pod().DeletionTimestamp != nil; replaced != c.replaced {
				t.Errorf("expected a replaced pod: %t, found %t, %+v",
					c.replaced, replaced, w.condition(v1alpha1.ConditionStalled))
			}
		})
	}
}

func TestNetworkPolicyFollowsTheOperatorsSettingsLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	w.restartOperator()
	w.must(w.r.Network.Extra.AddIngress("[{ports: [{port: 15008}]}]"))
	w.must(w.r.Network.Extra.AddEgress("[{to: [{namespaceSelector: {}}, {ipBlock: {cidr: 169.254.20.10/32}}], ports: " +
		"[{port: 15012}]}]"))
	w.expectReplaced("extra rules", false)
	policy := &networkingv1.NetworkPolicy{}
	key := w.key(desired.ChildName(agentName))
	w.must(w.c.Get(w.ctx, key, policy))
	if text := policy.Spec.String(); !strings.Contains(text, "15008") || !strings.Contains(text, "169.254.20.10/32") {
		t.Errorf("expected the extra rules, found %s", text)
	}
	w.restartOperator()
	w.r.Network.Disabled = true
	w.expectReplaced("no policy", false)
	if err := w.c.Get(w.ctx, key, policy); !apierrors.IsNotFound(err) {
		t.Errorf("expected the policy to be deleted, found the error %v", err)
	}
}
