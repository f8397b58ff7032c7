package controllers

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Scope selects the TauDaemons that an operator serves. The zero value selects all.
type Scope struct {
	// Namespaces are the only ones that the operator reads and writes. It is empty for all.
	Namespaces []string
}

// CacheOptions returns the package's CacheOptions, limited to the scope.
func (s Scope) CacheOptions() cache.Options {
	o := CacheOptions()
	if len(s.Namespaces) > 0 {
		o.DefaultNamespaces = map[string]cache.Config{}
		for _, namespace := range s.Namespaces {
			o.DefaultNamespaces[namespace] = cache.Config{}
		}
	}
	return o
}

// Reader returns a reader whose lists cover the scope's namespaces. The API server rejects a
// cluster-wide list from an operator with namespaced permissions.
func (s Scope) Reader(r client.Reader) client.Reader {
	if len(s.Namespaces) == 0 {
		return r
	}
	return scopedReader{r, s.Namespaces}
}

type scopedReader struct {
	client.Reader
	namespaces []string
}

// List lists each namespace in turn, unless the caller names one.
func (r scopedReader) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	asked := client.ListOptions{}
	if asked.ApplyOptions(opts); asked.Namespace != "" {
		return r.Reader.List(ctx, list, opts...)
	}
	var all []runtime.Object
	for _, namespace := range r.namespaces {
		part := list.DeepCopyObject().(client.ObjectList)
		if err := r.Reader.List(ctx, part,
			slices.Concat(opts, []client.ListOption{client.InNamespace(namespace)})...); err != nil {
			return err
		}
		items, err := meta.ExtractList(part)
		if err != nil {
			return err
		}
		all = append(all, items...)
	}
	return meta.SetList(list, all)
}
