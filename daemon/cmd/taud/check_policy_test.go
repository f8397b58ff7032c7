package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckJudgesAnAgentByThePolicyInItsFile(t *testing.T) {
	const dir = "../../../config/samples/17-risk-policy/"
	policy := readText(t, dir+"3-policy.yaml")
	secrets := t.TempDir()
	put(t, secrets+"/kraken-eth", "api-key", "key")
	put(t, secrets+"/kraken-eth", "private-key", "c2VjcmV0")
	for _, c := range []struct {
		agent, policy string
		code          int
		want          string
	}{
		{"2-one-account-eth.yaml", policy, 0, "risk policy     valid, and not violated"},
		{"1-capital.yaml", "", 0, "loss limits     30 USD in any 24 hours, and 150 USD in total"},
		{"5-higher-limit.yaml", policy, 2,
			"both.yaml:12: spec.risk.maxLossPerDay: the RiskPolicy requires at most 90, but the agent has 400"},
		{"5-another-name.yaml", policy, 2, "metadata.name: the RiskPolicy requires a name with an allocation"},
		{"5-another-market.yaml", policy, 2, "spec.market: the RiskPolicy requires ETH/USD"},
		{"1-capital.yaml", strings.Replace(policy, "5000", "3999", 1), 2,
			"both.yaml:21: spec.allocations: must not sum to more than the budget"},
		{"1-capital.yaml", policy + "---\n" + policy, 2, "expected at most one YAML document of kind RiskPolicy"},
	} {
		work := t.TempDir()
		put(t, work, "both.yaml", readText(t, dir+c.agent)+"---\n"+c.policy)
		code, out, stderr := runCLI(t, "check", "--config", filepath.Join(work, "both.yaml"), "--secrets-dir", secrets)
		if code != c.code || !strings.Contains(out+stderr, c.want) {
			t.Errorf("%s: expected exit %d and %q, found exit %d: %s%s", c.agent, c.code, c.want, code, out, stderr)
		}
	}
}

func TestCheckJudgesALiveManifestWithoutItsSecrets(t *testing.T) {
	const samples = "../../../config/samples/"
	policy := readText(t, samples+"17-risk-policy/3-policy.yaml")
	for _, c := range []struct {
		agent, policy, flags string
		code                 int
		want                 string
	}{
		{"03-live-kraken/agent.yaml", "", "", 2, `secretRef: the Secret "kraken" is missing`},
		{"03-live-kraken/agent.yaml", "", "--manifest-only", 0, "largest buy"},
		{"04-live-uniswap/agent.yaml", "", "--manifest-only", 0, "largest buy"},
		{"17-risk-policy/5-higher-limit.yaml", policy, "--manifest-only", 2, "the RiskPolicy requires at most 90"},
		{"03-live-kraken/agent.yaml", "", "--manifest-only --venue", 2, "use only one of"},
	} {
		work := t.TempDir()
		put(t, work, "both.yaml", readText(t, samples+c.agent)+"---\n"+c.policy)
		args := append([]string{"check", "--config", filepath.Join(work, "both.yaml")}, strings.Fields(c.flags)...)
		code, out, stderr := runCLI(t, args...)
		if code != c.code || !strings.Contains(out+stderr, c.want) {
			t.Errorf("%s %s: expected exit %d and %q, found exit %d: %s%s",
				c.agent, c.flags, c.code, c.want, code, out, stderr)
		}
		if strings.Contains(out, "\ncredential ") {
			t.Errorf("%s %s: expected no claim about a credential that is absent, found %s", c.agent, c.flags, out)
		}
	}
}

func TestRunOfAFlatAgentOutsideItsPolicyPrintsTheViolationOnce(t *testing.T) {
	dir := t.TempDir()
	put(t, dir, "agent.yaml", `apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: eth}
spec:
  market: ETH/USD
  economics: {capital: "1000", tradeQuantity: "1"}
  risk: {maxLossPerDay: "30", maxTotalLoss: "150"}
---
apiVersion: taudaemon.io/v1alpha1
kind: RiskPolicy
metadata: {name: default}
spec:
  budget: "5000"
  allocations: [{name: eth, market: ETH/USD, capital: "500", maxLossPerDay: "30", maxTotalLoss: "150"}]
`)
	code, _, stderr := runCLI(t, "run", "--config", filepath.Join(dir, "agent.yaml"))
	if code != exitUnsaid || strings.Count(stderr, "the RiskPolicy requires at most 500") != 1 {
		t.Errorf("want the exit code 2 and the violation once, got %d and %s", code, stderr)
	}
}
