package main

import (
	"path/filepath"
	"strings"
	"testing"
)

const noPrice = "market: ETH/USD\ntick: {interval: 1m}\noracle: {sources: null, exchanges: [Kraken, Coinbase]}\n"

func TestCheckSaysHowLargeABuyCanBeAndWhy(t *testing.T) {
	const usual = `
economics: {capital: 1000, tradeQuantity: null, tradeShareBps: 10000, feeBpsBuy: 80, feeBpsSell: 80}
economics: {slippageBpsLimit: 20}
risk: {maxLossPerDay: 30, maxTotalLoss: 150, maxDrawdownBps: 1000}`
	for _, c := range []struct{ spec, want string }{
		{"", "largest buy     about 29.70 instead of 990.08, so that its worst case fits into risk.maxLossPerDay"},
		{"", "; the loss limits cut it to about 29.70\n"},
		{noPrice + "economics: {tradeShareBps: null, tradeQuantity: 1}", "order size      1 ETH\n"},
		{noPrice + "risk: {maxLossPerDay: 2000, maxTotalLoss: 2000}", "order size      100 % of equity\n"},
		{"", "however far and fast the price falls"},
		{"", "risk.stopLossBps: 300 would allow about 459.88, but"},
		{"risk: {trailingStopBps: 300, trailingStartBps: 100}", "about 29.70 instead"},
		{"risk: {trailingStopBps: 300, stopLossBps: 900}", "a fall of 3 % to the stop and a sale 2 % below that"},
		{"risk: {stopLossBps: 300}", "can lose up to all 459.88, in spite of the daily loss limit of 30\n"},
		{"risk: {stopLossBps: 300}", "invested        at most 459.88 at once, of a capital of 1,000; your loss limits"},
		{"risk: {stopLossBps: 300}", "would use up the total loss limit in 20 trades, at 7.36 each"},
		{"risk: {stopLossBps: 300, maxTotalLoss: 14865}", "would use up the total loss limit in 2,020 trades"},
		{"economics: {tradeShareBps: null, tradeQuantity: '0.01'}", " or recorded price, of a capital of 1,000\n"},
		{"", "in a crash      if the price falls to 0, you lose all 29.70\n"},
		{"risk: {stopLossBps: 300}\neconomics: {tradeShareBps: 1000}", "about 99.01, whose worst case of 6.46 fits"},
		{"risk: {maxTotalLoss: 10}", "9.90 instead of 990.08, so that its worst case fits into risk.maxTotalLoss"},
		{noPrice, "about 29.70 USD instead of 990.08 USD"},
		{noPrice + "economics: {tradeShareBps: null, tradeQuantity: 1}", "up to 29.70 USD"},
		{"risk: {maxDrawdownBps: 1499}", "a loss of 149.90, before the total loss limit of 150;"},
		{"risk: {maxDrawdownBps: 1500}", "if equity falls 15 % from its peak (at first, a loss of 150)"},
		{"risk: {maxDailyLossBps: 200}", "maxHoldingTime, maxLossPerDay, "},
	} {
		_, stdout, stderr := runCLI(t, "check", "--config", filepath.Join(folder(t, usual, c.spec), "agent.yaml"))
		if !strings.Contains(stdout+stderr, c.want) || strings.Contains(stdout, "used so far") {
			t.Errorf("%s: expected %q and nothing from a ledger, found\n%s%s", c.spec, c.want, stdout, stderr)
		}
	}
}

func TestCheckInventsNoAmountWithoutAPrice(t *testing.T) {
	const (
		tenCoins = "economics: {capital: '100000', tradeShareBps: null, tradeQuantity: '10'}\n"
		limits   = "risk: {maxLossPerDay: 30, maxTotalLoss: 150, stopLossBps: 300}"
	)
	for _, c := range []struct{ spec, want, wrong string }{
		{tenCoins, "invested        up to 10 ETH, at a price that is not known yet\n", "all 100,000"},
		{tenCoins, "if the price falls to 0, you lose all that is invested\n", "at most 100,000"},
		{tenCoins + limits, "not known yet; with your loss limits, at most ", "fees alone"},
		{tenCoins + limits, "invested, which may be more than the daily loss limit of 30 USD", "in spite of"},
		{tenCoins + "risk: {maxLossPerDay: 200000, maxTotalLoss: 200000}", "not known without a price", "fees alone"},
		{"economics: {tradeQuantity: null, tradeShareBps: 5000}\nrisk: {maxPositionQuantity: '0.5'}",
			"up to 0.5 ETH, at a price that is not known yet", "USD at once"},
	} {
		_, stdout, stderr := runCLI(t, "check", "--config", filepath.Join(folder(t, noPrice, c.spec), "agent.yaml"))
		if !strings.Contains(stdout, c.want) || strings.Contains(stdout, c.wrong) {
			t.Errorf("%s: want %q and no %q, got\n%s%s", c.spec, c.want, c.wrong, stdout, stderr)
		}
	}
}

func TestCheckShowsWhatTheLedgerHasUsed(t *testing.T) {
	// The agent buys one coin at 100, is stopped out at 97, and buys again at 100.
	dir := folder(t, tradesAtOnce, `
economics: {capital: 1000, feeBpsBuy: 0, feeBpsSell: 0, slippageBpsLimit: 0}
risk: {maxLossPerDay: 30, maxTotalLoss: 150, stopLossBps: 300}`)
	put(t, dir, "candles.csv", `1704067200,100,100,100,100,1
1704067260,100,100,100,100,1
1704067320,100,100,100,100,1
1704067380,100,100,90,100,1
1704067440,100,100,100,100,1
1704067500,100,100,100,100,1
1704067560,100,100,100,100,1`)
	if code, _, stderr := backtestIn(t, dir, "--ledger", ledgerOf(t, dir)); code != 0 {
		t.Fatalf("backtest: exit %d, %s", code, stderr)
	}
	_, stdout, stderr := runCLI(t, "check", "--config", dir+"/agent.yaml")
	const want = `used so far     daily loss limit: 3 of 30 used
                total loss limit: 3 of 150 used
                if it is sold as planned, the open position loses at most 4.94`
	if !strings.Contains(stdout, want) {
		t.Errorf("expected %q, found\n%s%s", want, stdout, stderr)
	}
}
