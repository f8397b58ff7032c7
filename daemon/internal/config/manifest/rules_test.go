package manifest_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// withRisk writes a manifest with that text as spec.risk, and returns its path.
func withRisk(t *testing.T, risk string) string {
	t.Helper()
	const head = "apiVersion: taudaemon.io/v1alpha1\nkind: TauDaemon\nmetadata: {name: a}\nspec:\n" +
		"  economics: {tradeQuantity: '1'}\n  risk:"
	path := filepath.Join(t.TempDir(), "agent.yaml")
	if err := os.WriteFile(path, []byte(head+strings.ReplaceAll("\n"+risk, "\n", "\n    ")), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestRulesOfTheDocsAreProven(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/trading/rules.md")
	if err != nil {
		t.Fatal(err)
	}
	var risks []string
	for _, example := range regexp.MustCompile("(?s)```yaml\n(rules:.*?)```").FindAllStringSubmatch(string(page), -1) {
		risks = append(risks, example[1])
	}
	if len(risks) == 0 {
		t.Fatal("expected examples of rules, found none")
	}
	_, facts, _ := strings.Cut(string(page), "| fact | meaning |")
	facts, _, _ = strings.Cut(facts, "\n\n")
	tauRowsAndMeanings := regexp.MustCompile(`(?m)^.*only in Tau.*$|\|[^|\n]*\|$`)
	facts = tauRowsAndMeanings.ReplaceAllString(facts, "")
	for _, fact := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(facts, -1) {
		risks = append(risks, `rules: [{name: a, for: 1h, when: "bought or (lost and `+fact[1]+`)"}]`)
	}
	paths := []string{"../../../../config/samples/18-freqtrade-protections/agent.yaml"}
	for _, risk := range risks {
		paths = append(paths, withRisk(t, risk))
	}
	for _, path := range paths {
		if _, err := manifest.Load(path, config.Machine{}); err != nil {
			t.Error(err)
		}
	}
}

func TestOnlyBadRulesAreLeftOutForADaemon(t *testing.T) {
	for risk, want := range map[string]string{
		"rules: [{name: a, when: lots, for: 1h}]":       "agent.yaml:7: spec.risk.rules[0].when: the rule \"a\" has",
		"rules: [{name: a, when: holding, then: Sell}]": "spec.risk.rules[0].then",
		"rules: [{name: a, once: lost}]":                "spec.risk.rules[0].once",
		"rules: [{name: a, tau: x, for: 1h}]":           "for needs when",
	} {
		c, err := manifest.LoadToRun(withRisk(t, risk), config.Machine{})
		if err != nil || c.BadRules == nil || !strings.Contains(c.BadRules.Error(), want) {
			t.Errorf("%s: expected BadRules with %q, found %v and %+v", risk, want, err, c)
		}
	}
	if _, err := manifest.LoadToRun(withRisk(t, "stopLossBps: 0\nrules: [{name: a}]"), config.Machine{}); err == nil {
		t.Error("expected an error for the stop, found none")
	}
}

func TestRuleIsJudgedByTheAgentsOwnSettings(t *testing.T) {
	const rule = `rules: [{name: a, when: "between('13:25', '13:35') and spread > 5%"}]`
	for _, c := range []struct {
		interval, tolerance string
		valid               bool
	}{{"1m", "501", true}, {"1h", "501", false}, {"1m", "50", false}} {
		path := withRisk(t, rule)
		text, err := os.ReadFile(path)
		if err == nil {
			settings := "\n  tick: {interval: " + c.interval + "}\n  oracle: {toleranceBps: " + c.tolerance + "}\n"
			err = os.WriteFile(path, append(text, settings...), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		_, err = manifest.Load(path, config.Machine{})
		if c.valid != (err == nil) || err != nil && !strings.Contains(err.Error(), "it never fires") {
			t.Errorf("%+v: found %v", c, err)
		}
	}
}

func TestForgottenSpecsDirStillLetsADaemonGuard(t *testing.T) {
	path := filepath.Join(t.TempDir(), "agent.yaml")
	text := configtest.Manifest(`economics: {tradeQuantity: "1"}`, "engine: {specs: {configMapRef: {name: mine}}}")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := manifest.LoadToRun(path, config.Machine{})
	if err != nil || c.BadRules == nil || !strings.Contains(c.BadRules.Error(), "set --specs-dir") {
		t.Errorf("expected BadRules to name the flag, found %v and %+v", err, c)
	}
}

// A kept manifest is read in the same way. Version 0.4.0 accepted the field prove.
func TestUnknownFieldOfARuleStillLetsAPortfolioRunReduceOnly(t *testing.T) {
	path := filepath.Join(t.TempDir(), "agent.yaml")
	text := strings.Replace(twoMarkets, "300", "300, rules: [{name: a, when: lost, for: 1h, prove: [x]}]", 1)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	a, err := manifest.ReadPortfolio(path, config.Machine{})
	if err == nil {
		a, err = a.Select("eth")
	}
	if err != nil {
		t.Fatal(err)
	}
	configs, err := a.ConfigsToRun()
	if err != nil {
		t.Fatal(err)
	}
	if bad := configs[0].BadRules; bad == nil || !strings.Contains(bad.Error(), "rules[0].prove: unknown field") {
		t.Errorf("expected BadRules to name the field, found %v", bad)
	}
}

func TestUnknownFieldOfARuleStillLetsAPodGuard(t *testing.T) {
	path := withRisk(t, "rules: [{name: a, when: lost, for: 1h}]")
	c, err := manifest.Load(path, config.Machine{})
	if err != nil {
		t.Fatal(err)
	}
	withDefaults, err := json.Marshal(c.Resource)
	text := strings.Replace(string(withDefaults), `"when":`, `"prove":["x"],"when":`, 1)
	if err := errors.Join(err, os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	if c, err := manifest.LoadToRun(path, config.Machine{Admitted: true}); err != nil || c.BadRules == nil {
		t.Errorf("expected BadRules, found %v and %+v", err, c)
	}
}

func TestExampleThatYAMLDropsIsRefused(t *testing.T) {
	const (
		head    = "rules:\n- name: a\n  for: 1h\n"
		example = "# example: lost -> blocked"
		block   = "  when: |\n    lost\n    " + example + "\n"
	)
	for rule, line := range map[string]int{
		"  when: lost " + example:                        10,
		"  when: lost # why #Example : lost => Blocked.": 10,
		"  when: 'lost' # example: lost blocked\r\n":     10,
		"  " + example + "\n  when: lost":                10,
		"  when: lost\n    " + example:                   11,
		"  when: | " + example + "\n    lost":            10,
		block + "  " + example:                           13,
		block:                                            0,
		strings.ReplaceAll(block, "\n", "\r\n"):          0,
		"  when: 'lost " + example + "'":                 0,
		"  when: lost # example: after a loss":           0,
		"  when: lost\n# example: 100 -> 1 %":            0,
		"  when: lost # Example: buys are blocked.":      0,
		"  when: lost # example: lost, 9m blocked":       10,
		"  when: lost\n# when: |\n#   " + example:        0,
	} {
		c, err := manifest.LoadToRun(withRisk(t, head+rule), config.Machine{})
		if err != nil {
			t.Fatalf("%q: expected that a daemon can guard, found %v", rule, err)
		}
		want := fmt.Sprintf("agent.yaml:%d: spec.risk.rules: this example would never run", line)
		found := fmt.Sprint(c.BadRules)
		if line == 0 && c.BadRules != nil || line > 0 && !strings.Contains(found, want) {
			t.Errorf("%q: expected an error in line %d, found %s", rule, line, found)
		}
	}
}

func TestSettingOfARuleSetsItsExamplesAside(t *testing.T) {
	f, err := manifest.Read(withRisk(t, `rules:
- name: a
  for: 1h
  then: Exit
  when: |
    gain < -4% # example: bought gain -5% -> sells, 59m -> blocked, 1m -> allowed
    or lost # why
- {name: b, for: 1h, when: "lost # example: lost, 2h -> blocked"}`), config.Machine{})
	if err != nil {
		t.Fatal(err)
	}
	// The example of b is wrong, so b is refused whenever its example runs.
	b := manifest.Setting{Key: "spec.risk.rules[b].for", Value: "1m"}
	for _, c := range []struct {
		settings []manifest.Setting
		refused  string
	}{
		{[]manifest.Setting{b, {Key: "risk.rules[0].for", Value: "2h"}}, ""},
		{[]manifest.Setting{b, {Key: "risk.rules[a].then", Value: "null"}}, ""},
		{[]manifest.Setting{{Key: "risk.rules[a].for", Value: "2h"}}, `the rule "b" has`},
		{[]manifest.Setting{{Key: "risk.rules[1].when", Value: "won # example: -> blocked"}, b}, `the rule "b" has`},
	} {
		_, err := f.Config(c.settings...)
		if (err == nil) != (c.refused == "") || !strings.Contains(fmt.Sprint(err), c.refused) {
			t.Errorf("%v: expected a refusal with %q, or none if that is empty, found %v", c.settings, c.refused, err)
		}
	}
}

// A host validates with the CRD and then compiles, so the CRD must refuse no pause that compiles.
func TestCRDAdmitsEveryPauseThatCompiles(t *testing.T) {
	for _, pause := range []string{
		"1ms", "1.5d", "30m1h", "0h05m", "0.00001d", "31622400000ms", "366d",
		"10 ticks", "10", "0s", "1w", "1 h", ".5h", "-1h", "1H", "367d",
	} {
		_, _, compileErr := (&rules.Source{When: "lost", For: pause}).Translate()
		_, err := manifest.Load(withRisk(t, "rules: [{name: a, when: lost, for: '"+pause+"'}]"), config.Machine{})
		if compileErr == nil && err != nil && strings.Contains(err.Error(), "rules[0].for") {
			t.Errorf("%s: expected it to be admitted, found %v", pause, err)
		}
		if compileErr != nil && !strings.Contains(fmt.Sprint(err), "rules[0].for") {
			t.Errorf("%s: expected a refusal, found %v", pause, err)
		}
	}
}
