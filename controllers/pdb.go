package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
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

// applyPDB creates, updates or deletes the PodDisruptionBudget. Many clusters reject a budget that allows no
// disruption, and the agent's owner can't change that. So such a rejection gets one warning, and stalls nothing.
func (a *applier) applyPDB(ctx context.Context) (done status.Result) {
	was := a.observed.Memory.Budget
	wanted := a.plan.DisruptionBudget
	next := was
	if !wanted || was.Cause == "" || a.observed.Now.Sub(was.Tried) >= plan.RejectionRetry {
		done = a.writePDB(ctx)
		switch {
		case !wanted:
			next = plan.BudgetRejection{Warned: was.Warned}
		case done.Err == nil:
			next = plan.BudgetRejection{}
		case notAdmitted(done.Err):
			next.Cause = done.Err.Error()
			next.Tried = a.observed.Now
			next.Lasts = was.Cause != ""
			done = status.Result{}
		}
	}
	if next.Lasts && !next.Warned {
		next.Warned = true
		done.Events = []status.Event{{
			Type:    corev1.EventTypeWarning,
			Reason:  plan.ReasonBudgetRejected,
			Action:  "Protect",
			Message: next.Warning(),
		}}
	}
	done.Learned.Budget = &next
	done.Learned.Retry = next.Cause != ""
	return done
}

func (a *applier) writePDB(ctx context.Context) status.Result {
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
