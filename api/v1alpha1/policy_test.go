package v1alpha1_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// TestOnlyWhoMayGoLiveGoesLive applies config/policy. Two people may edit TauDaemons, and one of
// them may also set mode: Live.
func TestOnlyWhoMayGoLiveGoesLive(t *testing.T) {
	c, ns := envtest.Client(t), envtest.Namespace(t)
	const policy = "config/policy/who-may-go-live.yaml"
	if _, stderr, err := envtest.Kubectl(t, "apply", "-f", policy); err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	t.Cleanup(func() {
		meta := metav1.ObjectMeta{Name: "taudaemon-live"}
		if err := errors.Join(
			c.Delete(context.Background(), &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: meta}),
			c.Delete(context.Background(), &admissionv1.ValidatingAdmissionPolicy{ObjectMeta: meta})); err != nil {
			t.Error(err)
		}
	})
	person := func(name string, resources ...string) client.Client {
		meta := metav1.ObjectMeta{Namespace: ns, Name: name}
		role := &rbacv1.Role{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{{APIGroups: []string{"taudaemon.io"}, Resources: resources,
			Verbs: []string{"create", "update"}}}}
		binding := &rbacv1.RoleBinding{ObjectMeta: meta, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name},
			Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: name}}}
		for _, object := range []client.Object{role, binding} {
			if err := c.Create(context.Background(), object); err != nil {
				t.Fatal(err)
			}
		}
		config := envtest.Config(t)
		config.Impersonate = rest.ImpersonationConfig{UserName: name}
		as, err := client.New(config, client.Options{Scheme: envtest.Scheme(t)})
		if err != nil {
			t.Fatal(err)
		}
		return as
	}
	editor, trader := person("editor", "taudaemons"), person("trader", "taudaemons", "taudaemons/live")
	goLive := func(as client.Client) error {
		td := minimal(ns)
		td.Spec.Mode, td.Spec.Market = v1alpha1.ModeLive, "ETH/USD"
		td.Spec.Economics.Capital, td.Spec.Risk.MaxDailyLossBps = "1000", new(int32(200))
		td.Spec.Oracle.Exchanges = []v1alpha1.Exchange{v1alpha1.ExchangeKraken}
		td.Spec.Venue.Kraken = &v1alpha1.KrakenVenue{SecretRef: &v1alpha1.SecretReference{Name: "kraken"}}
		return as.Create(context.Background(), td, client.DryRunAll)
	}
	// The API server begins to use a policy some time after it was applied.
	var err error
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
		err = goLive(editor)
		if err != nil && strings.Contains(err.Error(), "needs permission to update taudaemons/live") {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("expected the editor refused, found %v", err)
		}
	}
	if err := goLive(trader); err != nil {
		t.Errorf("expected the trader allowed, found %v", err)
	}
	if err := editor.Create(context.Background(), minimal(ns), client.DryRunAll); err != nil {
		t.Errorf("expected the editor allowed on paper, found %v", err)
	}
}
