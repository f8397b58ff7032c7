package controllers

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/selection"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// LabelClass is the label of a TauDaemon that names the class of operator that serves it.
const LabelClass = "taudaemon.io/class"

// Scope selects the TauDaemons that an operator serves. The zero value selects all that have no
// class.
type Scope struct {
	// Namespaces are the only ones that the operator reads and writes. It is empty for all.
	Namespaces []string
	// Class is the value of LabelClass, or "" for TauDaemons without that label.
	Class string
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
	// A RiskPolicy covers every class. It can have no entry of its own, because its CRD may be missing.
	for kind, by := range o.ByObject {
		if _, is := kind.(*v1alpha1.TauDaemon); is {
			by.Label = s.Selector()
			o.ByObject[kind] = by
		}
	}
	return o
}

// Selector selects the TauDaemons of the scope's class.
func (s Scope) Selector() labels.Selector {
	return s.byClass(selection.DoesNotExist, selection.Equals)
}

// others selects the TauDaemons of all other classes.
func (s Scope) others() labels.Selector { return s.byClass(selection.Exists, selection.NotEquals) }

func (s Scope) byClass(withoutClass, withClass selection.Operator) labels.Selector {
	operator, values := withoutClass, []string(nil)
	if s.Class != "" {
		operator, values = withClass, []string{s.Class}
	}
	requirement, err := labels.NewRequirement(LabelClass, operator, values)
	if err != nil {
		panic(err) // the manager's command checks the class
	}
	return labels.NewSelector().Add(*requirement)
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
		if err := r.Reader.List(ctx, part, slices.Concat(opts, []client.ListOption{client.InNamespace(namespace)})...); err != nil {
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
