package loop_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var soakFlag = flag.Int("soak", 0, "run TestBinaryStaysWithinItsPod for this many `ticks`")

// children returns the resident memory of each child of the test in MiB, by its PID.
func children() map[string]int {
	all := map[string]int{}
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		text, _ := os.ReadFile(file) // It may have ended.
		const parent = 3             // see proc_pid_stat(5)
		const resident = 23
		if fields := strings.Fields(string(text)); len(fields) > resident && fields[parent] == fmt.Sprint(os.Getpid()) {
			var pages int
			_, _ = fmt.Sscan(fields[resident], &pages)
			all[fields[0]] = pages * os.Getpagesize() >> 20
		}
	}
	return all
}

// growingAgent holds a position with engine type Tau, which sells at any failure of the binary.
func growingAgent(t *testing.T, kernelOnly bool, bytesPerTick int) *agenttest.Agent {
	r := agenttest.New(t, withStrategy, "risk: {maxPositionTicks: 1000000}")
	r.Strategy = &alwaysLong{}
	r.Edit = func(c *config.Config) { c.Ledger.SnapshotTicks = 1000 }
	withDouble(r, config.Engine{Type: config.EngineTau, KernelOnly: kernelOnly}, time.Minute,
		"TAU_DOUBLE_GROW", fmt.Sprint(bytesPerTick))
	r.Start()
	r.Until("a position", 10, r.Holding)
	return r
}

func wantOnlyTheBuy(r *agenttest.Agent) {
	r.T.Helper()
	if got := r.Anomalies(0); len(got) > 0 || len(r.Outcomes()) != 1 {
		r.T.Errorf("want one buy and no anomaly, got %d outcomes and %v", len(r.Outcomes()), got)
	}
	r.Crash()
	r.CheckReplay()
}

func TestGrownProcessIsReplacedWithoutMissingATick(t *testing.T) {
	r := growingAgent(t, true, 1<<20)
	seen := map[string]bool{}
	tickUntil(r, "the third process alone", func() bool {
		if got := absence(r); got != "" {
			t.Fatalf("want every verdict from the binary, got %q", got)
		}
		now := children()
		if len(now) > 1 { // The successor must start before the process has grown twice as much.
			time.Sleep(200 * time.Millisecond)
		}
		for pid, mib := range now {
			if mib >= 24 { // The one that prints the version stays smaller.
				seen[pid] = true
			}
		}
		return len(seen) >= 3 && len(now) == 1
	})
	wantOnlyTheBuy(r)
}

func TestGrownProcessWithoutASuccessorRunsUntilItHasGrownTwiceAsMuchLong(t *testing.T) {
	tier.Long(t)
	r := growingAgent(t, true, 256<<10)
	t.Setenv("TAU_DOUBLE_FAULT", string(double.Crash))
	tickUntil(r, "an unhealthy agent", func() bool {
		if len(children()) > 1 { // The successor must fail before the process has grown twice as much.
			time.Sleep(200 * time.Millisecond)
		}
		return !r.Report(v1alpha1.PhaseRunning).Healthy
	})
	if got := absence(r); got != "" {
		t.Errorf("want that warning while the binary still runs, got %q", got)
	}
	tickUntil(r, "a restart", func() bool { return absence(r) != "" })
	if got := r.State().Tick; got < 160 {
		t.Errorf("want about 200 ticks of 256 KiB before it, got %d", got)
	}
	wantOnlyTheBuy(r)
}

func TestSuccessorThatDisagreesBeginsAQuarantineLong(t *testing.T) {
	tier.Long(t)
	r := growingAgent(t, true, 1<<20)
	t.Setenv("TAU_DOUBLE_FAULT", string(double.WrongOutput))
	t.Setenv("TAU_DOUBLE_START", "500ms") // so that it has ticks to catch up on
	tickUntil(r, "a quarantine", func() bool { return r.State().Quarantine.Active })
	if got := r.State().Quarantine.Reason; got != core.EngineDisagreement {
		t.Errorf("want EngineDisagreement, got %s", got)
	}
}

func TestBinaryThatDelaysEveryTickIsUnhealthyAndSellsNothing(t *testing.T) {
	r := longAgent(t)
	r.Edit = func(c *config.Config) { c.Tick.Interval = time.Millisecond }
	r.Wait = func() { r.Clock.Advance(time.Millisecond) }
	withDouble(r, config.Engine{Type: config.EngineTau, KernelOnly: true}, time.Minute, "TAU_DOUBLE_STEP", "2ms")
	r.Start()
	r.Tick(7)
	if !r.Report(v1alpha1.PhaseRunning).Healthy {
		t.Error("want a healthy agent after seven slow ticks, got an unhealthy one")
	}
	r.Tick(1)
	if r.Report(v1alpha1.PhaseRunning).Healthy {
		t.Error("want an unhealthy agent after eight slow ticks, got a healthy one")
	}
	wantOnlyTheBuy(r)
}

func TestStatusBlocksBuysOnlyUntilTheBinaryIsReady(t *testing.T) {
	r := longAgent(t)
	withStartingDouble(r, config.Engine{Type: config.EngineBoth, KernelOnly: true}, time.Minute,
		"TAU_DOUBLE_FAULT", string(double.Crash))
	r.Start()
	r.Tick(1)
	blocked := func() string { return new(r.Report(v1alpha1.PhaseRunning)).Blocked().Code }
	if got := blocked(); got != "EngineStarting" {
		t.Errorf("want the block EngineStarting, got %q", got)
	}
	t.Setenv("TAU_DOUBLE_FAULT", "")
	await(r, "its end, without a tick", func() bool { return blocked() == "" })
	r.Tick(1)
	if !r.Holding() {
		t.Error("want a buy at the next tick, got none")
	}
}

// Each of the nine processes grows as the real binary's profit witness does.
func TestBinaryStaysWithinItsPod(t *testing.T) {
	if *soakFlag == 0 {
		t.Skip("it takes minutes: run it with -soak 200000")
	}
	// The pod's limit is 1,440 MiB for the processes. The real ones start with 920, and a successor with 240.
	const roomMiB = 1440 - 920 - 240
	r := growingAgent(t, false, 7<<10)
	total := func() (mib int) {
		for _, own := range children() {
			mib += own
		}
		return mib
	}
	r.Tick(16)
	first := total()
	peak := first
	for tick := range *soakFlag {
		r.Tick(1)
		if r.Loop.Specs.Away() {
			t.Fatalf("tick %d: want a verdict from the binary, got %v", tick, r.Loop.Specs.Failure())
		}
		if tick%100 == 0 {
			peak = max(peak, total())
		}
		if peak-first > roomMiB {
			t.Fatalf("tick %d: want at most %d MiB of growth, got %d", tick, roomMiB, peak-first)
		}
	}
	t.Logf("the processes had %d MiB at first, and at most %d", first, peak)
	wantOnlyTheBuy(r)
}
