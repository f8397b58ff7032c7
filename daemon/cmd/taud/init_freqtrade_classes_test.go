package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// freqtradeClasses run both on our stand-in and on a real freqtrade. Each has more lines for
// byVolume, perhaps a parameter file, and the prices of its entry and exit in classCandles.
var freqtradeClasses = map[string]struct{ class, parameters, want string }{
	"only signals": {want: "[{100 104}]"},
	"a parameter file": {class: `
    floor = IntParameter(90, 110, default=90, space="buy")
    def populate_indicators(self, frame, metadata):
        frame["volume"] = [v if c > self.floor.value else 9 for c, v in zip(frame["close"], frame["volume"])]
        return frame`,
		parameters: `{"strategy_name": "ByVolume", "params": {"buy": {"floor": 100}}}`,
		want:       "[{101 104}]"},
	"an informative timeframe": {class: `
    @informative("2h")
    def slow(self, frame, metadata): return frame
    def populate_exit_trend(self, frame, metadata):
        frame["exit_long"] = [close == 118 for close in frame["close_2h"]]
        return frame`,
		want: "[{100 118}]"},
	"the start of the loop": {class: `
    def bot_loop_start(self, current_time, **_): self.hour = current_time.hour
    def custom_exit(self, **_): return self.hour == 3`,
		want: "[{100 110}]"},
	"a stop after the fill": {class: `
    use_custom_stoploss, use_exit_signal = True, False
    def custom_stoploss(self, after_fill, **_): return 0.05 if after_fill else None`,
		want: "[{100 95}]"},
	"the ROI of the trade's age": {class: `
    minimal_roi, use_exit_signal = {"0": 0.5, "60": 0.4, "180": 0.15, "1000": 0.3}, False
    def confirm_trade_entry(self, **_): return True`,
		want: "[{100 115}]"},
	"a declined entry": {class: `
    def confirm_trade_entry(self, rate, **_): return rate > 100`,
		want: "[{101 104}]"},
	"an exception buys nothing": {class: `
    def confirm_trade_entry(self, rate, **_): return 1 / (rate - 100)`,
		want: "[{101 104}]"},
	"an exception prevents no exit": {class: `
    def confirm_trade_exit(self, **_): return 1 / 0`,
		want: "[{100 104}]"},
	"the manifest's stop can't be declined": {class: `
    minimal_roi = {"0": 0.05}
    def confirm_trade_exit(self, **_): return False`,
		want: "[{100 50}]"},
	"asking in advance leaves no state": {class: `
    minimal_roi, asked = {"0": 0.15}, []
    def confirm_trade_exit(self, exit_reason, **_):
        self.asked.append(exit_reason)
        return self.asked == ["exit_signal", "roi"]`,
		want: "[{100 115}]"},
	"an entry signal suspends the ROI": {class: `
    minimal_roi, ignore_roi_if_entry_signal = {"0": 0.05}, True`,
		want: "[{100 110}]"},
	"a negative ROI as a target": {class: `
    minimal_roi = {"0": -1}
    def custom_exit(self, **_): pass`,
		want: "[{100 101}]"},
	"an exit at the entry buys nothing": {class: `
    def custom_exit(self, current_rate, **_): return current_rate == 100`,
		want: "[{101 104}]"},
	"a custom stop": {class: `
    use_custom_stoploss = True
    def custom_stoploss(self, current_profit, **_): return 0.15 if current_profit > 0.19 else None
    use_exit_signal = False`,
		want: "[{100 102}]"},
	"a rise hits no trailing stop": {class: `
    use_custom_stoploss, use_exit_signal = True, False
    def custom_stoploss(self, **_): return 0.08`,
		want: "[{100 110}]"},
	"the trade and the analyzed frame": {class: `
    def populate_entry_trend(self, frame, metadata):
        frame["enter_long"], frame["enter_tag"] = frame["volume"], [f"at {c:.0f}" for c in frame["close"]]
        return frame
    def custom_exit(self, pair, trade, current_time, **_):
        last = self.dp.get_analyzed_dataframe(pair, "1h")[0]["close"].tolist()[-1]
        hours = (current_time - trade.open_date_utc).seconds / 3600
        return (trade.enter_tag, trade.max_rate, hours, last) == ("at 100", 120, 5, 118)`,
		want: "[{100 118}]"},
	"only closed candles of a longer timeframe": {class: `
    def informative_pairs(self): return [("BTC/USDT", "2h")]
    def confirm_trade_exit(self, exit_reason, **_): return exit_reason == "custom_exit"
    def custom_exit(self, pair, **_):
        return self.dp.get_pair_dataframe(pair, "2h")["high"].tolist()[-1] == 120`,
		want: "[{100 118}]"},
}

// classCandles returns hourly candles from 22:00, with two entry signals and one exit signal.
func classCandles() string {
	csv := "ts_ms,open,high,low,close,volume"
	open := 100
	for i, c := range []struct{ last, volume int }{
		{100, 9}, {100, 9}, {100, 1}, {101, 1}, {110, 9}, {104, 2}, {120, 9}, {118, 9}, {40, 9}, {40, 9}, {40, 9},
	} {
		csv += fmt.Sprintf("\n%d,%d,%d,%d,%d,%d",
			1699999200000+i*3600000, open, max(open, c.last), min(open, c.last), c.last, c.volume)
		open = c.last
	}
	return csv
}

func TestFreqtradeClassesTradeOnTheStandInLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	tradeFreqtradeClasses(t, standInPython(t))
}

func TestFreqtradeClassesTradeOnARealFreqtradeLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	python := os.Getenv("TAUDAEMON_FREQTRADE_PYTHON")
	if python == "" {
		t.Skip("runs if TAUDAEMON_FREQTRADE_PYTHON names the Python of a freqtrade installation")
	}
	t.Parallel()
	tradeFreqtradeClasses(t, python)
}

// tradeFreqtradeClasses runs taud init and both kinds of backtest for each of freqtradeClasses.
func tradeFreqtradeClasses(t *testing.T, python string) {
	t.Helper()
	for name, c := range freqtradeClasses {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source := freqtradeSource(t, c.class)
			if c.parameters != "" {
				put(t, filepath.Dir(source), "mine.json", c.parameters)
			}
			dir := freqtradeAgent(t, python, source)
			put(t, dir, "candles.csv", classCandles())
			for _, flags := range [][]string{nil, {"--candle-by-candle"}} {
				if got := entriesAndExits(t, dir, flags...); got != c.want {
					t.Errorf("backtest %s: expected the entries and exits %s, found %s", flags, c.want, got)
				}
			}
		})
	}
}
