package controllers

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// readSpecs returns the specs that the resource requests. known is the result of the previous
// reconcile. An error means that the read failed; validation errors are in the result.
func (r *Reconciler) readSpecs(
	ctx context.Context, td *v1alpha1.TauDaemon, known plan.UserSpecs, now time.Time,
) (plan.UserSpecs, error) {
	if td.Spec.Engine.Specs == nil {
		return plan.UserSpecs{Set: r.Specs}, nil
	}
	if !known.Read.IsZero() && known.Generation == td.Generation && now.Before(known.Expires()) {
		return known, nil
	}
	cm := &corev1.ConfigMap{}
	name := td.Spec.Engine.Specs.ConfigMapRef.Name
	err := r.Live.Get(ctx, client.ObjectKey{Namespace: td.Namespace, Name: name}, cm)
	u := plan.UserSpecs{
		Generation:      td.Generation,
		Read:            now,
		UID:             cm.UID,
		ResourceVersion: cm.ResourceVersion,
		Own:             plan.HashJSON(cm.Data),
		Set:             known.Set,
		Err:             known.Err,
	}
	switch {
	case apierrors.IsNotFound(err):
		u.Set = nil
		u.Err = fmt.Errorf("spec.engine.specs.configMapRef: expected ConfigMap %s in namespace %s, found none",
			name, td.Namespace)
	case err != nil:
		return plan.UserSpecs{}, fmt.Errorf("read ConfigMap %s of spec.engine.specs: %w", name, err)
	case cm.UID != known.UID || cm.ResourceVersion != known.ResourceVersion:
		u.Set, u.Err = desired.ReplaceSpecs(r.Specs, cm)
	}
	return u, nil
}
