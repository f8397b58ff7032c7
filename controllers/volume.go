package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/volume"
)

// An operator with namespaced permissions lacks the first of these, and then replaces no claim.
//
// +kubebuilder:rbac:groups="",resources=nodes;persistentvolumes,verbs=get
// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=delete

// observeNode sets o.DeletedNode. plan/volume.go has the rules.
func (r *Reconciler) observeNode(ctx context.Context, o *plan.Observed) error {
	if !o.Unscheduled() {
		return nil
	}
	node, deleted, err := volume.Node(ctx, r.Live, o.TauDaemon, o.Claim)
	if deleted {
		o.DeletedNode = node
	}
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

// deleteClaim deletes the claim of a deleted node. The UID precondition protects its successor.
func (a *applier) deleteClaim(ctx context.Context) error {
	if a.p.DeleteClaim == "" {
		return nil
	}
	a.done.Wrote = true
	name := metav1.ObjectMeta{Namespace: a.o.Claim.Namespace, Name: a.o.Claim.Name}
	err := a.Client.Delete(ctx, &corev1.PersistentVolumeClaim{ObjectMeta: name},
		client.Preconditions{UID: &a.p.DeleteClaim}, client.DisableReadYourWritesConsistency)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete PersistentVolumeClaim %s of the deleted node %s: %w", name.Name, a.o.DeletedNode, err)
	}
	return nil
}
