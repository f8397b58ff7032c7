//go:build e2e

package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

const namespace = "agents"

// root is the repository's top folder: tests run in their package's.
const root = "../../.."

// kubectl runs kubectl and returns what it printed.
func kubectl(t *testing.T, args ...string) string {
	t.Helper()
	out, err := tryKubectl("", args...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func tryKubectl(stdin string, args ...string) (string, error) {
	c := exec.Command("kubectl", args...)
	c.Stdin = strings.NewReader(stdin)
	var stdout, stderr bytes.Buffer
	c.Stdout = &stdout
	c.Stderr = &stderr
	if err := c.Run(); err != nil {
		return stdout.String(), fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, stderr.String())
	}
	return stdout.String(), nil
}

func apply(t *testing.T, manifest string) {
	t.Helper()
	if _, err := tryKubectl(manifest, "apply", "--server-side", "-f", "-"); err != nil {
		t.Fatal(err)
	}
}

func patch(t *testing.T, name, merge string) {
	t.Helper()
	kubectl(t, "-n", namespace, "patch", "taudaemon", name, "--type=merge", "-p", merge)
}

// cluster reads the objects that a test waits for. A start of kubectl takes a fifth of a second of
// a processor. So tests that wait with kubectl starve the cluster that they wait for.
var cluster client.WithWatch

func TestMain(m *testing.M) {
	if err := connect(); err != nil {
		log.Fatalf("expected the cluster that `make e2e` starts, found: %v", err)
	}
	m.Run()
}

func connect() error {
	logf.SetLogger(logr.Discard())
	address, err := config.GetConfig()
	if err != nil {
		return err
	}
	if err := v1alpha1.AddToScheme(scheme.Scheme); err != nil {
		return err
	}
	cluster, err = client.NewWithWatch(address, client.Options{})
	return err
}

// get reads an object. It returns false if there is no such object.
func get(t *testing.T, into client.Object, name string) bool {
	t.Helper()
	err := cluster.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, into)
	if client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	}
	return err == nil
}

// list returns the objects in any namespace, by name. The empty list says their kind.
func list[T any](t *testing.T, namespace string, empty client.ObjectList) map[string]T {
	t.Helper()
	if err := cluster.List(t.Context(), empty, client.InNamespace(namespace)); err != nil {
		t.Fatal(err)
	}
	items, err := meta.ExtractList(empty)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]T{}
	for _, item := range items {
		all[item.(client.Object).GetName()] = *any(item).(*T)
	}
	return all
}

func agent(t *testing.T, name string) v1alpha1.TauDaemon {
	t.Helper()
	var td v1alpha1.TauDaemon
	if !get(t, &td, name) {
		t.Fatalf("taudaemon %s is gone", name)
	}
	return td
}

// lastReport returns the report on the agent's Lease, which has what changes with each tick. It is
// zero unless the status describes the same daemon.
func lastReport(t *testing.T, td v1alpha1.TauDaemon) (r v1alpha1.Report) {
	t.Helper()
	var lease coordinationv1.Lease
	err := cluster.Get(t.Context(), client.ObjectKey{Namespace: td.Namespace, Name: td.Name + "-taud"}, &lease)
	if client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	}
	if json.Unmarshal([]byte(lease.Annotations[v1alpha1.AnnotationReport]), &r) != nil || r.Epoch != epoch(td) {
		return v1alpha1.Report{}
	}
	return r
}

// pastTick returns whether an agent has reported a later tick.
func pastTick(t *testing.T, tick int64) func(v1alpha1.TauDaemon) bool {
	return func(td v1alpha1.TauDaemon) bool { return lastReport(t, td).Tick > tick }
}

func condition(td v1alpha1.TauDaemon, kind string) metav1.Condition {
	for _, c := range td.Status.Conditions {
		if c.Type == kind {
			return c
		}
	}
	return metav1.Condition{}
}

// pod returns the agent's pod, or nil if there is none.
func pod(t *testing.T, name string) *corev1.Pod {
	t.Helper()
	var p corev1.Pod
	if !get(t, &p, name+"-taud-0") {
		return nil
	}
	return &p
}

// eventually waits until the agent is as wanted, and returns the agent and how long that took.
// After the limit the test fails and shows the last state.
func eventually(
	t *testing.T, name string, limit time.Duration, what string, want func(v1alpha1.TauDaemon) bool,
) (v1alpha1.TauDaemon, time.Duration) {
	t.Helper()
	var td v1alpha1.TauDaemon
	took := until(t, limit, what+" of "+name, func() bool {
		td = agent(t, name)
		return want(td)
	}, func() string {
		return kubectl(t, "-n", namespace, "get", "taudaemon", name, "-o", "yaml") +
			kubectl(t, "-n", namespace, "get", "pods,pvc,leases", "-o", "wide")
	})
	return td, took
}

func until(t *testing.T, limit time.Duration, what string, done func() bool, seen func() string) time.Duration {
	t.Helper()
	begun := time.Now()
	for !done() {
		if time.Since(begun) > limit {
			last := ""
			if seen != nil {
				last = "; last seen:\n" + seen()
			}
			t.Fatalf("expected %s within %v, waited in vain%s", what, limit, last)
		}
		time.Sleep(250 * time.Millisecond)
	}
	return time.Since(begun)
}

func isReady(td v1alpha1.TauDaemon) bool {
	return condition(td, v1alpha1.ConditionReady).Status == metav1.ConditionTrue &&
		td.Status.ObservedGeneration == td.Generation
}

// isRunning reports whether the agent may trade. An agent in quarantine is Ready too.
func isRunning(td v1alpha1.TauDaemon) bool {
	return isReady(td) && td.Status.State == v1alpha1.StateRunning
}

// epoch returns the epoch of the last report, or 0 without one.
func epoch(td v1alpha1.TauDaemon) int64 {
	if td.Status.Daemon == nil {
		return 0
	}
	return td.Status.Daemon.Epoch
}

func waitReady(t *testing.T, name string) v1alpha1.TauDaemon {
	t.Helper()
	td, _ := eventually(t, name, 60*time.Second, "Ready", isReady)
	return td
}

// taud runs the command that controllers/test/e2e/run built. It returns the output and the exit code.
func taud(t *testing.T, args ...string) (string, int) {
	t.Helper()
	out, err := exec.Command(filepath.Join(root, "bin", "taud"), args...).CombinedOutput()
	var exit *exec.ExitError
	switch {
	case err == nil:
		return string(out), 0
	case errors.As(err, &exit):
		return string(out), exit.ExitCode()
	}
	t.Fatal(err)
	return "", 0
}

// volume returns the folder of this machine that holds the agent's ledger.
func volume(t *testing.T, name string) string {
	t.Helper()
	return filepath.Join(ledgers(t, namespace, name), "paper")
}

// ledgers returns the folder of this machine that holds the ledgers of an agent in any namespace.
func ledgers(t *testing.T, namespace, name string) string {
	t.Helper()
	out, err := exec.Command(filepath.Join(root, "hack/cluster/cluster"), "pv-path", namespace, name+"-taud").Output()
	if err != nil {
		t.Fatalf("pv-path: %v", err)
	}
	return filepath.Join(strings.TrimSpace(string(out)), "ledger")
}

// scaleFeed makes a source answer (1) or fail (0), and waits until it does.
func scaleFeed(t *testing.T, replicas int, names ...string) {
	t.Helper()
	for _, n := range names {
		kubectl(t, "-n", "feeds", "scale", "deployment", n, fmt.Sprintf("--replicas=%d", replicas))
	}
	for _, n := range names {
		if replicas > 0 {
			kubectl(t, "-n", "feeds", "rollout", "status", "deployment", n, "--timeout=60s")
		} else {
			kubectl(t, "-n", "feeds", "wait", "--for=delete", "pod", "-l", "app="+n, "--timeout=60s")
		}
	}
}

func mustRead(t *testing.T, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
