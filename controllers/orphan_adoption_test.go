package controllers

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// limitOperator gives the world's operator only the rights of config/rbac. The API server has the admission
// plugin OwnerReferencesPermissionEnforcement.
func (w *world) limitOperator() {
	w.t.Helper()
	root, err := programs.Root()
	w.must(err)
	manifest, err := os.ReadFile(filepath.Join(root, "config", "rbac", "role.yaml"))
	w.must(err)
	role := &rbacv1.ClusterRole{}
	w.must(yaml.UnmarshalStrict(manifest, role))
	role.Name = w.ns
	w.must(w.c.Create(w.ctx, role))
	w.must(w.c.Create(w.ctx, &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: w.ns},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: w.ns},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: w.ns}},
	}))
	config := envtest.Config(w.t)
	config.Impersonate.UserName = w.ns
	limited, err := client.NewWithWatch(config, client.Options{Scheme: envtest.Scheme(w.t)})
	w.must(err)
	(&fleet{t: w.t, ctx: w.ctx}).eventually("the role to take effect", func(ctx context.Context) (bool, error) {
		return limited.List(ctx, &v1alpha1.TauDaemonList{}, client.InNamespace(w.ns)) == nil, nil
	})
	admin := w.c
	w.c = limited
	w.restartOperator()
	w.c = admin
}

func TestOperatorWithItsOwnRightsAdoptsAHoldersOrphansLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for name, orphan := range map[string]func(*world) *world{
		"deleted with --cascade=orphan": func(w *world) *world {
			for _, child := range w.children() {
				child.SetOwnerReferences(nil)
				w.must(w.c.Update(w.ctx, child))
			}
			w.vanish(w.resource())
			w.create(onWallet)
			return w
		},
		"restored with the earlier owner": func(w *world) *world {
			w.vanish(w.resource())
			w.create(onWallet)
			return w
		},
		"restored without owners, managed fields and status": func(w *world) *world {
			restored := newWorld(w.t)
			w.restoreIn(restored)
			return restored
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.holding(onWallet)
			w = orphan(w)
			w.limitOperator()
			w.settle()
			w.expectNo(v1alpha1.ConditionStalled)
			for _, child := range w.children() {
				if _, is := child.(*corev1.ConfigMap); is && child.GetName() != w.configMap() {
					continue // a configuration that no pod needs
				}
				if !metav1.IsControlledBy(child, w.resource()) {
					t.Errorf("%s: want the new resource as owner, got %v", kindOf(child), child.GetOwnerReferences())
				}
			}
			if got := *w.set().Spec.Replicas; got != 1 {
				t.Errorf("want a daemon, got %d replicas", got)
			}
		})
	}
}

func TestOperatorAdoptsNoObjectThatOnlyHasItsNameAndLabel(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	foreign := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{
		Namespace: w.ns, Name: desired.ChildName(agentName), Labels: desired.Labels(agentName),
	}}
	w.must(w.c.Create(w.ctx, foreign))
	w.create(nil)
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonNameTaken)
	w.must(w.c.Get(w.ctx, client.ObjectKeyFromObject(foreign), foreign))
	if len(foreign.OwnerReferences) > 0 {
		t.Errorf("want no owner, got %v", foreign.OwnerReferences)
	}
}
