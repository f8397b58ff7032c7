package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestNewNameBeginsNoNewBudgetOnTheSameKeyLong lets a strategy churn at a constant price, under four
// names. The exchange's balance shows what they lose together.
func TestNewNameBeginsNoNewBudgetOnTheSameKeyLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	h := host{t, t.TempDir()}
	exchange := krakentest.New(krakentest.Options{
		Key:          apiKey,
		Secret:       apiSecret,
		Pair:         "XETHZUSD",
		Base:         "XETH",
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       80,
		Balances:     map[string]fixed.Value{"ZUSD": 2000 * fixed.One},
	})
	level := []krakentest.Level{{Price: 2000 * fixed.One, Qty: 50 * fixed.One}}
	exchange.SetBook(level, level)
	world := http.NewServeMux()
	world.Handle("/0/", exchange)
	world.HandleFunc("/strategy", func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Tick uint64 }
		_ = json.NewDecoder(r.Body).Decode(&request) // the daemon rejects a response for another tick
		fmt.Fprintf(w, `{"tick":%d,"want":%q}`, request.Tick, []string{"long", "flat"}[request.Tick/2%2])
	})
	server := httptest.NewServer(world)
	t.Cleanup(server.Close)
	put(t, secretOf(h.dir), credential.APIKey, apiKey)
	put(t, secretOf(h.dir), credential.PrivateKey, apiSecret)
	put(t, secretOf(h.dir), credential.AllowedHosts, "127.0.0.1")
	manifest := configtest.Admitted(fmt.Sprintf(krakenVenue, server.URL), fmt.Sprintf(`
tick: {interval: 1s, deadline: 20s}
oracle: {maxAge: 1m, sources: [{name: feed, http: {url: %q, price: $.p}}]}
strategy: {http: {url: "%s/strategy"}}
economics: {capital: "1000", tradeQuantity: "0.25", feeBpsBuy: 80, feeBpsSell: 80, slippageBpsLimit: 20}
risk: {maxLossPerDay: "30", maxTotalLoss: "150", stopLossBps: 300, cooldownTicks: 0}
`, prices(t), server.URL))
	rename := func(name string) {
		put(t, h.dir, "agent.yaml", strings.Replace(manifest, "name: test\n", "name: "+name+"\n", 1))
	}
	lost := func() string { return (2000*fixed.One - exchange.Balance("ZUSD")).String() }
	// resume is the command that ends the pause of a new ledger, which finds the orders of its predecessor.
	churn := func(name, resume string, flags ...string) {
		var log bytes.Buffer
		daemon := h.taud(append([]string{"run"}, flags...)...)
		daemon.Stdout = &log
		daemon.Stderr = &log
		if err := daemon.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = daemon.Process.Kill() }) // if the wait fails
		await := func(block string) {
			waitFor(t, block+" of "+name, func() bool {
				_, status, _ := exited(t, h.taud("status", "--json"))
				return strings.Contains(status, `"`+block+`"`)
			})
		}
		if resume != "" {
			await("OrderUnrecorded")
			t.Log(h.expect("status", 0))
			t.Log(h.expect(resume+" --agent "+name+"/live-ETH-USD", 0))
		}
		await("MaxDailyLoss")
		if err := errors.Join(daemon.Process.Signal(syscall.SIGTERM), daemon.Wait()); err != nil {
			t.Fatalf("%v: %s", err, &log)
		}
		t.Logf("after %s, the account has lost %s", name, lost())
	}

	rename("one")
	churn("one", "")
	first := lost()
	const loss = "one, live, ETH/USD has lost 17.10 USD in its last 24 hours, and 17.10 USD in all"
	for _, name := range []string{"two", "three", "four"} {
		rename(name)
		flag := "--new-budget " + name + "/live-ETH-USD"
		t.Log(h.expect("run", 2, loss, flag))
		h.expect("run --new-budget one/live-ETH-USD", 2, loss, flag)
		h.expect("check", 0, loss, flag)
		h.expect("check --venue", 1, loss, flag)
	}
	if names, _ := filepath.Glob(filepath.Join(h.dir, "data", "*", "*")); len(names) != 1 || lost() != first {
		t.Fatalf("expected one agent and a loss of %s, found %v and %s", first, names, lost())
	}

	churn("four", "resume", "--new-budget", "four/live-ETH-USD")
	if lost() == first {
		t.Errorf("expected the second budget to be used, found the same loss of %s", first)
	}
	churn("four", "") // it has its ledger, so it needs no flag

	// Without its data folder, the agent buys again only if the resume asks for a new budget.
	for _, resume := range []string{"resume", "resume --new-budget"} {
		before := lost()
		if err := os.RemoveAll(filepath.Join(h.dir, "data")); err != nil {
			t.Fatal(err)
		}
		churn("four", resume)
		if buys := resume != "resume"; (lost() != before) != buys {
			t.Errorf("%s: expected new trades: %t, found a loss of %s after %s", resume, buys, lost(), before)
		}
	}
}
