package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/manifest"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// wantShares compares each agent of a file: its name, market, amounts, and its program's variables.
func wantShares(t *testing.T, file string, want ...string) {
	t.Helper()
	account, err := manifest.ReadAccount(file, config.Machine{})
	if err != nil {
		t.Fatalf("%v\n%s", err, readText(t, file))
	}
	var got []string
	for _, f := range account.Agents {
		c, err := f.Config()
		if err != nil {
			t.Fatalf("%v\n%s", err, readText(t, file))
		}
		td, err := f.Unvalidated()
		if err != nil {
			t.Fatal(err)
		}
		env := td.Spec.Strategy.Program.Env
		got = append(got, fmt.Sprintf("%s %s %s %s %s %s=%s of %d", c.Name, td.Spec.Market, c.Params.Capital,
			c.Params.Budget.PerDay, c.Params.Budget.Total, env[0].Name, env[0].Value, len(env)))
	}
	if !slices.Equal(got, want) {
		t.Errorf("expected %q, found %q in\n%s", want, got, readText(t, file))
	}
}

func TestInitDividesTheAmountsAmongMarkets(t *testing.T) {
	dir := t.TempDir()
	if code, _, stderr := command(t, "init", dir, "--markets", "ETH/EUR,ON/EUR,1INCH/EUR"); code != 0 {
		t.Fatal(stderr)
	}
	wantShares(t, dir+"/agent.yaml",
		"eth ETH/EUR 3333.33 133.33 666.66 FAST=12 of 2",
		"on ON/EUR 3333.33 133.33 666.66 FAST=12 of 2",
		"coin-1inch 1INCH/EUR 3333.33 133.33 666.66 FAST=12 of 2")
	if text := readText(t, dir+"/agent.yaml"); strings.Count(text, "stopLossBps") != 1 {
		t.Errorf("expected each setting once, found\n%s", text)
	}
}

func TestInitRefusesMarketsThatAreNoAccount(t *testing.T) {
	for markets, want := range map[string]string{
		"":                "found none",
		"btc":             `found "btc"`,
		"BTC/USD,":        `found ""`,
		"BTC/USD,ETH/EUR": "one quote currency",
		"BTC/USD,BTC/USD": "BTC/USD twice",
	} {
		dir := filepath.Join(t.TempDir(), "new")
		code, _, stderr := command(t, "init", dir, "--markets", markets)
		if _, err := os.Stat(dir); code != 2 || !strings.Contains(stderr, want) || err == nil {
			t.Errorf("%q: expected %q and no folder, found exit %d, %s", markets, want, code, stderr)
		}
	}
}

func TestAFreqtradeClassGetsEachMarketAsItsPair(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	dir := t.TempDir()
	if code, _, stderr := command(t, "init", dir, "--freqtrade", freqtradeSource(t, ""), "--python", standInPython(t),
		"--markets", "ADA/USDT,BTC/USDT,ETH/USDT"); code != 0 {
		t.Fatal(stderr)
	}
	wantShares(t, dir+"/agent.yaml",
		"ada ADA/USDT 333.33 10 50 PAIR=ADA/USDT of 5",
		"btc BTC/USDT 333.33 10 50 PAIR=BTC/USDT of 5",
		"eth ETH/USDT 333.33 10 50 PAIR=ETH/USDT of 5")
	text, stderr, err := envtest.Kubectl(t, "kustomize", dir)
	if err != nil {
		t.Fatalf("kubectl kustomize: %v: %s", err, stderr)
	}
	_, agents, _ := strings.Cut(text, "\n---\n")
	put(t, dir, "cluster.yaml", agents)
	wantShares(t, dir+"/cluster.yaml",
		"ada ADA/USDT 333.33 10 50 PAIR=ADA/USDT of 6",
		"btc BTC/USDT 333.33 10 50 PAIR=BTC/USDT of 6",
		"eth ETH/USDT 333.33 10 50 PAIR=ETH/USDT of 6")
	if n := strings.Count(agents, "name: byvolume-"); n != 3 {
		t.Errorf("expected the generated ConfigMap in 3 agents, found it in %d:\n%s", n, agents)
	}
}
