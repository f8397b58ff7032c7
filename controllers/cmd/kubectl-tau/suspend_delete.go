package main

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file holds what the commands need to know about an agent that is suspended or deleted. A Live agent
// with a position runs on, and takes commands as before.

// responseDeleted is the response to a command after which the agent's deletion has ended.
var responseDeleted = response{Done: true, Text: "the deletion of the agent no longer waits, and is complete"}

// stoppedBySuspend reports whether spec.suspend has stopped the agent's pod, or is about to.
func stoppedBySuspend(td *v1alpha1.TauDaemon) bool {
	if !td.Spec.Suspend {
		return false
	}
	if delayed := stopDelayed(td); delayed != nil {
		return delayed.Reason == v1alpha1.ReasonPositionUnguarded
	}
	// Without an operator, the daemon of a Live agent runs on.
	unseen := td.Status.ObservedGeneration < td.Generation && !stopped(td)
	return !unseen || td.Status.Mode != v1alpha1.ModeLive
}

// stopDelayed returns the condition that says why a suspension or a deletion waits, or nil.
func stopDelayed(td *v1alpha1.TauDaemon) *metav1.Condition {
	return meta.FindStatusCondition(td.Status.Conditions, v1alpha1.ConditionStopDelayed)
}

// waitsToStop reports whether that reason of Ready shows a daemon that ticks until its agent may stop.
func waitsToStop(reason string) bool {
	return reason == plan.ReasonHoldsPosition || reason == plan.ReasonFlattening || reason == plan.ReasonConfirmingFlat
}

// gone reports whether the API server no longer has the agent.
func (p *plugin) gone(ctx context.Context, name string) bool {
	key := client.ObjectKey{Namespace: p.namespace, Name: name}
	return apierrors.IsNotFound(p.client.Get(ctx, key, &v1alpha1.TauDaemon{}))
}
