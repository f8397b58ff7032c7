package controllers

import (
	"slices"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// This file plays the garbage collector and the namespace controller for deletion_simulation_test.go. The real
// ones would act when they please, and a walk could not be repeated. The rules are those of
// https://kubernetes.io/docs/concepts/architecture/garbage-collection/.

// clusterControllers has clients with the identities of the real controllers, which an admission policy can see.
type clusterControllers struct{ collector, namespaces client.Client }

var sharedControllers struct {
	sync.Mutex
	started *clusterControllers
}

// startClusterControllers also installs the admission policies. All walks share the result.
func startClusterControllers(t *testing.T) clusterControllers {
	sharedControllers.Lock()
	defer sharedControllers.Unlock()
	as := func(account string) client.Client {
		config := envtest.Config(t)
		config.Impersonate.UserName = "system:serviceaccount:kube-system:" + account
		c, err := client.NewWithWatch(config, client.Options{Scheme: envtest.Scheme(t)})
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	if sharedControllers.started == nil {
		installAdmission(t)
		sharedControllers.started = &clusterControllers{as("generic-garbage-collector"), as("namespace-controller")}
	}
	return *sharedControllers.started
}

// collect lets both controllers look at each object once. They ignore finalizers that are not their own, and
// repeat a refused request the next time.
func (w *deletionWalk) collect() {
	all := w.objects()
	for _, o := range all {
		dependents := slices.DeleteFunc(slices.Clone(all), func(d metav1.PartialObjectMetadata) bool {
			return !slices.ContainsFunc(d.OwnerReferences, refersTo(o.UID))
		})
		switch {
		case o.DeletionTimestamp == nil:
			w.collectDependent(&o, all, len(dependents) > 0)
		case slices.Contains(o.Finalizers, metav1.FinalizerOrphanDependents):
			w.orphanDependents(&o, dependents)
		case slices.Contains(o.Finalizers, metav1.FinalizerDeleteDependents) && len(dependents) == 0:
			w.removeFinalizer(w.cluster.collector, &o, metav1.FinalizerDeleteDependents)
		}
	}
	if w.namespaceIsDeleted {
		w.emptyNamespace()
	}
}

func refersTo(uid types.UID) func(metav1.OwnerReference) bool {
	return func(owner metav1.OwnerReference) bool { return owner.UID == uid }
}

// collectDependent deletes an object whose owner is gone, or is being deleted in the foreground.
func (w *deletionWalk) collectDependent(o client.Object, all []metav1.PartialObjectMetadata, hasDependents bool) {
	owners := o.GetOwnerReferences()
	if len(owners) == 0 {
		return
	}
	policy := metav1.DeletePropagationBackground
	for _, owner := range all {
		switch {
		case !slices.ContainsFunc(owners, refersTo(owner.UID)):
		case owner.DeletionTimestamp == nil || !slices.Contains(owner.Finalizers, metav1.FinalizerDeleteDependents):
			return
		case hasDependents:
			policy = metav1.DeletePropagationForeground
		}
	}
	w.awaitPolicies()
	w.try(w.cluster.collector.Delete(w.ctx, o, client.PropagationPolicy(policy)))
}

func (w *deletionWalk) orphanDependents(
	owner *metav1.PartialObjectMetadata, dependents []metav1.PartialObjectMetadata,
) {
	w.awaitPolicies()
	done := true
	for _, d := range dependents {
		orphan := d.DeepCopy()
		orphan.OwnerReferences = slices.DeleteFunc(orphan.OwnerReferences, refersTo(owner.UID))
		w.orphans = append(w.orphans, d.UID)
		done = w.try(w.cluster.collector.Patch(w.ctx, orphan, client.MergeFrom(&d))) && done
	}
	if done {
		w.removeFinalizer(w.cluster.collector, owner, metav1.FinalizerOrphanDependents)
	}
}

// deleteOrphans deletes what the user has orphaned, and no later agent has adopted.
func (w *deletionWalk) deleteOrphans() {
	for _, o := range w.objects() {
		if len(o.OwnerReferences) == 0 && slices.Contains(w.orphans, o.UID) {
			w.try(w.c.Delete(w.ctx, &o))
		}
	}
}

func (w *deletionWalk) removeFinalizer(c client.Client, o *metav1.PartialObjectMetadata, name string) {
	changed := o.DeepCopy()
	changed.Finalizers = slices.DeleteFunc(changed.Finalizers, func(f string) bool { return f == name })
	w.try(c.Patch(w.ctx, changed, client.MergeFrom(o)))
}

// emptyNamespace deletes the pods, and everything else once they are gone.
func (w *deletionWalk) emptyNamespace() {
	all := w.objects()
	hasPods := slices.ContainsFunc(all, func(o metav1.PartialObjectMetadata) bool { return o.Kind == "Pod" })
	for _, o := range all {
		switch {
		case hasPods && o.Kind != "Pod":
		case o.DeletionTimestamp == nil:
			w.try(w.cluster.namespaces.Delete(w.ctx, &o, client.PropagationPolicy(metav1.DeletePropagationBackground)))
		case o.Kind == "PersistentVolumeClaim":
			w.removeFinalizer(w.c, &o, "kubernetes.io/pvc-protection")
		}
	}
}
