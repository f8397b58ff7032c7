package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// wantShares compares each agent of a file: its name, market, amounts, and its program's variables.
func wantShares(t *testing.T, file string, want ...string) {
	t.Helper()
	portfolio, err := manifest.ReadPortfolio(file, config.Machine{})
	if err != nil {
		t.Fatalf("%v\n%s", err, readText(t, file))
	}
	var got []string
	for _, f := range portfolio.Agents {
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
	if code, _, stderr := runCLI(t, "init", dir, "--markets", "ETH/EUR,ON/EUR,1INCH/EUR"); code != 0 {
		t.Fatal(stderr)
	}
	wantShares(t, dir+"/agent.yaml",
		"eth ETH/EUR 3333.33 133.33 666.66 FAST=12 of 2",
		"on ON/EUR 3333.33 133.33 666.66 FAST=12 of 2",
		"coin-1inch 1INCH/EUR 3333.33 133.33 666.66 FAST=12 of 2")
	if text := readText(t, dir+"/agent.yaml"); strings.Count(text, "trailingStopBps") != 1 {
		t.Errorf("expected each setting once, found\n%s", text)
	}
}

func TestInitTakesAVenue(t *testing.T) {
	for flags, want := range map[string]string{
		"binance-us":                          "BTC/USD.*sent to Binance.US, with real money.*fees of 0.02 %",
		"binance-us --mcp --markets ETH/USDT": `\[Coinbase, Kraken, Bitstamp\].*sent to Binance.US`,
		"kraken --markets ETH/USDC":           `\[Bitstamp, Kraken\].*sent to kraken`,
		"binance":                             "BTC/USDT.*sent to binance",
		"binance --markets ETH/USD":           "choose binance-us or kraken",
		"coinbase":                            "expected binance, binance-us or kraken",
	} {
		dir := t.TempDir()
		code, _, got := runCLI(t, append([]string{"init", dir, "--venue"}, strings.Fields(flags)...)...)
		if code == 0 {
			got = strings.Replace(readText(t, dir+"/agent.yaml"), "mode: Paper", "mode: Live", 1)
			put(t, dir, "agent.yaml", got)
			_, out, stderr := runCLI(t, "check", "--manifest-only", "-c", dir+"/agent.yaml")
			got += out + stderr
		}
		if !regexp.MustCompile("(?s)" + want).MatchString(got) {
			t.Errorf("%s: expected %q, found %s", flags, want, got)
		}
	}
}

func TestInitTakesTheAmountsOfTheWholeFile(t *testing.T) {
	for flags, want := range map[string]string{
		"--markets A/USD,B/USD,C/USD --capital 2000 --max-loss-per-day 50": "total 1,999.98 USD 49.98 USD 249.99 USD",

		"--mcp --markets A/USDT,B/USDT --capital 800": "total 800 USDT 24 USDT 120 USDT",
		"--markets A/BTC,B/BTC --capital 0.05":        "total 0.05 BTC 0.002 BTC 0.01 BTC",
		"--mcp --max-loss-per-day 300":                "300 USD in any 24 hours, and 1,000 USD in total",
		"--capital 500":                               "20 USD in any 24 hours, and 100 USD in total",
		"--capital 1,000":                             `such as 1000 or 12.50, found "1,000"`,
		"--max-loss-per-day 0":                        "--max-loss-per-day: expected an amount above 0",
		"--max-loss-per-day 0.009":                    "--max-loss-per-day: expected at least 0.01",
		"--capital 10 --max-loss-per-day 11":          "at most the --capital of 10, found 11",
		"--capital 10 --from a.toml":                  "use only one of",
	} {
		dir := t.TempDir()
		code, out, stderr := runCLI(t, append([]string{"init", dir}, strings.Fields(flags)...)...)
		if code == 0 {
			_, out, stderr = runCLI(t, "check", "--manifest-only", "-c", dir+"/agent.yaml")
		}
		if !strings.Contains(strings.Join(strings.Fields(out+stderr), " "), want) {
			t.Errorf("%s: expected %q, found %s%s", flags, want, out, stderr)
		}
	}
}

func TestFileOfInitGoesLiveByItsModeAlone(t *testing.T) {
	for flags, want := range map[string]string{
		"--mcp":                             "sent to kraken, with real money.*fees of 0.8 %",
		"--mcp --markets BTC/USDT,ETH/USDT": "sent to binance, with real money.*fees of 0.1 %",
		"--markets BTC/USDC":                "sent to binance, with real money.*fees of 0.1 %",

		"--markets A/EUR,B/EUR,C/EUR,D/EUR,E/EUR,F/EUR,G/EUR": "sent to kraken",
	} {
		dir := t.TempDir()
		runCLI(t, append([]string{"init", dir}, strings.Fields(flags)...)...)
		put(t, dir, "agent.yaml", strings.Replace(readText(t, dir+"/agent.yaml"), "mode: Paper", "mode: Live", 1))
		code, out, stderr := runCLI(t, "check", "--manifest-only", "-c", dir+"/agent.yaml")
		if code != 0 || !regexp.MustCompile("(?s)"+want).MatchString(out) {
			t.Errorf("%s: expected %q, found exit %d, %s%s", flags, want, code, out, stderr)
		}
	}
}

// ownKey matches the line with which a later market names its own Kraken key.
var ownKey = regexp.MustCompile(`(?m)^    venue: .*name: kraken-.*\n`)

func TestInitNamesAKrakenKeyForEachMarket(t *testing.T) {
	dir := t.TempDir()
	const folders = "store the keys in secrets/kraken, secrets/kraken-eth and secrets/kraken-coin-1inch\n"
	_, out, _ := runCLI(t, "init", dir, "--markets", "BTC/USD,ETH/USD,1INCH/USD")
	if !strings.Contains(out, folders) {
		t.Errorf("want %q, got %s", folders, out)
	}
	live := strings.Replace(readText(t, dir+"/agent.yaml"), "mode: Paper", "mode: Live", 1)
	for text, shared := range map[string]bool{live: false, ownKey.ReplaceAllString(live, ""): true} {
		put(t, dir, "agent.yaml", text)
		code, out, stderr := runCLI(t, "check", "--manifest-only", "-c", dir+"/agent.yaml")
		if code != 0 || strings.Contains(out, "share one") != shared {
			t.Errorf("want a valid file with a shared key: %t, got exit %d, %s%s", shared, code, out, stderr)
		}
	}
	for _, markets := range []string{"BTC/USD", "BTC/USDT,ETH/USDT"} {
		if _, out, _ := runCLI(t, "init", t.TempDir(), "--markets", markets); strings.Contains(out, "API keys") {
			t.Errorf("%s: want no line about keys, got %s", markets, out)
		}
	}
}

func TestBacktestFindsTheDownloadsOfOneExchange(t *testing.T) {
	t.Chdir(t.TempDir())
	runCLI(t, "init", "--markets", "BTC/USD,ETH/USD")
	for _, name := range []string{"coinbase-BTC", "bitstamp-BTC", "bitstamp-ETH"} {
		put(t, ".", name+"-USD-1d.csv", "time,close\n")
	}
	const want = "using --data BTC/USD=bitstamp-BTC-USD-1d.csv --data ETH/USD=bitstamp-ETH-USD-1d.csv"
	if _, _, stderr := runCLI(t, "backtest"); !strings.Contains(stderr, want) {
		t.Errorf("expected %q, found %s", want, stderr)
	}
}

func TestFirstCommandsOnSeveralMarketsGiveAdviceThatWorks(t *testing.T) {
	t.Chdir(t.TempDir())
	_, written, _ := runCLI(t, "init", "--markets", "BTC/USD,ETH/USD", "coins")
	t.Chdir("coins")
	_, checked, _ := runCLI(t, "check")
	_, _, refused := runCLI(t, "backtest")
	for want, got := range map[string]string{
		"next: taud run, in the folder coins\n":     written,
		"tick interval   1 day between":             checked,
		"such as --data btc=FILE for each market\n": refused,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("expected %q, found %s", want, got)
		}
	}
}

func TestInitRefusesMarketsThatAreNoPortfolio(t *testing.T) {
	for markets, want := range map[string]string{
		"":                "found none",
		"btc":             `found "btc"`,
		"BTC/USD,":        `found ""`,
		"BTC/USD,ETH/EUR": "one quote currency",
		"BTC/USD,BTC/USD": "BTC/USD twice",
	} {
		dir := filepath.Join(t.TempDir(), "new")
		code, _, stderr := runCLI(t, "init", dir, "--markets", markets)
		if _, err := os.Stat(dir); code != 2 || !strings.Contains(stderr, want) || err == nil {
			t.Errorf("%q: expected %q and no folder, found exit %d, %s", markets, want, code, stderr)
		}
	}
}

func TestFreqtradeClassGetsEachMarketAsItsPairLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	dir := t.TempDir()
	if code, _, stderr := runCLI(t, "init", dir, "--freqtrade", freqtradeSource(t, ""), "--python", standInPython(t),
		"--markets", "ADA/USDT,BTC/USDT,ETH/USDT"); code != 0 {
		t.Fatal(stderr)
	}
	wantShares(t, dir+"/agent.yaml",
		"ada ADA/USDT 333.33 10 50 PAIR=ADA/USDT of 5",
		"btc BTC/USDT 333.33 10 50 PAIR=BTC/USDT of 5",
		"eth ETH/USDT 333.33 10 50 PAIR=ETH/USDT of 5")
	text, stderr, err := envtest.Kustomize(t, dir)
	if err != nil {
		t.Fatalf("kubectl kustomize: %v: %s", err, stderr)
	}
	_, agents, _ := strings.Cut(text, "\n---\n")
	put(t, dir, "cluster.yaml", agents)
	wantShares(t, dir+"/cluster.yaml",
		"ada ADA/USDT 333.33 10 50 PAIR=ADA/USDT of 6",
		"btc BTC/USDT 333.33 10 50 PAIR=BTC/USDT of 6",
		"eth ETH/USDT 333.33 10 50 PAIR=ETH/USDT of 6")
	wantConfigMap(t, dir, "ada-strategy", 3)
}

// The simulation can't import this package, so it keeps copies. Its markets share a Kraken key,
// which is the harder case.
func TestInitWritesTheFilesOfTheTwinRuns(t *testing.T) {
	for name, flags := range map[string]string{
		"kraken-one":  "--markets ETH/USD",
		"kraken-two":  "--markets ETH/USD,SOL/USD",
		"kraken-mcp":  "--markets ETH/USD --mcp",
		"binance-one": "--markets ETH/USDT",
		"binance-two": "--markets ETH/USDT,SOL/USDT",
		"binance-mcp": "--markets ETH/USDT --mcp",
	} {
		dir := t.TempDir()
		if code, _, stderr := runCLI(t, append([]string{"init", dir}, strings.Fields(flags)...)...); code != 0 {
			t.Fatal(stderr)
		}
		text := regexp.MustCompile(`(?m)^ *#.*\n| +#.*`).ReplaceAllString(readText(t, dir+"/agent.yaml"), "")
		golden.Compare(t, "../../test/simulation/testdata/"+name+".yaml", ownKey.ReplaceAllString(text, ""))
	}
}

func TestInitChoosesTheIntervalByTheFeeAndNamesTheGap(t *testing.T) {
	for flags, want := range map[string][2]string{
		"--markets BTC/USD,ETH/USD": {
			"interval: 24h", "all 373.63 USD, in spite of the daily loss limit of 50",
		},
		"--markets BTC/USDT,ETH/USDT":                  {"interval: 4h", "all 700.42"},
		"--markets BTC/USD,ETH/USD --venue binance-us": {"interval: 1h", "all 715.99"},
		"--markets BTC/USDT,ETH/USDT --mcp":            {"interval: 15s", "all 700.42"},
	} {
		dir := t.TempDir()
		_, out, stderr := runCLI(t,
			append([]string{"init", dir, "--capital", "2000", "--max-loss-per-day", "50"}, strings.Fields(flags)...)...)
		if !strings.Contains(readText(t, dir+"/agent.yaml"), want[0]) || !strings.Contains(out, want[1]) {
			t.Errorf("%s: want %q, got %s%s", flags, want, out, stderr)
		}
	}
}

func TestResultsOfFourMarketsLeadAndFitOnAScreenLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	tier.Program(t, "python3")
	dir := t.TempDir()
	runCLI(t, "init", "--markets", "A/USD,B/USD,C/USD,D/USD", "--max-loss-per-day", "20", dir)
	flags := []string{"backtest", "--config", dir + "/agent.yaml", "--to", "2006-01-01"}
	for _, name := range []string{"a", "b", "c", "d"} {
		flags = append(flags, "--data", name+"=sp500-daily")
	}
	for more, first := range map[string]string{
		"--set risk.maxTotalLoss=5": `^Lost [\d.]+ USD \(-[\d.]+ %\), after [\d.]+ USD in fees. ` +
			`The total loss limit stopped the last market on \d+ \w+ 200\d.\n`,
		"--folds 3 --set risk.stopLossBps=100..1200/100": `^The walk-forward choice \w+ .* USD in fees.`,
	} {
		_, out, stderr := runCLI(t, append(flags, strings.Fields(more)...)...)
		if !regexp.MustCompile(first).MatchString(out) || strings.Count(out+stderr, "\n") > 40 {
			t.Errorf("%s: want at most 40 lines that begin with %s, got\n%s%s", more, first, stderr, out)
		}
	}
}

func TestInitCommentShowsEditsThatKeepTheLimits(t *testing.T) {
	t.Chdir(t.TempDir())
	runCLI(t, "init", "--markets", "BTC/USD,ETH/USD", "--capital", "2000", "--max-loss-per-day", "50")
	text := readText(t, "agent.yaml")
	if want := "maxLossPerDay: 50 for the portfolio, 25 for each market"; !strings.Contains(text, want) {
		t.Errorf("expected %q, found\n%s", want, text)
	}
	ownStop := regexp.MustCompile(`risk: {<<.*\n`).FindString(text)
	newMarket := regexp.MustCompile(`- {<<.*`).FindString(text)
	put(t, ".", "agent.yaml", text+"    "+ownStop+newMarket)
	wantShares(t, "agent.yaml", "btc BTC/USD 1000 25 125 FAST=12 of 2", "eth ETH/USD 1000 25 125 FAST=12 of 2",
		"ltc LTC/USD 1000 25 125 FAST=12 of 2")
}
