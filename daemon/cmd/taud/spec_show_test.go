package main

import (
	"strings"
	"testing"
)

func TestCheckListsRulesAndShowPrintsTheirTau(t *testing.T) {
	const sample = "../../../config/samples/18-freqtrade-protections/agent.yaml"
	_, out, stderr := command(t, "check", "--config", sample)
	for _, want := range []string{
		"rule            cooldown: blocks buys for 10m after sold\n",
		"  proven        never sold, bought\n",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("expected %q, found %s%s", want, out, stderr)
		}
	}
	_, spec, _ := command(t, "spec", "show", "cooldown", "--config", sample)
	if code, out, _ := command(t, "spec", "check", write(t, "rule.tau", spec)); code != 0 ||
		!strings.Contains(out, "ofire") {
		t.Errorf("expected a valid spec with ofire, found %s", out)
	}
	if code, _, stderr := command(t, "spec", "show", "nap", "--config", sample); code != 2 ||
		!strings.Contains(stderr, "low-profit") {
		t.Errorf("expected exit 2 and the names, found %d: %s", code, stderr)
	}
}
