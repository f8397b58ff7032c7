package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckJudgesAnAgentByThePolicyInItsFile(t *testing.T) {
	const dir = "../../../config/samples/17-risk-policy/"
	policy, secrets := readText(t, dir+"3-policy.yaml"), t.TempDir()
	put(t, secrets+"/kraken-eth", "api-key", "key")
	put(t, secrets+"/kraken-eth", "private-key", "c2VjcmV0")
	for _, c := range []struct {
		agent, policy string
		code          int
		want          string
	}{
		{"2-one-account-eth.yaml", policy, 0, "risk policy     valid, and not violated"},
		{"1-capital.yaml", "", 0, "max daily loss  58"},
		{"5-higher-limit.yaml", policy, 2, "both.yaml:12: spec.risk.maxDailyLossBps: expected at most 200 by RiskPolicy default, found 900"},
		{"5-another-name.yaml", policy, 2, "metadata.name: expected a name with an allocation"},
		{"5-another-market.yaml", policy, 2, "spec.market: expected ETH/USD"},
		{"1-capital.yaml", strings.Replace(policy, "5000", "3999", 1), 2, "both.yaml:21: spec.allocations: must not sum to more than the budget"},
		{"1-capital.yaml", policy + "---\n" + policy, 2, "expected at most one YAML document of kind RiskPolicy"},
	} {
		work := t.TempDir()
		put(t, work, "both.yaml", readText(t, dir+c.agent)+"---\n"+c.policy)
		code, out, stderr := command(t, "check", "--config", filepath.Join(work, "both.yaml"), "--secrets-dir", secrets)
		if code != c.code || !strings.Contains(out+stderr, c.want) {
			t.Errorf("%s: expected exit %d and %q, found exit %d: %s%s", c.agent, c.code, c.want, code, out, stderr)
		}
	}
}
