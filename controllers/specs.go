package controllers

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// The ConfigMap with a user's specs has no label of ours, and a watch on every ConfigMap would fill
// the cache. So the operator reads it at once when the resource changed, and else every
// specsRefresh. While something is wrong with the ConfigMap, a person or a GitOps tool is probably
// mending it, and specsRetry applies.
const (
	specsRefresh = time.Minute
	specsRetry   = 10 * time.Second
)

// userSpecs is what the ConfigMap of spec.engine.specs held at the last read.
type userSpecs struct {
	// generation of the resource at that time.
	generation int64
	read       time.Time

	uid             types.UID
	resourceVersion string
	// own is a hash of the ConfigMap's data.
	own uint64
	// set holds the user's specs and the bundled ones that they don't replace. It is nil if err is
	// set.
	set map[string]string
	err error
}

// expires returns when the ConfigMap has to be read again.
func (u *userSpecs) expires() time.Time {
	if u.err != nil {
		return u.read.Add(specsRetry)
	}
	return u.read.Add(specsRefresh)
}

// readSpecs returns the specs that the resource asks for. known is the result of the pass before.
// An error means that the API server did not answer; faults of the specs are in the result.
func (r *Reconciler) readSpecs(ctx context.Context, td *v1alpha1.TauDaemon, known userSpecs, now time.Time) (userSpecs, error) {
	if td.Spec.Engine.Specs == nil {
		return userSpecs{set: r.Specs}, nil
	}
	if !known.read.IsZero() && known.generation == td.Generation && now.Before(known.expires()) {
		return known, nil
	}
	cm := &corev1.ConfigMap{}
	name := td.Spec.Engine.Specs.ConfigMapRef.Name
	err := r.Live.Get(ctx, client.ObjectKey{Namespace: td.Namespace, Name: name}, cm)
	u := userSpecs{generation: td.Generation, read: now, uid: cm.UID, resourceVersion: cm.ResourceVersion, own: hashJSON(cm.Data),
		set: known.set, err: known.err}
	switch {
	case apierrors.IsNotFound(err):
		u.set, u.err = nil, fmt.Errorf("spec.engine.specs.configMapRef: expected ConfigMap %s in namespace %s, found none", name, td.Namespace)
	case err != nil:
		return userSpecs{}, fmt.Errorf("read ConfigMap %s of spec.engine.specs: %w", name, err)
	case cm.UID != known.uid || cm.ResourceVersion != known.resourceVersion:
		u.set, u.err = desired.ReplaceSpecs(r.Specs, cm)
	}
	return u, nil
}
