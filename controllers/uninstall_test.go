package controllers

import (
	"context"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// TestUninstallEndsWellIfTheCRDIsGone: with crds.keep=false, Helm deletes the CRD before its last
// Job runs.
func TestUninstallEndsWellIfTheCRDIsGone(t *testing.T) {
	gone := apierrors.NewNotFound(schema.GroupResource{Group: v1alpha1.GroupVersion.Group, Resource: "taudaemons"}, "")
	for name, answer := range map[string]error{
		"unknown kind":    &meta.NoKindMatchError{},
		"unknown version": &apiutil.ErrResourceDiscoveryFailed{v1alpha1.GroupVersion: gone},
		"not found":       gone,
	} {
		t.Run(name, func(t *testing.T) {
			c := interceptor.NewClient(nil, interceptor.Funcs{
				List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
					return answer
				},
			})
			if err := Uninstall(t.Context(), c, Scope{}, ""); err != nil {
				t.Errorf("expected nothing left to do, found %v", err)
			}
		})
	}
}

func TestUninstallPassesOverATauDaemonThatIsGoneMeanwhile(t *testing.T) {
	c := interceptor.NewClient(nil, interceptor.Funcs{
		List: func(_ context.Context, _ client.WithWatch, list client.ObjectList, _ ...client.ListOption) error {
			list.(*v1alpha1.TauDaemonList).Items = []v1alpha1.TauDaemon{
				{ObjectMeta: metav1.ObjectMeta{Finalizers: []string{Finalizer}}},
			}
			return nil
		},
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return apierrors.NewNotFound(schema.GroupResource{}, "")
		},
		Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
			return apierrors.NewNotFound(schema.GroupResource{}, "")
		},
	})
	if err := Uninstall(t.Context(), c, Scope{}, ""); err != nil {
		t.Errorf("expected no error, found %v", err)
	}
}
