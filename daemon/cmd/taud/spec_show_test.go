package main

import (
	"strings"
	"testing"
)

func TestCheckListsRulesAndShowPrintsTheirTau(t *testing.T) {
	const sample = "../../../config/samples/18-freqtrade-protections/agent.yaml"
	_, out, stderr := runCLI(t, "check", "--config", sample)
	for _, want := range []string{
		"rule            cooldown: blocks buys for 10m after sold\n",
		"  note          above 512 trades in the window of fall(gain, 48h) >= 10%, it blocks buys and sells nothing\n",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("expected %q, found %s%s", want, out, stderr)
		}
	}
	_, spec, _ := runCLI(t, "spec", "show", "cooldown", "--config", sample)
	if code, out, _ := runCLI(t, "spec", "check", write(t, "rule.tau", spec)); code != 0 ||
		!strings.Contains(out, "ofire") || !strings.Contains(out, "om_if1") {
		t.Errorf("expected a valid spec with ofire and the mirrors, found %s", out)
	}
	if code, _, stderr := runCLI(t, "spec", "show", "nap", "--config", sample); code != 2 ||
		!strings.Contains(stderr, "low-profit") {
		t.Errorf("expected exit 2 and the names, found %d: %s", code, stderr)
	}
}

func TestCheckDescribesOrRefusesARule(t *testing.T) {
	for _, c := range []struct{ rule, want, not string }{
		{`when: "between('13:00', '13:10')"`, "r: blocks buys while between", "above 512"},
		{`when: "count(lost, 720h) >= 3"`, "above 512 trades in the window of count(lost, 720h) >= 3", "is never true"},
		{`when: sold, for: 10m, prove: ["anything"]`, "rules[0].prove: unknown field", "anything"},
		{`when: "between('13:25', '13:35')"`, "is never true at a tick", "blocks buys"},
	} {
		_, out, stderr := runCLI(t, "check", "--config", write(t, "agent.yaml", `
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: a}
spec:
  economics: {tradeQuantity: "1"}
  tick: {interval: 1h}
  risk: {rules: [{name: r, `+c.rule+`}]}`))
		if !strings.Contains(out+stderr, c.want) || strings.Contains(out, c.not) {
			t.Errorf("%s: expected %q and not %q, found %s%s", c.rule, c.want, c.not, out, stderr)
		}
	}
}
