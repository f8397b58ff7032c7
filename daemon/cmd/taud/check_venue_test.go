package main

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// newcomer follows docs/trading/live.md with a real taud.
type newcomer struct {
	t           *testing.T
	dir, listen string
	// sources is the spec of the prices and the strategy.
	sources string
}

func newNewcomer(t *testing.T) *newcomer {
	free, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer free.Close()
	return &newcomer{t: t, dir: t.TempDir(), listen: free.Addr().String(), sources: configtest.Eager + fmt.Sprintf(`
tick: {interval: 1s, deadline: 20s}
oracle: {sources: [{name: feed, http: {url: %q, price: $.p}}]}
economics: {tradeQuantity: "0.02"}
risk: {maxPositionTicks: 1000}
`, prices(t))}
}

func (n *newcomer) write(spec ...string) {
	put(n.t, n.dir, "agent.yaml", configtest.Admitted(append([]string{n.sources}, spec...)...))
}

func (n *newcomer) flags() []string {
	return []string{"--admitted", "--config", filepath.Join(n.dir, "agent.yaml"), "--listen", n.listen}
}

// check runs taud check --venue, and expects an exit code and lines of output.
func (n *newcomer) check(want int, lines ...string) {
	n.t.Helper()
	code, stdout, stderr := runCLI(n.t, append([]string{"check", "--venue"}, n.flags()...)...)
	output := strings.Join(strings.Fields(stdout+stderr), " ")
	if code != want || slices.ContainsFunc(lines, func(line string) bool { return !strings.Contains(output, line) }) {
		n.t.Fatalf("expected exit code %d and %q, found %d:\n%s%s", want, lines, code, stdout, stderr)
	}
	if lines := strings.Count(stdout+stderr, "\n"); code == 0 && lines > 40 {
		n.t.Errorf("expected a passed check in at most 40 lines, found %d", lines)
	}
	// The fake has no rate limit, so the next command need not wait for room.
	_ = os.Remove(filepath.Join(n.dir, "data", "calls_secret"))
	_, preflight, _ := strings.Cut(stdout, "\n\n")
	n.t.Log("\n" + preflight + stderr)
}

// run starts taud run, waits for a buy, and returns a function that stops it.
func (n *newcomer) run() (stop func()) {
	n.t.Helper()
	var output bytes.Buffer
	daemon := taud(n.t, append([]string{"run"}, n.flags()...)...)
	daemon.Stdout = &output
	daemon.Stderr = &output
	if err := daemon.Start(); err != nil {
		n.t.Fatal(err)
	}
	waitFor(n.t, "a buy", func() bool {
		return strings.Contains(n.get("/metrics"), `taud_orders_total{result="filled",side="buy"} 1`)
	})
	return func() {
		n.t.Helper()
		if err := daemon.Process.Signal(syscall.SIGTERM); err != nil {
			n.t.Fatal(err)
		}
		if err := daemon.Wait(); err != nil {
			n.t.Fatalf("%v: %s", err, &output)
		}
	}
}

// get returns a page of the daemon, or "" if it does not listen yet. Of a stream it returns the
// first event.
func (n *newcomer) get(path string) string {
	request, err := http.NewRequestWithContext(n.t.Context(), http.MethodGet, "http://"+n.listen+path, nil)
	if err != nil {
		n.t.Fatal(err)
	}
	if agents, _ := state.List(filepath.Join(n.dir, "data")); len(agents) > 0 { // There is none at first.
		request.Header.Set("Authorization", "Bearer "+agents[0].Daemon.ReadToken)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	if response.Header.Get("Content-Type") == "text/event-stream" {
		event, _ := bufio.NewReader(response.Body).ReadString('\n') // the caller checks its content
		return event
	}
	body, _ := io.ReadAll(response.Body) // the caller asks again
	return string(body)
}

func TestGoingLiveWithAPreflightAtEachStepLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	n := newNewcomer(t)
	n.write()
	n.check(exitGood, "unknown venue the exchange is simulated", "passed for paper trading",
		"ok prices 1 of 1 sources agree on 2,000")
	n.run()()

	binance := binancetest.New(apiKey, apiSecret, time.Now)
	binance.With(func(s *binancetest.State) { s.Testnet = true })
	demo := httptest.NewServer(binance)
	t.Cleanup(demo.Close)
	put(t, secretOf(n.dir), credential.APIKey, apiKey)
	put(t, secretOf(n.dir), credential.PrivateKey, apiSecret)
	put(t, secretOf(n.dir), credential.AllowedHosts, "127.0.0.1")
	n.write(configtest.Live,
		fmt.Sprintf("market: ETH/USDT\nvenue: {binance: {environment: Demo, url: %q, secretRef: {name: secret}}}",
			demo.URL))
	n.check(exitGood, "unknown permissions", "ok fee you pay 10 bps", "ok test order",
		"on the binance demo, without real money")
	stopDemo := n.run()
	if page := n.get("/events"); !strings.Contains(page, `"mode":"live-demo","realMoney":false`) {
		t.Errorf("expected the page to name the demo, found %s", page)
	}
	stopDemo()

	exchange := krakentest.New(krakentest.Options{
		Key:          apiKey,
		Secret:       apiSecret,
		Pair:         "XETHZUSD",
		Base:         "XETH",
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       80,
		Balances:     map[string]fixed.Value{"ZUSD": 200 * fixed.One},
	})
	level := []krakentest.Level{{Price: 2000 * fixed.One, Qty: 50 * fixed.One}}
	exchange.SetBook(level, level)
	server := httptest.NewServer(exchange)
	t.Cleanup(server.Close)
	live := fmt.Sprintf(krakenVenue, server.URL) + "economics: {capital: '200'}\n"
	n.write(live, "economics: {feeBpsBuy: 30, feeBpsSell: 30}")
	n.check(exitWrong, "failed fee", "feeBpsBuy: 80")
	n.write(live)
	n.check(exitGood, "ok permissions", "ok test order", "covers the capital of 200")
	if orders := exchange.Orders(); len(orders) > 0 {
		t.Fatalf("expected no order, found %+v", orders)
	}

	stop := n.run()
	n.check(exitGood, "its last account check", "ok fee")
	if count := strings.Count(strings.Join(exchange.Log(), "\n"), "GetApiKeyInfo"); count != 3 {
		t.Errorf("expected the preflights of two checks and the daemon, and none while the daemon runs, found %d",
			count)
	}
	if metrics := n.get("/metrics"); !strings.Contains(metrics, `taud_preflight{state="Passed"} 1`) {
		t.Errorf("expected the preflight's metric, found\n%s", metrics)
	}
	stop()
	n.check(exitGood, "in cash that trading has left of the capital of 200")
}

func TestCheckAddsUpTheCashOfOneExchangeAccount(t *testing.T) {
	for _, c := range []struct {
		name, capital, secret, key, want string
		subaccount                       bool
		code                             int
	}{
		{"one key", "500", "eth", "one", "test order, test sell, shared balance, exit reads", false, 0},
		{"two keys", "600", "btc", "two", "1,000 USDT is less than the 1,200 USDT in cash", false, 0},
		{"two subaccounts", "600", "btc", "two", "test order, test sell, exit reads", true, 0}, // no shared balance
		{"one key in two Secrets", "500", "btc", "one", "have the same key, but in two Secrets", false, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			eth := binancetest.New("one", "secret", time.Now)
			account := eth
			if c.subaccount {
				account = binancetest.New(c.key, "secret", time.Now)
			}
			exchange := httptest.NewServer(binancetest.Exchange{eth, account.Market("BTC", c.key)})
			defer exchange.Close()
			n := newNewcomer(t)
			member := func(name, secret, key string) string {
				if err := os.MkdirAll(filepath.Join(n.dir, "secrets", secret), 0o700); err != nil {
					t.Fatal(err)
				}
				put(t, n.dir, "secrets/"+secret+"/"+credential.APIKey, key)
				put(t, n.dir, "secrets/"+secret+"/"+credential.PrivateKey, "secret")
				put(t, n.dir, "secrets/"+secret+"/"+credential.AllowedHosts, "127.0.0.1")
				return strings.Replace(configtest.Admitted(n.sources, configtest.Live, fmt.Sprintf(`
market: %s/USDT
economics: {capital: %q, feeBpsBuy: 10, feeBpsSell: 10}
venue: {binance: {url: %q, secretRef: {name: %s}}}
`, strings.ToUpper(name), c.capital, exchange.URL, secret)), "name: test", "name: "+name, 1)
			}
			put(t, n.dir, "agent.yaml", member("eth", "eth", "one")+"---\n"+member("btc", c.secret, c.key))
			n.check(c.code, c.want)
		})
	}
}
