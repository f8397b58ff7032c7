package controllers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// This file is about a leader whose cache can't sync. The controller starts only after it has
// listed every kind in every namespace, so one forbidden list leaves all agents unserved.

// cachedKinds returns an object of each kind that the controller waits for, sorted by kind.
func cachedKinds() []client.Object {
	return slices.SortedFunc(maps.Keys(CacheOptions().ByObject), func(a, b client.Object) int {
		return strings.Compare(kindOf(a), kindOf(b))
	})
}

// Started reports whether this process is the leader and has synced its whole cache, which is when
// it begins to reconcile. It is safe for concurrent use.
func (r *TauDaemonReconciler) Started() bool {
	return r.started.Load()
}

// trackStart returns the runnable that keeps the result of Started. The manager runs it only in the
// leader.
func (r *TauDaemonReconciler) trackStart(informers cache.Informers) manager.RunnableFunc {
	// WaitForCacheSync alone would succeed before the controller has asked for its informers.
	synced := func(ctx context.Context) bool {
		for _, kind := range cachedKinds() {
			if _, err := informers.GetInformer(ctx, kind); err != nil {
				return false // The controller logs the same error, and retries too.
			}
		}
		return informers.WaitForCacheSync(ctx)
	}
	return func(ctx context.Context) error {
		err := wait.PollUntilContextCancel(ctx, time.Second, true,
			func(ctx context.Context) (bool, error) { return synced(ctx), nil })
		r.started.Store(err == nil)
		<-ctx.Done()
		r.started.Store(false)
		return nil
	}
}

// CheckAccess returns an error that names the fix if c may not list a kind that the cache needs.
// The error names the first such kind of each namespace in the scope. Other failures are ignored,
// because they say nothing about permissions. The client must read from the API server.
func (s Scope) CheckAccess(ctx context.Context, c client.Client) error {
	const grant = "give the operator the permissions in config/rbac/role.yaml"
	if len(s.Namespaces) == 0 {
		if kind := forbiddenKind(ctx, c, metav1.NamespaceAll); kind != "" {
			return errors.New("the operator can't serve any agent, because it may not list " + kind +
				" at the cluster scope. To fix that, " + grant)
		}
		return nil
	}
	var forbidden []string
	for _, namespace := range s.Namespaces {
		if kind := forbiddenKind(ctx, c, namespace); kind != "" {
			forbidden = append(forbidden, kind+" in namespace "+namespace)
		}
	}
	if forbidden == nil {
		return nil
	}
	// The operator's roles are deleted with a namespace, so it can't find out which case this is.
	return fmt.Errorf("the operator can't serve any agent, because it may not list %s. If a namespace was deleted, "+
		"remove it from the chart's value watchNamespaces (the flag --watch-namespaces). Otherwise, %s",
		strings.Join(forbidden, ", or "), grant)
}

// forbiddenKind returns the first cached kind that c may not list in the namespace, or "".
func forbiddenKind(ctx context.Context, c client.Client, namespace string) string {
	for _, obj := range cachedKinds() {
		kind, err := c.GroupVersionKindFor(obj)
		if err != nil {
			continue
		}
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(kind)
		if apierrors.IsForbidden(c.List(ctx, list, client.InNamespace(namespace), client.Limit(1))) {
			return kind.Kind
		}
	}
	return ""
}
