package replay_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/tauprocess"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// doubleOptions returns options with the double as the Tau binary.
func doubleOptions(t *testing.T) replay.TauOptions {
	sandboxtest.Need(t)
	binary := filepath.Join(t.TempDir(), "tau")
	tier.Build(t, binary, "../../../test/faketau")
	return replay.TauOptions{
		Process:  tauprocess.Options{Binary: binary, StartDeadline: time.Minute, StepDeadline: time.Minute},
		Starting: func(string) {},
		Progress: func(_, _ uint64) {},
	}
}

// editedLedger has 60 ticks, two rules, and a restart after tick 30 that edits one of them.
func editedLedger(t *testing.T) string {
	const rules = "risk: {rules: [{name: losses, tau: %q}, {name: nap, when: sold, for: 2s}]}"
	a := agenttest.New(t, fmt.Sprintf(rules, configtest.TwoLosses))
	a.Start()
	a.Tick(30)
	a.Stop()
	a.Spec = strings.ReplaceAll(a.Spec, "24h", "5s")
	a.Start()
	a.Tick(30)
	a.Stop()
	return a.Dir
}

// prunedLedger has 60 ticks, and lacks some in its middle.
func prunedLedger(t *testing.T) string {
	a := agenttest.New(t)
	a.LedgerOptions.SegmentBytes = 20_000
	a.Start()
	a.Tick(60)
	a.Restart()
	head := a.Ledger.Head()
	_, err := a.Ledger.Prune(t.Context(), ledger.PruneOptions{
		BeforeMS: a.Clock.Now().UnixMilli(),
		Anchor:   ledger.Checkpoint{Origin: a.Ledger.Origin(), Size: head.Size, Root: head.Root},
	})
	a.Must(err)
	a.Stop()
	return a.Dir
}

// faultyEngine fails at its seventh step, or flips its first output if err is nil.
type faultyEngine struct {
	tau.Engine
	steps int
	err   error
}

func (e *faultyEngine) Step(ctx context.Context, in, out []uint64) error {
	e.steps++
	if e.steps == 7 && e.err != nil {
		return e.err
	}
	err := e.Engine.Step(ctx, in, out)
	if e.steps == 7 {
		out[0] ^= 1
	}
	return err
}

// faultyLedger has 10 ticks, in which a faultyEngine has run one spec.
func faultyLedger(t *testing.T, id contract.ID, failure error) string {
	a := agenttest.New(t)
	a.Engines = func(_ *config.Config, set [contract.Count]core.Spec, _ *core.State) (*engine.Set, error) {
		var all [contract.Count]tau.Engine
		for i, spec := range set {
			e, err := tau.NewEmbedded(spec.Name, []byte(spec.Text))
			a.Must(err)
			all[i] = e
		}
		all[id] = &faultyEngine{Engine: all[id], err: failure}
		return engine.New(all)
	}
	a.Start()
	a.Tick(10)
	a.Crash()
	return a.Dir
}

func TestInTauCallsOnlyACheckedRangeTheSame(t *testing.T) {
	o := doubleOptions(t)
	edited := editedLedger(t)
	pruned := prunedLedger(t)
	failed := faultyLedger(t, contract.Kernel, errors.New("hung"))
	for _, c := range []struct {
		name, dir, fault string
		from, to         uint64
		want, err        string
	}{
		{"restart and edit", edited, "", 0, 0, "same: 60+0 ticks, 12 starts, skipped []", ""},
		{"range", edited, "", 12, 14, "same: 3+0 ticks, 11 starts, skipped []", ""},
		{"empty range", edited, "", 5, 4, "unchecked: 0+0 ticks, 0 starts, skipped []", "is empty"},
		{"late start", edited, "", 61, 0, "unchecked: 0+0 ticks, 0 starts, skipped []", "no tick 61"},
		{"late end", edited, "", 1, 61, "unchecked: 0+0 ticks, 0 starts, skipped []", "no tick 61"},
		{"no ledger", t.TempDir(), "", 0, 0, "unchecked: 0+0 ticks, 0 starts, skipped []", "found none"},
		{"pruned", pruned, "", 20, 25, "unchecked: 0+0 ticks, 0 starts, skipped [{20 25 false}]", "replayed"},
		{"after pruning", pruned, "", 58, 0, "same: 3+0 ticks, 9 starts, skipped []", ""},
		{"other version", "../testdata/rules-19", "", 0, 0,
			"unchecked: 0+0 ticks, 0 starts, skipped [{1 20 true}]", "replayed"},
		{"one without verdict", failed, "", 0, 0, "same: 9+1 ticks, 9 starts, skipped []", ""},
		{"all without verdict", failed, "", 7, 7, "unchecked: 0+1 ticks, 0 starts, skipped []", "has a verdict"},
		{"crash", failed, "crash", 0, 0, "unchecked: 0+0 ticks, 1 starts, skipped []", "tick 1: 01_"},
		{"error", failed, "error@3", 0, 0, "unchecked: 2+0 ticks, 9 starts, skipped []", "tick 3: 01_"},
		{"garbage", failed, "garbage@3", 0, 0, "unchecked: 2+0 ticks, 9 starts, skipped []", "tick 3: 01_"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv("TAU_DOUBLE_FAULT", c.fault)
			starts := 0
			o.Starting = func(string) { starts++ }
			o.From = c.from
			o.To = c.to
			r, err := replay.InTau(t.Context(), c.dir, o)
			got := fmt.Sprintf("%s: %d+%d ticks, %d starts, skipped %v",
				r.Outcome, r.Ticks, r.NoVerdict, starts, r.Skipped)
			if got != c.want || (err == nil) != (c.err == "") || !strings.Contains(fmt.Sprint(err), c.err) {
				t.Errorf("want %s and the error %q, got %s and %v", c.want, c.err, got, err)
			}
		})
	}
}

func TestInTauNamesTheTickTheSpecAndTheStream(t *testing.T) {
	o := doubleOptions(t)
	for _, c := range []struct {
		dir, fault string
		tick       uint64
		want       engine.Mismatch
	}{
		{faultyLedger(t, contract.Kernel, nil), "", 7,
			engine.Mismatch{Spec: "v35_integrated.tau", Stream: "ostate", Recorded: new(uint64(1))}},
		{faultyLedger(t, contract.LivenessMonitor, nil), "", 7,
			engine.Mismatch{Spec: "05_liveness_monitor.tau", Stream: "ostalled", Recorded: new(uint64(1))}},
		{editedLedger(t), "wrong-output@0", 1, engine.Mismatch{Spec: "losses", Stream: "olast", Tau: 1}},
	} {
		t.Setenv("TAU_DOUBLE_FAULT", c.fault)
		r, err := replay.InTau(t.Context(), c.dir, o)
		want := &replay.TauDifference{Tick: c.tick, Streams: []engine.Mismatch{c.want}}
		diff := cmp.Diff(want, r.Difference, cmpopts.IgnoreFields(*want, "MS"))
		if diff != "" || err != nil || r.Outcome != replay.TauDifferent {
			t.Errorf("got the outcome %s, the error %v, and (-want +got)\n%s", r.Outcome, err, diff)
		}
	}
}

func TestInTauLeavesNoFolderWhenInterrupted(t *testing.T) {
	o := doubleOptions(t)
	dir := editedLedger(t)
	scratch := t.TempDir()
	t.Setenv("TMPDIR", scratch)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o.Progress = func(_, _ uint64) { cancel() }
	if r, err := replay.InTau(ctx, dir, o); r.Outcome != replay.TauUnchecked || !errors.Is(err, context.Canceled) {
		t.Errorf("want an interrupted check, got %s and %v", r.Outcome, err)
	}
	if left, err := os.ReadDir(scratch); len(left) > 0 || err != nil {
		t.Errorf("want no files, got %v and %v", left, err)
	}
}

func TestCheckerFollowsAResetButNotAWrongMemory(t *testing.T) {
	o := doubleOptions(t)
	checker, err := engine.NewChecker(o.Process, o.Starting)
	if err != nil {
		t.Fatal(err)
	}
	const latch = "ia : sbf := in console.\noa : sbf := out console.\nalways oa[t] = oa[t-1] | ia[t]."
	for _, c := range []struct {
		before, in, out, after uint64
		want                   []engine.Mismatch
	}{
		{1, 0, 1, 1, nil},
		{0, 0, 0, 0, nil},
		{0, 1, 1, 0, []engine.Mismatch{{Spec: "latch", Stream: "oa[t-1]", Tau: 1}}},
	} {
		got, err := checker.Check(t.Context(), &engine.Step{
			Name: "latch", Text: latch,
			Before: []uint64{c.before}, In: []uint64{c.in}, Out: []uint64{c.out}, After: []uint64{c.after},
		})
		if diff := cmp.Diff(c.want, got); diff != "" || err != nil {
			t.Errorf("%v: got the error %v, and (-want +got)\n%s", c, err, diff)
		}
	}
	if err := checker.Close(); err != nil {
		t.Error(err)
	}
}
