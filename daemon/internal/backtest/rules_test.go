package backtest_test

import (
	"os"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/trades"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The expectations follow freqtrade's description of CooldownPeriod: with a pause of two candles, a
// sale at the open of candle 2 allows the next entry at the open of candle 4.
func TestRulesAreNamedAndACooldownPeriodEntersAsFreqtradeDoes(t *testing.T) {
	for _, c := range []struct{ rule, signals, want, missed string }{
		{"", "LFLLF", "1@100 to 2@100 strategy; 3@100 to 5@100 strategy", ""},
		{"{name: cooldown, when: sold, for: 2h}", "LFLLF",
			"1@100 to 2@100 strategy; 4@100 to 5@100 strategy; 1 OwnerRule", "rule cooldown"},
		{"{name: old, when: held >= 2h, then: Exit}", "L", "1@100 to 3@100 rule old", ""},
	} {
		s, _ := scripted(t, hourly(t, strings.Fields(strings.Repeat(flatCandle, 7))...), c.signals,
			"risk: {rules: ["+c.rule+"]}")
		if got := story(s); got != c.want || c.missed != "" && s.MissedEntries[0].Reason != c.missed {
			t.Errorf("%s: expected %q and %q, found %q and %v", c.rule, c.want, c.missed, got, s.MissedEntries)
		}
	}
}

// buysInPause counts the buys within 240 hours after a second or later loss in a row.
func buysInPause(trades []trades.Trade) (n int) {
	for i := 2; i < len(trades); i++ {
		if trades[i-2].Net <= 0 && trades[i-1].Net <= 0 && trades[i].EntryMS-trades[i-1].ExitMS < 240*3_600_000 {
			n++
		}
	}
	return n
}

func TestNothingIsBoughtWithinAPauseOnTheSP500Long(t *testing.T) {
	tier.Long(t)
	text, err := os.ReadFile("../market/oracle/series/sp500-daily.csv")
	if err != nil {
		t.Fatal(err)
	}
	prices, err := candle.Read("sp500-daily.csv", strings.NewReader(string(text)), 0)
	if err != nil {
		t.Fatal(err)
	}
	const limits = "economics: {capital: '100000'}\nrisk: {maxDrawdownBps: 10000}\noracle: {maxMoveBps: 5000}"
	const rule = `risk: {rules: [{name: two-losses, when: "lost and count(lost, since(won)) >= 2", for: 240h}]}`
	signals := strings.Repeat("LLLLLLLF", 640)
	without, _ := scripted(t, backtest.NewData(prices), signals, limits)
	with, _ := scripted(t, backtest.NewData(prices), signals, limits, rule) // which also replays it
	before := buysInPause(without.Trades)
	after := buysInPause(with.Trades)
	t.Logf("buys within a pause: %d of %d without the rule, %d of %d with it",
		before, len(without.Trades), after, len(with.Trades))
	if before == 0 || after != 0 || len(with.Trades) < 100 {
		t.Error("expected such buys only without the rule, and at least 100 trades with it")
	}
}
