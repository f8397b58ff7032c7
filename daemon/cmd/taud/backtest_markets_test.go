package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
)

const testedPortfolio = `
apiVersion: v1
kind: List
items:
- &agent
  apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata: {name: btc}
  spec: &spec
    market: BTC/USD
    tick: {interval: 1h}
    oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
    economics: {capital: "1000", tradeShareBps: 5000, feeBpsBuy: 1, feeBpsSell: 1, slippageBpsLimit: 100}
    strategy: {signal: {bandWindow: 1, bandBps: 0, targetBps: 100, trendWindow: 0}}
- {<<: *agent, metadata: {name: eth}, spec: {<<: *spec, market: ETH/USD}}`

const bothMarkets = "backtest --data btc=btc.csv --data ETH/USD=e*.csv "

// enterTestedPortfolio changes to a folder with two markets, whose candles differ in range and length.
func enterTestedPortfolio(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	put(t, ".", "agent.yaml", testedPortfolio)
	random := rand.New(rand.NewPCG(1, 2))
	for n, name := range []string{"btc.csv", "eth.csv"} {
		csv := "ts_ms,open,high,low,close,volume"
		price := 1000
		for i := range 150 {
			price += random.IntN(17) - 8
			csv += fmt.Sprintf("\n%d,%[2]d,%[2]d,%[2]d,%[2]d,99", 1704067200000+(i+9)*(n+1)*3600000, price)
		}
		put(t, ".", name, csv)
	}
}

func summaryOfCommand(t *testing.T, line string) *backtest.Summary {
	t.Helper()
	code, out, stderr := runCLI(t, strings.Fields(line+" --json")...)
	s := &backtest.Summary{}
	if err := json.Unmarshal([]byte(out), s); code != 0 || err != nil {
		t.Fatalf("%s: exit %d, %v, %s", line, code, err, stderr)
	}
	return s
}

func TestEachMarketOfAJointBacktestTradesAsOnItsOwn(t *testing.T) {
	enterTestedPortfolio(t)
	joint := summaryOfCommand(t, bothMarkets)
	btc := summaryOfCommand(t, bothMarkets+"--agent BTC/USD")
	eth := summaryOfCommand(t, "backtest --agent eth --data eth.csv")
	for i, own := range []*backtest.Summary{btc.Markets[0].Summary, eth.Markets[0].Summary} {
		got := joint.Markets[i]
		got.Took = own.Took
		if len(own.Trades) < 3 || !reflect.DeepEqual(got.Summary, own) {
			t.Errorf("%s: expected trades, and the result %+v, found %+v", got.Name, own, got.Summary)
		}
	}
	net := btc.PnL.Net + eth.PnL.Net
	if last := joint.Days[len(joint.Days)-1]; joint.PnL.Net != net || last.Equity != 2*btc.EquityStart+net {
		t.Errorf("expected a net of %s, found %s and a curve that ends at %v", net, joint.PnL.Net, last)
	}
}

func TestJointBacktestTakesOrRefusesEachFlag(t *testing.T) {
	enterTestedPortfolio(t)
	const grid = bothMarkets + "--set strategy.signal.bandBps=0,20 --folds 2 "
	for _, tc := range []struct {
		line string
		code int
		want string
	}{
		{bothMarkets + "--html r.html", 0, "total 2,000 USD"},
		{bothMarkets + "--set economics.capital=700", 0, "eth ETH/USD 700 USD"},
		{bothMarkets + "--csv", 0, ",ETH,USD,"},
		{bothMarkets + "--from 2024-01-10", 2, "btc: --from and --to"},
		{bothMarkets + "--set market=SOL/USD", 2, "--set market"},
		{bothMarkets + "--data sol=btc.csv", 2, `(btc, eth), found "sol=btc.csv"`},
		{bothMarkets + "--data btc.csv", 2, "expected KEY=FILE"},
		{bothMarkets + "--agent sol", 2, `found "sol"`},
		{"backtest --data btc=btc.csv", 2, "found none for eth"},
		{"backtest --data btc=btc.csv --agent eth", 2, "found none for eth"},
		{grid, 0, "walk-forward net return sharpe drawdown trades won btc"},
		{grid + "--csv", 0, "out_of_sample_net_eth"},
	} {
		code, out, stderr := runCLI(t, strings.Fields(tc.line)...)
		if code != tc.code || !strings.Contains(strings.Join(strings.Fields(out+stderr), " "), tc.want) {
			t.Errorf("%s: expected exit %d and %q, found %d, %s%s", tc.line, tc.code, tc.want, code, out, stderr)
		}
	}
	if page := readText(t, "r.html"); !strings.Contains(page, "<td>total</td><td></td><td>2,000 USD</td>") {
		t.Error("expected the total in the report, found none")
	}
}

func TestReportAddsTheLedgersOfAFile(t *testing.T) {
	enterTestedPortfolio(t)
	want := summaryOfCommand(t, bothMarkets+"--ledger ledgers")
	agents, err := (&cli.AgentFlags{Selector: state.Selector{File: cli.DefaultManifest}}).Agents()
	if err != nil {
		t.Fatal(err)
	}
	for _, each := range agents {
		if code, _, stderr := runCLI(t, "report"); code == 0 || !strings.Contains(stderr, "total is unknown") {
			t.Errorf("without the ledger of %s: expected no total, found exit %d, %s", each.Name, code, stderr)
		}
		if err := os.CopyFS(each.LedgerDir, os.DirFS(filepath.Join("ledgers", each.Name))); err != nil {
			t.Fatal(err)
		}
	}
	got := summaryOfCommand(t, "report --html r.html")
	if got.PnL != want.PnL || len(got.Trades) != len(want.Trades) || len(got.Markets) != 2 {
		t.Errorf("expected %+v in %d trades of 2 markets, found %+v", want.PnL, len(want.Trades), got)
	}
}

func TestDownloadContinuesAfterAMarketThatFails(t *testing.T) {
	enterTestedPortfolio(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, "ETH-USD") {
			http.NotFound(w, r)
			return
		}
		fmt.Fprint(w, "[[1704070800,9,9,9,9,1],[1704067200,9,9,9,9,1]]")
	}))
	defer server.Close()
	sources, err := candleSources((&cli.AgentFlags{Selector: state.Selector{File: cli.DefaultManifest}}), "Coinbase")
	if err != nil {
		t.Fatal(err)
	}
	for _, source := range sources {
		source.URL = server.URL
	}
	var out strings.Builder
	c := &cobra.Command{}
	c.SetContext(t.Context())
	c.SetOut(&out)
	from := time.Unix(1704067200, 0)
	err = downloadAll(c, sources, exchange.Download{Dir: ".", From: from, To: from.Add(2 * time.Hour)})
	if !strings.HasPrefix(fmt.Sprint(err), "BTC/USD: ") || !strings.Contains(out.String(), "ETH-USD-1h.csv has ") {
		t.Errorf("expected an error for BTC and a file for ETH, found %v, %s", err, &out)
	}
}
