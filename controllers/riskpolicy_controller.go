package controllers

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/status"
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

// RiskPolicyReconciler writes the status of each RiskPolicy, from the agents of its namespace. It
// enforces nothing: each daemon does that itself. [TauDaemonReconciler.SetupWithManager] starts it,
// because both controllers must wait until the operator can read policies.
type RiskPolicyReconciler struct {
	// Client writes, and reads from the cache.
	Client client.Client
	// Recorder writes Events.
	Recorder events.EventRecorder
	// Clock dates the conditions.
	Clock clock.PassiveClock
}

// Reconcile writes the status of one RiskPolicy. It returns an error if a request to the API server fails.
func (r *RiskPolicyReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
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
	err := replaceStatus(ctx, r.Client, target, policy.ResourceVersion, next)
	switch {
	case apierrors.IsConflict(err):
		return ctrl.Result{RequeueAfter: conflictRetry}, nil
	case client.IgnoreNotFound(err) != nil:
		return ctrl.Result{}, fmt.Errorf("write status of RiskPolicy %s: %w", req, err)
	}
	if err == nil && r.Recorder != nil {
		recordEvents(r.Recorder, policy, status.PolicyEvents(policy, &next))
	}
	return ctrl.Result{RequeueAfter: policyRefresh}, nil
}

type requestQueue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// policyOfAgent requests a policy's status when one of its agents changes in more than its figures.
func (r *RiskPolicyReconciler) policyOfAgent() handler.Funcs {
	request := func(ctx context.Context, agent client.Object, q requestQueue) {
		policy, _ := cachedPolicy(ctx, r.Client, agent) // after an error it has no allocations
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
