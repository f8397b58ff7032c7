package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckRefusesTradingHoursThatNoTickCanMeet(t *testing.T) {
	dir := folder(t, `
market: ETH/USD
tick: {interval: 24h}
oracle: {sources: null, exchanges: [Kraken, Coinbase]}
strategy: {signal: null, http: {url: "http://127.0.0.1:1/"}}
risk: {tradingHours: {from: "09:00", to: "15:00", timeZone: Europe/Berlin}}`)
	code, _, stderr := runCLI(t, "check", "--manifest-only", "--config", filepath.Join(dir, "agent.yaml"))
	const want = "spec.risk.tradingHours: the agent can never buy"
	if code != 2 || !strings.Contains(stderr, want) {
		t.Errorf("expected exit 2 and %q, found exit %d and %s", want, code, stderr)
	}
	_, _, stderr = runCLI(t, "backtest", "--config", filepath.Join(dir, "agent.yaml"), "--data", "sp500-daily")
	if !strings.Contains(stderr, want) {
		t.Errorf("expected a backtest to warn %q, found %s", want, stderr)
	}
}
