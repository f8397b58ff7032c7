package main

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestBacktestNamesTheLineBehindRejectedOrders(t *testing.T) {
	var prices strings.Builder
	prices.WriteString("ts_ms,price,quantity\n")
	random := rand.New(rand.NewPCG(1, 2))
	price := 100_000
	for i := range 3000 {
		price += random.IntN(601) - 300
		fmt.Fprintf(&prices, "%d,%d.%03d,1\n", 1_700_000_000_000+250*i, price/1000, price%1000)
	}
	dir := t.TempDir()
	put(t, dir, "lively.csv", prices.String())
	put(t, dir, "taud.toml", "[economics]\nslippage_bps_limit = 10\ntrade_qty = 10_000_000_000\n")
	const fromFile = "economics.slippageBpsLimit is 10, from economics.slippage_bps_limit in line 2"
	for set, setting := range map[string]string{
		"risk.stopLossBps=900":          fromFile,
		"economics.slippageBpsLimit=11": "economics.slippageBpsLimit is 11",
	} {
		_, stdout, stderr := runCLI(t, "backtest", "--config", filepath.Join(dir, "taud.toml"),
			"--data", filepath.Join(dir, "lively.csv"), "--set", set)
		for _, want := range []string{
			`\d+ buys and \d+ sells, because the next price was beyond the slippage limit; ` + setting + `\n`,
			`\(the buy was not filled; ` + setting + `\)\n`,
			`\(PositionMismatch\).*\n +` + setting + `\n`,
		} {
			if !regexp.MustCompile(want).MatchString(stdout) {
				t.Errorf("want %s, got\n%s%s", want, stdout, stderr)
			}
		}
	}
}
