package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const twoUnderAPolicy = `apiVersion: v1
kind: List
items:
- &agent
  apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata: {name: btc}
  spec: &spec
    market: BTC/USD
    tick: {interval: 1m}
    oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
    economics: {capital: 300, tradeShareBps: 1000}
    risk: {maxLossPerDay: 20, maxTotalLoss: 70, stopLossBps: 300, stopCheckInterval: 0s}
- {<<: *agent, metadata: {name: eth}, spec: {<<: *spec, market: ETH/USD}}
- apiVersion: taudaemon.io/v1alpha1
  kind: RiskPolicy
  metadata: {name: default}
  spec: {budget: 600, allocations: [{name: btc, market: BTC/USD, capital: "300"}]}
`

func TestFileIsCheckedAsAWholeAndUnderItsPolicy(t *testing.T) {
	const (
		backtest = "backtest --data btc=sp500-daily --data eth=sp500-daily"
		dropped  = "agent.yaml:14: spec.risk: eth has no loss limits, but btc has."
		violated = "spec.economics.capital: the RiskPolicy requires at most 300, but the agent has 301"
	)
	for _, c := range []struct {
		args, old, edited string
		code              int
		want              []string
	}{
		{"check", "", "", 0, []string{
			"eth ETH/USD 300 USD 20 USD 70 USD 29.88 USD 3 % total 600 USD 40 USD 140 USD 59.76 USD",
			"sends kraken about 2 a minute, and only while", "it binds btc details", "does not bind eth",
		}},
		{"check", "ETH/USD}", "ETH/USD, risk: {stopLossBps: 500}}", 2, []string{dropped}},
		{"run", "ETH/USD}", "ETH/USD, risk: {stopLossBps: 500}}", 2, []string{dropped}},
		{"check", "maxLossPerDay: 20, maxTotalLoss: 70, ", "", 0, []string{"total 600 USD no limit no limit"}},
		{"check", "ETH/USD}", "ETH/USD, risk: {maxLossPerDay: 1, maxTotalLoss: 2, approval: {}}}", 0,
			[]string{"approval eth: each buy waits"}},
		{"check", "[{name: btc", "[{name: xbt", 0, []string{"without effect", "xbt, which is no agent"}},
		{"check --agent ETH/USD", "", "", 0, []string{"agent eth", "round trip"}},
		{"check --agent eth", "capital: 300", "capital: 301", 2, []string{"agent.yaml:12: " + violated}},
		{backtest + " --set economics.capital=301", "", "", 2, []string{violated}},
		{backtest + " --set economics.capital=300,301", "", "", 2, []string{violated}},
		{backtest, "1m", "24h", 0, []string{"does not bind eth"}},
	} {
		dir := t.TempDir()
		put(t, dir, "agent.yaml", strings.Replace(twoUnderAPolicy, c.old, c.edited, 1))
		code, out, stderr := runCLI(t, append(strings.Fields(c.args), "--config", filepath.Join(dir, "agent.yaml"))...)
		for _, want := range c.want {
			if code != c.code || !strings.Contains(strings.Join(strings.Fields(out+stderr), " "), want) {
				t.Errorf("%s: expected exit %d and %q, found exit %d: %s%s", c.args, c.code, want, code, out, stderr)
			}
		}
	}
}

func TestCheckAndRunSayIfThePortfoliosSumsRose(t *testing.T) {
	const (
		btc = `apiVersion: v1
kind: List
items:
- &agent
  apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata: {name: btc}
  spec: &spec
    market: BTC/USD
    economics: {capital: 1000, tradeShareBps: 1000}
    risk: {maxLossPerDay: 25, maxTotalLoss: 125}
`
		eth  = "- {<<: *agent, metadata: {name: eth}, spec: {<<: *spec, market: ETH/USD}}\n"
		sums = "Together, the 2 markets have a capital of 2,000 USD, and loss limits of 50 USD in any 24 hours " +
			"and 250 USD in total."
		rose = "More is at stake than in the last run: the capital rose from 1,000 USD to 2,000 USD, " +
			"the daily loss limit rose from 25 USD to 50 USD, the total loss limit rose from 125 USD to 250 USD."
	)
	dir := t.TempDir()
	file := filepath.Join(dir, "agent.yaml")
	// run returns the log of a run that lasts until the first agent has kept the file.
	run := func(text string) string {
		put(t, dir, "agent.yaml", text)
		var log strings.Builder
		daemon := taud(t, "run", "--config", file, "--listen", "127.0.0.1:0")
		daemon.Stdout = &log
		if err := daemon.Start(); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "a copy of the file", func() bool {
			kept, _ := os.ReadFile(agentIn(t, dir).KeptManifest())
			return string(kept) == text+"\n"
		})
		if err := errors.Join(daemon.Process.Signal(os.Interrupt), daemon.Wait()); err != nil {
			t.Fatalf("%v: %s", err, &log)
		}
		return log.String()
	}
	check := func(text, want string) {
		t.Helper()
		put(t, dir, "agent.yaml", text)
		if _, out, stderr := runCLI(t, "check", "--config", file); !strings.Contains(out, want) {
			t.Errorf("expected %q, found\n%s%s", want, out, stderr)
		}
	}
	check(btc+eth, "is valid\n"+sums+"\n\n")
	run(btc)
	check(btc+eth, sums+"\n"+rose)
	check(strings.Replace(btc, "Day: 25", "Day: 20", 1), "in total.\n\n")
	check(strings.NewReplacer("Day: 25", "Day: 26", "btc", "xbt").Replace(btc), "rose from 25 USD to 26 USD.")
	check(strings.Replace(btc, "maxLossPerDay: 25, maxTotalLoss: 125", "", 1), "limit of 25 USD was removed")
	log := run(btc + eth)
	for _, want := range []string{sums, rose, "the drawdown limit"} {
		if !strings.Contains(log, want) {
			t.Errorf("expected %q in the log, found\n%s", want, log)
		}
	}
	check(btc+eth, sums+"\n\n")
	run(btc)
	check(btc+eth, rose) // eth's own copy of the file is older
}
