//go:build e2e

package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// listOfAgents has three Paper agents. The policy has no allocation for sol.
const listOfAgents = `apiVersion: v1
kind: List
items:
- apiVersion: taudaemon.io/v1alpha1
  kind: RiskPolicy
  metadata: {name: default}
  spec:
    budget: 2000
    allocations:
    - {name: btc, market: BTC/USD, capital: 1000}
    - {name: eth, market: ETH/USD, capital: 1000}
- &agent
  apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata: {name: btc}
  spec: &spec
    market: BTC/USD
    tick: {interval: 1s, deadline: 5s}
    economics: {capital: 1000, tradeShareBps: 1000}
    ledger: {volume: {size: 64Mi}}
    lease: {duration: 20s}
- {<<: *agent, metadata: {name: eth}, spec: {<<: *spec, market: ETH/USD}}
- {<<: *agent, metadata: {name: sol}, spec: {<<: *spec, market: SOL/USD}}
`

func TestFileOfAPortfolioRunsInACluster(t *testing.T) {
	t.Parallel()
	d := openDesk(t, "list")
	file := filepath.Join(t.TempDir(), "portfolio.yaml")
	if err := os.WriteFile(file, []byte(listOfAgents), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, code := taud(t, "check", "--config", file); code != 0 {
		t.Fatalf("expected a file that is valid on a host, found exit %d: %s", code, out)
	}
	d.run("kubectl apply -f " + file)
	for _, name := range []string{"btc", "eth"} {
		td := d.await(name, "compliance", func(td v1alpha1.TauDaemon) bool {
			return isReady(td) && td.Status.Policy != nil && td.Status.Policy.Verdict == v1alpha1.PolicyCompliant
		})
		if want := strings.ToUpper(name) + "/USD"; string(td.Spec.Market) != want {
			t.Errorf("%s: expected the market %s, found %s", name, want, td.Spec.Market)
		}
	}
	d.run("kubectl wait riskpolicy default --for=condition=Enforced --timeout=2m")

	plugin, err := filepath.Abs(filepath.Join(root, "bin/kubectl-tau"))
	if err != nil {
		t.Fatal(err)
	}
	if out := d.run(plugin + " trades"); !strings.Contains(out, "\ntotal ") {
		t.Errorf("expected the trades of all agents with a total, found %s", out)
	}
	out := d.run(plugin + " kill-switch Flatten")
	if strings.Count(out, ": confirmed, flat") != 2 || strings.Contains(out, "sol:") {
		t.Errorf("expected only btc and eth to confirm, found %s", out)
	}
	if td := d.await("sol", "trading", isRunning); td.Status.Policy != nil {
		t.Errorf("expected no policy without an allocation, found %+v", td.Status.Policy)
	}
}
