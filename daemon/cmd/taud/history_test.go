package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestHistoryHasEveryLedgerOfTheMode(t *testing.T) {
	traded := agenttest.New(t)
	traded.Start()
	traded.Until("a position", 21, traded.Holding)
	traded.Until("the exit", 21, traded.Flat)
	t.Chdir(t.TempDir())
	put(t, ".", "agent.yaml", fmt.Sprintf(pushedMarkets, "http://localhost"))
	for _, id := range []string{"btc/paper-BTC-USD", "eth/paper-ETH-USD", "xrp/paper-XRP-USD", "xrp/live-XRP-USD"} {
		agent, stop := standIn(t, "agent.yaml", id)
		stop()
		traded.Must(os.CopyFS(agent.LedgerDir, os.DirFS(traded.Dir)))
	}
	_, stop := standIn(t, "agent.yaml", "typo/paper-TYPO-USD") // it has no ledger
	stop()
	for _, c := range []struct {
		args, text  string
		count, code int
	}{
		{"trades --csv", "\nclosed,", 3, 0},
		{"trades --csv --agent xrp", "\nclosed,", 1, 0},
		{"report --json", `"XRP/USD"`, 1, 0},
		{"report", "also count the capital of markets", 1, 0},
		{"status --json", `"others":[{"name":"xrp","market":"XRP/USD","realizedPnL":"-0.2","pnlToday":"0"}]`, 1, 1},
	} {
		code, stdout, stderr := runCLI(t, strings.Fields(c.args)...)
		if code != c.code || strings.Count(stdout, c.text) != c.count {
			t.Errorf("%s: want exit %d and %d of %q, got %d and\n%s%s",
				c.args, c.code, c.count, c.text, code, stdout, stderr)
		}
	}
}

func TestRemovedLiveMarketIsIdle(t *testing.T) {
	t.Chdir(t.TempDir())
	put(t, ".", "agent.yaml", manifestOf("btc/live-BTC-USD"))
	_, stopBTC := standIn(t, "agent.yaml", "btc/live-BTC-USD")
	defer stopBTC()
	_, stop := standIn(t, "agent.yaml", "xrp/live-XRP-USD")
	stop()
	_, _, stderr := runCLI(t, "status", "--all")
	if !strings.Contains(stderr, "not running: xrp/live-XRP-USD.") || strings.Contains(stderr, "xrp, live") {
		t.Errorf("want a note on xrp and no error, got %s", stderr)
	}
}

func TestWhyExplainsAManualSale(t *testing.T) {
	a := agenttest.New(t, "risk: {stopLossBps: 300, exchangeStop: true}")
	m := a.UseOwnersMarket()
	a.Start()
	a.Until("a stop", 21, a.Protected)
	tick := fmt.Sprint(a.State().Tick)
	m.SellManually("1", "101")
	a.Tick(1)
	_, stdout, stderr := runCLI(t, "why", "--ledger", a.Dir, "--tick", tick)
	for _, want := range []string{"but not by this agent", "Your own sell at the exchange was filled. Sold 1 at 101"} {
		if !strings.Contains(stdout, want) {
			t.Errorf("want %q, got %s%s", want, stdout, stderr)
		}
	}
}

func TestHistoryAndWhyTellAQuarantine(t *testing.T) {
	a := agenttest.New(t, "oracle: {maxAgeHeld: 0s}")
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Price = agenttest.At("")
	a.Tick(1)
	a.Stop()
	const cause = "0 of 3 price sources were fresh and agreed"
	for args, want := range map[string]string{
		"history DIR --since 2023-11-14":        "Quarantined  Not buying, because the agent is quarantined (" + cause,
		"history DIR --until 2023-11-15 --json": `"kind":"Quarantined","code":"OracleStale"`,
		"history DIR":                           "Ongoing since 2023-11-14 22:13:24: The agent is not running.",
		"history DIR --since night":             "--since: expected an age",
		"why --ledger DIR --tick 4":             "Quarantine q4 begins, because " + cause,
	} {
		_, stdout, stderr := runCLI(t, strings.Fields(strings.Replace(args, "DIR", a.Dir, 1))...)
		if !strings.Contains(stdout+stderr, want) {
			t.Errorf("taud %s: want %q, got\n%s%s", args, want, stdout, stderr)
		}
	}
}
