package controllers

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/volume"
)

// An operator with namespaced permissions lacks this one, and then never finds a node deleted.
//
// +kubebuilder:rbac:groups="",resources=nodes;persistentvolumes,verbs=get

// observeNode sets o.DeletedNode. plan/lost_volume.go has the rules.
func (r *TauDaemonReconciler) observeNode(ctx context.Context, o *plan.Observed) error {
	if !o.Unscheduled() || o.MayFailOver() {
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
