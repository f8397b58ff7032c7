//go:build e2e

package e2e

import (
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// helm runs helm, which controllers/test/e2e/run has put into PATH.
func helm(t *testing.T, args ...string) {
	t.Helper()
	c := exec.Command("helm", args...)
	c.Dir = root
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("helm %s: %v: %s", strings.Join(args, " "), err, out)
	}
}

// fleet is the agents of a namespace, and their pods.
type fleet struct {
	agents map[string]v1alpha1.TauDaemon
	pods   map[string]corev1.Pod
}

func look(t *testing.T, namespace string) fleet {
	t.Helper()
	return fleet{list[v1alpha1.TauDaemon](t, namespace, &v1alpha1.TauDaemonList{}),
		list[corev1.Pod](t, namespace, &corev1.PodList{})}
}

// uid returns the UID of an agent's pod, or "" while the pod is absent or leaving.
func (f fleet) uid(name string) types.UID {
	p := f.pods[name+"-taud-0"]
	if p.DeletionTimestamp != nil {
		return ""
	}
	return p.UID
}

// serves reports whether an agent's pod is ready.
func (f fleet) serves(name string) bool {
	for _, c := range f.pods[name+"-taud-0"].Status.Conditions {
		if c.Type == corev1.PodReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}

// TestUpgrades gives each subtest an operator for its namespace. It is not parallel, because the
// cluster-wide operator must be away meanwhile.
func TestUpgrades(t *testing.T) {
	operator := func(args ...string) { kubectl(t, append([]string{"-n", "taudaemon-system"}, args...)...) }
	t.Cleanup(func() {
		operator("scale", "deployment/taudaemon-manager", "--replicas=1")
		operator("rollout", "status", "deployment/taudaemon-manager", "--timeout=2m")
	})
	operator("scale", "deployment/taudaemon-manager", "--replicas=0")
	until(t, 2*time.Minute, "no cluster-wide operator", func() bool {
		for name := range list[corev1.Pod](t, "taudaemon-system", &corev1.PodList{}) {
			if strings.HasPrefix(name, "taudaemon-manager") {
				return false
			}
		}
		return true
	}, nil)
	t.Run("a fleet", aFleetIsUpgradedWithoutASale)
	t.Run("new rules and back", aHolderGoesThroughNewRulesAndBack)
	t.Run("a renewed CA", aRenewedCARestartsNothing)
	t.Run("a holder that cannot sell", aHolderThatCannotSellGetsTheFix)
	t.Run("a mistyped tag", aMistypedTagReplacesNoneOfFiftyAgents)
}

// aMistypedTagReplacesNoneOfFiftyAgents runs before the parallel subtests, because it needs the machine.
func aMistypedTagReplacesNoneOfFiftyAgents(t *testing.T) {
	tier.Full(t)
	const (
		ns     = "fifty"
		agents = 50
	)
	upgrade := []string{"upgrade", ns, "charts/taudaemon", "--namespace", ns, "--wait", "--reset-then-reuse-values"}
	helm(t, append(upgrade, "--install", "--create-namespace", "--set",
		"watchNamespaces={"+ns+"},crds.install=false")...)
	t.Cleanup(func() {
		helm(t, "uninstall", ns, "--namespace", ns, "--wait")
		kubectl(t, "delete", "namespace", ns, "--timeout=5m")
	})
	var manifests []string
	for i := range agents {
		manifests = append(manifests, fmt.Sprintf(`{apiVersion: taudaemon.io/v1alpha1, kind: TauDaemon,
			metadata: {name: a%d, namespace: %s}, spec: {economics: {tradeQuantity: 1}, tick: {interval: 1m},
			pod: {resources: {requests: {cpu: 1m}, limits: {memory: 100Mi}}}}}`, i, ns))
	}
	apply(t, "---\n"+strings.ReplaceAll(strings.Join(manifests, "\n---\n"), "\t", " "))
	var before fleet
	until(t, 8*time.Minute, "fifty agents", func() bool {
		before = look(t, ns)
		return !slices.ContainsFunc(slices.Collect(maps.Values(before.agents)),
			func(td v1alpha1.TauDaemon) bool { return !isReady(td) })
	}, nil)

	helm(t, append(upgrade, "--set", "agentImage.tag=dve", "--no-hooks")...)
	trials := watchTrials(t, ns)
	took := until(t, 10*time.Minute, "a second trial of each agent", func() bool { return trials.retried() == agents },
		func() string { return kubectl(t, "-n", ns, "get", "taudaemons,pods") })
	most, longest := trials.extremes()
	t.Logf("after %v: at most %d agents on trial, and at most %v between two trials", took, most, longest)
	if most > 3 || longest > 5*time.Minute {
		t.Error("expected at most 3 agents on trial, and at most 5 minutes between two trials")
	}
	now := look(t, ns)
	for name, td := range now.agents {
		if c := condition(td, v1alpha1.ConditionStalled); now.uid(name) != before.uid(name) ||
			c.Reason != v1alpha1.ReasonTrialFailed || !strings.Contains(c.Message, "taud:dve") {
			t.Errorf("%s: expected its old pod, and a stall that names the image; found %+v", name, c)
		}
	}
}

// trialLog has what a watch has seen of the trial pods in a namespace.
type trialLog struct {
	mu      sync.Mutex
	created map[string][]time.Time
	most    int
}

func watchTrials(t *testing.T, namespace string) *trialLog {
	t.Helper()
	pods, err := cluster.Watch(t.Context(), &corev1.PodList{}, client.InNamespace(namespace))
	if err != nil {
		t.Fatal(err)
	}
	l := &trialLog{created: map[string][]time.Time{}}
	go func() {
		present := 0
		for e := range pods.ResultChan() {
			pod, is := e.Object.(*corev1.Pod)
			if !is || !strings.HasSuffix(pod.Name, "-trial") {
				continue
			}
			l.mu.Lock()
			switch e.Type {
			case watch.Added:
				present++
				l.created[pod.Name] = append(l.created[pod.Name], pod.CreationTimestamp.Time)
			case watch.Deleted:
				present--
			}
			l.most = max(l.most, present)
			l.mu.Unlock()
		}
	}()
	return l
}

// retried returns how many agents have had a second trial.
func (l *trialLog) retried() (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, times := range l.created {
		n += min(len(times)-1, 1)
	}
	return n
}

// extremes returns the most trial pods at a time, and the longest time between two trials of an agent.
func (l *trialLog) extremes() (most int, longest time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, times := range l.created {
		for i := 1; i < len(times); i++ {
			longest = max(longest, times[i].Sub(times[i-1]))
		}
	}
	return l.most, longest
}

// aFleetIsUpgradedWithoutASale has three agents that hold a position on paper, and three that never
// buy.
func aFleetIsUpgradedWithoutASale(t *testing.T) {
	t.Parallel()
	const (
		ns     = "upgrade"
		atOnce = 3
	)
	m := openMarket(t, 0)
	upgrade := func(values string, flags ...string) {
		t.Helper()
		helm(t, append([]string{
			"upgrade", "upgrade", "charts/taudaemon", "--namespace", ns, "--wait", "--timeout", "3m", "--set", values,
		},
			flags...)...)
	}
	t.Cleanup(func() { // after a failure, while there is an operator
		_, _ = tryKubectl("", "-n", ns, "delete", "taudaemons", "--all", "--timeout=2m")
		kubectl(t, "delete", "namespace", ns, "--ignore-not-found", "--wait=false")
	})
	upgrade("watchNamespaces={"+ns+"},crds.install=false", "--install", "--create-namespace")

	var holders, idle []string
	manifest := func(name, who string) string {
		edits := append(m.edits(who), "NAME", name, "namespace: agents", "namespace: "+ns,
			"spec:\n", "spec:\n  onStop: Flatten\n")
		return strings.NewReplacer(edits...).Replace(mustRead(t, "agent.yaml"))
	}
	for i := range 3 {
		holders = append(holders, fmt.Sprintf("holds-%d", i))
		idle = append(idle, fmt.Sprintf("idle-%d", i))
		apply(t, manifest(holders[i], "holds")+"---\n"+manifest(idle[i], "idle"))
	}
	everyone := append(append([]string{}, holders...), idle...)

	var now fleet
	wait := func(what string, done func() bool) {
		t.Helper()
		took := until(t, 4*time.Minute, what, func() bool { now = look(t, ns); return done() }, func() string {
			return kubectl(t, "-n", ns, "get", "taudaemons,pods", "-o", "wide") +
				kubectl(t, "-n", ns, "get", "taudaemons",
					"-o", `jsonpath={range .items[*]}{.metadata.name}{" "}{.status.conditions}{"\n"}{end}`)
		})
		t.Logf("%s after %.1f s", what, took.Seconds())
	}
	all := func(names []string, is func(name string, td v1alpha1.TauDaemon) bool) bool {
		for _, name := range names {
			if !is(name, now.agents[name]) {
				return false
			}
		}
		return true
	}
	holds := func(_ string, td v1alpha1.TauDaemon) bool {
		return isRunning(td) && td.Status.Position != nil && td.Status.Position.Quantity == "2"
	}
	wait("six agents, three with a position", func() bool {
		return all(holders, holds) && all(idle, func(_ string, td v1alpha1.TauDaemon) bool { return isRunning(td) })
	})
	before := now

	mistyped := exec.Command("helm", "upgrade", "upgrade", "charts/taudaemon", "--namespace", ns, "--wait",
		"--timeout", "5s", "--reset-then-reuse-values", "--set", "agentImage.tag=dve")
	mistyped.Dir = root
	if out, err := mistyped.CombinedOutput(); err == nil || !strings.Contains(string(out), "check-agent-image") {
		t.Errorf("a mistyped agentImage: expected the upgrade to fail at its check, found %v: %s", err, out)
	}

	// A new operator has looked at an agent once it has stored a report.
	upgrade("image.tag=next,replicas=2,logLevel=debug", "--reset-then-reuse-values")
	upgraded := time.Now()
	wait("the new operator has looked at all", func() bool {
		return all(everyone, func(_ string, td v1alpha1.TauDaemon) bool {
			return td.Status.Daemon.ReportTime.After(upgraded)
		})
	})
	if !all(everyone, func(name string, _ v1alpha1.TauDaemon) bool { return now.uid(name) == before.uid(name) }) {
		t.Fatalf("a new operator restarted an agent: %v", kubectl(t, "-n", ns, "get", "pods"))
	}

	upgrade("agentImage.tag=next", "--reset-then-reuse-values")
	most := 0
	updated := func(name string, td v1alpha1.TauDaemon) bool {
		return isRunning(td) && now.uid(name) != "" && now.uid(name) != before.uid(name)
	}
	fewAtOnce := func() {
		away := 0
		for _, name := range everyone {
			if !now.serves(name) {
				away++
			}
		}
		most = max(most, away)
	}
	wait("the new daemon reaches all", func() bool {
		fewAtOnce()
		return all(everyone, updated) && all(holders, holds)
	})
	if most > atOnce {
		t.Errorf("expected at most %d agents away at once, found %d", atOnce, most)
	}
	for _, name := range holders {
		restartedWithoutASale(t, scan(t, ledgers(t, ns, name)+"/paper"))
	}

	// Without an operator the agents trade on, and can be deleted.
	before = now
	helm(t, "uninstall", "upgrade", "--namespace", ns, "--wait", "--timeout", "3m")
	now = look(t, ns)
	if !all(everyone, func(name string, _ v1alpha1.TauDaemon) bool { return now.uid(name) == before.uid(name) }) {
		t.Fatalf("uninstalling the operator restarted an agent: %v", kubectl(t, "-n", ns, "get", "pods"))
	}
	kubectl(t, "delete", "namespace", ns, "--timeout=3m")
}

// restartedWithoutASale checks that the agent booted twice, and never sold.
func restartedWithoutASale(t *testing.T, recs []*ledger.Record) {
	t.Helper()
	boots := 0
	for _, rec := range recs {
		switch rec.Kind {
		case ledger.KindBoot:
			boots++
		case ledger.KindTick:
			if tick := body[core.Tick](t, rec); tick.Act != nil && tick.Act.Side == core.Sell {
				t.Errorf("expected no sale, found one at tick %d", tick.Tick)
			}
		}
	}
	if boots != 2 {
		t.Errorf("expected one restart, found %d boots", boots)
	}
}
