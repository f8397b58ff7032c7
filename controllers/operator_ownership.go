package controllers

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// This file holds the rule that gives each agent one operator. An operator is known by the namespace
// of its leader election Lease. It writes that to status.operator before anything else. Another one
// takes over only if it can see that this Lease is gone, or is no longer renewed.

// LeaderLease is the name of the leader election Lease.
const LeaderLease = "taudaemon-operator"

// takeoverAfter is how long an operator may be down before another takes over its agents. It is
// longer than an upgrade takes.
const takeoverAfter = 2 * time.Minute

// releasePatch clears status.operator. Users need it if an operator stops watching the agent's
// namespace: that operator still renews its Lease, so no other takes over.
const releasePatch = `{"status":{"operator":null}}`

// managedByAnother reports whether the resource names an operator other than the one in namespace.
func managedByAnother(td *v1alpha1.TauDaemon, namespace string) bool {
	return td.Status.Operator != "" && td.Status.Operator != namespace
}

// claim tries to make this operator the resource's manager, and reports whether it now is.
func (r *TauDaemonReconciler) claim(ctx context.Context, td *v1alpha1.TauDaemon) (bool, error) {
	if td.Status.Operator == r.Namespace {
		return true, nil
	}
	key := client.ObjectKeyFromObject(td)
	if managedByAnother(td, r.Namespace) {
		if r.Clock.Since(r.memories.get(key, td.UID).Yielded) < plan.TakenRetry {
			return false, nil // each report causes a reconcile
		}
		if why := r.whyStillActive(ctx, td.Status.Operator); why != "" {
			recordEvents(r.Recorder, td, []status.Event{{
				Type: corev1.EventTypeWarning, Reason: status.EventOtherOperator, Action: "Reconcile",
				Message: fmt.Sprintf("two operators watch this agent. The one in namespace %s leaves it to "+
					"the one in namespace %s, %s. "+
					"Let only one of them watch namespace %s. If the operator in %[2]s is gone or no longer watches "+
					"this agent, run "+
					"kubectl patch taudaemon %[5]s -n %[4]s --subresource=status --type=merge -p '%[6]s'",
					r.Namespace, td.Status.Operator, why, td.Namespace, td.Name, releasePatch),
			}})
			r.memories.put(key, plan.Memory{UID: td.UID, Yielded: r.Clock.Now()})
			r.slots.release(key)
			return false, nil
		}
	}
	r.memories.forget(key)
	err := r.setOperator(ctx, td, r.Namespace)
	return err == nil, client.IgnoreNotFound(err)
}

// whyStillActive returns why the operator in that namespace keeps its agents, or "".
func (r *TauDaemonReconciler) whyStillActive(ctx context.Context, namespace string) string {
	lease := &coordinationv1.Lease{}
	switch err := r.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: LeaderLease}, lease); {
	case apierrors.IsNotFound(err):
		return ""
	case err != nil:
		return "which may still be active (its Lease can't be read)"
	case lease.Spec.RenewTime == nil || r.Clock.Since(lease.Spec.RenewTime.Time) >= takeoverAfter:
		return ""
	}
	return "which is still active"
}

// setOperator writes status.operator, and updates td. It conflicts if td is outdated.
func (r *TauDaemonReconciler) setOperator(ctx context.Context, td *v1alpha1.TauDaemon, namespace string) error {
	td.Status.Operator = namespace
	target := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: td.Namespace, Name: td.Name}}
	if err := replaceStatus(ctx, r.Client, target, td.ResourceVersion, &td.Status); err != nil {
		return fmt.Errorf("write status.operator of TauDaemon %s/%s: %w", td.Namespace, td.Name, err)
	}
	td.ResourceVersion = target.ResourceVersion
	return nil
}
