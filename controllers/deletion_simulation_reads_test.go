package controllers

import (
	"context"
	"reflect"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// This file makes reads cheap for deletion_simulation_test.go, which looks at all objects after every step.

// walkKinds are the kinds of all objects in the namespace of a walk.
var walkKinds = []schema.GroupVersionKind{
	v1alpha1.GroupVersion.WithKind("TauDaemon"),
	{Version: "v1", Kind: "Pod"},
	{Version: "v1", Kind: "ConfigMap"},
	{Version: "v1", Kind: "PersistentVolumeClaim"},
	{Version: "v1", Kind: "Secret"},
	{Version: "v1", Kind: "Service"},
	{Version: "v1", Kind: "ServiceAccount"},
	{Group: "apps", Version: "v1", Kind: "StatefulSet"},
	{Group: "coordination.k8s.io", Version: "v1", Kind: "Lease"},
	{Group: "networking.k8s.io", Version: "v1", Kind: "NetworkPolicy"},
	{Group: "policy", Version: "v1", Kind: "PodDisruptionBudget"},
	{Group: "rbac.authorization.k8s.io", Version: "v1", Kind: "Role"},
	{Group: "rbac.authorization.k8s.io", Version: "v1", Kind: "RoleBinding"},
}

// rememberObjects keeps each decoded object until anybody writes one of its kind.
func (w *deletionWalk) rememberObjects() {
	read := map[string]map[client.ObjectKey]func(into client.Object) error{}
	w.listed = map[string][]metav1.PartialObjectMetadata{}
	forget := func(kind string) error {
		delete(read, kind)
		delete(w.listed, kind)
		return nil
	}
	w.cluster.collector = beforeWrites(w.cluster.collector, forget)
	w.cluster.namespaces = beforeWrites(w.cluster.namespaces, forget)
	w.c = interceptor.NewClient(beforeWrites(w.c, forget), interceptor.Funcs{
		Get: func(
			ctx context.Context, c client.WithWatch, k client.ObjectKey, o client.Object, _ ...client.GetOption,
		) error {
			kind := kindOf(o)
			if _, partial := o.(*metav1.PartialObjectMetadata); partial {
				return c.Get(ctx, k, o)
			}
			if read[kind] == nil {
				read[kind] = map[client.ObjectKey]func(client.Object) error{}
			}
			if repeat := read[kind][k]; repeat != nil {
				return repeat(o)
			}
			err := c.Get(ctx, k, o)
			kept := o.DeepCopyObject()
			switch {
			case apierrors.IsNotFound(err):
				read[kind][k] = func(client.Object) error { return err }
			case err == nil:
				read[kind][k] = func(into client.Object) error {
					reflect.ValueOf(into).Elem().Set(reflect.ValueOf(kept.DeepCopyObject()).Elem())
					return nil
				}
			}
			return err
		},
	})
}

// objects returns the metadata of all objects in the namespace.
func (w *deletionWalk) objects() (all []metav1.PartialObjectMetadata) {
	for _, kind := range walkKinds {
		if _, known := w.listed[kind.Kind]; !known {
			list := &metav1.PartialObjectMetadataList{}
			list.SetGroupVersionKind(kind)
			w.must(w.c.List(w.ctx, list, client.InNamespace(w.ns)))
			for i := range list.Items {
				list.Items[i].SetGroupVersionKind(kind)
			}
			w.listed[kind.Kind] = list.Items
		}
		all = append(all, w.listed[kind.Kind]...)
	}
	return all
}

// beforeWrites calls a function with the kind of each object that is about to be written. An error from it
// prevents the write.
func beforeWrites(c client.Client, before func(kind string) error) client.WithWatch {
	write := func(o any, send func() error) error {
		kind := kindOfAny(o)
		if partial, is := o.(*metav1.PartialObjectMetadata); is {
			kind = partial.Kind
		}
		if err := before(kind); err != nil {
			return err
		}
		return send()
	}
	return interceptor.NewClient(c.(client.WithWatch), interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			return write(o, func() error { return c.Create(ctx, o, opts...) })
		},
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.UpdateOption) error {
			return write(o, func() error { return c.Update(ctx, o, opts...) })
		},
		Patch: func(
			ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, opts ...client.PatchOption,
		) error {
			return write(o, func() error { return c.Patch(ctx, o, patch, opts...) })
		},
		Apply: func(
			ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption,
		) error {
			return write(o, func() error { return c.Apply(ctx, o, opts...) })
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
			return write(o, func() error { return c.Delete(ctx, o, opts...) })
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, patch client.Patch,
			opts ...client.SubResourcePatchOption) error {
			return write(o, func() error { return c.SubResource(sub).Patch(ctx, o, patch, opts...) })
		},
		SubResourceUpdate: func(ctx context.Context, c client.Client, sub string, o client.Object,
			opts ...client.SubResourceUpdateOption) error {
			return write(o, func() error { return c.SubResource(sub).Update(ctx, o, opts...) })
		},
	})
}
