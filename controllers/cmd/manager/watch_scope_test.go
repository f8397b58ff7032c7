package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// patience bounds a wait, which may be long on a loaded machine.
const patience = 2 * time.Minute

// teamsOperator installs config/team in a namespace, and returns the access of that operator.
func teamsOperator(t *testing.T, namespace string) *rest.Config {
	t.Helper()
	text, problems, err := envtest.Kubectl(t, "kustomize", "config/team")
	if err != nil {
		t.Fatalf("kubectl kustomize config/team: %v: %s", err, problems)
	}
	if strings.Contains(text, "kind: Cluster") {
		t.Error("config/team: expected no rights in the whole cluster, found a ClusterRole or a ClusterRoleBinding")
	}
	file := filepath.Join(t.TempDir(), "team.yaml")
	if err := os.WriteFile(file, []byte(strings.ReplaceAll(text, "team-a", namespace)), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, problems, err := envtest.Kubectl(t, "apply", "-f", file); err != nil {
		t.Fatalf("kubectl apply config/team: %v: %s", err, problems)
	}
	config := envtest.Config(t)
	config.Impersonate = rest.ImpersonationConfig{
		UserName: "system:serviceaccount:" + namespace + ":taudaemon-manager",
		Groups:   []string{"system:serviceaccounts", "system:authenticated"},
	}
	return config
}

func agent(t *testing.T, namespace string) *v1alpha1.TauDaemon {
	t.Helper()
	td := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "agent-"}}
	//nolint:lll // a raw string can't be wrapped
	spec := `{onStop: Flatten, economics: {tradeQuantity: "1"}, oracle: {minQuorum: 1, sources: [{name: walk, simulated: {}}]},
		venue: {paper: {}}}`
	if err := yaml.Unmarshal([]byte(spec), &td.Spec); err != nil {
		t.Fatal(err)
	}
	if err := envtest.Client(t).Create(t.Context(), td); err != nil {
		t.Fatal(err)
	}
	return td
}

// served reports whether an operator has put its finalizer on the TauDaemon.
func served(t *testing.T, td *v1alpha1.TauDaemon) bool {
	t.Helper()
	if err := envtest.Client(t).Get(t.Context(), client.ObjectKeyFromObject(td), td); err != nil {
		t.Fatal(err)
	}
	return controllerutil.ContainsFinalizer(td, controllers.Finalizer)
}

func eventually(t *testing.T, what string, is func() bool) {
	t.Helper()
	err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, patience, true,
		func(context.Context) (bool, error) { return is(), nil })
	if err != nil {
		t.Errorf("expected %s: %v", what, err)
	}
}

// TestOperatorServesItsNamespaceAlone runs an operator with the rights of config/team.
func TestOperatorServesItsNamespaceAlone(t *testing.T) {
	team := envtest.Namespace(t)
	other := envtest.Namespace(t)
	config := teamsOperator(t, team)
	o := options{
		leaderNamespace: team, image: "registry.test/taud:1", metricsAddress: "0", probeAddress: "0",
		scope: controllers.Scope{Namespaces: []string{team}}, apiPorts: []int32{6443}, patience: patience,
	}
	foreign := []*v1alpha1.TauDaemon{agent(t, other)}
	own := agent(t, team)

	mgr, err := newManager(t.Context(), config, o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()
	eventually(t, "the operator to serve the agent of its namespace", func() bool { return served(t, own) })
	eventually(t, "a Lease for that agent", func() bool {
		lease := client.ObjectKey{Namespace: team, Name: own.Name + "-taud"}
		return envtest.Client(t).Get(t.Context(), lease, &coordinationv1.Lease{}) == nil
	})
	for _, td := range foreign {
		if served(t, td) {
			t.Errorf("expected the operator to leave %s/%s with the labels %v alone", td.Namespace, td.Name, td.Labels)
		}
	}
	if err := check(t.Context(), config, o); err != nil {
		t.Errorf("the check of an operator that leads: %v", err)
	}

	brief, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	if err := uninstall(brief, config, o); err == nil || !served(t, own) {
		t.Errorf("expected uninstall to do nothing while the operator leads, found error %v", err)
	}
	stop()
	if err := <-ended; err != nil {
		t.Errorf("the operator's end: %v", err)
	}
	if err := uninstall(t.Context(), config, o); err != nil {
		t.Errorf("uninstall: %v", err)
	}
	if served(t, own) {
		t.Error("expected no finalizer after uninstall, so that the agent can be deleted without an operator")
	}
	o.patience = time.Second
	if err := check(t.Context(), config, o); err == nil || !strings.Contains(err.Error(), "taudaemon-operator") {
		t.Errorf("expected the check to name the Lease that nobody holds, found %v", err)
	}
}

// TestNamespaceIsDeletedWithItsOperator: Kubernetes ends the operator's pod first, and only then
// deletes the TauDaemons.
func TestNamespaceIsDeletedWithItsOperator(t *testing.T) {
	team := envtest.Namespace(t)
	config := teamsOperator(t, team)
	own := agent(t, team)
	o := options{
		leaderNamespace: team, image: "registry.test/taud:1", metricsAddress: "0", probeAddress: "0",
		scope: controllers.Scope{Namespaces: []string{team}},
	}
	operate := func(meanwhile func()) {
		t.Helper()
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		ended := make(chan error, 1)
		go func() { ended <- run(ctx, config, o) }()
		eventually(t, "the operator to serve the agent", func() bool { return served(t, own) })
		meanwhile()
		stop()
		if err := <-ended; err != nil {
			t.Errorf("the operator's end: %v", err)
		}
	}
	operate(func() {})
	if !served(t, own) {
		t.Error("a restart of the operator: expected the finalizer to stay, found none")
	}
	operate(func() {
		if err := envtest.Client(t).Delete(t.Context(),
			&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: team}}); err != nil {
			t.Fatal(err)
		}
	})
	if served(t, own) {
		t.Error("the namespace is being deleted: expected no finalizer after the operator's end, " +
			"found one that nobody will remove")
	}
}
