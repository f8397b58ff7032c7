package main

import (
	"context"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/taudaemon/taudaemon/controllers"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

// watching returns the options of an operator that runs in the first namespace, and watches all.
func watching(t *testing.T, namespaces ...string) options {
	t.Helper()
	return options{
		leaderNamespace: namespaces[0], image: "registry.test/taud:1", metricsAddress: port.Free(t), probeAddress: "0",
		scope: controllers.Scope{Namespaces: namespaces},
	}
}

// start runs an operator in the background. The function that it returns stops the operator, and
// waits for its end.
func start(t *testing.T, config *rest.Config, o options) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := run(ctx, config, o); err != nil {
			t.Errorf("the operator's end: %v", err)
		}
	}()
	stop = func() {
		cancel()
		<-ended
	}
	t.Cleanup(stop)
	return stop
}

var workingSample = regexp.MustCompile(`(?m)^taudaemon_operator_working (.*)$`)

// working scrapes an operator, and returns the value of taudaemon_operator_working, or "" if there
// is none. All operators of a process share one registry, so the value is that of the newest.
func working(o options) string {
	response, err := http.Get("http://" + o.metricsAddress + "/metrics")
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	if found := workingSample.FindSubmatch(text); found != nil {
		return string(found[1])
	}
	return ""
}

func TestOnlyTheLeaderReportsThatItWorks(t *testing.T) {
	team := envtest.Namespace(t) // It has no agents, which must not look like a failure.
	config := teamsOperator(t, team)
	leader := watching(t, team)
	stopLeader := start(t, config, leader)
	eventually(t, "the leader to report that it works", func() bool { return working(leader) == "1" })

	standby := watching(t, team)
	start(t, config, standby)
	eventually(t, "the standby to serve its metrics", func() bool { return working(standby) != "" })
	if found := working(standby); found != "0" {
		t.Errorf("taudaemon_operator_working of the standby: expected 0, found %q", found)
	}

	stopLeader()
	eventually(t, "the standby to take over", func() bool { return working(standby) == "1" })
}

// failToSync runs an operator whose cache can't sync, and returns its last error. The operator must
// never report that it works.
func failToSync(t *testing.T, config *rest.Config, o options) string {
	t.Helper()
	o.syncTimeout = 5 * time.Second
	ended := make(chan error, 1)
	go func() { ended <- run(t.Context(), config, o) }()
	var values []string
	eventually(t, "the operator to exit", func() bool {
		values = append(values, working(o))
		return len(ended) > 0
	})
	if !slices.Contains(values, "0") || slices.Contains(values, "1") {
		t.Errorf("taudaemon_operator_working: expected only 0, found %q", slices.Compact(values))
	}
	if len(ended) == 0 {
		t.FailNow()
	}
	err := <-ended
	if err == nil {
		t.Fatal("expected the operator to exit with an error, found none")
	}
	return err.Error()
}

func TestOperatorNamesTheDeletedNamespacesThatItWatches(t *testing.T) {
	team := envtest.Namespace(t)
	found := failToSync(t, teamsOperator(t, team), watching(t, team, "deleted", "gone"))
	for _, expected := range []string{"in namespace deleted", "in namespace gone", "watchNamespaces"} {
		if !strings.Contains(found, expected) {
			t.Errorf("expected an error with %q, found: %s", expected, found)
		}
	}
}

func TestEarlyScrapeDoesNotHangAnOperatorThatCannotSync(t *testing.T) {
	team := envtest.Namespace(t)
	o := watching(t, team, "deleted")
	o.syncTimeout = time.Second
	mgr, err := newManager(t.Context(), teamsOperator(t, team), o)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := metrics.Registry.Gather(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(t.Context()) }()
	eventually(t, "the operator to exit", func() bool { return len(ended) > 0 })
}

// TestOperatorNamesTheKindThatItMayNotList covers an upgrade with rbac.create=false. The TauDaemons
// are in the cache, and yet none is reconciled.
func TestOperatorNamesTheKindThatItMayNotList(t *testing.T) {
	team := envtest.Namespace(t)
	config := teamsOperator(t, team)
	role := &rbacv1.Role{}
	key := client.ObjectKey{Namespace: team, Name: "taudaemon-manager"}
	if err := envtest.Client(t).Get(t.Context(), key, role); err != nil {
		t.Fatal(err)
	}
	role.Rules = slices.DeleteFunc(role.Rules, func(rule rbacv1.PolicyRule) bool {
		return slices.Contains(rule.Resources, "poddisruptionbudgets")
	})
	if err := envtest.Client(t).Update(t.Context(), role); err != nil {
		t.Fatal(err)
	}
	found := failToSync(t, config, watching(t, team))
	for _, expected := range []string{"PodDisruptionBudget in namespace " + team, "config/rbac/role.yaml"} {
		if !strings.Contains(found, expected) {
			t.Errorf("expected an error with %q, found: %s", expected, found)
		}
	}
}

func TestAccessCheckMentionsNoNamespacesToAClusterWideOperator(t *testing.T) {
	if err := checkAccess(t.Context(), envtest.ManagerConfig(t), controllers.Scope{}); err != nil {
		t.Errorf("with the permissions of config/rbac: expected no error, found: %v", err)
	}
	const expected = "the operator can't serve any agent, because it may not list ConfigMap at the cluster scope. " +
		"To fix that, give the operator the permissions in config/rbac/role.yaml"
	err := checkAccess(t.Context(), teamsOperator(t, envtest.Namespace(t)), controllers.Scope{})
	if err == nil || err.Error() != expected {
		t.Errorf("with the permissions of one namespace: expected %q, found: %v", expected, err)
	}
}
