package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// byVolume enters at a volume of 1, exits at 2, and signals both at 3.
const byVolume = `
from freqtrade.strategy import IntParameter, IStrategy, informative
from volumes import ENTER, EXIT
print('{"tick": 1, "want": "long"}')

class ByVolume(IStrategy):
    timeframe = "1h"
    stoploss = -0.5
    startup_candle_count = 2
    order_types = {"entry": "market", "exit": "market", "stoploss": "market", "stoploss_on_exchange": False}

    def populate_indicators(self, frame, metadata):
        return frame

    def populate_exit_trend(self, frame, metadata):
        return frame

    def stake(self):
        return self.config["stake_amount"]

    def populate_entry_trend(self, frame, metadata):
        print("populating", metadata["pair"])
        frame["enter_long"] = [1 if v in ENTER else None for v in frame["volume"]]
        frame["exit_long"] = [v in EXIT for v in frame["volume"]]
        return frame
`

// standInPython returns a venv's Python. Its stand-in for freqtrade is outside it, as after
// pip install -e.
func standInPython(t *testing.T) string {
	t.Helper()
	venv := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), tier.Program(t, "python3"), "-m", "venv", "--without-pip", venv).
		CombinedOutput(); err != nil {
		t.Fatalf("python3 -m venv: %v: %s", err, out)
	}
	checkout := t.TempDir()
	if err := os.CopyFS(checkout, os.DirFS("testdata/freqtrade")); err != nil {
		t.Fatal(err)
	}
	packages, err := filepath.Glob(filepath.Join(venv, "lib", "*", "site-packages"))
	if err != nil || len(packages) != 1 {
		t.Fatalf("expected one site-packages, found %q, %v", packages, err)
	}
	put(t, packages[0], "freqtrade.pth", checkout)
	put(t, packages[0], "pandas.py", readText(t, "testdata/freqtrade/pandas.py"))
	return filepath.Join(venv, "bin", "python")
}

// freqtradeSource writes byVolume with more lines in its class, and returns the file.
func freqtradeSource(t *testing.T, more string) string {
	t.Helper()
	dir := t.TempDir()
	put(t, dir, "volumes.py", "ENTER, EXIT = (1, 3), (2, 3)")
	put(t, dir, "unrelated.py", "raise SystemExit(1)")
	put(t, dir, "mine.py", byVolume+more)
	return filepath.Join(dir, "mine.py")
}

// freqtradeAgent runs taud init, adds candles, and returns the agent's folder.
func freqtradeAgent(t *testing.T, python, source string) string {
	t.Helper()
	dir := t.TempDir()
	code, out, stderr := runCLI(t, "init", "--freqtrade", source, "--python", python, dir)
	if code != 0 || !strings.Contains(out, "note: order_types is not used") ||
		!strings.Contains(out, "note: self.config") {
		t.Fatalf("expected an agent and two notes, found exit %d, %s%s", code, out, stderr)
	}
	if !strings.Contains(out, "largest buy: about ") {
		t.Errorf("expected the size of a buy, found %s", out)
	}
	closes := []int{100, 100, 100, 100, 100, 99, 99, 120, 110, 105}
	volumes := []int{9, 1, 3, 1, 3, 2, 9, 9, 9, 2}
	csv := "ts_ms,open,high,low,close,volume"
	for i := range 24 {
		row := min(i, len(closes)-1)
		csv += fmt.Sprintf("\n%d,%[2]d,%[2]d,%[2]d,%[2]d,%d", 1699999200000+i*3600000, closes[row], volumes[row])
	}
	put(t, dir, "candles.csv", csv)
	return dir
}

func backtestIn(t *testing.T, dir string, flags ...string) (code int, stdout, stderr string) {
	t.Helper()
	return runCLI(t,
		append([]string{"backtest", "--config", dir + "/agent.yaml", "--data", dir + "/candles.csv"}, flags...)...)
}

// firstSignals returns the signals of a backtest for the first ten candles.
func firstSignals(t *testing.T, dir string, flags ...string) string {
	t.Helper()
	ledger := filepath.Join(t.TempDir(), "ledger")
	// A cooldown leaves out the unlock tick, so that each tick is a candle.
	code, _, stderr := backtestIn(t, dir, append(flags, "--ledger", ledger, "--set", "risk.cooldownTicks=1")...)
	if code != 0 {
		t.Fatalf("backtest %q: exit %d, %s", flags, code, stderr)
	}
	return strings.Join(signalsIn(t, ledger)[:10], " ")
}

func TestFreqtradeClassGivesItsSignalsLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	python := standInPython(t)
	for setting, want := range map[string]string{
		"pass":                    "keep keep keep long keep flat keep keep keep flat",
		"use_exit_signal = False": "keep keep keep long keep keep keep keep keep keep",
		"exit_profit_only = True": "keep keep keep long keep keep keep keep keep flat",
	} {
		dir := freqtradeAgent(t, python, freqtradeSource(t, "    "+setting))
		if got := firstSignals(t, dir); got != want {
			t.Errorf("%s, in columns: expected %s, found %s", setting, want, got)
		}
		if got := firstSignals(t, dir, "--candle-by-candle"); got != want {
			t.Errorf("%s, candle by candle: expected %s, found %s", setting, want, got)
		}
	}
}

func TestFreqtradeClassTradesAsItExpectsLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	dir := freqtradeAgent(t, standInPython(t), freqtradeSource(t, `
    exit_profit_only = True
    def populate_entry_trend(self, frame, metadata):
        before = [None] + frame["volume"][:-1]
        frame["enter_long"] = [now == 1 or last == 0 for last, now in zip(before, frame["volume"])]
        frame["exit_long"] = [now == 2 for now in frame["volume"]]
        return frame.iloc[1:] # as after dropna`))
	csv := "ts_ms,open,high,low,close,volume"
	for _, c := range []struct{ hour, open, last, volume int }{
		{0, 100, 100, 9}, {1, 100, 100, 9}, {2, 100, 100, 1}, {3, 100, 100, 1},
		{4, 100, 40, 1}, // the stop sells, and the signal lasts
		{5, 40, 50, 2},  // a profit at the close, but not at the next open
		{6, 39, 39, 2},  // the reverse
		{7, 45, 45, 9}, {8, 45, 45, 9},
		{10, 45, 45, 9}, // it follows a candle without volume
		{11, 46, 46, 2}, {12, 47, 47, 9}, {13, 47, 47, 9},
	} {
		csv += fmt.Sprintf("\n%d,%d,%d,%d,%d,%d",
			1699999200000+c.hour*3600000, c.open, max(c.open, c.last), min(c.open, c.last), c.last, c.volume)
	}
	put(t, dir, "candles.csv", csv)
	want := "[{100 50} {40 45} {46 47}]"
	if got := entriesAndExits(t, dir); got != want {
		t.Errorf("expected the entries and exits %s, found %s", want, got)
	}
}

// entriesAndExits returns the prices of a backtest's trades without loss limits.
func entriesAndExits(t *testing.T, dir string, flags ...string) string {
	t.Helper()
	_, out, stderr := backtestIn(t, dir,
		append(flags, "--json", "--set", "risk.maxLossPerDay=null", "--set", "risk.maxTotalLoss=null")...)
	var result struct {
		Trades []struct {
			Entry, Exit float64 `json:",string"`
		}
	}
	if err := json.Unmarshal([]byte(out), &result); err != nil {
		t.Fatalf("%v: %s%s", err, out, stderr)
	}
	return fmt.Sprintf("%.0f", result.Trades)
}

func TestInitWritesTheSeriesThatAClassReadsAndNotesTheRestLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	source := freqtradeSource(t, `
    trailing_stop, trailing_stop_positive = True, 0.001
    def informative_pairs(self): return [("XRP/USDT", "1d")]
    def never_called(self): return self.wallets
    def populate_entry_trend(self, frame, metadata):
        if frame and self.dp.runmode in ("live", "dry_run"):
            self.dp.ticker()
        self.dp.get_pair_dataframe(metadata["pair"], "4h")
        self.dp.get_pair_dataframe("BTC/USDT")
        frame["open"] = frame["close"]
        return frame`)
	dir := t.TempDir()
	code, out, stderr := runCLI(t,
		"init", "--freqtrade", source, "--python", standInPython(t), "--markets", "BTC/USDT,ETH/USDT", dir)
	if code != 0 {
		t.Fatalf("expected an agent, found exit %d, %s", code, stderr)
	}
	out += readText(t, filepath.Join(dir, "agent.yaml"))
	for _, want := range []string{
		"note: taud lacks dp.ticker, self.wallets,", "note: the class overwrites open:", "stop of 0.1% is tight",
		`{name: "own-4h", interval: 4h}`, `{name: "btc-usdt-1h", market: "BTC/USDT", interval: 1h}`,
	} {
		if !strings.Contains(out, want) || strings.Contains(out, "XRP") {
			t.Errorf("expected %s and no XRP, found %s", want, out)
		}
	}
}

func TestFreqtradeStopTrailsBeforeItsOffsetLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	source := freqtradeSource(t, `
    use_exit_signal, stoploss, trailing_stop = False, -0.1, True
    trailing_stop_positive, trailing_stop_positive_offset = 0.01, 0.5`)
	dir := freqtradeAgent(t, standInPython(t), source)
	if _, out, stderr := backtestIn(t, dir); !strings.Contains(out, "1 closed, 1 won") {
		t.Errorf("expected a sale at 105, which is over 10 %% below the high, found %s%s", out, stderr)
	}
}

func TestFreqtradeAgentPassesTheTestCallLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	dir := freqtradeAgent(t, standInPython(t), freqtradeSource(t, `
    def informative_pairs(self): return [("BTC/USDT", "2h")]
    def custom_exit(self, pair, trade, **_):
        return self.dp.get_pair_dataframe(pair, "2h")["high"][-1] > trade.max_rate`))
	var flags cli.AgentFlags
	flags.File = filepath.Join(dir, "agent.yaml")
	c, err := flags.Load()
	if err != nil {
		t.Fatal(err)
	}
	c.Oracle.Sources = nil // They are real exchanges.
	switch err := (&agent.Setup{Config: c}).TryProgram(t.Context()); {
	case errors.Is(err, agent.ErrNotTried):
		tier.Missing(t, "a sandbox: %v", err)
	case err != nil:
		t.Error(err)
	}
}

func TestFreqtradeAgentDeploysLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	source := freqtradeSource(t, "")
	put(t, filepath.Dir(source), "mine.json",
		`{"strategy_name": "ByVolume", "params": {"stoploss": {"stoploss": -0.25}}}`)
	dir := freqtradeAgent(t, standInPython(t), source)
	wantConfigMap(t, dir, "byvolume-strategy", 1)
	td, files := kustomized(t, dir)
	program := td.Spec.Strategy.Program
	wantCommand := []string{"python3", "taud_freqtrade.py", "mine.py", "--class=ByVolume"}
	if !slices.Equal(program.Command, wantCommand) {
		t.Errorf("expected the command %q, found %q", wantCommand, program.Command)
	}
	if program.ConfigMapRef.Name != files.Name || program.Env[0].Value != "BTC/USDT" ||
		*td.Spec.Risk.StopLossBps != 2500 {
		t.Errorf("expected the ConfigMap %s, the pair and the parameter file's stop, found %+v, %d",
			files.Name, program, *td.Spec.Risk.StopLossBps)
	}
	want := []string{
		"mine.json", "mine.py", "taud.py", "taud_freqtrade.py", "taud_freqtrade_callbacks.py",
		"taud_freqtrade_checks.py", "taud_freqtrade_data.py", "volumes.py",
	}
	if got := slices.Sorted(maps.Keys(files.Data)); !slices.Equal(got, want) {
		t.Errorf("expected the files %q, found %q", want, got)
	}
}

func TestInitNamesAllThatItCannotHonourLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	python := standInPython(t)
	for more, causes := range map[string][]string{
		`
    can_short = a_future_setting = True
    timeframe = "1w"
    def custom_exit(self, **_): return self.helper()
    def a_future_callback(self): pass
    def helper(self):
# a comment in the first column
        return self.dp.orderbook(), self.wallets`: {
			"can_short:", "a_future_setting:", "timeframe:", "a_future_callback:", "dp.orderbook:",
			"self.wallets:",
		},
		"    def populate_entry_trend(self, frame, _): return frame['rsi']":            {"with KeyError('rsi')"},
		"    def custom_exit(self, pair, **_): self.dp.get_pair_dataframe(pair, '5m')": {"the 5m candles of BTC/USDT"},
		"class Other(ByVolume): pass": {"ByVolume, Other", "--class"},
		`
    use_custom_roi = True
    def custom_roi(self, **_): return 0.01`: {"custom_roi: taud does not call"},
		`
    @informative("2h", exchange="kraken")
    def slow(self, frame, metadata): return frame`: {"@informative with exchange='kraken'"},
	} {
		dir := filepath.Join(t.TempDir(), "agent")
		code, _, stderr := runCLI(t, "init", "--freqtrade", freqtradeSource(t, more), "--python", python, dir)
		for _, cause := range causes {
			if code != 2 || !strings.Contains(stderr, cause) {
				t.Errorf("expected a refusal with %q, found exit %d, %s", cause, code, stderr)
			}
		}
		if _, err := os.Stat(dir); err == nil {
			t.Errorf("%s: expected that nothing is written, found the folder", causes[0])
		}
	}
}

func TestInitLoadsAFreqtradeClassInTheSandboxLong(t *testing.T) {
	tier.Long(t)
	sandboxtest.Need(t)
	t.Parallel()
	source := freqtradeSource(t, `open("config.json")`)
	put(t, filepath.Dir(source), "config.json", "the keys of the exchange")
	code, _, stderr := runCLI(t, "init", "--freqtrade", source, "--python", standInPython(t), t.TempDir())
	if code != 2 || !strings.Contains(stderr, "PermissionError") {
		t.Errorf("expected that config.json is unreadable, found exit %d, %s", code, stderr)
	}
}

func TestInitSaysHowToInstallFreqtradeLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	python := standInPython(t)
	links, _ := filepath.Glob(filepath.Join(python, "../../lib/*/site-packages/freqtrade.pth"))
	if err := os.Remove(links[0]); err != nil {
		t.Fatal(err)
	}
	code, _, stderr := runCLI(t, "init", "--freqtrade", freqtradeSource(t, ""), "--python", python, t.TempDir())
	if code != 2 || !strings.Contains(stderr, "pip install freqtrade") {
		t.Errorf("expected how to install it, found exit %d, %s", code, stderr)
	}
}

func TestEditedFreqtradeClassIsRefusedLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	dir := freqtradeAgent(t, standInPython(t), freqtradeSource(t, ""))
	refused := func(want string, flags ...string) {
		t.Helper()
		if code, _, stderr := backtestIn(t, dir, flags...); code == 0 || !strings.Contains(stderr, want) {
			t.Errorf("expected a refusal with %q, found exit %d, %s", want, code, stderr)
		}
	}
	const populate = "    def populate_entry_trend(self, frame, metadata):\n        %s\n        return frame"
	for more, want := range map[string]string{
		"    stoploss = -0.2": "stoploss is -0.2, " +
			"but the manifest was written for -0.5",
		"    can_short = True": "can_short: taud does not",
		fmt.Sprintf(populate, `getattr(self.dp, "ticker", None)`): "dp.ticker:",
		fmt.Sprintf(populate,
			`self.stoploss -= 0.01`): "a populate method changes the stops",
		fmt.Sprintf(populate, `frame["enter_long"] = [1] * (len(frame) - 1) + [0]`): "look-ahead bias",
		fmt.Sprintf(populate, `frame["date"] = frame["date"][::-1]`):                "in the order of time",
	} {
		put(t, dir, "mine.py", byVolume+more)
		refused(want)
	}

	put(t, dir, "mine.py", byVolume)
	_, _, stderr := backtestIn(t, dir, "--set", "strategy.program.env[WINDOW].value=2")
	if !strings.Contains(stderr, "WINDOW must be above") {
		t.Errorf("expected that a window within the warm-up is refused, found %s", stderr)
	}
	csv := "ts_ms,open,high,low,close,volume"
	for i := range 24 {
		csv += fmt.Sprintf("\n%d,1,1,1,1,1", 1699999200000+i*300000)
	}
	put(t, dir, "candles.csv", csv)
	refused("timeframe is 1h, but the candles are 5m apart", "--set", "tick.interval=5m")
	put(t, dir, "mine.json", "{}")
	refused("mine.json is new")
}
