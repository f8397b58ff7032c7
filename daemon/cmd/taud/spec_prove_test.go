package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// smallLimits keep the exploration short.
const smallLimits = "quarantine: {clearTicks: 1}\nrisk: {cooldownTicks: 0, maxPositionTicks: 1}"

// specsFolder writes the bundled specs to a new folder.
func specsFolder(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range append([]string{specs.KernelV35, specs.KernelLongHold}, specs.Supporting...) {
		text, err := specs.FS.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func proveIn(t *testing.T, dir string, more ...string) (code int, stdout, stderr string) {
	t.Helper()
	file := write(t, "agent.yaml", configtest.Manifest(fastSpec, smallLimits))
	return runCLI(t, append([]string{"spec", "prove", dir, "--config", file}, more...)...)
}

func TestSpecProvePrintsStatesTransitionsTimeAndAVerdictADisciplineLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	code, stdout, stderr := proveIn(t, specsFolder(t))
	for _, want := range []string{
		"kernel    v35_integrated.tau sha256:", "fail hold 2, clear 1, cooldown 0, position 1 ticks", " states, ",
		" transitions in ",
		"reached   a buy, a sale by timeout, an exit between ticks, an exchange stop, a burn, " +
			"an Auto quarantine, a Manual quarantine, a quarantine by drawdown\n",
		// With one tick, the time is always up as well.
		"never     a sale at the target, a sale by a failure, a sale by a stop\n",
		"proven    freshness ", "proven    profit ", "proven    failure echo ", "proven    nonce ",
		"proven    timeout ", "proven    health aggregation ",
		"proven    exclusivity ",
		"proven    monotonic has_burned ", "proven    no position is trapped ", "proven    quarantine ends ",
		"proven    witnesses agree ", "proven    monitors see ", "vacuous   stops ", "proven    can buy again ",
		"proven    exclusive\n", "proven    echo_exit\nproven    all\n",
		"The proof leaves out the loss and trade limits, ",
	} {
		if !strings.Contains(stdout, want) {
			t.Errorf("expected %q, found\n%s", want, stdout)
		}
	}
	if code != 0 || stderr != "" {
		t.Errorf("expected exit 0, found exit %d, %q", code, stderr)
	}
}

func TestSpecProvePrintsTheShortestTraceToABreachLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	dir := specsFolder(t)
	text, err := specs.FS.ReadFile(specs.KernelV35)
	if err != nil {
		t.Fatal(err)
	}
	const guarded = "& ivolume[t] & ifailure_echo[t]')"
	if !strings.Contains(string(text), guarded) {
		t.Fatal("the kernel has changed")
	}
	mine := write(t, "mine.tau", strings.Replace(string(text), guarded, "& ifailure_echo[t]')", 1))
	code, stdout, stderr := proveIn(t, dir, "--kernel", mine)
	for _, want := range []string{
		"REFUTED   freshness ",
		"stopped   at the first counterexample",
		"the kernel's state is on while prices are stale\n             1  the first boot\n",
		"a buy of 2 is submitted\n", "  tick 2: no source responds", ": the kernel holds, ",
		"these invariants of 04_invariant_monitor_pack.tau fail: fresh_exec, ",
		"mine.tau:62: at step 6, ostate is 1, and in the bundled spec it is 0\n",
	} {
		if !strings.Contains(stdout, want) {
			t.Errorf("expected %q, found\n%s", want, stdout)
		}
	}
	if code != 1 || !strings.HasPrefix(stderr, "refuted: freshness") {
		t.Errorf("expected exit 1, found exit %d, %q", code, stderr)
	}

	code, stdout, _ = proveIn(t, dir, "--kernel", mine, "--json")
	var p struct {
		States, Transitions uint64
		Seconds             float64
		Verdicts            []struct {
			Discipline string
			Proven     bool
			Trace      *struct{ Steps []struct{ Move, Text string } }
		}
	}
	if err := json.Unmarshal([]byte(stdout), &p); err != nil {
		t.Fatalf("expected JSON: %v\n%s", err, stdout)
	}
	if code != 1 || p.States == 0 || p.Transitions <= p.States || p.Seconds <= 0 || len(p.Verdicts) != 14 {
		t.Errorf("expected exit 1, a time, states and 14 verdicts, found exit %d, %+v", code, p)
	}
	v := p.Verdicts[0]
	if v.Discipline != "freshness" || v.Proven || len(v.Trace.Steps) < 3 || v.Trace.Steps[1].Move != "tick" {
		t.Errorf("expected freshness to be refuted with a trace, found %+v", v)
	}
}

func TestSpecProveFailsForAKernelThatCannotTradeLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	dir := specsFolder(t)
	text, err := specs.FS.ReadFile(specs.KernelV35)
	if err != nil {
		t.Fatal(err)
	}
	const entry = "ostate[t-1]' & iprice[t]' &"
	if !strings.Contains(string(text), entry) {
		t.Fatalf("expected %q in the kernel, found none", entry)
	}
	idle := write(t, "idle.tau", strings.Replace(string(text), entry, entry+" iprice[t] &", 1))
	code, stdout, stderr := proveIn(t, dir, "--kernel", idle)
	for _, want := range []string{
		"reached   an Auto quarantine, a Manual quarantine, a quarantine by drawdown\n",
		"never     a buy, a sale at the target, a sale by timeout, a sale by a failure, a sale by a stop, " +
			"an exit between ticks, an exchange stop, a burn\n",
		"vacuous   nonce ", "vacuous   no position is trapped ", "proven    quarantine ends ",
	} {
		if !strings.Contains(stdout, want) {
			t.Errorf("expected %q, found\n%s", want, stdout)
		}
	}
	if code != 1 || !strings.HasPrefix(stderr, "vacuous: no buy is submitted") {
		t.Errorf("expected exit 1 and the word vacuous, found exit %d, %q", code, stderr)
	}
}

func TestSpecProveTakesTheLimitsOfAConfigurationLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	file := write(t, "agent.yaml",
		configtest.Manifest(fastSpec, "quarantine: {clearTicks: 1, failHoldTicks: 3, release: Manual}",
			"risk: {cooldownTicks: 0, maxPositionTicks: 1}"))
	code, stdout, stderr := runCLI(t, "spec", "prove", specsFolder(t), "--config", file)
	if want := "fail hold 3, clear 1, cooldown 0, position 1 ticks; release manual\n"; code != 0 ||
		!strings.Contains(stdout, want) {
		t.Errorf("expected exit 0 and %q, found exit %d, %s %s", want, code, stdout, stderr)
	}
}

func TestSpecProveSaysWhenItCouldNotTell(t *testing.T) {
	dir := specsFolder(t)
	bad := write(t, "bad.tau", "i1 : sbf := in console.\no1 : sbf := out console.\nalways (o1[t] = i1[t]).\n")
	witness := write(t, specs.FreshnessWitness, strings.ReplaceAll(specs.Bundled()[specs.FreshnessWitness], ">=", "="))
	brief := write(t, "brief.yaml", configtest.Manifest(fastSpec, "quarantine: {failHoldTicks: 1}"))
	signal := write(t, "signal.yaml", configtest.Manifest(fastSpec, "risk: {maxPositionTicks: 1020}"))
	for _, c := range []struct {
		name string
		args []string
		want string
	}{
		{"a folder without specs", []string{t.TempDir()}, "expected kernel.tau or a supporting spec"},
		{"an edited 02, alone in its folder", []string{filepath.Dir(witness)},
			"not checked: 02_freshness_witness.tau is edited"},
		{"the kernel that taud run would take", []string{filepath.Dir(write(t, "kernel.tau", "mine"))},
			"kernel.tau:1:"},
		{"a kernel that is not there", []string{dir, "--kernel", bad + ".gone"}, "bad.tau.gone: no such file"},
		{"a kernel that is none", []string{dir, "--kernel", bad}, "does not have the streams that the daemon needs"},
		{"a limit out of its range", []string{dir, "--config", brief}, "spec.quarantine.failHoldTicks"},
		{"a limit that 05 cannot count to",
			[]string{dir, "--kernel", filepath.Join(dir, specs.KernelLongHold), "--config", signal},
			"maxPositionTicks: expected at most 1019"},
		{"a configuration that is not there", []string{dir, "--config", bad + ".gone"}, "bad.tau.gone"},
		{"no folder", nil, "usage: taud spec prove SPECS_DIR"},
	} {
		t.Run(c.name, func(t *testing.T) {
			code, _, stderr := runCLI(t, append([]string{"spec", "prove"}, c.args...)...)
			if code != 2 || !strings.Contains(stderr, c.want) {
				t.Fatalf("expected exit 2 and %q, found exit %d, %q", c.want, code, stderr)
			}
		})
	}
}

// TestKernelThatHoldsForLongerThan05CanCountIsRefused: 05 would report a stall, and the position
// would be sold too early.
func TestKernelThatHoldsForLongerThan05CanCountIsRefused(t *testing.T) {
	for ticks, want := range map[string]string{"1019": "", "1020": "risk.maxPositionTicks: expected at most 1019"} {
		dir := folder(t, "risk: {maxPositionTicks: "+ticks+"}")
		text, err := specs.FS.ReadFile(specs.KernelLongHold)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "kernel.tau"), text, 0o600); err != nil {
			t.Fatal(err)
		}
		code, _, stderr := runCLI(t, "check", "--config", filepath.Join(dir, "agent.yaml"), "--specs-dir", dir)
		if refused := want != ""; refused != (code == 2) || refused && !strings.Contains(stderr, want) {
			t.Errorf("%s ticks: expected %q, found exit %d, %s", ticks, want, code, stderr)
		}
	}
}

func TestSpecProveHasNothingToProveForRuleFiles(t *testing.T) {
	dir := filepath.Dir(write(t, "mine.tau", twoLosses()))
	code, _, stderr := runCLI(t, "spec", "prove", dir)
	if code != 0 || !strings.Contains(stderr, "needs no proof") || strings.Count(stderr, "\n") != 1 {
		t.Errorf("expected exit 0 and only the note, found exit %d, %q", code, stderr)
	}
	put(t, dir, "kernal.tau", specs.Bundled()["v35_integrated.tau"]+"# edited\n")
	if code, _, stderr := runCLI(t, "spec", "prove", dir); code != 2 {
		t.Errorf("expected exit 2 for a misnamed kernel, found exit %d, %q", code, stderr)
	}
}
