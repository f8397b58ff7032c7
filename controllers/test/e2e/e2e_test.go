//go:build e2e

package e2e

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// create applies agent.yaml under a name, edited, and waits until it is Ready.
func create(t *testing.T, name string, edits ...string) v1alpha1.TauDaemon {
	t.Helper()
	manifest := strings.NewReplacer(append([]string{"NAME", name}, edits...)...).Replace(mustRead(t, "agent.yaml"))
	begun := time.Now()
	apply(t, manifest)
	td := waitReady(t, name)
	t.Logf("%s: Ready %.1f s after apply (target 20 s, limit 60 s)", name, time.Since(begun).Seconds())
	t.Cleanup(func() {
		remove(t, name)
	})
	return td
}

// remove deletes the agent and its volume.
func remove(t *testing.T, name string) {
	t.Helper()
	for _, object := range []string{"taudaemon/" + name, "pvc/" + name + "-taud"} {
		if _, err := tryKubectl("", "-n", namespace, "delete", object, "--ignore-not-found",
			"--timeout=60s"); err != nil {
			t.Error(err)
		}
	}
}

// TestStatusTellsTheTruthAboutTheLedger is not parallel, so that it measures a start without others
// running.
func TestStatusTellsTheTruthAboutTheLedger(t *testing.T) {
	create(t, "truth")
	for range 3 {
		td, _ := eventually(t, "truth", 30*time.Second, "a ledger head",
			func(td v1alpha1.TauDaemon) bool { return td.Status.Ledger != nil })
		said := td.Status.Ledger
		if head := verified(t, "truth", said.Size); head.Leaf.String() != said.Head || head.Root.String() != said.Root {
			t.Fatalf("status says head %s root %s at size %d, the volume says %+v",
				said.Head, said.Root, said.Size, head)
		}
		// The same from inside the pod, as a user would.
		out := kubectl(t, "-n", namespace, "exec", "truth-taud-0", "--",
			"/taud", "ledger", "verify", "/var/lib/taud/ledger/paper", "--size", fmt.Sprint(said.Size))
		if !strings.Contains(out, said.Head) {
			t.Fatalf("expected head %s, found:\n%s", said.Head, out)
		}
		time.Sleep(2 * time.Second)
	}
	td := agent(t, "truth")
	if epoch(td) != 1 || td.Status.Daemon.Node == "" || lastReport(t, td).Engine == "" ||
		!strings.HasPrefix(td.Status.Ledger.Head, td.Status.Ledger.ShortHead) {
		t.Fatalf("expected epoch 1, a node, an engine, and a short head that begins the head; found %+v", td.Status)
	}
	t.Log("\n" + kubectl(t, "-n", namespace, "get", "taudaemons", "-o", "wide"))
}

// TestKilledDaemonContinuesItsLedger kills the process and not the pod. The kubelet starts it
// again.
func TestKilledDaemonContinuesItsLedger(t *testing.T) {
	t.Parallel()
	create(t, "killed")
	before, _ := eventually(t, "killed", 60*time.Second, "a trade", func(td v1alpha1.TauDaemon) bool {
		return lastReport(t, td).Tick > 8 && td.Status.Position != nil && td.Status.Position.Cost != ""
	})
	uid := string(pod(t, "killed").UID)
	if n := killTaud(t, uid); n != 1 {
		t.Fatalf("expected one taud of pod %s, killed %d", uid, n)
	}
	begun := time.Now()
	after, _ := eventually(t, "killed", 60*time.Second, "the next epoch", func(td v1alpha1.TauDaemon) bool {
		return epoch(td) == epoch(before)+1 && isReady(td)
	})
	t.Logf("killed with SIGKILL: Ready again after %.1f s, epoch %d", time.Since(begun).Seconds(), epoch(after))
	if p := pod(t, "killed"); string(p.UID) != uid || p.Status.ContainerStatuses[0].RestartCount != 1 {
		t.Fatalf("expected the same pod, restarted once, found %s %+v", p.UID, p.Status.ContainerStatuses)
	}

	recs := records(t, "killed") // reading fails on a gap or a broken chain
	if intents := noOrderTwice(t, recs); intents == 0 {
		t.Fatal("no order at all: the test shows nothing")
	}
	boots := 0
	for i, rec := range recs {
		if rec.Kind != ledger.KindBoot {
			continue
		}
		if boots++; boots == 2 {
			if rec.Epoch != recs[i-1].Epoch+1 {
				t.Fatalf("expected epoch %d after the restart, found %d", recs[i-1].Epoch+1, rec.Epoch)
			}
			sameKernelState(t, recs[:i], recs[i:])
		}
	}
	if boots != 2 {
		t.Fatalf("expected 2 boot records, found %d", boots)
	}
	replayed(t, "killed") // also shows that the kernel's state after the boot follows from the records before
}

// sameKernelState checks that the tick numbers go on after a restart, and the kernel too. Its
// timer, nonce and belief in the first tick after the restart must follow from the last tick
// before.
func sameKernelState(t *testing.T, before, after []*ledger.Record) {
	t.Helper()
	var last, next *core.Tick
	for _, rec := range before {
		if rec.Kind == ledger.KindTick {
			last = new(body[core.Tick](t, rec))
		}
	}
	for _, rec := range after {
		if rec.Kind == ledger.KindTick && next == nil {
			next = new(body[core.Tick](t, rec))
		}
	}
	if last == nil || next == nil || next.Tick != last.Tick+1 {
		t.Fatalf("expected tick numbers to go on, found %+v then %+v", last, next)
	}
	prev, err := last.Outputs()
	if err != nil {
		t.Fatal(err)
	}
	now, err := next.Outputs()
	if err != nil {
		t.Fatal(err)
	}
	if prev.Holding != (now.Sell || now.Holding && !now.Buy) || prev.HasBurned && !now.HasBurned {
		t.Fatalf("the kernel did not go on from where it was: %s then %s", last.Out, next.Out)
	}
}

// killTaud sends SIGKILL to the taud of a pod, and returns how many processes there were. It finds
// them by their environment.
func killTaud(t *testing.T, podUID string) (killed int) {
	t.Helper()
	files, err := filepath.Glob("/proc/[0-9]*/environ")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		env, err := os.ReadFile(f)
		if err != nil || !bytes.Contains(env, []byte("POD_UID="+podUID)) {
			continue
		}
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(f)))
		if err != nil {
			t.Fatal(err)
		}
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
		killed++
	}
	return killed
}

// TestFailingSourcesExitQuarantineAndRecover is not parallel, since it stops feeds that all agents
// read. Its strategy holds: the built-in signal would sell before its prices are stale.
func TestFailingSourcesExitQuarantineAndRecover(t *testing.T) {
	holds := fmt.Sprintf("{http: {url: %q}}", openMarket(t, 0).service+"/holds")
	create(t, "stale", builtInSignal, holds, "maxAge: 3s", "maxAge: 3s\n    maxAgeHeld: 6s", "clearTicks: 6",
		"clearTicks: 24")
	feeds := []string{"feed-a", "feed-b"} // two of three: the quorum of two is gone
	t.Cleanup(func() { scaleFeed(t, 1, feeds...) })
	eventually(t, "stale", 60*time.Second, "a position", func(td v1alpha1.TauDaemon) bool {
		return isRunning(td) && lastReport(t, td).Mark.Price != ""
	})
	scaleFeed(t, 0, feeds...)
	td, _ := eventually(t, "stale", 60*time.Second, "quarantine", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionCanBuy).Reason == "Quarantined"
	})
	ready := condition(td, v1alpha1.ConditionReady)
	if ready.Status != metav1.ConditionTrue || ready.Reason != v1alpha1.ReasonQuarantined ||
		td.Status.Quarantine.Reason != string(core.OracleStale) ||
		!strings.Contains(condition(td, v1alpha1.ConditionCanBuy).Message, "StalePrices") ||
		td.Status.State != v1alpha1.StateQuarantined {
		t.Fatalf("expected a quarantine for stale prices in all of the status, found %+v %+v", ready, td.Status)
	}
	seen := time.Now()
	exitOrdered(t, records(t, "stale"), uint64(td.Status.Quarantine.SinceTick), seen)
	t.Log("\n" + kubectl(t, "-n", namespace, "get", "taudaemons"))
	pastClearTicks := pastTick(t, td.Status.Quarantine.SinceTick+30)
	eventually(t, "stale", 90*time.Second, "a quarantine that lasts as long as the sources fail",
		func(td v1alpha1.TauDaemon) bool {
			return pastClearTicks(td) && td.Status.Quarantine != nil && td.Status.Quarantine.FaultLasts &&
				condition(td, v1alpha1.ConditionHealthy).Reason == string(core.OracleStale)
		})

	scaleFeed(t, 1, feeds...)
	_, took := eventually(t, "stale", 60*time.Second, "recovery", func(td v1alpha1.TauDaemon) bool {
		return isRunning(td) && condition(td, v1alpha1.ConditionHealthy).Status == metav1.ConditionTrue
	})
	t.Logf("recovered %.1f s after the sources were back", took.Seconds())
	recovered(t, records(t, "stale"), 24)
	expectTheMorningAfter(t, "stale", td.Status.Quarantine)
	replayed(t, "stale")
}

// expectTheMorningAfter deletes the Events and the pod of an agent whose quarantine q has ended. The status and
// the plugin must still tell of that quarantine, of the failed sources a and b, and of the sale.
func expectTheMorningAfter(t *testing.T, name string, q *v1alpha1.QuarantineStatus) {
	t.Helper()
	before, _ := eventually(t, name, 30*time.Second, "the quarantine's end", func(td v1alpha1.TauDaemon) bool {
		return td.Status.LastQuarantine != nil && !td.Status.LastQuarantine.Ended.IsZero()
	})
	last := before.Status.LastQuarantine
	same := last.Incident == q.Incident && last.Reason == q.Reason && last.Tick == q.SinceTick
	timed := !last.Began.IsZero() && last.Began.Before(&last.Ended)
	if !same || !timed || !strings.Contains(last.Cause, "price sources") {
		t.Fatalf("expected %+v with its cause and times in status.lastQuarantine, found %+v", q, last)
	}

	kubectl(t, "-n", namespace, "delete", "events", "--field-selector", "involvedObject.name="+name, "--wait=false")
	kubectl(t, "-n", namespace, "delete", "pod", pod(t, name).Name, "--wait=false")
	after, _ := eventually(t, name, 90*time.Second, "the next pod", func(td v1alpha1.TauDaemon) bool {
		return epoch(td) > epoch(before) && isReady(td)
	})
	if diff := cmp.Diff(last, after.Status.LastQuarantine); diff != "" {
		t.Errorf("status.lastQuarantine (-before +after the pod was replaced):\n%s", diff)
	}

	for command, texts := range map[string][]string{
		"history --since=12h": {
			"Source a failed", "Source b failed", "Not buying, because the agent is quarantined (" + last.Cause + ")",
			"because the prices are stale", "Stopped.", "In this period it ",
		},
		"report --since=12h":                    {"quarantines"},
		"trades --since=12h":                    {"stale prices"},
		fmt.Sprintf("why --tick=%d", last.Tick): {"Quarantine " + last.Incident + " begins"},
	} {
		args := append(strings.Fields(command), name, "--namespace", namespace)
		out, err := exec.CommandContext(t.Context(), filepath.Join(root, "bin/kubectl-tau"), args...).CombinedOutput()
		t.Logf("kubectl tau %s:\n%s", command, out)
		for _, text := range texts {
			if err != nil || !strings.Contains(string(out), text) {
				t.Errorf("kubectl tau %s: expected %q in the output above, and no error; found %v", command, text, err)
			}
		}
	}
}

// exitOrdered checks that the position was kept without a quorum before tick since, and
// that this tick ordered the exit.
func exitOrdered(t *testing.T, recs []*ledger.Record, since uint64, seen time.Time) {
	t.Helper()
	kept := false
	for _, rec := range recs {
		if rec.Kind != ledger.KindTick {
			continue
		}
		tick := body[core.Tick](t, rec)
		if tick.Tick != since {
			kept = tick.Facts.HeldStale
			continue
		}
		t.Logf("the status showed the quarantine at most %.1f s after the tick that began it (target 2 s)",
			seen.Sub(time.UnixMilli(rec.UnixMilli)).Seconds())
		sells := tick.Act != nil && tick.Act.Side == core.Sell && tick.Act.Forced
		if !kept || tick.Facts.Fresh.OK || !sells {
			t.Fatalf("expected a grace, and then a stale tick %d with a forced sell; found kept %t and %s",
				since, kept, rec.Body())
		}
		return
	}
	t.Fatalf("no record of tick %d", since)
}

// recovered checks that the last quarantine had no buy and ended after exactly clear clean ticks.
func recovered(t *testing.T, recs []*ledger.Record, clear uint64) {
	t.Helper()
	var clean uint64
	var on bool
	for _, rec := range recs {
		if rec.Kind != ledger.KindTick {
			continue
		}
		tick := body[core.Tick](t, rec)
		if on && tick.Act != nil && tick.Act.Side == core.Buy {
			t.Fatalf("a buy at tick %d, in quarantine", tick.Tick)
		}
		if on {
			if clean++; !tick.Healthy || !tick.Facts.Fresh.OK {
				clean = 0
			}
		}
		if on && !tick.Quarantine.Active && clean != clear {
			t.Fatalf("the quarantine ended at tick %d after %d clean ticks, expected %d", tick.Tick, clean, clear)
		}
		if !tick.Quarantine.Active {
			clean = 0
		}
		on = tick.Quarantine.Active
	}
	if on {
		t.Fatal("the ledger's last tick is still quarantined")
	}
}

func TestSuspendEndsThePodAndKeepsTheVolume(t *testing.T) {
	t.Parallel()
	create(t, "sleeper")
	before, _ := eventually(t, "sleeper", 30*time.Second, "ticks", pastTick(t, 5))
	patch(t, "sleeper", `{"spec":{"suspend":true}}`)
	td, _ := eventually(t, "sleeper", 60*time.Second, "suspension", func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == v1alpha1.StateSuspended && pod(t, "sleeper") == nil
	})
	if td.Status.Ledger == nil || td.Status.Ledger.Size < before.Status.Ledger.Size {
		t.Fatalf("expected the ledger's head kept in the status, found %+v", td.Status.Ledger)
	}
	recs := records(t, "sleeper")
	if last := recs[len(recs)-1]; last.Kind != ledger.KindShutdown {
		t.Fatalf("expected a shutdown record at the end, found %s", last.Kind)
	}
	if !get(t, &corev1.PersistentVolumeClaim{}, "sleeper-taud") {
		t.Fatal("the volume is gone")
	}
	patch(t, "sleeper", `{"spec":{"suspend":false}}`)
	after := waitReady(t, "sleeper")
	if epoch(after) != epoch(before)+1 {
		t.Fatalf("expected epoch %d, found %d", epoch(before)+1, epoch(after))
	}
	replayed(t, "sleeper")
}

func TestDamageWhileDownEndsInHaltedWithThePodAlive(t *testing.T) {
	t.Parallel()
	create(t, "damaged")
	eventually(t, "damaged", 30*time.Second, "ticks", pastTick(t, 5))
	patch(t, "damaged", `{"spec":{"suspend":true}}`)
	until(t, 60*time.Second, "the pod to end", func() bool { return pod(t, "damaged") == nil }, nil)

	segments, err := filepath.Glob(filepath.Join(volume(t, "damaged"), "*.log"))
	if err != nil || len(segments) == 0 {
		t.Fatal(segments, err)
	}
	whole, err := os.ReadFile(segments[0])
	if err != nil {
		t.Fatal(err)
	}
	// Change a digit of a price in the middle of the file.
	broken := bytes.Clone(whole)
	at := bytes.Index(broken[len(broken)/2:], []byte(`"px":"`)) + len(broken)/2 + len(`"px":"`)
	broken[at] = '0' + (broken[at]-'0'+1)%10
	if err := os.WriteFile(segments[0], broken, 0o644); err != nil {
		t.Fatal(err)
	}
	if out, code := taud(t, "ledger", "verify", volume(t, "damaged")); code != 1 {
		t.Fatalf("taud ledger verify of a damaged ledger: exit %d: %s", code, out)
	}

	patch(t, "damaged", `{"spec":{"suspend":false}}`)
	td, took := eventually(t, "damaged", 60*time.Second, "Halted", func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == v1alpha1.StateHalted
	})
	ready := condition(td, v1alpha1.ConditionReady)
	t.Logf("Halted %.1f s after the start: %s", took.Seconds(), ready.Message)
	if ready.Status != metav1.ConditionFalse || ready.Reason != v1alpha1.ReasonHalted ||
		!strings.Contains(ready.Message, "LedgerDamaged") ||
		!strings.Contains(ready.Message, filepath.Base(segments[0])) {
		t.Fatalf("expected the damage with its segment, found %+v", ready)
	}
	time.Sleep(15 * time.Second) // longer than liveness needs to give up on a pod
	p := pod(t, "damaged")
	if p == nil || p.Status.Phase != corev1.PodRunning || p.Status.ContainerStatuses[0].RestartCount != 0 {
		t.Fatalf("expected the pod alive and never restarted, found %+v", p)
	}
	if now, _ := os.ReadFile(segments[0]); !bytes.Equal(now, broken) {
		t.Fatal("the damaged ledger was written to")
	}
}

func TestOnlyConfigurationRollsThePodAndOnlyOnce(t *testing.T) {
	t.Parallel()
	create(t, "rolled")
	first := pod(t, "rolled")
	for _, p := range []string{
		`{"metadata":{"annotations":{"taudaemon.io/verb":"1 resume q1"}}}`, `{"spec":{"onStop":"Flatten"}}`,
		`{"spec":{"onStop":"Keep"}}`,
		`{"metadata":{"labels":{"a":"b"}}}`,
		`{"spec":{"logLevel":"debug"}}`, `{"spec":{"ledger":{"retention":"48h"}}}`,
	} {
		patch(t, "rolled", p)
		waitReady(t, "rolled")
	}
	eventually(t, "rolled", 30*time.Second, "more ticks", pastTick(t, lastReport(t, agent(t, "rolled")).Tick+3))
	if p := pod(t, "rolled"); p == nil || p.UID != first.UID || p.DeletionTimestamp != nil {
		t.Fatalf("expected the pod %s untouched, found %+v", first.UID, p)
	}
	// The acknowledgement reached the daemon without a new pod: the ledger has a record of it.
	acknowledged := false
	for _, rec := range records(t, "rolled") {
		acknowledged = acknowledged || rec.Kind == ledger.KindCommand && body[core.Command](t, rec).Incidents == "q1"
	}
	if !acknowledged {
		t.Fatal("no command record of the acknowledgement")
	}

	old := epoch(agent(t, "rolled"))
	patch(t, "rolled", `{"spec":{"economics":{"minProfit":"1"}}}`)
	eventually(t, "rolled", 60*time.Second, "the next epoch", func(td v1alpha1.TauDaemon) bool {
		return epoch(td) == old+1 && isReady(td)
	})
	second := pod(t, "rolled")
	if second.UID == first.UID {
		t.Fatal("the pod was not replaced")
	}
	eventually(t, "rolled", 30*time.Second, "more ticks", pastTick(t, lastReport(t, agent(t, "rolled")).Tick+3))
	if p := pod(t, "rolled"); p == nil || p.UID != second.UID || p.Status.ContainerStatuses[0].RestartCount != 0 {
		t.Fatalf("expected one replacement, found %+v", p)
	}
	if td := agent(t, "rolled"); epoch(td) != old+1 {
		t.Fatalf("expected epoch %d, found %d", old+1, epoch(td))
	}
	replayed(t, "rolled") // over two configurations
}

func TestDeletionRemovesAllButTheVolume(t *testing.T) {
	t.Parallel()
	create(t, "deleted")
	eventually(t, "deleted", 30*time.Second, "ticks", pastTick(t, 3))
	begun := time.Now()
	kubectl(t, "-n", namespace, "delete", "taudaemon", "deleted", "--timeout=60s")
	t.Logf("a Paper agent is gone after %.1f s (target 15 s)", time.Since(begun).Seconds())
	left := func() string {
		var ours []string
		for _, n := range strings.Fields(kubectl(t, "-n", namespace, "get", childKinds, "-o", "name")) {
			if strings.Contains(n, "/deleted-taud") {
				ours = append(ours, n)
			}
		}
		return strings.Join(ours, " ")
	}
	until(t, 90*time.Second, "the children to go",
		func() bool { return pod(t, "deleted") == nil && left() == "" }, left)
	if !get(t, &corev1.PersistentVolumeClaim{}, "deleted-taud") {
		t.Fatal("the volume is gone too")
	}
	verified(t, "deleted", 0)
}
