package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file reads nodes, and keeps the PodDisruptionBudget. plan/eviction.go has the rules.
//
// +kubebuilder:rbac:groups="",resources=nodes,verbs=get;list;watch
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete

// observeNode sets o.Node.
func (r *Reconciler) observeNode(ctx context.Context, o *plan.Observed) error {
	if o.Node.Hidden = !r.ReadsNodes; o.Node.Hidden || !o.MindsEviction() {
		return nil
	}
	node := &corev1.Node{}
	if err := r.Client.Get(ctx, client.ObjectKey{Name: o.Pod.Spec.NodeName}, node); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("get Node %s: %w", o.Pod.Spec.NodeName, err)
	}
	o.Node.Draining = plan.Draining(node)
	return nil
}

// budget creates or deletes the PodDisruptionBudget. After a failure, the EvictionPending condition
// shows the error instead of the plan.
func (a *applier) budget(ctx context.Context) error {
	err := a.syncBudget(ctx)
	if e := &a.p.Eviction; err != nil && e.Status != "" {
		e.Reason, e.Message = plan.ReasonBudgetFailed, err.Error()
	}
	return err
}

func (a *applier) syncBudget(ctx context.Context) error {
	td, wanted := a.o.TauDaemon, a.p.Eviction.Budget
	name, live := desired.ChildName(td.Name), &policyv1.PodDisruptionBudget{}
	// The cache is enough while nothing changes. find would query the API server at every report.
	err := a.Client.Get(ctx, client.ObjectKey{Namespace: td.Namespace, Name: name}, live)
	if !wanted && apierrors.IsNotFound(err) || wanted && err == nil && ownership(td, live) == ours {
		return nil
	}
	seen := &plan.Observed{TauDaemon: td} // a foreign budget must not stall the agent, as other names do
	switch err := find(ctx, a.Reconciler, seen, name, &live); {
	case err != nil:
		return err
	case wanted && len(seen.Taken)+len(seen.Leaving) > 0:
		return fmt.Errorf("PodDisruptionBudget %s already exists and is not owned by this resource: delete it, or set onEviction.action to Keep", name)
	case wanted:
		return applyChild(ctx, a, live, desired.BuildDisruptionBudget(td))
	case live == nil:
		return nil
	}
	a.done.Wrote = true
	err = a.Client.Delete(ctx, live, client.Preconditions{UID: &live.UID}, client.DisableReadYourWritesConsistency)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete PodDisruptionBudget %s: %w", name, err)
	}
	return nil
}

// slimNode keeps only what plan.Draining reads.
func slimNode(in any) (any, error) {
	node, ok := in.(*corev1.Node)
	if !ok {
		return in, nil // a tombstone
	}
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: node.Name, UID: node.UID, ResourceVersion: node.ResourceVersion},
		Spec:       corev1.NodeSpec{Unschedulable: node.Spec.Unschedulable, Taints: node.Spec.Taints},
	}, nil
}

// drainChanged passes only the updates in which the drain of a node begins or ends.
var drainChanged = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(*corev1.Node)
		after, ok2 := e.ObjectNew.(*corev1.Node)
		return ok && ok2 && plan.Draining(before) != plan.Draining(after)
	},
}

// agentsOn returns a request for each agent that has a pod on the node.
func (r *Reconciler) agentsOn(ctx context.Context, node client.Object) (requests []reconcile.Request) {
	pods := &corev1.PodList{}
	if err := r.Client.List(ctx, pods, client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "listing pods failed; agents notice the drain with their next report", "node", node.GetName())
	}
	for i := range pods.Items {
		if pod := &pods.Items[i]; pod.Spec.NodeName == node.GetName() {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKey{Namespace: pod.Namespace, Name: desired.ResourceName(pod.Labels)}})
		}
	}
	return requests
}
