package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/specs"
)

// withInvariant returns a folder whose spec 04 has an invariant that each sale breaks, and these
// factors at the start of oall.
func withInvariant(t *testing.T, factors string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	put(t, dir, specs.InvariantPack, strings.NewReplacer(
		"\nalways\n", "\nomine : sbf := out file(\"mine.out\").\nalways (omine[t] = isell[t]') &&\n",
		"(oall[t] = ", "(oall[t] = "+factors,
	).Replace(specs.Bundled()[specs.InvariantPack]))
	return dir
}

// tradedLedger returns the ledger of an agent that has bought and sold with the bundled specs.
func tradedLedger(t *testing.T) (dir string) {
	t.Helper()
	a := agenttest.New(t)
	a.Start()
	a.Tick(10)
	a.Stop()
	return a.Dir
}

func TestAddedInvariantIsNamed(t *testing.T) {
	dir := withInvariant(t, "omine[t] & ")
	a := agenttest.New(t)
	set, err := specfiles.Find(&config.Paths{SpecsRoot: dir}, false).Read()
	a.Must(err)
	a.Specs = &set
	a.Start()
	a.Until("a quarantine", 10, func() bool { return a.State().Quarantine.Manual })
	a.Restart()
	a.Tick(1)
	r := a.Report(v1alpha1.PhaseRunning)
	a.Stop()
	if q := r.Quarantine.Status(); q.Invariant != "mine" {
		t.Errorf("expected the invariant mine, found %+v", q)
	}
	_, why, _ := runCLI(t, "why", "--ledger", a.Dir)
	_, replayed, _ := runCLI(t, "replay", tradedLedger(t), "--specs-dir", dir)
	for screen, text := range map[string]any{"why": why, "replay": replayed, "a notification": r.Blocks} {
		if !strings.Contains(fmt.Sprint(text), "rule mine of "+specs.InvariantPack) {
			t.Errorf("expected %s to name the invariant, found %v", screen, text)
		}
	}
}

func TestUnreadInvariantIsRefusedByEveryCommand(t *testing.T) {
	manifest := filepath.Join(folder(t), "agent.yaml")
	dir := withInvariant(t, "")
	for _, args := range [][]string{
		{"spec", "check", filepath.Join(dir, specs.InvariantPack)},
		{"spec", "prove", dir},
		{"check", "--config", manifest, "--specs-dir", dir},
		{"replay", tradedLedger(t), "--specs-dir", dir},
		{"backtest", "--config", manifest, "--specs-dir", dir, "--data", "sp500-daily"},
		{"run", "--config", manifest, "--specs-dir", dir},
	} {
		if code, out, stderr := runCLI(t, args...); code == 0 || !strings.Contains(out+stderr, "add omine to oall") {
			t.Fatalf("%v: expected a refusal, found %d: %s%s", args, code, out, stderr)
		}
	}
}

func TestCheckWarnsOfOutputsWithoutAnEffect(t *testing.T) {
	manifest := filepath.Join(folder(t, `risk: {rules: [{name: pause, tau: 'ia : sbf := in file("lost").
  ib : sbf := in file("within(oa, 1h)"). oa : sbf := out console. ob : sbf := out console.
  ofire : sbf := out console. always oa[t] = ia[t] & ia[t] && ob[t] = 0 && ofire[t] = ib[t].'}]}`), "agent.yaml")
	dir := editedKernel(t, "\nalways\n", "\nomine : sbf := out console.\nalways (omine[t] = 0) &&\n")
	put(t, dir, "README.md", "This file is no spec.")
	code, _, stderr := runCLI(t, "check", "--config", manifest, "--specs-dir", dir)
	for text, want := range map[string]int{
		"kernel.tau: the output omine": 1, "rule pause: the output ob": 1, "the output oa": 0, "README": 0,
	} {
		if code != 0 || strings.Count(stderr, text) != want {
			t.Errorf("expected %q %d times, found %d: %s", text, want, code, stderr)
		}
	}
}
