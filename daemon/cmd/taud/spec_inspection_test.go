package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/trace"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// holdsWhileStale is an edit of the kernel that matters only if the prices go stale during a position.
var holdsWhileStale = []string{"\n                   & ivolume[t] & ifailure_echo[t]')", ")"}

// editedKernel returns a folder whose kernel.tau is V35 with these replacements.
func editedKernel(t *testing.T, edits ...string) (dir string) {
	t.Helper()
	v35 := specs.Bundled()["v35_integrated.tau"]
	edited := strings.NewReplacer(edits...).Replace(v35)
	if edited == v35 && len(edits) > 0 {
		t.Fatalf("expected the kernel to have %q", edits[0])
	}
	dir = t.TempDir()
	put(t, dir, "kernel.tau", edited)
	return dir
}

// pricedUnless returns a constant price that is missing at some ticks.
func pricedUnless(missing func(tick uint64) bool) func(uint64) string {
	return func(tick uint64) string {
		if missing(tick) {
			return ""
		}
		return "100"
	}
}

func TestWhyShowsTheGuardsAndTheStreamsOfATick(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Tick(13) // past a snapshot
	a.Until("a position", 20, a.Holding)
	a.Tick(1)
	tick := fmt.Sprint(a.State().Tick)
	a.Tick(10)
	a.Stop()
	_, out, stderr := runCLI(t, "why", "--ledger", a.Dir, "--tick", tick, "--specs")
	golden.Compare(t, "testdata/why-specs.txt", out+stderr)

	var answer struct {
		Why   string
		Trace trace.Tick
	}
	_, encoded, _ := runCLI(t, "why", "--ledger", a.Dir, "--tick", tick, "--specs", "--json")
	a.Must(json.Unmarshal([]byte(encoded), &answer))
	if got := answer.Why + "\n\n" + strings.Join(answer.Trace.Lines(), "\n") + "\n"; got != out {
		t.Errorf("expected the JSON to have the same as the text, found %s", encoded)
	}
}

func TestQuarantineNamesTheInvariantThatAKernelBreaks(t *testing.T) {
	const timer = "(iprice[t] & oholding[t-1])' & (otimer_b1[t-1] & otimer_b0[t-1])'"
	for want, c := range map[string]struct {
		edits []string
		// staleFrom is the first tick without prices, or 0. The agent buys at tick 3.
		staleFrom uint64
	}{
		"exclusive":    {edits: []string{"(osell_signal[t] = ", "(osell_signal[t] = obuy_signal[t] | "}},
		"burn_profit":  {edits: []string{"= oprofit[t])", "= oprofit[t] | obuy_signal[t])"}},
		"nonce_ok":     {edits: []string{"= obuy_signal[t] | ostate[t-1] & ononce", "= ostate[t-1] & ononce"}},
		"timeout_exit": {edits: []string{timer, "(iprice[t] & oholding[t-1])'"}},

		"fresh_exec, fresh_exit, echo_exit": {holdsWhileStale, 4},
	} {
		a := agenttest.New(t)
		set, err := specfiles.Find(&config.Paths{SpecsRoot: editedKernel(t, c.edits...)}, false).Read()
		a.Must(err)
		a.Specs = &set
		a.Price = pricedUnless(func(tick uint64) bool { return c.staleFrom != 0 && tick >= c.staleFrom })
		a.Start()
		a.Until("a quarantine", 10, func() bool { return a.State().Quarantine.Manual })
		a.Restart()
		a.Tick(1)
		r := a.Report(v1alpha1.PhaseRunning)
		a.Stop()
		if q := r.Quarantine; q.Invariant != want || q.Spec != specs.InvariantPack {
			t.Errorf("expected the invariant %s of spec 04, found %+v", want, q)
		}
		_, why, _ := runCLI(t, "why", "--ledger", a.Dir)
		rows := status.Rows(&status.Agent{
			Quarantine: r.Quarantine.Status(), Command: func(string, ...string) string { return "" },
		}, time.Now())
		for screen, text := range map[string]any{"why": why, "the status": rows, "a notification": r.Blocks} {
			if !strings.Contains(fmt.Sprint(text), want+" of "+specs.InvariantPack) {
				t.Errorf("expected %s to name %s, found %v", screen, want, text)
			}
		}
	}
}

func TestReplayFindsTheFirstTickThatAnEditChanges(t *testing.T) {
	a := agenttest.New(t, "risk: {cooldownTicks: 300}")
	a.LedgerOptions = ledger.Options{SegmentBytes: 1 << 20}
	a.Edit = func(c *config.Config) { c.Ledger.SnapshotTicks = 1000 }
	a.Start()
	ticks := tier.Size(t, 1600, 10_000)
	a.Tick(ticks - 500)
	a.Restart()
	a.Until("no position", 20, a.Flat)
	a.Until("a position", 400, a.Holding)
	stale := a.State().Tick + 1
	a.Price = pricedUnless(func(tick uint64) bool { return tick == stale })
	a.Tick(ticks - int(a.State().Tick))
	a.Stop()
	backup := filepath.Join(t.TempDir(), "backup")
	_, err := ledger.Backup(a.Dir, backup, nil)
	a.Must(err)

	// An output that nothing reads changes the kernel's state, and no decision.
	remembers := []string{
		"\nalways\n", "\nolast : sbf := out file(\"last.out\").\nalways (olast[t] = olast[t-1]') &&\n",
	}
	same := fmt.Sprintf("The edited specs decide as recorded at all %d ticks that were compared.\n", ticks)
	first := fmt.Sprintf("The edited specs first decide differently at tick %d, at ", stale)
	for _, c := range []struct{ name, ledger, specs, want string }{
		{"no edit", a.Dir, editedKernel(t), same},
		{"an edit without an effect", a.Dir, editedKernel(t, remembers...), same},
		{"an edit", a.Dir, editedKernel(t, holdsWhileStale...), first},
		{"its streams", backup, editedKernel(t, holdsWhileStale...),
			"kernel.tau\n  out  state is 1, and was 0\n  out  sell_signal is 0, and was 1\n"},
		{"what follows", backup, editedKernel(t, holdsWhileStale...), "run taud backtest --data " + backup},
		{"a folder without specs", a.Dir, t.TempDir(), "expected kernel.tau or a supporting spec"},
	} {
		_, out, stderr := runCLI(t, "replay", c.ledger, "--specs-dir", c.specs)
		if !strings.Contains(out+stderr, c.want) {
			t.Errorf("%s: expected %q, found %s%s", c.name, c.want, out, stderr)
		}
	}
}

func TestReplayFindsTheFirstTickThatAnEditChangesLong(t *testing.T) {
	tier.Long(t)
	TestReplayFindsTheFirstTickThatAnEditChanges(t)
}

func TestEveryCommandFindsTheKernelOfACopiedFolder(t *testing.T) {
	manifest := filepath.Join(folder(t), "agent.yaml")
	recorded := agenttest.New(t)
	recorded.Start()
	recorded.Tick(1)
	recorded.Stop()
	for _, name := range []string{"kernel.tau", "kernel/v35_integrated.tau", "v35_integrated.tau"} {
		dir := t.TempDir()
		put(t, dir, name, "always garbage(")
		put(t, dir, "mine.tau", "always")
		for _, args := range [][]string{
			{"spec", "prove", dir, "--config", manifest},
			{"check", "--config", manifest, "--specs-dir", dir},
			{"run", "--config", manifest, "--specs-dir", dir},
			{"replay", recorded.Dir, "--specs-dir", dir},
			{"backtest", "--config", manifest, "--specs-dir", dir, "--data", "sp500-daily"},
		} {
			code, _, stderr := runCLI(t, args...)
			if code == 0 || !strings.Contains(stderr, filepath.Base(name)+":2:1: expected") {
				t.Errorf("%s with %s: expected that kernel to be refused, found %d: %s", args[0], name, code, stderr)
			}
		}
	}
}

func TestProveAndReplayFindTheKernelThatRunWouldRead(t *testing.T) {
	recorded := agenttest.New(t)
	recorded.Start()
	recorded.Tick(1)
	recorded.Stop()
	dir := t.TempDir()
	put(t, dir, "mine.tau", "always garbage(")
	put(t, dir, "a.toml", "economics.trade_qty = 1\npaths.kernel_spec = 'mine.tau'")
	edited := editedKernel(t)
	refused := func(flags ...string) {
		t.Helper()
		for _, args := range [][]string{{"spec", "prove", edited}, {"replay", recorded.Dir, "--specs-dir", edited}} {
			if _, _, stderr := runCLI(t, append(args, flags...)...); !strings.Contains(stderr, "mine.tau:2:1") {
				t.Errorf("%s %v: expected mine.tau to be refused, found %s", args[0], flags, stderr)
			}
		}
	}
	refused("--config", filepath.Join(dir, "a.toml"))
	t.Setenv("TAUD_KERNEL", filepath.Join(dir, "mine.tau"))
	refused()
}

func TestEditOfTheBurnSignalMattersOnlyToAnAgentThatBurns(t *testing.T) {
	neverBurns := editedKernel(t, "= oprofit[t])", "= 0)")
	for share, want := range map[int]string{0: "decide as recorded", 1000: "The order is the same, but"} {
		a := agenttest.New(t, fmt.Sprintf("economics: {burnShareBps: %d}", share))
		a.Price = agenttest.Wave
		a.Start()
		a.Tick(100)
		a.Stop()
		if _, out, stderr := runCLI(t, "replay", a.Dir, "--specs-dir", neverBurns); !strings.Contains(out, want) {
			t.Errorf("a share of %d: expected %q, found %s%s", share, want, out, stderr)
		}
	}
}

func TestCheckSaysWhereEachSpecComesFromAndWhichFileIsUnused(t *testing.T) {
	manifest := filepath.Join(folder(t), "agent.yaml")
	if _, out, _ := runCLI(t, "check", "--config", manifest); !strings.Contains(out, "the standard Tau specs") {
		t.Errorf("expected the bundled specs, found %s", out)
	}
	dir := editedKernel(t, holdsWhileStale...)
	put(t, dir, specs.EntryAdapter, specs.Bundled()[specs.EntryAdapter])
	put(t, dir, specs.KernelLongHold, strings.TrimSuffix(specs.Bundled()["v35_long_hold.tau"], "\n"))
	put(t, dir, "..data/kernel.tau", "a mounted ConfigMap has this")
	put(t, dir, specs.KernelV35, "edited, but kernel.tau comes first")
	put(t, dir, "7_entry.tau", "misnamed")
	put(t, dir, "specs/"+specs.KernelLongHold, "too deep, and for another agent")
	_, out, stderr := runCLI(t, "check", "--config", manifest, "--specs-dir", dir)
	for _, want := range []string{
		"06      bundled\n", "07      " + filepath.Join(dir, specs.EntryAdapter), "kernel  " + dir + "/kernel.tau\n",
		"/7_entry.tau is not used", "/kernel/v35_integrated.tau is not used: put each spec",
		"/specs/kernel/v35_long_hold.tau is not used: an agent with a strategy runs",
	} {
		if !strings.Contains(out+stderr, want) {
			t.Errorf("expected %q, found %s%s", want, out, stderr)
		}
	}
	if n := strings.Count(stderr, "is not used"); n != 3 {
		t.Errorf("expected three warnings, found %s", stderr)
	}
}
