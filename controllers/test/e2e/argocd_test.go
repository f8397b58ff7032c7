//go:build e2e

package e2e

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

// TestArgoCDFollowsTheGitOpsPage gives the Applications of docs/kubernetes/gitops.md to the real
// Argo CD. It needs a cluster without an operator, so only `controllers/test/e2e/run argocd` runs it.
func TestArgoCDFollowsTheGitOpsPage(t *testing.T) {
	startArgoCD(t)
	g := newGitOps(t)
	d := openDesk(t, "trading")
	live := &editor{desk: d, holder: &holder{market: d.open("eth", "ETH/USD"), name: "eth"}}
	kubectl(t, "-n", "argocd", "patch", "configmap", "argocd-cm", "--type=merge",
		"--patch-file", filepath.Join(root, "config/health/argocd.yaml"))

	shell(t, "cp", "-r", filepath.Join(root, "charts"), g.repository)
	g.commit("the chart")
	g.applyFromPage("taudaemon")
	g.await("taudaemon", "Healthy")

	shell(t, filepath.Join(root, "bin/taud"), "init", filepath.Join(g.repository, "agents"))
	script := mustRead(t, filepath.Join(g.repository, scriptFile))
	g.commit("a new agent")
	g.applyFromPage("agents")
	g.await("agents", "Healthy")

	g.expectAccepted("a good script", script)
	g.expectRefused("a mistyped column", strings.Replace(script, `candles["close"]`, `candles["clsoe"]`, 1))
	g.expectRefused("a mistyped import", "import pandsa\n"+script)
	g.expectAccepted("the fix", script)

	g.addHolder(live)
	g.expectMoveKeepsTheHolder(live)
	g.expectPrunedHolderStaysGuarded(live)

	g.expectRemovalKeepsTheAgent()
}

// startArgoCD runs Argo CD's application controller, its repo server and Redis on this machine,
// until the test ends.
func startArgoCD(t *testing.T) {
	t.Helper()
	found, err := programs.ArgoCD.Find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	apply(t, mustRead(t, "argocd.yaml"))
	kubectl(t, "wait", "--for=condition=Established", "crd/applications.argoproj.io", "crd/appprojects.argoproj.io")
	apply(t, `{apiVersion: argoproj.io/v1alpha1, kind: AppProject, metadata: {name: default, namespace: argocd},
		spec: {sourceRepos: ["*"], destinations: [{server: "*", namespace: "*"}],
		clusterResourceWhitelist: [{group: "*", kind: "*"}]}}`)

	start := func(name, program string, args ...string) {
		cmd := exec.CommandContext(t.Context(), filepath.Join(found.Dir, program), args...)
		cmd.Dir = t.TempDir()
		cmd.Env = append(os.Environ(),
			"PATH="+found.Dir+":"+os.Getenv("PATH"),
			"TMPDIR="+cmd.Dir,
			"ARGOCD_BINARY_NAME="+name,
			"ARGOCD_FAKE_IN_CLUSTER=true", // kubernetes.default.svc is the cluster of KUBECONFIG
			"ARGOCD_LOG_LEVEL=error",
			"ARGOCD_GPG_ENABLED=false",
		)
		cmd.Stdout = t.Output()
		cmd.Stderr = cmd.Stdout
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() })
	}
	const host = "127.0.0.1"
	redis := port.Free(t)
	repoServer := port.Free(t)
	start("redis", "redis-server", "--loglevel", "warning",
		"--bind", host, "--port", strings.TrimPrefix(redis, host+":"))
	start("argocd-repo-server", "argocd", "--loglevel=error", "--redis", redis, "--metrics-port=0",
		"--address", host, "--port", strings.TrimPrefix(repoServer, host+":"), "--disable-tls")
	awaitListener(t, redis)
	awaitListener(t, repoServer)
	start("argocd-application-controller", "argocd", "--loglevel=error", "--redis", redis, "--metrics-port=0",
		"--namespace=argocd", "--repo-server", repoServer, "--repo-server-plaintext")
}

func awaitListener(t *testing.T, address string) {
	t.Helper()
	until(t, time.Minute, "a listener on "+address, func() bool {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		return err == nil && conn.Close() == nil
	}, nil)
}

// gitOps is a team's repository, and what Argo CD reports about it.
type gitOps struct {
	*testing.T
	repository string
	head       string          // the last commit
	broken     map[string]bool // the commits that must not pass as healthy
	// changes has every change of an Application. Polling could miss a wrong status that lasts
	// only a moment, which is enough to end a pipeline's wait.
	changes <-chan watch.Event
}

func newGitOps(t *testing.T) *gitOps {
	t.Helper()
	var applications unstructured.UnstructuredList
	applications.SetAPIVersion("argoproj.io/v1alpha1")
	applications.SetKind("ApplicationList")
	// Without a version, the watch times out if the API server's cache lags behind an old etcd.
	fromCache := &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: "0"}}
	watcher, err := cluster.Watch(t.Context(), &applications, fromCache)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(watcher.Stop)
	g := &gitOps{T: t, repository: t.TempDir(), broken: map[string]bool{}, changes: watcher.ResultChan()}
	g.git("init", "--initial-branch=main")
	return g
}

func (g *gitOps) git(args ...string) string {
	g.Helper()
	options := []string{"-C", g.repository, "-c", "user.name=Trader", "-c", "user.email=trader@git.example"}
	return strings.TrimSpace(shell(g.T, "git", append(options, args...)...))
}

func (g *gitOps) commit(subject string) {
	g.Helper()
	g.git("add", ".")
	g.git("commit", "--no-gpg-sign", "--message", subject)
	g.head = g.git("rev-parse", "HEAD")
	g.Logf("commit %.7s has %s", g.head, subject)
}

var printedApplication = regexp.MustCompile("(?s)```yaml\n(apiVersion: argoproj.io/.*?name: (\\w+).*?)```")

// applyFromPage applies an Application as the page prints it, except for the repository's URL
// and those edits.
func (g *gitOps) applyFromPage(name string, edits ...string) {
	g.Helper()
	page := mustRead(g.T, filepath.Join(root, "docs/kubernetes/gitops.md"))
	for _, match := range printedApplication.FindAllStringSubmatch(page, -1) {
		if match[2] == name {
			edits = append(edits, "https://git.example/team/taudaemon.git", "file://"+g.repository)
			apply(g.T, strings.NewReplacer(edits...).Replace(match[1]))
			return
		}
	}
	g.Fatalf("expected the Application %s in gitops.md, found none", name)
}

// applicationStatus is what a pipeline reads from an Application.
type applicationStatus struct{ name, revision, sync, health, operation string }

func statusOfApplication(application *unstructured.Unstructured) applicationStatus {
	field := func(group, name string) string {
		value, _, _ := unstructured.NestedString(application.Object, "status", group, name)
		return value
	}
	return applicationStatus{
		name:      application.GetName(),
		revision:  field("sync", "revision"),
		sync:      field("sync", "status"),
		health:    field("health", "status"),
		operation: field("operationState", "phase"),
	}
}

func (s applicationStatus) String() string {
	return fmt.Sprintf("%s at %.7s: %s, %s, last sync %s", s.name, s.revision, s.sync, s.health, s.operation)
}

// await waits until an Application has synced the last commit, and has that health. The test fails
// if the agents were Synced and Healthy at a broken commit at any time since the previous call.
func (g *gitOps) await(name, health string) {
	g.Helper()
	want := applicationStatus{name: name, revision: g.head, sync: "Synced", health: health, operation: "Succeeded"}
	begun := time.Now()
	deadline := time.After(4 * time.Minute)
	for last := (applicationStatus{}); last != want; {
		select {
		case <-deadline:
			g.Fatalf("expected %v, found:\n%s", want, kubectl(g.T, "describe", "applications,taudaemons", "-A"))
		case event := <-g.changes:
			application, ok := event.Object.(*unstructured.Unstructured)
			if !ok {
				g.Fatalf("the watch of the Applications has ended: %v", event.Object)
			}
			got := statusOfApplication(application)
			if got.name != name || got == last {
				continue
			}
			g.Logf("%5.1f s: %v", time.Since(begun).Seconds(), got)
			if g.broken[got.revision] && got.sync == "Synced" && got.health == "Healthy" {
				g.Fatalf("expected no healthy sync of a broken commit, found %v", got)
			}
			last = got
		}
	}
}

const scriptFile = "agents/ema.py"

// push publishes a script.
func (g *gitOps) push(subject, script string) {
	g.Helper()
	g.write(scriptFile, script)
	g.publish(subject)
}

// expectAccepted pushes a script, which must be running when the Application is Healthy.
func (g *gitOps) expectAccepted(subject, script string) {
	g.Helper()
	g.push(subject, fmt.Sprintf("import sys\nprint(%q, file=sys.stderr)\n%s", subject, script))
	g.await("agents", "Healthy")
	if log := kubectl(g.T, "-n", "trading", "logs", "sp500-strategy-0"); !strings.Contains(log, subject) {
		g.Errorf("expected %q in the strategy's log, found %q", subject, log)
	}
}

// expectRefused pushes a script that raises, which must make the Application Degraded and replace
// no pod.
func (g *gitOps) expectRefused(subject, script string) {
	g.Helper()
	before := g.agentPods()
	g.push(subject, script)
	g.broken[g.head] = true
	g.await("agents", "Degraded")
	if diff := cmp.Diff(before, g.agentPods()); diff != "" {
		g.Errorf("the agent's pods after %s (-want +got):\n%s", subject, diff)
	}
}

// expectRemovalKeepsTheAgent deletes both Applications. It does not check the chart's uninstall
// Job, because Argo CD does not always wait for that:
// https://github.com/argoproj/argo-cd/issues/29100.
func (g *gitOps) expectRemovalKeepsTheAgent() {
	g.Helper()
	before := g.agentPods()
	kubectl(g.T, "-n", "argocd", "delete", "application", "agents", "--timeout=1m")
	kubectl(g.T, "-n", "argocd", "delete", "application", "taudaemon", "--timeout=150s")
	if left := kubectl(g.T, "-n", "taudaemon-system", "get", "deployments", "-o", "name"); left != "" {
		g.Errorf("expected no operator, found %s", left)
	}
	if diff := cmp.Diff(before, g.agentPods()); diff != "" {
		g.Errorf("the agent's pods after the removal (-want +got):\n%s", diff)
	}
	kubectl(g.T, "-n", "trading", "delete", "taudaemon", "sp500", "--timeout=1m")
	kubectl(g.T, "-n", "trading", "get", "pvc/sp500-taud",
		"crd/taudaemons.taudaemon.io", "crd/riskpolicies.taudaemon.io")
}

// agentPods returns a text that changes when one of the agent's pods is replaced, deleted or
// restarted.
func (g *gitOps) agentPods() string {
	g.Helper()
	return kubectl(g.T, "-n", "trading", "get", "pods", "sp500-taud-0", "sp500-strategy-0", "-o",
		"custom-columns=:.metadata.uid,:.metadata.deletionTimestamp,:.status.containerStatuses[0].restartCount")
}
