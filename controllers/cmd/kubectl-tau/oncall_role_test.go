package main

import (
	"io"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

func TestOnCallRoleStopsAgentsWithThePlugin(t *testing.T) {
	namespace := envtest.Namespace(t)
	td := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "eth"}}
	td.Spec.Economics.TradeQuantity = "1"
	policy := &v1alpha1.RiskPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: v1alpha1.RiskPolicyName}}
	policy.Spec.Budget = "1000"
	for _, o := range []client.Object{td, policy} {
		if err := envtest.Client(t).Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	for _, command := range []string{
		"apply -k config/admission",
		"create rolebinding ada --clusterrole=taudaemon-on-call --user=ada -n " + namespace,
	} {
		if _, stderr, err := envtest.Kubectl(t, strings.Fields(command)...); err != nil {
			t.Fatalf("kubectl %s: %v: %s", command, err, stderr)
		}
	}
	access := []string{"--kubeconfig", envtest.KubeConfig(t), "--as=ada", "--namespace", namespace}
	tau := func(command string) error {
		root := newRoot(&plugin{})
		root.SetOut(io.Discard)
		root.SetErr(io.Discard)
		root.SetArgs(append(strings.Fields(command), access...))
		return root.ExecuteContext(t.Context())
	}
	refused := func(err error) bool { return err != nil && strings.Contains(err.Error(), "the on-call role") }

	// The API server begins to use a policy some time after it was applied. A dry run stores nothing.
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		_, stderr, _ := envtest.Kubectl(t, "label", "taudaemon", "eth", "a=b", "--dry-run=server", "--as=ada",
			"--namespace", namespace)
		if strings.Contains(stderr, "the on-call role") {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("expected a refused label, found %q", stderr)
		}
	}
	_, stderr, err := envtest.Kubectl(t, "get", "events,events.events.k8s.io", "--as=ada", "--namespace", namespace)
	if err != nil {
		t.Errorf("expected the Events, found %v: %s", err, stderr)
	}
	for _, c := range []struct {
		command string
		allowed bool
	}{
		{"resume eth --incident=m1 --wait=0", false},
		{"halt eth --wait=0", false},
		{"pause eth --wait=0", true},
		{"flatten --all --wait=0", true},
		{"kill-switch Pause", true},
		{"kill-switch Flatten", true},
		{"kill-switch Pause", false},
		{"kill-switch Off", false},
		{"status eth", true},
	} {
		if err := tau(c.command); c.allowed && err != nil || !c.allowed && !refused(err) {
			t.Errorf("%s: expected it allowed: %t, found %v", c.command, c.allowed, err)
		}
	}
}
