package main

import (
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestSearchFromTheCommandLine searches four combinations. Then it runs one of them with a ledger.
func TestSearchFromTheCommandLine(t *testing.T) {
	dir := folder(t)
	candles := "ts_ms,open,high,low,close,volume\n"
	for i := range 400 {
		price := 100 + i*7%13
		candles += fmt.Sprintf("%d,%d,200,1,%d,1\n", 1_700_000_000_000+60_000*i, price, price)
	}
	data := filepath.Join(dir, "candles.csv")
	if err := os.WriteFile(data, []byte(candles), 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{"backtest", "--config", filepath.Join(dir, "agent.yaml"), "--data", data}
	two := append(args[:len(args):len(args)], "--set", "strategy.signal.bandBps=0,10",
		"--set", "strategy.signal.targetBps=100..200/100")
	code, stdout, stderr := runCLI(t, append(two, "--csv")...)
	rows, err := csv.NewReader(strings.NewReader(stdout)).ReadAll()
	if code != 0 || err != nil || len(rows) != 5 || rows[0][0] != "strategy.signal.bandBps" {
		t.Fatalf("expected a header and 4 combinations, found %d, %s%s, %v", code, stdout, stderr, err)
	}
	if code, stdout, _ := runCLI(t, two...); code != 0 || !strings.HasPrefix(stdout, "The walk-forward choice") {
		t.Errorf("found %d, %s", code, stdout)
	}
	if code, _, stderr := runCLI(t, append(two, "--ledger", filepath.Join(dir, "out"))...); code != 2 ||
		!strings.Contains(stderr, "found 4 combinations") {
		t.Errorf("a ledger of a search: expected a refusal, found %d, %s", code, stderr)
	}
	one := append(args[:len(args):len(args)], "--set", "strategy.signal.bandBps=10",
		"--ledger", filepath.Join(dir, "out"))
	if code, stdout, stderr := runCLI(t, one...); code != 0 || !strings.Contains(stdout, "the same order size") {
		t.Errorf("one combination: found %d, %s%s", code, stdout, stderr)
	}
	if code, _, stderr := runCLI(t, "replay", filepath.Join(dir, "out")); code != 0 {
		t.Errorf("replay: %d, %s", code, stderr)
	}
	code, stdout, stderr = runCLI(t, append(args, "--csv",
		"--set", "risk.maxLossPerDay=7.5,30", "--set", "risk.maxTotalLoss=100..200/100")...)
	if code != 0 || !strings.Contains(stdout, "\n7.5,200,") {
		t.Errorf("a search over the loss limits: found %d, %s%s", code, stdout, stderr)
	}
	if code, _, stderr := runCLI(t, append(args, "--set", "strategy.signal.band=1")...); code != 2 ||
		!strings.Contains(stderr, "signal.band") {
		t.Errorf("an unknown key: expected its name, found %d, %s", code, stderr)
	}
}

func TestSearchOverTheProgramsArgumentsAndVariablesLong(t *testing.T) {
	tier.Long(t)
	python := tier.Program(t, "python3")
	for key, program := range map[string][]string{
		"strategy.program.command[2]":      {python, "ema.py", "12"},
		"strategy.program.env[FAST].value": {python, "ema.py"},
	} {
		dir := folder(t, "economics: {slippageBpsLimit: 300}", "risk: {maxDrawdownBps: 10000}",
			configtest.Program(program...), "strategy: {history: 50, program: {env: [{name: FAST, value: '12'}]}}")
		put(t, dir, "ema.py", readText(t, filepath.Join(samples, "ema.py")))
		code, stdout, stderr := runCLI(t, "backtest", "--config", filepath.Join(dir, "agent.yaml"),
			"--data", "sp500-daily", "--csv", "--set", key+"=2,20")
		rows, err := csv.NewReader(strings.NewReader(stdout)).ReadAll()
		if code != 0 || err != nil || len(rows) != 3 || rows[0][0] != key || slices.Equal(rows[1][1:], rows[2][1:]) {
			t.Errorf("%s: expected a header and two different results, found %d, %s%s, %v",
				key, code, stdout, stderr, err)
		}
	}
}

// A shell expands --data *.csv to several arguments.
func TestBacktestReadsSeveralFiles(t *testing.T) {
	dir := folder(t)
	put(t, dir, "a.csv", "1704067200,1,1,1,1,1\n1704067260,1,1,1,1,1")
	put(t, dir, "b.csv", "1704067320,1,1,1,1,1\n1704067380,1,1,1,1,1")
	code, stdout, stderr := runCLI(t, "backtest", "--config", filepath.Join(dir, "agent.yaml"),
		"--set", "tick.interval=1m", "--data", filepath.Join(dir, "a.csv"), filepath.Join(dir, "b.csv"))
	if code != 0 || !strings.Contains(stdout, "4 candles") || !strings.Contains(stdout, "2 files joined") {
		t.Errorf("expected one series of 4 candles, found exit %d, %s%s", code, stdout, stderr)
	}
}

func TestSearchSaysWhichSettingsWereProbedLong(t *testing.T) {
	tier.Long(t)
	// The strategy buys if the close of another candle is higher. So it looks ahead if shift is positive.
	const script = `
import taud
def wants(candles, shift):
    c = candles["close"]
    return ["long" if 0 <= i + shift < len(c) and c[i + shift] > x else "flat" for i, x in enumerate(c)]
taud.run(wants, window=30)
`
	dir := folder(t, "economics: {slippageBpsLimit: 300}", "risk: {maxDrawdownBps: 10000}",
		configtest.Program(tier.Program(t, "python3"), "shift.py", "-1"),
		"strategy: {history: 30, program: {env: [{name: X, value: '0'}]}}")
	put(t, dir, "shift.py", script)
	search := []string{"backtest", "--config", filepath.Join(dir, "agent.yaml"), "--data", "sp500-daily",
		"--to", "2001-01-01", "--csv", "--set"}
	const shifts = "strategy.program.command[2]="
	for name, c := range map[string]struct {
		args  []string
		first string // the column probed of the first ten rows
		other string // a value that a later row has
	}{
		"arguments":        {args: []string{shifts + "-20..-1/1"}, first: "true", other: "false"},
		"variables":        {args: []string{"strategy.program.env[X].value=1..12/1"}, first: "true", other: "true"},
		"shared signals":   {args: []string{"risk.stopLossBps=100..1200/100"}, first: "true", other: "true"},
		"candle by candle": {args: []string{"risk.stopLossBps=100..1100/100", "--candle-by-candle"}},
	} {
		code, stdout, stderr := runCLI(t, slices.Concat(search, c.args)...)
		rows, err := csv.NewReader(strings.NewReader(stdout)).ReadAll()
		if code != 0 || err != nil {
			t.Fatalf("%s: found %d, %s%s, %v", name, code, stdout, stderr, err)
		}
		var probed []string
		for _, row := range rows[1:] {
			probed = append(probed, row[slices.Index(rows[0], "probed")])
		}
		if !slices.Equal(probed[:10], slices.Repeat([]string{c.first}, 10)) || !slices.Contains(probed[10:], c.other) {
			t.Errorf("%s: want %q ten times, and later %q, got %q", name, c.first, c.other, probed)
		}
	}
	code, _, stderr := runCLI(t, append(search, shifts+"-20..1/1")...)
	if want := shifts + "1: the strategy has look-ahead bias"; code == 0 || !strings.Contains(stderr, want) {
		t.Errorf("want the error %q, got %d, %s", want, code, stderr)
	}
}

// TestSearchPageAgreesWithSingleBacktests gives each period that a search prints to --from and --to. The
// times of the trades are no whole minutes.
func TestSearchPageAgreesWithSingleBacktests(t *testing.T) {
	dir := folder(t, "tick: {interval: 1s}", "economics: {slippageBpsLimit: 2000}", "risk: {maxDrawdownBps: 10000}")
	for kind, row := range map[string]string{
		"ts_ms,price,quantity,taker_side":  "\n%d,%.2f,1,buy",
		"ts_ms,open,high,low,close,volume": "\n%d,%.2[2]f,%.2[2]f,%.2[2]f,%.2[2]f,1000",
	} {
		rows := kind
		for i := range 400 {
			rows += fmt.Sprintf(row, 1_700_000_000_000+1000*i, 100+float64(i*7%13)/5)
		}
		put(t, dir, "prices.csv", rows)
		data := filepath.Join(dir, "prices.csv")
		args := []string{"backtest", "--config", filepath.Join(dir, "agent.yaml"), "--data", data}
		file := filepath.Join(dir, "search.html")
		code, stdout, stderr := runCLI(t, append(args, "--set", "strategy.signal.bandBps=0,10", "--html", file)...)
		fold := regexp.MustCompile(`out of sample  (.*) to (.*): the best so far \((.*)\) made [+-]?(.*)`).
			FindStringSubmatch(stdout)
		inSample := regexp.MustCompile(`in sample      (.*) to (.*)`).FindStringSubmatch(stdout)
		if code != 0 || fold == nil || inSample == nil {
			t.Fatalf("%s: want a search, got %d, %s%s", kind, code, stdout, stderr)
		}
		page := readText(t, file)
		headline, _, _ := strings.Cut(stdout, " (")
		for _, want := range []string{headline, fold[1] + " to " + fold[2], "prices.csv"} {
			if !strings.Contains(page, want) {
				t.Errorf("%s: want %q on the page", kind, want)
			}
		}
		_, stdout, stderr = runCLI(t, append(args, "--set", fold[3], "--from", fold[1], "--to", fold[2])...)
		if !strings.HasPrefix(stdout[min(len("Made "), len(stdout)):], fold[4]) {
			t.Errorf("%s: want %s from %s to %s, got %s%s", kind, fold[4], fold[1], fold[2], stdout, stderr)
		}
		_, stdout, stderr = runCLI(t, append(args, "--from", inSample[1], "--to", inSample[2])...)
		if !strings.Contains(stdout, " 280 ") {
			t.Errorf("%s: want 280 rows from %s to %s, got %s%s", kind, inSample[1], inSample[2], stdout, stderr)
		}
	}
}

func TestSearchHasItsWarningsInEveryOutput(t *testing.T) {
	dir := folder(t)
	file := filepath.Join(dir, "search.html")
	args := []string{"backtest", "--config", filepath.Join(dir, "agent.yaml"), "--data", "sp500-daily",
		"--to", "2001-01-01", "--html", file, "--set", "risk.stopLossBps=2,3,4"}
	_, table, _ := runCLI(t, args...)
	_, asJSON, _ := runCLI(t, append(args, "--json")...)
	code, _, stderr := runCLI(t, append(args, "--csv")...)
	if code != 0 {
		t.Fatalf("want a search, got %d, %s", code, stderr)
	}
	outputs := map[string]string{"table": table, "JSON": asJSON, "page": readText(t, file), "CSV's stderr": stderr}
	for name, output := range outputs {
		for _, want := range []string{"spec.risk.stopLossBps", "spec.tick.interval is"} {
			if !strings.Contains(output, want) {
				t.Errorf("%s: want %q, got %.2000s", name, want, output)
			}
		}
	}
	if want := "(and 2 more like it, with other numbers)"; !strings.Contains(table, want) {
		t.Errorf("want %q, got %s", want, table)
	}
}
