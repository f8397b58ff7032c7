package manifest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
)

const twoMarkets = `apiVersion: v1
kind: List
items:
- &agent
  apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata: {name: btc}
  spec: &spec
    market: BTC/USD
    economics: {tradeQuantity: "1"}
    risk: {stopLossBps: 300}
- {<<: *agent, metadata: {name: eth}, spec: {<<: *spec, market: ETH/USD}}
`

func configsOf(t *testing.T, text string) ([]*config.Config, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "a.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	a, err := manifest.ReadPortfolio(path, config.Machine{})
	if err != nil {
		return nil, err
	}
	return a.Configs()
}

func TestListIsExpandedAsKubectlExpandsIt(t *testing.T) {
	text := twoMarkets +
		"- {<<: *agent, metadata: {name: sol}, spec: {<<: [{risk: {stopLossBps: 7}}, *spec], market: SOL/USD}}\n"
	expanded, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	want, _ := configsOf(t, string(expanded))
	got, err := configsOf(t, text)
	if err != nil || len(got) != 3 || len(want) != 3 {
		t.Fatalf("want three agents twice, got %d, %d and %v", len(got), len(want), err)
	}
	for i := range want {
		if got[i].Digest != want[i].Digest {
			t.Errorf("want %+v, got %+v", want[i].Resource, got[i].Resource)
		}
	}
}

func TestMistakeInAPortfolioIsReportedOnceWithItsLine(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"300", "-3", "11: spec.risk.stopLossBps: must be"},
		{"300", "0300", "11: spec.risk.stopLossBps: must not begin with 0"},
		{"name: eth", "name: btc", "12: metadata.name: must differ"},
		{"ETH/USD", "BTC/EUR", "12: spec.market: btc and eth both trade BTC"},
		{"ETH/USD", "ETH/EUR", "12: spec.market: must have the same quote currency"},
		{"ETH/USD", "ETH/USD, mode: Live", "12: spec.mode: must be the same"},
		{"ETH/USD", "ETH/USD, market: SOL/USD", "12: spec.market: duplicate key"},
		{"market: BTC/USD", "", "8: spec.market: is required"},
		{"<<: *agent, ", "", "12: items[1].kind: must name a resource"},
		{"<<: *agent, ", "<<: *agent, kind: TauDemon, ", "12: kind: must be TauDaemon"},
		{"<<: *spec, market: ETH/USD", "market: ETH/USD, <<: *spec", "12: invalid YAML: << must be the first"},
		{"<<: *spec", "<<: spec", "12: invalid YAML: << must name a mapping"},
		{"- {<<", "---\n{<<", "13: invalid YAML: an alias (*)"},
		{"- {<<", "items:\n- {<<", "12: items: a List has only"},
		{"{stopLossBps: 300}", "*spec", "invalid YAML: expected at most"},
	} {
		_, err := configsOf(t, strings.Replace(twoMarkets, c.old, c.new, 1))
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q for %q: want one line with %q, got %v", c.new, c.old, c.want, err)
		}
	}
}

func TestPolicyInTheFileWarnsOfItsKillSwitch(t *testing.T) {
	const policy = `- apiVersion: taudaemon.io/v1alpha1
  kind: RiskPolicy
  metadata: {name: default, annotations: {%s}}
  spec: {budget: 600, allocations: [{name: btc, market: BTC/USD, capital: "300"}]}
`
	for annotation, want := range map[string]string{
		"":                                  "",
		"taudaemon.io/kill-switch: Off 17":  "",
		"taudaemon.io/kill-switch: Pause":   "the RiskPolicy's kill switch is Pause",
		"taudaemon.io/kill-switch: Flatten": "the RiskPolicy's kill switch is Flatten",
	} {
		configs, err := configsOf(t, twoMarkets+fmt.Sprintf(policy, annotation))
		if err != nil {
			t.Fatal(err)
		}
		btc := configs[0]
		if !btc.Bound() {
			t.Errorf("%q: want a policy that binds btc, got %v, %v", annotation, btc.Policy, btc.BadPolicy)
		}
		if got, _, _ := strings.Cut(strings.Join(btc.PolicyWarnings(), "\n"), ","); got != want {
			t.Errorf("%q: want the warning %q, got %q", annotation, want, got)
		}
	}
}
