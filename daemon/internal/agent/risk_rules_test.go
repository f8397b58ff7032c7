package agent

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestPositionKeepsItsRulesIfTheNewOnesAreInvalid(t *testing.T) {
	t.Parallel()
	h := newHolder(t, `risk: {rules: [{name: winner, when: "gain > 90%", then: Exit}]}`)
	text, err := os.ReadFile(filepath.Join(h.dir, "agent.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	before, _ := loader(h.dir)()
	put(t, h.dir, "agent.yaml", strings.Replace(string(text), "90%", "80%", 1))
	after, _ := loader(h.dir)()
	if after.Digest != before.Digest || after.Params.OwnerRules[0].Spec == before.Params.OwnerRules[0].Spec {
		t.Error("expected another rule and the same digest")
	}
	h.change = func(c *config.Config) {
		c.Params.OwnerRules = nil
		c.BadRules = &agentspec.Error{Message: "a typo"}
	}
	if held, decision, err := h.run(2, func() {}); !held || err != nil {
		t.Fatalf("expected the position to be kept, found %q and %v", decision, err)
	}
	if boots := countRecords(h.dir, `90%`); boots < 2 {
		t.Errorf("expected the earlier rule in both boot records, found it in %d", boots)
	}
	if h.report.Problem(string(fault.EditHeld)) == nil {
		t.Errorf("expected the problem EditHeld, found %v", h.report.Problems)
	}
	h.expectOnlyAnExit("a typo")
}

// readRulesFrom gives the holder's later runs the rules that taud run would find in dir.
func (h *holder) readRulesFrom(dir string) {
	put(h.t, h.dir, "plain.yaml", configtest.Manifest(`economics: {tradeQuantity: "1"}`))
	h.change = func(c *config.Config) {
		loaded, err := manifest.LoadToRun(filepath.Join(h.dir, "plain.yaml"), config.Machine{SpecsDir: dir})
		if err != nil {
			h.t.Fatal(err)
		}
		c.Paths.SpecsRoot = dir
		c.Params.OwnerRules = loaded.Params.OwnerRules
		c.BadRules = loaded.BadRules
	}
}

const afterABuy = "i1 : sbf := in file(\"count(bought, 1h) >= 1\").\n" +
	"ofire : sbf := out file(\"fire\").\nalways ofire[t] = i1[t]."

func TestRuleFileEditsSellNothing(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		file, text, fault string
		// firing is the number of ticks at which the rule fires, of one before the edit and one after it.
		firing int
	}{
		"removed":          {"README", "", "", 1},
		"broken":           {"mine.tau", "ofire (", "mine.tau:", 2},
		"without a folder": {"", "", "the rule files can't be read", 2},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHolder(t)
			holds := func() {
				t.Helper()
				if held, decision, err := h.run(1, func() {}); !held || err != nil {
					t.Fatalf("expected the position to be kept, found %q and %v", decision, err)
				}
			}
			put(t, filepath.Join(h.dir, "before"), "mine.tau", afterABuy)
			h.readRulesFrom(filepath.Join(h.dir, "before"))
			holds()
			if c.file != "" {
				put(t, filepath.Join(h.dir, "after"), c.file, c.text)
			}
			h.readRulesFrom(filepath.Join(h.dir, "after"))
			holds()
			if got := countRecords(h.dir, `"name":"mine.tau","since"`); got != c.firing {
				t.Errorf("expected the rule to fire at %d ticks, found %d", c.firing, got)
			}
			if c.fault != "" {
				h.expectOnlyAnExit(c.fault)
			}
		})
	}
}

func TestForgottenSpecsDirBlocksBuysUntilAFolderIsNamed(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	own := t.TempDir()
	put(t, own, "mine.tau", afterABuy)
	for _, dir := range []string{own, ""} {
		h.readRulesFrom(dir)
		if held, decision, err := h.run(1, func() {}); !held || err != nil {
			t.Fatalf("expected the position to be kept, found %q and %v", decision, err)
		}
	}
	if got := countRecords(h.dir, `"name":"mine.tau","since"`); got != 2 {
		t.Errorf("expected the rule to fire at 2 ticks, found %d", got)
	}
	h.expectOnlyAnExit("restart with --specs-dir, because the agent last ran with your own files (mine.tau)")
	for _, dir := range []string{t.TempDir(), ""} {
		h.readRulesFrom(dir)
		if _, _, err := h.run(1, func() {}); err != nil {
			t.Errorf("with the folder %q: expected a start, found %v", dir, err)
		}
	}
}

func TestDamagedRuleFileBlocksBuysUntilItIsDeleted(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	own := t.TempDir()
	for _, text := range []string{afterABuy, "ibought : sbf := in fi"} {
		put(t, own, "mine.tau", text)
		h.readRulesFrom(own)
		if held, decision, err := h.run(1, func() {}); !held || err != nil {
			t.Fatalf("expected the position to be kept, found %q and %v", decision, err)
		}
	}
	h.expectOnlyAnExit("mine.tau: expected the rule that the agent last ran with, found no rule")
	h.readRulesFrom(t.TempDir())
	if _, _, err := h.run(1, func() {}); err != nil {
		t.Errorf("without the file: expected a start, found %v", err)
	}
}

func TestSpecsDirIsRequiredOnlyForRuleFilesOnAHost(t *testing.T) {
	for _, c := range []struct {
		platform platform
		rule     string
		required bool
	}{
		{onHost{}, "mine.tau", true},
		{onHost{}, "inline", false},
		{inPod{}, "mine.tau", false},
	} {
		last := &core.Boot{Params: core.Params{OwnerRules: []rules.Rule{{Name: c.rule}}}}
		d := &daemon{platform: c.platform, Setup: &Setup{noSpecsDir: true}, replayed: &replayedLedger{lastBoot: last}}
		if err := d.checkSpecsDirGiven(); (err != nil) != c.required {
			t.Errorf("%T with the rule %s: expected an error: %t, found %v", c.platform, c.rule, c.required, err)
		}
	}
}

func TestReportNamesRuleFilesWithTheirHashes(t *testing.T) {
	active := settings{config: &config.Config{}}
	active.config.Params.OwnerRules = []rules.Rule{{Name: "inline", Spec: "x"}, {Name: "a.tau", Spec: "abc"}}
	want := []v1alpha1.RuleFile{
		{Name: "a.tau", SHA256: "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"},
	}
	if got := active.describeSpecs(); *got.RuleFileCount != 1 || !slices.Equal(got.RuleFiles, want) {
		t.Errorf("expected %v, found %d: %v", want, *got.RuleFileCount, got.RuleFiles)
	}
}

// The ledger has rules that an earlier version accepted, because it ran no examples.
func TestRefusedExampleSellsNothingAndLeavesExitRulesOn(t *testing.T) {
	t.Parallel()
	const exit = "i1 : sbf := in file(\"gain > 5%\").\nofire : sbf := out file(\"fire\").\nalways ofire[t] = i1[t]."
	for comment, want := range map[string]string{
		"# example: a gain of 6 %\n":           "line 1: expected an example",
		"# example: bought gain 4% -> sells\n": `fails at step 1, "bought gain 4% -> sells": the rule holds`,
	} {
		t.Run(want, func(t *testing.T) {
			h := newFlatHolder(t)
			stored, _, err := (&rules.Source{Name: "winner", Tau: comment + exit, Exit: true}).Translate()
			if err != nil {
				t.Fatal(err)
			}
			expectHeld := func(ticks int, want bool) {
				t.Helper()
				if held, decision, err := h.run(ticks, func() {}); held != want || err != nil {
					t.Fatalf("expected a position: %t, found %t, %q and %v", want, held, decision, err)
				}
			}
			h.change = func(c *config.Config) { c.Params.OwnerRules = []rules.Rule{stored} }
			expectHeld(8, true)

			put(t, h.dir, "rules.yaml", configtest.Manifest(`economics: {tradeQuantity: "1"}`,
				fmt.Sprintf("risk: {rules: [{name: winner, then: Exit, tau: %q}]}", stored.Spec)))
			loaded, err := manifest.LoadToRun(filepath.Join(h.dir, "rules.yaml"), config.Machine{})
			if err != nil {
				t.Fatal(err)
			}
			h.change = func(c *config.Config) { c.BadRules = loaded.BadRules }
			expectHeld(1, true)
			expectHeld(1, true)
			if p := h.report.Problem(string(fault.EditHeld)); p == nil || !strings.Contains(p.Detail, want) {
				t.Errorf("expected the problem EditHeld with %q, found %v", want, h.report.Problems)
			}
			const bought = `"side":"buy","result":"filled"`
			before := countRecords(h.dir, bought)
			h.setPrice("2200")
			expectHeld(12, false)
			if countRecords(h.dir, `"name":"winner","exit":true,"since"`) == 0 {
				t.Error("expected the rule to sell, found another exit")
			}
			if buys := countRecords(h.dir, bought) - before; buys != 0 {
				t.Errorf("expected no further buy, found %d", buys)
			}
		})
	}
}
