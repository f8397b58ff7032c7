//go:build e2e

package e2e

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// desk is a namespace with Live agents under a RiskPolicy. Each agent has a market, an API key and a
// Secret of its own, and a capital of 300. It buys 2 coins at 100, with a stop of 3 %. That reserves
// about 10 of the 15 that it may lose in a day.
type desk struct {
	story
	markets map[string]*market // by agent
	pairs   map[string]string  // spec.market, by agent
}

// deskAmounts are the loss limits of each agent, and the ceilings of its allocation.
const deskAmounts = `maxLossPerDay: "15", maxTotalLoss: "75"`

// openDesk opens a desk without agents. If the test fails, it prints their state.
func openDesk(t *testing.T, namespace string) *desk {
	t.Helper()
	d := &desk{story: tell(t, namespace), markets: map[string]*market{}, pairs: map[string]string{}}
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		show := func(args ...string) {
			out, err := tryKubectl("", append([]string{"-n", namespace}, args...)...)
			t.Logf("kubectl %s: %v\n%s", strings.Join(args, " "), err, out)
		}
		show("get", "riskpolicies,taudaemons,leases", "-o", "yaml")
		show("get", "pods,events", "-o", "wide")
		for name, m := range d.markets {
			show("logs", name+"-taud-0", "--tail=40")
			t.Logf("orders on the account of %s: %+v", name, m.Orders())
		}
	})
	return d
}

// open opens an agent's market for ETH/USD or BTC/USD. edits may change the exchange's options.
func (d *desk) open(name, pair string, edits ...func(*krakentest.Options)) *market {
	d.Helper()
	base := map[string]string{"ETH/USD": "XETH", "BTC/USD": "XXBT"}[pair]
	options := krakentest.Options{
		Key:          d.namespace + "-" + name,
		Secret:       "c2VjcmV0",
		Pair:         base + "ZUSD",
		Base:         base,
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       5,
		Balances:     map[string]fixed.Value{"ZUSD": 100_000 * fixed.One},
	}
	for _, edit := range edits {
		edit(&options)
	}
	d.markets[name] = serveMarket(d.T, options)
	d.pairs[name] = pair
	kubectl(d.T, "-n", d.namespace, "create", "secret", "generic", name, "--from-literal=api-key="+options.Key,
		"--from-literal=private-key=c2VjcmV0", "--from-literal=allowed-hosts="+hostIP)
	return d.markets[name]
}

// manifest returns the agent of a market. Its strategy holds. edits apply to the result.
func (d *desk) manifest(name string, edits ...string) string {
	d.Helper()
	m := d.markets[name]
	live := append(m.edits("holds"), "NAME", name, "namespace: agents", "namespace: "+d.namespace,
		`capital: "100000"`, `capital: "300"`,
		`maxLossPerDay: "1000000", maxTotalLoss: "1000000"`, deskAmounts+", stopLossBps: 300", "spec:\n",
		fmt.Sprintf("spec:\n  mode: Live\n  market: %s\n  venue: {kraken: {url: %q, secretRef: {name: %s}}}\n",
			d.pairs[name], m.url, name))
	return strings.NewReplacer(edits...).Replace(strings.NewReplacer(live...).Replace(mustRead(d.T, "agent.yaml")))
}

// start is startAgents, and waits until each agent has bought.
func (d *desk) start() {
	d.Helper()
	d.startAgents()
	for name := range d.markets {
		d.await(name, "a first buy", func(v1alpha1.TauDaemon) bool { return len(d.buys(name)) > 0 })
	}
}

// startAgents applies a policy with an allocation for each market, and the agents with those edits.
func (d *desk) startAgents(edits ...string) {
	d.Helper()
	var allocations, agents []string
	for name, pair := range d.pairs {
		allocations = append(allocations,
			fmt.Sprintf(`{name: %s, market: %s, secretRef: {name: %[1]s}, capital: "300", %[3]s}`,
				name, pair, deskAmounts))
		agents = append(agents, d.manifest(name, edits...))
	}
	apply(d.T, fmt.Sprintf(`apiVersion: taudaemon.io/v1alpha1
kind: RiskPolicy
metadata: {name: default, namespace: %s}
spec: {budget: "1000", allocations: [%s]}
`, d.namespace, strings.Join(allocations, ", ")))
	apply(d.T, strings.Join(agents, "---\n"))
	for name := range d.markets {
		d.skipTakeover(name)
	}
}

// skipTakeover marks a new agent's Lease as released. The account is new, so the first daemon need not
// wait for an earlier one.
func (d *desk) skipTakeover(name string) {
	d.Helper()
	until(d.T, time.Minute, "the Lease of "+name,
		func() bool { return d.has(name+"-taud", &coordinationv1.Lease{}) }, nil)
	kubectl(d.T, "-n", d.namespace, "annotate", "--overwrite", "lease", name+"-taud", v1alpha1.AnnotationReleased+"=0")
}

// has reads an object of the desk, and reports whether it exists.
func (d *desk) has(name string, into client.Object) bool {
	d.Helper()
	err := cluster.Get(d.Context(), client.ObjectKey{Namespace: d.namespace, Name: name}, into)
	if client.IgnoreNotFound(err) != nil {
		d.Fatal(err)
	}
	return err == nil
}

// await waits until an agent is as wanted, and returns it.
func (d *desk) await(name, what string, want func(v1alpha1.TauDaemon) bool) (td v1alpha1.TauDaemon) {
	d.Helper()
	took := until(d.T, 3*time.Minute, what+" of "+name, func() bool {
		td = v1alpha1.TauDaemon{}
		return d.has(name, &td) && want(td)
	}, nil)
	d.Logf("%s of %s after %.1f s", what, name, took.Seconds())
	return td
}

// holds returns whether an agent is Running with that position.
func holds(quantity string) func(v1alpha1.TauDaemon) bool {
	return func(td v1alpha1.TauDaemon) bool {
		return isRunning(td) && td.Status.Position != nil && td.Status.Position.Quantity == quantity
	}
}

// buys returns the buys that the exchange accepted in an agent's market.
func (d *desk) buys(name string) []krakentest.Order {
	btc := d.pairs[name] == "BTC/USD"
	return slices.DeleteFunc(d.markets[name].Orders(), func(o krakentest.Order) bool {
		return o.Side != "buy" || strings.Contains(o.Pair, "XBT") != btc
	})
}

// ledger returns the folder of an agent's live ledger.
func (d *desk) ledger(name string) string {
	d.Helper()
	return filepath.Join(ledgers(d.T, d.namespace, name), "live-"+strings.ReplaceAll(d.pairs[name], "/", "-"))
}

// replays checks that the live ledgers of all agents replay.
func (d *desk) replays() {
	d.Helper()
	for name := range d.markets {
		if out, code := taud(d.T, "replay", d.ledger(name)); code != 0 {
			d.Errorf("taud replay of %s: exit %d: %s", name, code, out)
		}
	}
}
