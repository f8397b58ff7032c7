package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// twoLosses returns configtest.TwoLosses with these replacements.
func twoLosses(edits ...string) string {
	return strings.NewReplacer(edits...).Replace(configtest.TwoLosses)
}

// These are examples for twoLosses.
const (
	oneLossPasses = "# example: lost -> allowed\n"
	oneLossFails  = "# example: lost -> blocked\n"
)

func inlineRule(text string) string {
	return fmt.Sprintf("risk: {rules: [{name: inline, tau: %q}]}", text)
}

// inUTF16 returns an ASCII text in big-endian UTF-16. The newline that put appends completes it.
func inUTF16(text string) string {
	return "\xfe\xff\x00" + strings.Join(strings.Split(text, ""), "\x00") + "\x00"
}

func TestCheckAcceptsOrExplainsEachRuleFile(t *testing.T) {
	manifest := filepath.Join(folder(t), "agent.yaml")
	for _, c := range []struct {
		file, text string
		code       int
		want       string
	}{
		{"09_two_losses.tau", twoLosses(), 0, "09_two_losses.tau: blocks buys while"},
		{"a.tau", twoLosses(), 0, "rules always run in the embedded engine"},
		{"a.tau", twoLosses("fire", "fier"), 2, "--specs-dir: a.tau: expected the output ofire"},
		{"a.tau", "ofire (", 2, "--specs-dir: a.tau:"},
		{"a.tau", "# cut short", 2, "--specs-dir: a.tau:"},
		{"a.tau", "# \xe9\n" + twoLosses(), 2, "expected text in UTF-8"},
		{"a.tau", twoLosses("& olast[t-1]", "& olast[t-2]"), 2, "[t-2] does not mean 2 ticks ago"},
		{"a.tau", twoLosses("ostart[t] | ipause[t]", "ostart[t] & ipause[t]'"), 2, "[t-1] is not the previous trade"},
		{"a.tau", twoLosses("| ipause[t]", "| ipause[t] | ofire[t-1]"), 2, "can't wait until you release it"},
		{"a.tau", oneLossPasses + twoLosses(), 0, "  examples      1 of 1 pass"},
		{"a.tau", oneLossFails + twoLosses(), 2, `a.tau: the example in line 1 fails at step 1, "lost -> blocked"`},
		{"a.tau", twoLosses("(ostart,", "(quarantined,"), 0, "to wait after its end, use in_quarantine"},
		{"a.tau/b", "", 2, "a.tau, found a folder"},
		{"a.tau", "another spec # without ofire", 0, "a.tau is not used"},
		{"deeper/a.tau", twoLosses(), 0, "a.tau is not used"},
		{"a.tau.txt", twoLosses(), 0, "is not used: its name must end in .tau"},
		{"a.TAU", twoLosses(), 0, "is not used: its name must end in .tau"},
		{"a", twoLosses(), 0, "is not used: its name must end in .tau"},
		{"a.tau.bak", twoLosses(), 0, "is valid"},
		{"notes.txt", "about ofire", 0, "is valid"},
		{"a.tau", inUTF16(twoLosses()), 0, "a.tau: blocks buys while"},
		{"a.tau.txt", inUTF16(twoLosses()), 0, "is not used: its name must end in .tau"},
		{"a.tau", inUTF16(twoLosses())[2:], 2, "--specs-dir: a.tau:"},
		{"a.tau", strings.Repeat("#", 2<<20), 2, "a.tau is too large: expected at most 1 MiB, found 2 MiB"},
		{".#a.tau", "ofire (", 0, "is valid"},
	} {
		dir := t.TempDir()
		put(t, dir, c.file, c.text)
		code, out, stderr := runCLI(t, "check", "--config", manifest, "--specs-dir", dir)
		sameWarning := strings.Contains(stderr, "not used") == strings.Contains(c.want, "not used")
		if code != c.code || !strings.Contains(out+stderr, c.want) || !sameWarning {
			t.Errorf("expected exit code %d and %q, found %d and %s%s", c.code, c.want, code, out, stderr)
		}
	}
}

func TestMisplacedRuleFileIsNamedAmongManyUnusedSpecs(t *testing.T) {
	dir := t.TempDir()
	put(t, dir, "agent.yaml", configtest.Manifest(configtest.Simulated))
	for _, name := range strings.Fields("a b c d") {
		put(t, dir, "specs/"+name+".tau", "an older kernel")
	}
	put(t, dir, "specs/rules/mine.tau", twoLosses())
	_, _, warnings := runCLI(t,
		"check", "--config", filepath.Join(dir, "agent.yaml"), "--specs-dir", filepath.Join(dir, "specs"))
	for _, want := range []string{"rules/mine.tau is not used: put a rule file directly into", "4 .tau files in"} {
		if !strings.Contains(warnings, want) {
			t.Errorf("want %q, got %s", want, warnings)
		}
	}
}

func TestSpecCheckRefusesMistakesInARuleFile(t *testing.T) {
	for text, want := range map[string]string{
		twoLosses(): "a.tau: valid",
		twoLosses("& olast[t-1]", "& olast[t-8]"): "[t-8] does not mean 8 ticks ago",
		oneLossPasses + twoLosses():               "examples: 1 of 1 pass",
		oneLossFails + twoLosses():                "fails at step 1",
		twoLosses("(ostart,", "(quarantined,"):    "use in_quarantine",
		twoLosses(`"won"`, `"wonn"`):              "did you mean won?",
		twoLosses("(ostart,", "(fresh,"):          "block buys forever",
	} {
		dir := t.TempDir()
		put(t, dir, "a.tau", text)
		if _, out, stderr := runCLI(t, "spec", "check", filepath.Join(dir, "a.tau")); !strings.Contains(out, want) {
			t.Errorf("expected %q, found %s%s", want, out, stderr)
		}
	}
}

func TestSpecProveFailsForAnInvalidRuleFile(t *testing.T) {
	manifest := filepath.Join(folder(t), "agent.yaml")
	for _, c := range []struct {
		file, text string
		code       int
		want       string
	}{
		{"a.tau", oneLossPasses + twoLosses(), 0, "a.tau is a valid rule, which needs no proof; examples that pass: 1"},
		{"a.tau", twoLosses("(ostart,", "(quarantined,"), 0, "use in_quarantine"},
		{"a.tau", oneLossFails + twoLosses(), 1, "a.tau: the example in line 1 fails at step 1"},
		{"a.tau", "ofire (", 1, "a.tau:1:"},
		{"a.tau", "", 1, "a.tau:"},
		{"a.tau", twoLosses("| ipause[t]", "| ipause[t] | ofire[t-1]"), 1, "block buys forever"},
		{"my rule.tau", twoLosses(), 1, "name must have"},
	} {
		dir := t.TempDir()
		put(t, dir, c.file, c.text)
		for _, flags := range [][]string{nil, {"--json"}, {"--config", manifest}} {
			code, _, stderr := runCLI(t, append([]string{"spec", "prove", dir}, flags...)...)
			if code != c.code || !strings.Contains(stderr, c.want) {
				t.Errorf("with %q: expected exit code %d and %q, found %d and %s", flags, c.code, c.want, code, stderr)
			}
		}
	}
}

func TestCheckWarnsOfALookbackInAManifestsRule(t *testing.T) {
	for back, want := range map[string]bool{"& olast[t-1]": false, "& olast[t-2]": true} {
		dir := folder(t, inlineRule(twoLosses("& olast[t-1]", back)))
		code, _, stderr := runCLI(t, "check", "--config", filepath.Join(dir, "agent.yaml"))
		if code != 0 || strings.Contains(stderr, "within(") != want {
			t.Errorf("%s: expected a warning: %t, found exit code %d and %s", back, want, code, stderr)
		}
	}
}

// losingLedger returns the ledger of an agent that loses its fees in every trade.
func losingLedger(t *testing.T, more ...string) string {
	t.Helper()
	a := agenttest.New(t, more...)
	a.Price = func(uint64) string { return "100" }
	a.Start()
	a.Tick(60)
	a.Stop()
	return a.Dir
}

func TestReplayTriesRuleFilesOnALedgerWithoutThem(t *testing.T) {
	recorded := losingLedger(t)
	const seldom = "i1 : sbf := in file(\"between('03:07', '03:09', 'Asia/Tokyo')\").\n" +
		"ofire : sbf := out file(\"fire\").\nalways ofire[t] = i1[t]."
	for text, want := range map[string]string{
		twoLosses():               "rule mine.tau",
		twoLosses("24h", "1ms"):   "decide as recorded at all 60 ticks",
		seldom:                    "decide as recorded at all 60 ticks",
		twoLosses("fire", "fier"): "expected the output ofire",
	} {
		dir := t.TempDir()
		put(t, dir, "mine.tau", text)
		if _, out, stderr := runCLI(t, "replay", recorded, "--specs-dir", dir); !strings.Contains(out+stderr, want) {
			t.Errorf("expected %q, found %s%s", want, out, stderr)
		}
	}
}

func TestLedgerReplaysWithARuleWhoseExampleIsRefused(t *testing.T) {
	text := "# example: two bad trades\n" + oneLossFails + twoLosses()
	stored, _, err := (&rules.Source{Name: "mine.tau", Tau: text + "\n"}).Translate()
	if err != nil {
		t.Fatal(err)
	}
	a := agenttest.New(t)
	a.Edit = func(c *config.Config) { c.Params.OwnerRules = []rules.Rule{stored} }
	a.Start()
	a.Tick(60)
	a.Stop()
	dir := t.TempDir()
	put(t, dir, stored.Name, text)
	for want, args := range map[string][]string{
		"exactly as recorded":                {"replay", a.Dir},
		"decide as recorded at all 60 ticks": {"replay", a.Dir, "--specs-dir", dir},
	} {
		if code, out, stderr := runCLI(t, args...); code != 0 || !strings.Contains(out, want) {
			t.Errorf("expected %q, found exit code %d and %s%s", want, code, out, stderr)
		}
	}
}

func TestReplayTriesARuleOnThePriceOnALedgerWithoutOne(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Tick(1)
	a.Price = agenttest.At("97")
	a.Tick(10)
	a.Stop()
	dir := t.TempDir()
	put(t, dir, "fell.tau", "i1 : sbf := in file(\"fall(price, 1h) >= 3%\").\n"+
		"ofire : sbf := out file(\"fire\").\nalways ofire[t] = i1[t].")
	if _, out, stderr := runCLI(t, "replay", a.Dir, "--specs-dir", dir); !strings.Contains(out, "rule fell.tau") {
		t.Errorf("expected the rule to block a buy, found %s%s", out, stderr)
	}
}

func TestReplaySaysThatItDidNotTryAManifestsRules(t *testing.T) {
	recorded := losingLedger(t, inlineRule(twoLosses()))
	for rule, want := range map[string]string{
		inlineRule(twoLosses()):             "every decision came out exactly as recorded",
		inlineRule(twoLosses("24h", "48h")): "were not tried",
		"risk: {}":                          "were not tried",
	} {
		manifest := filepath.Join(folder(t, rule), "agent.yaml")
		if _, out, stderr := runCLI(t, "replay", recorded, "--config", manifest); !strings.Contains(out, want) {
			t.Errorf("expected %q, found %s%s", want, out, stderr)
		}
	}
}

func TestWhyShowsEachStepOfARule(t *testing.T) {
	a := agenttest.New(t, inlineRule(twoLosses()))
	a.Price = func(uint64) string { return "100" }
	a.Start()
	a.Until("the rule to fire", 60, func() bool { return a.State().Tick > 0 && len(a.LastTick().Facts.Rules) > 0 })
	a.Stop()
	const want = `rule inline, at an event (sold, lost, timed_out)
  in   "lost"=1 "won"=0 "within(ostart, 24h)"=0
  out  olast=1 ostart=1 ofire=1
rule inline
  in   "lost"=0 "won"=0 "within(ostart, 24h)"=1
  out  olast=1 ostart=0 ofire=1
`
	if _, out, stderr := runCLI(t, "why", "--ledger", a.Dir, "--specs"); !strings.Contains(out, want) {
		t.Errorf("expected %s, found %s%s", want, out, stderr)
	}
}

func TestBacktestRefusesAMissingSpecsFolder(t *testing.T) {
	dir := folder(t)
	code, _, stderr := runCLI(t, "backtest", "--config", filepath.Join(dir, "agent.yaml"), "--data", "sp500-daily",
		"--specs-dir", filepath.Join(dir, "misspelled"))
	if code != 2 || !strings.Contains(stderr, "expected a folder") {
		t.Errorf("expected the folder to be refused, found exit code %d and %s", code, stderr)
	}
}

func TestEditedOrRemovedRuleFileIsReported(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	config := filepath.Join(dir, "agent.yaml")
	segment := filepath.Join(ledgerOf(t, dir), strings.Repeat("0", 20)+".log")
	own := t.TempDir()
	put(t, own, "a.tau", twoLosses())
	end := running(t, config, segment, "--specs-dir", own)
	for pause, want := range map[string]bool{"24h": false, "48h": true} {
		put(t, own, "a.tau", twoLosses("24h", pause))
		if _, out, _ := runCLI(t, "status", "--config", config); strings.Contains(out, "file has changed") != want {
			t.Errorf("with a pause of %s: expected a reminder: %t, found %s", pause, want, out)
		}
	}
	exited(t, taud(t, "halt", "--config", config))
	end()

	exited(t, taud(t, "resume", "--config", config))
	end = running(t, config, segment, "--specs-dir", t.TempDir())
	exited(t, taud(t, "halt", "--config", config))
	if _, log := end(); !strings.Contains(log, "the rule a.tau no longer applies") {
		t.Errorf("expected a warning about the rule, found %s", log)
	}
}
