package controllers

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Finalizer delays the deletion of a resource until its position is sold or plan.FlattenLimit has
// elapsed. It is present only while onStop is Flatten. With Keep, a deletion does not need the
// operator.
//
// If the operator is permanently gone, the user removes the finalizer. The daemon then sees its
// Lease being deleted, and sells on its own. docs/reference/recovery-cases.md has the command.
const Finalizer = "taudaemon.io/flatten"

// finalize adds the finalizer while onStop is Flatten, and removes it otherwise. The API server
// rejects new finalizers on a resource that is being deleted.
func (r *TauDaemonReconciler) finalize(ctx context.Context, td *v1alpha1.TauDaemon) error {
	if td.Spec.OnStop != v1alpha1.StopFlatten {
		return r.releaseFinalizer(ctx, td)
	}
	if !td.DeletionTimestamp.IsZero() || controllerutil.ContainsFinalizer(td, Finalizer) {
		return nil
	}
	return r.patchFinalizers(ctx, td, func() { controllerutil.AddFinalizer(td, Finalizer) })
}

func (r *TauDaemonReconciler) releaseFinalizer(ctx context.Context, td *v1alpha1.TauDaemon) error {
	if !controllerutil.ContainsFinalizer(td, Finalizer) {
		return nil
	}
	return r.patchFinalizers(ctx, td, func() { controllerutil.RemoveFinalizer(td, Finalizer) })
}

// patchFinalizers changes the list of finalizers. A merge patch replaces the whole list, so an
// optimistic lock protects finalizers that other controllers add concurrently.
func (r *TauDaemonReconciler) patchFinalizers(ctx context.Context, td *v1alpha1.TauDaemon, change func()) error {
	before := td.DeepCopy()
	change()
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	if err := r.Client.Patch(ctx, td, patch, client.FieldOwner(FieldOwner)); err != nil {
		return fmt.Errorf("patch finalizers of TauDaemon %s/%s: %w", td.Namespace, td.Name, err)
	}
	return nil
}
