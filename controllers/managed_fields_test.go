package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// restoreIn copies the resource and its children to the other world, as a backup tool does: without
// UIDs, owners, managed fields and status.
func (w *world) restoreIn(other *world) {
	w.t.Helper()
	for _, obj := range append(w.children(), w.claim(), w.resource()) {
		obj.SetNamespace(other.ns)
		obj.SetUID("")
		obj.SetResourceVersion("")
		obj.SetOwnerReferences(nil)
		obj.SetManagedFields(nil)
		if s, is := obj.(*corev1.Service); is && s.Spec.ClusterIP != corev1.ClusterIPNone {
			s.Spec.ClusterIP = ""
			s.Spec.ClusterIPs = nil
		}
		w.must(w.c.Create(w.ctx, obj, client.FieldOwner("backup-tool")))
	}
	other.book = w.book
}

// usesKey publishes the digest of an API key, as a daemon does.
func (w *world) usesKey(digest string) {
	w.t.Helper()
	lease := w.lease()
	metav1.SetMetaDataAnnotation(&lease.ObjectMeta, v1alpha1.AnnotationKeyDigest, digest)
	w.must(w.c.Update(w.ctx, lease))
}

// expectKey settles, and checks whether the daemon may use its key or another world's agent has it.
func (w *world) expectKey(usedBy *world) {
	w.t.Helper()
	w.settle()
	c, _ := w.commands()
	if free := usedBy == nil; desired.Cleared(w.lease()) != free || (c.Halt == "") != free {
		w.t.Fatalf("want a Lease that is cleared (%t) or else halted, got %+v on Lease %s", free, c, w.lease().UID)
	}
	if usedBy == nil {
		w.expectNo(v1alpha1.ConditionStalled)
	} else {
		w.expectInUse(plan.OtherNamespace)
	}
}

func TestRestoreWithoutManagedFieldsIsAdopted(t *testing.T) {
	t.Parallel()
	original := newWorld(t)
	original.create(func(s *v1alpha1.TauDaemonSpec) {
		s.LogLevel = "debug"
		s.Pod.Env = []v1alpha1.EnvVar{{Name: "OLD", Value: "1"}}
	})
	original.settle()
	restored := original.neighbour()
	original.restoreIn(restored)
	restored.edit(func(s *v1alpha1.TauDaemonSpec) {
		s.LogLevel = "info"
		s.Pod.Env = nil
	})
	restored.settle()
	restored.expectNo(v1alpha1.ConditionStalled)
	template, err := desired.ApprovedTemplate(restored.set())
	restored.must(err)
	for _, child := range restored.children() {
		if _, is := child.(*corev1.ConfigMap); is && child.GetName() != template.ConfigMap {
			continue // a configuration that no pod needs
		}
		if !metav1.IsControlledBy(child, restored.resource()) {
			t.Errorf("%s: want the restored resource as owner, got %v", kindOf(child), child.GetOwnerReferences())
		}
		b, is := child.(*rbacv1.RoleBinding)
		if is && (len(b.Subjects) != 1 || b.Subjects[0].Namespace != restored.ns) {
			t.Errorf("want the restored daemon as the only subject, got %v", b.Subjects)
		}
	}
	// What the spec no longer asks for must go, although the backup tool wrote it.
	if c, _ := restored.commands(); c.LogLevel != "" {
		t.Errorf("want the backup's commands withdrawn, got %+v", c)
	}
	for _, v := range restored.set().Spec.Template.Spec.Containers[0].Env {
		if v.Name == "OLD" {
			t.Error("want the backup's variable removed, got it in the template")
		}
	}
}

func TestRestoredCopyNeverTradesNextToItsOriginalLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	original := newWorld(t)
	original.running(plantest.OnKraken("kraken"))
	original.usesKey("one")
	original.expectKey(nil)
	// Creation times count whole seconds, and the copy must be the younger one.
	<-time.After(time.Until(original.resource().CreationTimestamp.Add(time.Second)))
	restored := original.neighbour()
	original.restoreIn(restored)
	if desired.Cleared(restored.lease()) {
		t.Fatal("before any reconcile: want the copy's Lease not cleared, got it cleared")
	}
	restored.expectKey(original)

	// Neither a restored status nor the loss of the original's Lease gives the key to the copy.
	td := restored.resource()
	td.Status.APIKeyID = original.resource().Status.APIKeyID
	restored.must(restored.c.Status().Update(restored.ctx, td))
	original.must(original.c.Delete(original.ctx, original.lease()))
	original.expectKey(nil)
	restored.restartOperator()
	restored.expectKey(original)

	original.vanish(original.resource())
	restored.expectKey(nil)
}

func TestForgedDigestStallsOnlyItsForgerLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	forger := newWorld(t)
	forger.running(plantest.OnKraken("kraken"))
	forger.usesKey("own")
	forger.expectKey(nil)
	<-time.After(time.Until(forger.resource().CreationTimestamp.Add(time.Second))) // being older must not help
	victim := forger.neighbour()
	victim.running(plantest.OnKraken("kraken"))
	victim.usesKey("victim's")
	victim.expectKey(nil)

	forger.usesKey("victim's")
	forger.expectKey(victim)
	victim.expectKey(nil)
	forger.usesKey("rotated")
	forger.expectKey(nil)
}
