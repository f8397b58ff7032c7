package loop_test

import (
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
)

// killBinary kills the processes of the Tau binary between two ticks, and lets the engines react as
// Loop.Run does. It returns when they have noticed the death.
func killBinary(r *agenttest.Agent) {
	r.T.Helper()
	for pid := range children() {
		n, err := strconv.Atoi(pid)
		r.Must(err)
		r.Must(syscall.Kill(n, syscall.SIGKILL))
	}
	await(r, "the news of the death", func() bool {
		select {
		case <-r.Loop.Specs.Failed():
			r.Loop.Specs.Revive()
		default:
		}
		return !available(r) && r.Loop.Specs.Failure() != nil
	})
}

func engineProblem(r *agenttest.Agent) *v1alpha1.Problem {
	report := r.Report(v1alpha1.PhaseRunning)
	return report.Problem("EngineUnavailable")
}

// The second and the third process die before any tick has used them.
func TestBinaryThatDiesBetweenTicksIsRestartedWithItsState(t *testing.T) {
	r := longAgent(t)
	withDouble(r, config.Engine{Type: config.EngineTau, KernelOnly: true}, time.Minute, "TAU_DOUBLE_START", "300ms")
	r.Start()
	r.Until("a position", 10, r.Holding)
	for deaths := 1; deaths <= 3; deaths++ {
		killBinary(r)
		if p := engineProblem(r); p == nil || p.NeedsFix || !strings.Contains(p.Detail, "was killed") {
			t.Fatalf("death %d: want a problem that names the kill and needs no fix, got %+v", deaths, p)
		}
		await(r, "the binary's return", func() bool { return available(r) })
		if p := engineProblem(r); (p != nil) != (deaths == 3) {
			t.Fatalf("death %d: want a problem only for a binary that keeps dying, got %+v", deaths, p)
		}
	}
	r.Tick(12) // beyond a snapshot
	wantOnlyTheBuy(r)
}

func TestAgentIsPendingUntilItsBinaryHasWorked(t *testing.T) {
	r := longAgent(t)
	withStartingDouble(r, config.Engine{Type: config.EngineBoth, KernelOnly: true, StartDeadline: 2 * time.Second},
		time.Minute, "TAU_DOUBLE_FAULT", string(double.NeverStart))
	r.Start()
	r.Tick(1)
	state := func() v1alpha1.State { return new(r.Report(v1alpha1.PhaseRunning)).State() }
	if got := state(); got != v1alpha1.StatePending {
		t.Errorf("want Pending while the binary starts, got %s", got)
	}
	await(r, "a failed start", func() bool { return r.Loop.Specs.Failure() != nil })
	if p := engineProblem(r); p == nil || !p.NeedsFix || state() != v1alpha1.StatePending {
		t.Errorf("want Pending with a problem that needs a fix, got %s and %+v", state(), p)
	}
	t.Setenv("TAU_DOUBLE_FAULT", "")
	tickUntil(r, "a position", r.Holding)
	killBinary(r)
	if got := state(); got != v1alpha1.StateRunning {
		t.Errorf("want Running after a later crash, got %s", got)
	}
	r.Crash()
}

// No tick follows the first one, as with daily ticks.
func TestBinaryThatStartsButRunsNoTickNeverLooksReady(t *testing.T) {
	r := longAgent(t)
	withStartingDouble(r, config.Engine{Type: config.EngineBoth, KernelOnly: true}, time.Minute,
		"TAU_DOUBLE_FAULT", string(double.Die)+"@0", "TAU_DOUBLE_START", "300ms")
	r.Start()
	r.Tick(1)
	await(r, "a failed start", func() bool { return r.Loop.Specs.Failure() != nil })
	failures := 0
	await(r, "two more attempts", func() bool {
		if p := engineProblem(r); p == nil || !p.NeedsFix || available(r) {
			t.Fatalf("want a lasting problem that needs a fix, got %+v", p)
		}
		select {
		case <-r.Loop.Specs.Failed():
			failures++
		default:
		}
		return failures > 5 // An attempt signals at most twice.
	})
	t.Setenv("TAU_DOUBLE_FAULT", "")
	await(r, "the binary's start", func() bool { return available(r) })
	r.Tick(12) // beyond a snapshot
	wantOnlyTheBuy(r)
}
