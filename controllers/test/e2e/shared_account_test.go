//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// TestTwoAgentsShareAnAccountThroughADrainAndACrash interrupts each agent while it holds a position,
// and lets the other sell meanwhile.
func TestTwoAgentsShareAnAccountThroughADrainAndACrash(t *testing.T) {
	t.Parallel()
	const coins = 5 * fixed.One // the owner's, of each asset
	d := openDesk(t, "one-account")
	eth := d.open("eth", "ETH/USD")
	btc := d.open("btc", "BTC/USD", func(o *krakentest.Options) { o.SameAccount = eth.Server })
	eth.Add("XETH", coins)
	eth.Add("XXBT", coins)
	d.start()
	protected := func(name string, after int64) int64 {
		t.Helper()
		return epoch(d.await(name, fmt.Sprint("a position with an exchange stop after epoch ", after),
			func(td v1alpha1.TauDaemon) bool {
				return holds("2")(td) && td.Status.ExchangeStop.Working() && epoch(td) > after
			}))
	}
	account := func(when string, ether, bitcoin fixed.Value, stops int) {
		t.Helper()
		e := eth.Balance("XETH") - coins
		b := eth.Balance("XXBT") - coins
		if e != ether*fixed.One || b != bitcoin*fixed.One || len(eth.Stops()) != stops {
			t.Fatalf("%s: expected %d ETH, %d BTC and %d stops, found %s, %s and %+v",
				when, ether, bitcoin, stops, e, b, eth.Stops())
		}
	}
	ethEpoch := protected("eth", 0)
	btcEpoch := protected("btc", 0)
	account("at the start", 2, 2, 2)

	d.awaitBudget("eth", false)
	if err := d.evict("eth"); err != nil {
		t.Fatal(err)
	}
	btc.sell.Store(true)
	d.await("btc", "the sale", holds("0"))
	protected("eth", ethEpoch)
	account("after the drain", 2, 0, 1)

	btc.sell.Store(false)
	protected("btc", 0)
	var pod corev1.Pod
	if !d.has("btc-taud-0", &pod) || killTaud(t, string(pod.UID)) != 1 {
		t.Fatalf("expected one taud to kill in pod %q", pod.UID)
	}
	eth.sell.Store(true)
	d.await("eth", "the sale", holds("0"))
	protected("btc", btcEpoch)
	account("after the crash", 0, 2, 1)

	btc.sell.Store(true)
	d.await("btc", "the last sale", holds("0"))
	account("at the end", 0, 0, 0)
	e := d.buys("eth")
	b := d.buys("btc")
	if len(e) != 1 || len(b) != 2 {
		t.Errorf("expected one buy of ETH and two of BTC, found %+v and %+v", e, b)
	}
	for _, call := range append(eth.Log(), btc.Log()...) {
		if strings.Contains(call, "Invalid nonce") {
			t.Errorf("expected no collision of nonces, found %s", call)
		}
	}
	d.replays()
}
