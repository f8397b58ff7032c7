package controllers

import (
	"context"
	"fmt"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// This file keeps a backup of the approved template. Users delete a StatefulSet to cure an operator that seems
// stuck, and that must not install an edit which has failed its trial.
//
// The backup is a copy of the StatefulSet's annotations on the agent's Role. Whoever can write it chooses the
// next pod, so it can't be on the Lease, which the daemon writes, or in a ConfigMap, which the author of a
// strategy writes.

// role applies the Role, with the backup.
func (a *applier) role(ctx context.Context) status.Result {
	o := a.observed
	role := desired.BuildRole(o.TauDaemon)
	kept := a.plan.Template
	if kept == nil {
		kept = o.Applied
	}
	if kept != nil {
		set, err := a.statefulSet(ctx, o.InstanceName(), kept, a.plan.Replicas)
		if err != nil {
			return failed(err)
		}
		role.WithAnnotations(set.Annotations)
	}
	return applyChild(ctx, a, o.Role, role)
}

// observeBackup sets o.Backup if the StatefulSet is gone.
func (r *TauDaemonReconciler) observeBackup(ctx context.Context, o *plan.Observed) error {
	if o.StatefulSet != nil || o.Role == nil || !metav1.IsControlledBy(o.Role, o.TauDaemon) {
		return nil
	}
	role := &rbacv1.Role{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(o.Role), role); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("get Role %s: %w", o.Role.Name, err)
	}
	// The Role and the StatefulSet are two writes, so during a change of mode they can differ.
	mode := o.TauDaemon.Status.Mode
	if t, err := desired.ApprovedTemplate(role); err == nil && (mode == "" || mode == desired.ModeOf(t.Ledger)) {
		o.Backup = role
	}
	return nil
}
