package controllers

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
)

// The operator may not write a policy, only its status. It grants get and list to each daemon.
//
// +kubebuilder:rbac:groups=taudaemon.io,resources=riskpolicies,verbs=get;list;watch
// +kubebuilder:rbac:groups=taudaemon.io,resources=riskpolicies/status,verbs=patch

const (
	// policyRefresh is how often the figures in a policy's status are refreshed, and how often an
	// operator that can't read policies tries again.
	policyRefresh = 30 * time.Second
	// policyBatch is the delay that merges the changes of many agents into one status write. It grows
	// by batchPerAllocation, because the cost of that write to the API server grows too.
	policyBatch        = 250 * time.Millisecond
	batchPerAllocation = 50 * time.Millisecond
)

// errNoPolicies marks a cluster in which the operator can't read RiskPolicies until an
// administrator acts.
var errNoPolicies = errors.New("the operator can't read RiskPolicies, " +
	"and serves agents without checking them against one")

// CheckPolicies returns an error that names the fix if c can't list RiskPolicies.
func CheckPolicies(ctx context.Context, c client.Reader) error {
	switch err := c.List(ctx, &v1alpha1.RiskPolicyList{}, client.Limit(1)); {
	case meta.IsNoMatchError(err), apierrors.IsNotFound(err):
		return fmt.Errorf("%w: install the CRD riskpolicies.taudaemon.io with kubectl apply --server-side -k "+
			"config/crd: %w", errNoPolicies, err)
	case apierrors.IsForbidden(err):
		return fmt.Errorf("%w: give it the permissions in config/rbac/role.yaml: %w", errNoPolicies, err)
	case err != nil:
		return fmt.Errorf("list RiskPolicies: %w", err)
	}
	return nil
}

// policyAccess caches the result of CheckPolicies. Policies must not be read from the informer
// cache until that check has passed, or the read would block forever.
type policyAccess struct {
	mu sync.Mutex
	// checked is set once err is nil or errNoPolicies.
	checked bool
	err     error
}

// check returns the result of CheckPolicies. It repeats a failed check only if again is set.
func (a *policyAccess) check(ctx context.Context, c client.Reader, again bool) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.checked || again && a.err != nil {
		a.err = CheckPolicies(ctx, c)
		a.checked = a.err == nil || errors.Is(a.err, errNoPolicies)
	}
	return a.err
}

// observePolicy judges the spec against the namespace's policy, if there is one.
func (r *Reconciler) observePolicy(ctx context.Context, o *plan.Observed) error {
	td := o.TauDaemon
	var policy *v1alpha1.RiskPolicy
	err := r.policies.check(ctx, r.Live, false)
	if err == nil {
		policy, err = r.cachedPolicy(ctx, td)
	}
	switch {
	case errors.Is(err, errNoPolicies), apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return fmt.Errorf("read the RiskPolicy: %w", err)
	}
	for i := range policy.Status.Agents {
		if a := &policy.Status.Agents[i]; a.Name == td.Name {
			o.PolicyBooks = a.Books
		}
	}
	o.Violation = checkAgainst(o, policy)
	return nil
}

// checkAgainst returns why the policy does not admit the agent's spec, or nil.
func checkAgainst(o *plan.Observed, policy *v1alpha1.RiskPolicy) error {
	td := o.TauDaemon
	if policy.Undecoded.Spec != "" && agentspec.Bound(td, &policy.Spec) {
		return errors.New("the agent can't be checked against the RiskPolicy, whose " + policy.Undecoded.Spec)
	}
	ownSpecs := td.Spec.Engine.Specs != nil && (o.Proof.Request == nil || !o.Proof.Request.Bundled())
	var all []string
	for _, violation := range agentspec.Violations(td, ownSpecs, &policy.Spec) {
		all = append(all, violation.Error())
	}
	if all != nil {
		return fmt.Errorf("the manifest breaks the namespace's RiskPolicy (%s). Correct the manifest, or ask the "+
			"policy's owner to allow it", strings.Join(all, "; "))
	}
	return nil
}

// cachedPolicy returns the policy of obj's namespace, which the caller must not change. It does not wait
// for a write of the policy's status, which would hold up all agents of the namespace.
func (r *Reconciler) cachedPolicy(ctx context.Context, obj client.Object) (*v1alpha1.RiskPolicy, error) {
	policy := &v1alpha1.RiskPolicy{}
	err := r.Client.Get(ctx, policyKey(obj), policy, client.UnsafeDisableDeepCopy,
		client.DisableReadYourWritesConsistency)
	return policy, err
}

// policyKey names the policy of obj's namespace.
func policyKey(obj client.Object) client.ObjectKey {
	return client.ObjectKey{Namespace: obj.GetNamespace(), Name: v1alpha1.RiskPolicyName}
}

// reconcilePolicy writes the status of a RiskPolicy.
func (r *Reconciler) reconcilePolicy(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	policy := &v1alpha1.RiskPolicy{}
	if err := r.Client.Get(ctx, req.NamespacedName, policy); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	var agents v1alpha1.TauDaemonList
	if err := r.Client.List(ctx, &agents, client.InNamespace(req.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return ctrl.Result{}, fmt.Errorf("list the TauDaemons of RiskPolicy %s: %w", req, err)
	}
	next := status.OfPolicy(policy, agents.Items, r.Clock.Now())
	if policy.Undecoded.Status == "" && equality.Semantic.DeepEqual(policy.Status, next) {
		return ctrl.Result{RequeueAfter: policyRefresh}, nil
	}
	target := &v1alpha1.RiskPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: req.Namespace, Name: req.Name}}
	err := r.replaceStatus(ctx, target, policy.ResourceVersion, next)
	switch {
	case apierrors.IsConflict(err):
		return ctrl.Result{RequeueAfter: conflictRetry}, nil
	case client.IgnoreNotFound(err) != nil:
		return ctrl.Result{}, fmt.Errorf("write status of RiskPolicy %s: %w", req, err)
	}
	if err == nil && r.Recorder != nil {
		r.recordEvents(policy, status.PolicyEvents(policy, &next))
	}
	return ctrl.Result{RequeueAfter: policyRefresh}, nil
}

// watchPolicies starts the controller of RiskPolicies, and makes the controller of agents watch
// them, as soon as the operator can read them. An administrator may install the CRD after the
// operator was upgraded, and the agents must be served until then.
func (r *Reconciler) watchPolicies(mgr ctrl.Manager, agents controller.Controller) error {
	policies, err := controller.New("riskpolicy", mgr, controller.Options{
		Reconciler: reconcile.Func(r.reconcilePolicy), ReconciliationTimeout: reconcileTimeout,
	})
	if err != nil {
		return err
	}
	kind := func(obj client.Object, h handler.EventHandler, p ...predicate.Predicate) source.Source {
		return source.Kind(mgr.GetCache(), obj, h, p...)
	}
	return mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		if !r.awaitPolicies(ctx) {
			return nil
		}
		return errors.Join(
			agents.Watch(kind(&v1alpha1.RiskPolicy{}, handler.EnqueueRequestsFromMapFunc(r.agentsOfPolicy),
				predicate.GenerationChangedPredicate{})),
			policies.Watch(kind(&v1alpha1.RiskPolicy{}, &handler.EnqueueRequestForObject{},
				predicate.Or[client.Object](predicate.GenerationChangedPredicate{},
					predicate.AnnotationChangedPredicate{}, predicate.LabelChangedPredicate{}))),
			policies.Watch(kind(&v1alpha1.TauDaemon{}, r.policyOfAgent())),
		)
	}))
}

// awaitPolicies waits until the operator can read policies. It returns false if ctx ends first.
func (r *Reconciler) awaitPolicies(ctx context.Context) bool {
	for {
		err := r.policies.check(ctx, r.Live, true)
		if err == nil {
			return true
		}
		ctrl.LoggerFrom(ctx).Error(err, "RiskPolicies are unavailable", "retryIn", policyRefresh.String())
		select {
		case <-ctx.Done():
			return false
		case <-time.After(policyRefresh):
		}
	}
}

// agentsOfPolicy returns a request for each agent of a policy's namespace. It includes agents
// without an allocation, because the edit may have just removed theirs.
func (r *Reconciler) agentsOfPolicy(ctx context.Context, policy client.Object) (all []reconcile.Request) {
	var list v1alpha1.TauDaemonList
	if err := r.Client.List(ctx, &list, client.InNamespace(policy.GetNamespace()),
		client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "list the TauDaemons of a RiskPolicy", "namespace", policy.GetNamespace())
	}
	for i := range list.Items {
		all = append(all, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&list.Items[i])})
	}
	return all
}

type requestQueue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// policyOfAgent requests a policy's status when one of its agents changes in more than its figures.
func (r *Reconciler) policyOfAgent() handler.Funcs {
	request := func(ctx context.Context, agent client.Object, q requestQueue) {
		policy, _ := r.cachedPolicy(ctx, agent) // after an error it has no allocations
		delay := policyBatch + batchPerAllocation*time.Duration(len(policy.Spec.Allocations))
		q.AddAfter(reconcile.Request{NamespacedName: policyKey(agent)}, delay)
	}
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q requestQueue) { request(ctx, e.Object, q) },
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q requestQueue) { request(ctx, e.Object, q) },
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q requestQueue) {
			before, ok := e.ObjectOld.(*v1alpha1.TauDaemon)
			after, ok2 := e.ObjectNew.(*v1alpha1.TauDaemon)
			if !ok || !ok2 || status.ConcernsPolicy(before, after) {
				request(ctx, e.ObjectNew, q)
			}
		},
	}
}
