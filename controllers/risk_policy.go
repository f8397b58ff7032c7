package controllers

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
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
func (r *TauDaemonReconciler) observePolicy(ctx context.Context, o *plan.Observed) error {
	td := o.TauDaemon
	var policy *v1alpha1.RiskPolicy
	err := r.policies.check(ctx, r.Live, false)
	if err == nil {
		policy, err = cachedPolicy(ctx, r.Client, td)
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
func cachedPolicy(ctx context.Context, c client.Reader, obj client.Object) (*v1alpha1.RiskPolicy, error) {
	policy := &v1alpha1.RiskPolicy{}
	err := c.Get(ctx, policyKey(obj), policy, client.UnsafeDisableDeepCopy, client.DisableReadYourWritesConsistency)
	return policy, err
}

// policyKey names the policy of obj's namespace.
func policyKey(obj client.Object) client.ObjectKey {
	return client.ObjectKey{Namespace: obj.GetNamespace(), Name: v1alpha1.RiskPolicyName}
}

// policyReconciler returns a reconciler of RiskPolicies with the same client, recorder and clock.
func (r *TauDaemonReconciler) policyReconciler() *RiskPolicyReconciler {
	return &RiskPolicyReconciler{Client: r.Client, Recorder: r.Recorder, Clock: r.Clock}
}

// watchPolicies starts the controller of RiskPolicies, and makes the controller of agents watch
// them, as soon as the operator can read them. An administrator may install the CRD after the
// operator was upgraded, and the agents must be served until then.
func (r *TauDaemonReconciler) watchPolicies(mgr ctrl.Manager, agents controller.Controller) error {
	reconciler := r.policyReconciler()
	policies, err := controller.New("riskpolicy", mgr, controller.Options{
		Reconciler: reconciler, ReconciliationTimeout: reconcileTimeout,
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
			policies.Watch(kind(&v1alpha1.TauDaemon{}, reconciler.policyOfAgent())),
		)
	}))
}

// awaitPolicies waits until the operator can read policies. It returns false if ctx ends first.
func (r *TauDaemonReconciler) awaitPolicies(ctx context.Context) bool {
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
func (r *TauDaemonReconciler) agentsOfPolicy(ctx context.Context, policy client.Object) (all []reconcile.Request) {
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
