package scale

import (
	"fmt"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/test/leasetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// The benchmark fails if the fleet misses one of these goals, or if a daemon loses its Lease while
// the API server runs.
const (
	killSwitchTime = 10 * time.Second
	recoveryTime   = time.Minute
	deletionTime   = 15 * time.Second
	// failedPercent is the share of the polls, and of the writes of a Lease, that may fail.
	failedPercent = 1
	// upgradeAllocations is what a report may allocate during an upgrade, relative to one at rest.
	upgradeAllocations = 1.1
)

// leadershipTime is controller-runtime's default for how long a leader may fail to renew its Lease.
const leadershipTime = 10 * time.Second

// patience is how long the benchmark waits for daemons that have missed a goal.
const patience = 90 * time.Second

// startTogether starts the daemons, and sets the kill switch when three quarters of them have
// started.
func startTogether(t *testing.T, o *operator, daemons []*leasetest.Daemon) {
	t.Helper()
	c := envtest.Client(t)
	policies := items(t, &v1alpha1.RiskPolicyList{})
	setKillSwitch := func(value string) {
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%s}}}`, v1alpha1.AnnotationKillSwitch, value)
		inParallel(t, len(policies), func(i int) error {
			return c.Patch(t.Context(), policies[i], client.RawPatch(types.MergePatchType, patch))
		})
	}
	m := newMeter(t, map[string]int{"operator": o.cmd.Process.Pid, "the daemons": os.Getpid()})
	leasetest.Run(t, daemons)
	time.Sleep(leasetest.Cadence * 3 / 4)
	sent := time.Now()
	setKillSwitch(`"Pause"`)
	fmt.Printf("setting the kill switch took %.1f s\n", time.Since(sent).Seconds())
	expectAll(t, daemons, "read the kill switch", (*leasetest.Daemon).Paused, killSwitchTime)
	setKillSwitch("null")
	expectAll(t, daemons, "began to trade", (*leasetest.Daemon).Trading, patience)
	// Each first report causes a status, an anchor, commands and Events.
	time.Sleep(leasetest.Cadence)
	o.awaitIdle()
	m.end("the common start, a daemon", len(daemons))
	expectFewFailures(t)
}

// expectAll waits until the condition holds for all daemons at once, which must be within the goal.
func expectAll(
	t *testing.T, daemons []*leasetest.Daemon, what string, holds func(*leasetest.Daemon) bool, goal time.Duration,
) {
	t.Helper()
	begun := time.Now()
	missing := len(daemons)
	for missing > 0 && time.Since(begun) <= patience {
		time.Sleep(100 * time.Millisecond)
		missing = len(slices.DeleteFunc(slices.Clone(daemons), holds))
	}
	took := time.Since(begun)
	fmt.Printf("%d of %d daemons %s within %.1f s\n", len(daemons)-missing, len(daemons), what, took.Seconds())
	if took > goal {
		t.Errorf("expected that all daemons %s within %v", what, goal)
	}
}

// takeFailures prints what has failed since its last call, and reports whether that is within the
// goals.
func takeFailures() bool {
	failedPolls, allPolls := leasetest.Polls.Take()
	failedWrites, allWrites := leasetest.Writes.Take()
	lost := leasetest.LostLeases.Swap(0)
	fmt.Printf("  %d of %d polls and %d of %d writes of a Lease failed, and %d Leases were lost\n",
		failedPolls, allPolls, failedWrites, allWrites, lost)
	return lost == 0 && 100*failedPolls <= failedPercent*allPolls && 100*failedWrites <= failedPercent*allWrites
}

func expectFewFailures(t *testing.T) {
	t.Helper()
	if !takeFailures() {
		t.Errorf("expected no lost Lease, and at most %d %% of failed polls and writes", failedPercent)
	}
}

// cost is what the fleet's reports cost the operator.
type cost struct{ millicores, bytesPerReport float64 }

// watchReports measures the fleet while its daemons only report.
func watchReports(t *testing.T, title string, o *operator, informer int) cost {
	t.Helper()
	const (
		reconciles  = `controller_runtime_reconcile_total\{controller="taudaemon"`
		allocations = "go_memstats_alloc_bytes_total"
		statuses    = "PATCH taudaemons/status"
	)
	m := newMeter(t, map[string]int{
		"operator": o.cmd.Process.Pid, "bare informer": informer, "the daemons": os.Getpid(),
	})
	reconciled := o.metric(reconciles)
	allocated := o.metric(allocations)
	reports := leasetest.Writes.Succeeded()
	time.Sleep(v1alpha1.FigureInterval) // Each status is written about once in this time.
	reports = leasetest.Writes.Succeeded() - reports
	allocated = (o.metric(allocations) - allocated) / float64(reports)
	reconciled = o.metric(reconciles) - reconciled
	millicores := m.end(title+", a report", int(reports))
	seconds := time.Since(m.at).Seconds()
	fmt.Printf("  the operator: %.0f KB each, a heap of %d MiB, and %.1f reconciles and %.1f status writes a second\n",
		allocated/1000, liveHeap(t, o.log), reconciled/seconds, (requests(t)[statuses]-m.requests[statuses])/seconds)
	fmt.Printf("  the control plane: %.2f millicores an agent\n",
		(millicores["kube-apiserver"]+millicores["etcd"])/float64(*agents))
	expectFewFailures(t)
	return cost{millicores["operator"], allocated}
}

// upgrade restarts the operator with another image of the daemon. No kubelet runs the first trial
// pods, so all other agents keep waiting for a rollout slot.
func upgrade(t *testing.T, o *operator, informer int, atRest cost) {
	t.Helper()
	o.stop()
	o.version++
	o.start()
	await(t, "an upgrade of each agent", func() bool {
		time.Sleep(leasetest.Cadence / 2) // A list of all agents is expensive.
		return !slices.ContainsFunc(items(t, &v1alpha1.TauDaemonList{}), func(td client.Object) bool {
			return !meta.IsStatusConditionFalse(td.(*v1alpha1.TauDaemon).Status.Conditions, v1alpha1.ConditionUpToDate)
		})
	})
	time.Sleep(leasetest.Cadence) // The new operator asks each daemon for a proof from the head in its status.
	o.awaitIdle()
	ratio := watchReports(t, "during an upgrade", o, informer).bytesPerReport / atRest.bytesPerReport
	if ratio > upgradeAllocations {
		t.Errorf("expected a report to allocate at most %v times as much as at rest, found %.3f",
			upgradeAllocations, ratio)
	}
}

// freezeAPIServer stops the API server for a while. The operator exits when it loses its
// leadership, so it is started again, and adds its own start to the load.
func freezeAPIServer(t *testing.T, o *operator, daemons []*leasetest.Daemon) {
	t.Helper()
	server, found := newMeter(t, nil).pids["kube-apiserver"]
	if !found {
		t.Fatal("expected a child process named kube-apiserver, found none")
	}
	must(t, syscall.Kill(server, syscall.SIGSTOP))
	time.Sleep(*freeze)
	must(t, syscall.Kill(server, syscall.SIGCONT))
	fmt.Printf("the API server was frozen for %v\n", *freeze)
	takeFailures()
	if *freeze > leadershipTime {
		await(t, "the operator's exit", o.revive) // It first tries to release its Lease, which needs the server.
	}
	expectAll(t, daemons, "were back", (*leasetest.Daemon).Trading, recoveryTime)
	takeFailures()
	fmt.Println("for the duration of a Lease after that")
	time.Sleep(leasetest.LeaseDuration)
	expectFewFailures(t)
	o.awaitIdle()
}

// deleteAgents deletes flat Live agents, each of which must first confirm that it holds nothing.
func deleteAgents(t *testing.T, daemons []*leasetest.Daemon) {
	t.Helper()
	c := envtest.Client(t)
	inParallel(t, len(daemons), func(i int) error { return c.Delete(t.Context(), daemons[i].Agent.DeepCopy()) })
	expectAll(t, daemons, "let their deletion finish", func(d *leasetest.Daemon) bool {
		return apierrors.IsNotFound(c.Get(t.Context(), client.ObjectKeyFromObject(d.Agent), &v1alpha1.TauDaemon{}))
	}, deletionTime)
	for _, d := range daemons {
		if td := (&v1alpha1.TauDaemon{}); c.Get(t.Context(), client.ObjectKeyFromObject(d.Agent), td) == nil {
			t.Errorf("%s is still there, as %s: %+v", td.Name, td.Status.State,
				meta.FindStatusCondition(td.Status.Conditions, v1alpha1.ConditionReady))
		}
	}
}
