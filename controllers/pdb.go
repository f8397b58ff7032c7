package controllers

import (
	"context"
	"fmt"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// This file keeps the PodDisruptionBudget. plan/drain_protection.go has the rule.
//
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete

// applyPDB creates, updates or deletes the PodDisruptionBudget.
func (a *applier) applyPDB(ctx context.Context) status.Result {
	td := a.observed.TauDaemon
	wanted := a.plan.DisruptionBudget
	name := desired.ChildName(td.Name)
	live := &policyv1.PodDisruptionBudget{}
	// Check the cache first. If no PodDisruptionBudget exists, find would query the API server at
	// every reconcile.
	err := a.Client.Get(ctx, client.ObjectKey{Namespace: td.Namespace, Name: name}, live)
	if !wanted && apierrors.IsNotFound(err) {
		return status.Result{}
	}
	seen := &plan.Observed{TauDaemon: td} // a foreign budget must not stall the agent, as other names do
	switch err := find(ctx, a.TauDaemonReconciler, seen, name, &live); {
	case err != nil:
		return failed(err)
	case wanted && len(seen.Taken)+len(seen.Leaving) > 0:
		return failed(fmt.Errorf("PodDisruptionBudget %s already exists and is not owned by this resource: delete it",
			name))
	case wanted:
		return applyChild(ctx, a, live, desired.BuildDisruptionBudget(td, a.observed.DaemonReady()))
	}
	return a.remove(ctx, live)
}
