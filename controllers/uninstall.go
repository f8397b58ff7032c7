package controllers

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Uninstall removes the operator's finalizer from every TauDaemon in the scope. Without an
// operator, the finalizer would block their deletion. No operator may be active while Uninstall
// runs, because it would add the finalizer again.
func Uninstall(ctx context.Context, c client.Client, s Scope) error {
	all := &v1alpha1.TauDaemonList{}
	err := s.Reader(c).List(ctx, all, client.MatchingLabelsSelector{Selector: s.Selector()})
	if meta.IsNoMatchError(err) || apierrors.IsNotFound(err) {
		return nil // the CRD is gone, and all TauDaemons with it
	}
	if err != nil {
		return fmt.Errorf("list TauDaemons: %w", err)
	}
	r := &Reconciler{Client: c}
	var errs []error
	for i := range all.Items {
		errs = append(errs, client.IgnoreNotFound(r.releaseFinalizer(ctx, &all.Items[i])))
	}
	return errors.Join(errs...)
}
