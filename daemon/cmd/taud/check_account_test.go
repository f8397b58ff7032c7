package main

import (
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
		violated = "spec.economics.capital: expected at most 300 by RiskPolicy default, found 301"
	)
	for _, c := range []struct {
		args, old, edited string
		code              int
		want              []string
	}{
		{"check", "", "", 0, []string{
			"eth ETH/USD 300 USD 20 USD 70 USD 29.88 USD 3 % total 600 USD 40 USD 140 USD 59.76 USD",
			"kraken gets about 2 a minute, and only while", "it binds btc details", "does not bind eth",
		}},
		{"check", "ETH/USD}", "ETH/USD, risk: {}}", 0, []string{"total 600 USD no limit no limit", "eth: none;"}},
		{"check", "ETH/USD}", "ETH/USD, risk: {approval: {}}}", 0, []string{"approval eth: each buy waits"}},
		{"check", "[{name: btc", "[{name: xbt", 0, []string{"without effect", "xbt, which is no agent"}},
		{"check --agent ETH/USD", "", "", 0, []string{"agent eth", "round trip"}},
		{"check --agent eth", "capital: 300", "capital: 301", 2, []string{"agent.yaml:12: " + violated}},
		{backtest + " --set economics.capital=301", "", "", 2, []string{violated}},
		{backtest + " --set economics.capital=300,301", "", "", 2, []string{violated}},
		{backtest, "1m", "24h", 0, []string{"does not bind eth"}},
	} {
		dir := t.TempDir()
		put(t, dir, "agent.yaml", strings.Replace(twoUnderAPolicy, c.old, c.edited, 1))
		code, out, stderr := command(t, append(strings.Fields(c.args), "--config", filepath.Join(dir, "agent.yaml"))...)
		for _, want := range c.want {
			if code != c.code || !strings.Contains(strings.Join(strings.Fields(out+stderr), " "), want) {
				t.Errorf("%s: expected exit %d and %q, found exit %d: %s%s", c.args, c.code, want, code, out, stderr)
			}
		}
	}
}
