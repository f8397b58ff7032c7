package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// stopAccount is an account at a fake exchange, which has 1 ETH of its owner.
type stopAccount struct {
	http.Handler
	// place adds a stop-limit sell of that coin, and stops counts the resting stops.
	place func(clientID string)
	stops func() int
}

func newStopAccount(exchange, key string) *stopAccount {
	const one = fixed.One
	if exchange == "kraken" {
		x := krakentest.New(krakentest.Options{
			Key: key, Secret: apiSecret, Pair: "ETHUSDT", Base: "XETH", Quote: "USDT", LotDecimals: 8, PairDecimals: 2,
			FeeBps: 10, Balances: map[string]fixed.Value{"USDT": 1000 * one}, Foreign: one,
		})
		level := []krakentest.Level{{Price: 2000 * one, Qty: 50 * one}}
		x.SetBook(level, level)
		place := func(id string) {
			x.Place(krakentest.Order{
				ClientID: id, Pair: "ETHUSDT", Side: "sell", Type: "stop-loss-limit",
				Volume: one, Trigger: 1500 * one, Limit: 1400 * one,
			})
		}
		stops := func() int {
			return len(slices.DeleteFunc(x.Orders(), func(o krakentest.Order) bool { return o.Status != "open" }))
		}
		return &stopAccount{x, place, stops}
	}
	x := binancetest.New(key, apiSecret, time.Now)
	x.With(func(s *binancetest.State) { s.Balances["ETH"] = one })
	place := func(id string) {
		x.With(func(s *binancetest.State) {
			s.Orders = append(s.Orders, &binancetest.Order{
				PlacedAs: id, ClientID: id, Side: "SELL", Type: "STOP_LOSS_LIMIT", TimeInForce: "GTC", Status: "NEW",
				Qty: one, Trigger: 1500 * one, Price: 1400 * one, Time: time.Now().UnixMilli(),
			})
		})
	}
	stops := func() (n int) {
		x.With(func(s *binancetest.State) {
			n = len(slices.DeleteFunc(slices.Clone(s.Orders), func(o *binancetest.Order) bool { return !o.Open() }))
		})
		return n
	}
	return &stopAccount{x, place, stops}
}

// liveSpec returns the spec of an agent that stays long under an exchange stop. It serves h.
func liveSpec(t *testing.T, exchange string, h http.Handler) string {
	world := http.NewServeMux()
	world.Handle("/", h)
	world.HandleFunc("/strategy", func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Tick uint64 }
		_ = json.NewDecoder(r.Body).Decode(&request) // the daemon rejects a response for another tick
		fmt.Fprintf(w, `{"tick":%d,"want":"long"}`, request.Tick)
	})
	server := httptest.NewServer(world)
	t.Cleanup(server.Close)
	return fmt.Sprintf(`
market: ETH/USDT
economics: {capital: "1000", feeBpsBuy: 10, feeBpsSell: 10}
risk: {stopLossBps: 300, exchangeStop: true}
venue: {%s: {url: %q, secretRef: {name: secret}}}
strategy: {signal: null, http: {url: "%[2]s/strategy"}}
`, exchange, server.URL)
}

func newLiveNewcomer(t *testing.T, key string, spec ...string) *newcomer {
	n := newNewcomer(t)
	put(t, secretOf(n.dir), credential.APIKey, key)
	put(t, secretOf(n.dir), credential.PrivateKey, apiSecret)
	put(t, secretOf(n.dir), credential.AllowedHosts, "127.0.0.1")
	n.write(append([]string{configtest.Live}, spec...)...)
	return n
}

// refused expects that the preflight fails, and that a run then ends with the same text.
func (n *newcomer) refused(text string) {
	n.t.Helper()
	n.check(exitWrong, text)
	code, _, stderr := exited(n.t, taud(n.t, append([]string{"run"}, n.flags()...)...))
	if code == exitGood || !strings.Contains(stderr, text) {
		n.t.Fatalf("expected the run to end with %q, found exit code %d: %s", text, code, stderr)
	}
}

func (n *newcomer) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// strayID is the client order ID of another ledger's stop order.
var strayID = core.OrderIDMark + strings.Repeat("ab", 13)

func TestCheckFailsOnlyForAnOpenOrderOfAnotherLedger(t *testing.T) {
	for _, exchange := range []string{"kraken", "binance"} {
		for id, text := range map[string]string{
			strayID: "this ledger did not place it",
			venue.RehearsalPrefix + strings.Repeat("0", 20): "a rehearsal has left",
			strings.Repeat("ab", 16):                        "", // another program's UUID
		} {
			account := newStopAccount(exchange, apiKey)
			account.place(id)
			n := newLiveNewcomer(t, apiKey, liveSpec(t, exchange, account), "risk: {exchangeStop: false}")
			if text == "" {
				n.check(exitGood)
			} else {
				n.check(exitWrong, "failed open orders", text)
			}
		}
	}
}

func TestCheckTakesNoOrderForAStrayIfTheLedgerIsInACluster(t *testing.T) {
	account := newStopAccount("binance", apiKey)
	account.place(strayID)
	n := newLiveNewcomer(t, apiKey, liveSpec(t, "binance", account))
	check := taud(t, append([]string{"check", "--venue", "--secrets-dir", "-"}, n.flags()...)...)
	check.Stdin = strings.NewReader(fmt.Sprintf(`{apiVersion: v1, kind: Secret, metadata: {name: secret},
  stringData: {api-key: %q, private-key: %q, allowed-hosts: 127.0.0.1}}`, apiKey, apiSecret))
	if code, stdout, stderr := exited(t, check); code != exitGood {
		t.Errorf("expected the preflight to pass, found exit code %d:\n%s%s", code, stdout, stderr)
	}
}

func TestCheckRefusesTheFlagsThatRunRefuses(t *testing.T) {
	n := newNewcomer(t)
	n.write()
	t.Setenv("TAUD_LOG_LEVEL", "loud")
	n.refused("--log-level")
	t.Setenv("TAUD_LOG_LEVEL", "info")
	put(t, n.dir, "data", "")
	n.check(exitWrong, "failed start --data-dir")
}

func TestCheckAndRunLeaveTheOwnersStopAloneLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for exchange, id := range map[string]string{"kraken": "", "binance": "web_" + strings.Repeat("ab", 16)} {
		account := newStopAccount(exchange, apiKey)
		account.place(id)
		n := newLiveNewcomer(t, apiKey, liveSpec(t, exchange, account))
		const warning = "warning open orders this market has 1 that"
		n.check(exitGood, warning)
		stop := n.run()
		waitFor(t, "the agent's stop next to the owner's", func() bool { return account.stops() == 2 })
		n.check(exitGood, warning)
		stop()
		n.check(exitGood, warning)
	}
}

func TestCheckShowsTheHaltOfARunningDaemonLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	account := newStopAccount("binance", apiKey)
	n := newLiveNewcomer(t, apiKey)
	eth := configtest.Admitted(n.sources, configtest.Live, liveSpec(t, "binance", account))
	// An agent with a sibling stays halted, and does not exit.
	put(t, n.dir, "agent.yaml", eth+"---\n"+strings.NewReplacer("name: test", "name: btc", "ETH/", "BTC/").Replace(eth))
	daemon := taud(t, append([]string{"run"}, n.flags()...)...)
	n.must(daemon.Start())
	t.Cleanup(func() { _ = daemon.Wait() }) // the end of the test kills it
	waitFor(t, "the agent's stop", func() bool { return account.stops() == 1 })
	exited(t, taud(t, "halt", "--agent", "test", "--admitted", "--config", filepath.Join(n.dir, "agent.yaml")))
	waitFor(t, "the halt", func() bool { return strings.Contains(n.get("/test/readyz"), "HaltOrdered") })
	n.check(exitWrong, "failed start HaltOrdered")
}

func TestCheckAndRunAgreeOnTheLedgerLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	own := newStopAccount("binance", apiKey)
	other := newStopAccount("binance", "other")
	spec := liveSpec(t, "binance", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Mbx-Apikey") == "other" {
			other.ServeHTTP(w, r)
			return
		}
		own.ServeHTTP(w, r)
	}))
	store := httptest.NewServer(&archivetest.Store{})
	t.Cleanup(store.Close)
	archived := func(key string) *newcomer {
		n := newLiveNewcomer(t, key, spec, "ledger: {archive: {secretRef: {name: archive}}}")
		n.must(archivetest.WriteSecret(archiveSecretOf(n.dir), store.URL))
		return n
	}
	first := archived(apiKey)
	first.check(exitGood)
	first.run()()
	first.check(exitGood, "ok open orders")
	archived("other").refused("AnotherAccount")

	second := archived(apiKey)
	second.check(exitGood, "ok open orders")
	if _, err := os.Stat(ledgerOf(t, second.dir)); err == nil {
		t.Error("expected the check to restore no ledger")
	}
	queue := func(r command.Request) {
		_, err := command.Submit(agentIn(t, second.dir).Dir, r)
		second.must(err)
	}
	second.must(os.MkdirAll(agentIn(t, second.dir).Dir, 0o750))
	queue(command.Request{Control: controlcmd.Halt, Argument: "a test"})
	second.check(exitWrong, "this manual halt")
	exited(t, taud(t, append([]string{"run"}, second.flags()...)...))
	second.refused("this manual halt")
	queue(command.Request{Control: controlcmd.Resume})
	second.check(exitGood)

	first.refused("Superseded")
	first.write(configtest.Live, spec)
	first.refused("Superseded") // by the folder's mark

	put(t, ledgerOf(t, second.dir), "ledger.pub", "damaged")
	second.check(exitGood) // the archive replaces it
	second.write(configtest.Live, spec)
	second.refused("LedgerDamaged")

	first.must(os.Remove(filepath.Join(ledgerOf(t, first.dir), "SUPERSEDED")))
	first.write(configtest.Live, liveSpec(t, "kraken", newStopAccount("kraken", apiKey)))
	first.check(exitWrong, "AnotherMarket")
	first.must(os.Rename(secretOf(first.dir), secretOf(first.dir)+"2"))
	first.write(configtest.Live, spec, "venue: {binance: {secretRef: {name: secret2}}}")
	first.refused("AnotherSecret")
}
