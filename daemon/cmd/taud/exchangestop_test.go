package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestExchangeSellsWhileTheDaemonIsDeadLong kills a real taud that holds a position, and lets the price
// fall through its exchange stop. The next process books that sale once, and buys again.
func TestExchangeSellsWhileTheDaemonIsDeadLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	exchange := krakentest.New(krakentest.Options{
		Key:          apiKey,
		Secret:       apiSecret,
		Pair:         "XETHZUSD",
		Base:         "XETH",
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       26,
		Balances:     map[string]fixed.Value{"ZUSD": 100_000 * fixed.One},
		Foreign:      3 * fixed.One,
	})
	var price atomic.Int64
	setPrice := func(to int64) {
		price.Store(to)
		level := []krakentest.Level{{Price: fixed.Value(to) * fixed.One, Qty: 50 * fixed.One}}
		exchange.SetBook(level, level)
	}
	setPrice(2000)
	world := http.NewServeMux()
	world.Handle("/0/", exchange)
	world.HandleFunc("/price", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `{"p":%d}`, price.Load())
	})
	world.HandleFunc("/strategy", func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Tick uint64 }
		_ = json.NewDecoder(r.Body).Decode(&request) // the daemon rejects a response for another tick
		want := core.Long
		if price.Load() < 2000 && request.Tick/5%2 == 0 { // after a stop, the target must change before a buy
			want = core.Flat
		}
		_, _ = fmt.Fprintf(w, `{"tick":%d,"want":%q}`, request.Tick, want)
	})
	server := httptest.NewServer(world)
	t.Cleanup(server.Close)

	dir := t.TempDir()
	put(t, dir, "agent.yaml", configtest.Admitted(fastSpec, fmt.Sprintf(krakenVenue, server.URL), fmt.Sprintf(`
tick: {interval: 1s, deadline: 5s}
oracle: {sources: [{name: feed, http: {url: "%[1]s/price", price: $.p}}]}
strategy: {http: {url: "%[1]s/strategy"}}
economics: {capital: "100000", tradeQuantity: "1", feeBpsBuy: 26, feeBpsSell: 26}
risk: {maxDrawdownBps: 9000, cooldownTicks: 0, stopLossBps: 300, exchangeStop: true}
`, server.URL)))
	put(t, secretOf(dir), credential.APIKey, apiKey)
	put(t, secretOf(dir), credential.PrivateKey, apiSecret)
	put(t, secretOf(dir), credential.AllowedHosts, "127.0.0.1")
	ledgerDir := ledgerOf(t, dir)
	var output bytes.Buffer
	start := func() *exec.Cmd {
		daemon := taud(t, "run", "--admitted", "--config", filepath.Join(dir, "agent.yaml"))
		daemon.Stdout = &output
		daemon.Stderr = &output
		if err := daemon.Start(); err != nil {
			t.Fatal(err)
		}
		return daemon
	}

	daemon := start()
	// Without its outcome the stop's status would be unknown for some ticks, which is a stall.
	waitFor(t, "a stop order in the ledger", func() bool {
		return slices.ContainsFunc(outcomes(t, ledgerDir), func(out core.Outcome) bool { return out.Stop })
	})
	stop := exchange.Stops()[0]
	if err := daemon.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = daemon.Wait() // it was killed
	setPrice(1910)    // between the trigger and the limit
	setPrice(1800)
	if left := exchange.Balance("XETH"); stop.Trigger != fixed.MustParse("1940") || left != 3*fixed.One {
		t.Fatalf("expected a stop at 1940 that leaves the 3 foreign coins, found %+v and %s", stop, left)
	}

	daemon = start()
	waitFor(t, "the next position's stop order", func() bool { return len(exchange.Stops()) > 0 })
	if err := daemon.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := daemon.Wait(); err != nil {
		t.Fatalf("%v: %s", err, &output)
	}
	var fills []core.Fill
	for _, out := range outcomes(t, ledgerDir) {
		if out.ID == stop.ClientID {
			fills = append(fills, out.Fills...)
		}
	}
	want := []core.Fill{{Qty: fixed.One, Price: 1910 * fixed.One, Fee: fixed.MustParse("4.966")}}
	if !slices.Equal(fills, want) || exchange.Oversold() != 0 {
		t.Errorf("expected the fills %v and nothing oversold, found %v and %s", want, fills, exchange.Oversold())
	}
	for record, err := range ledger.Scan(ledgerDir, 0) {
		var tick core.Tick
		if err == nil && record.Kind == ledger.KindTick {
			err = json.Unmarshal(record.Body(), &tick)
		}
		if err != nil || tick.Quarantine.Active {
			t.Fatalf("expected no quarantine, found %+v at tick %d, %v", tick.Anomalies, tick.Tick, err)
		}
	}
	if _, stdout, _ := runCLI(t, "why", "--ledger", ledgerDir, "--tick", "1"); !strings.Contains(stdout,
		"\nafter tick 1: Ordered an exchange stop for 1 at 1,940.\n") {
		t.Errorf("expected taud why to explain the step after the buy, found %q", stdout)
	}
	if code, stdout, stderr := runCLI(t, "replay", ledgerDir); code != 0 {
		t.Errorf("taud replay: exit %d: %s%s", code, stdout, stderr)
	}
}
