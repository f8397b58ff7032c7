package backtest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
)

func TestWorst24HoursAreTheLargestNetLossWithinThem(t *testing.T) {
	// trade is two hourly candles: a buy at 100, and a sale at the price.
	trade := func(price string) string { return "100,100,100,100 " + strings.Repeat(price+",", 3) + price + " " }
	idle := func(hours int) string { return strings.Repeat("100,100,100,100 ", hours) }
	for _, c := range []struct{ name, signals, candles, want string }{
		{"only a gain", "LF", trade("104"), "0"},
		{"a gain between two losses", "LFLFLF", trade("95") + trade("102") + trade("96"), "7"},
		{"an earlier gain is no credit", "LFLF", trade("108") + trade("97"), "3"},
		{"23 hours apart", "LF" + strings.Repeat(".", 21) + "LF", trade("95") + idle(21) + trade("96"), "9"},
		{"24 hours apart", "LF" + strings.Repeat(".", 22) + "LF", trade("95") + idle(22) + trade("96"), "5"},
	} {
		d := hourly(t, strings.Fields(idle(1)+c.candles)...)
		s, _ := scripted(t, d, c.signals, "economics: {slippageBpsLimit: 1000}", "oracle: {maxMoveBps: 5000}")
		if s.WorstDay.String() != c.want || s.Budget != nil {
			t.Errorf("%s: expected %s and no loss limits, found %s and %+v after %s",
				c.name, c.want, s.WorstDay, s.Budget, story(s))
		}
	}
}

func TestBacktestCountsWhatTheLossLimitsDid(t *testing.T) {
	// The first buy loses 5 % at its stop, and reserves 6.9 %. Then the strategy wants two more.
	const quiet = "100,100,100,100"
	d := hourly(t, quiet, quiet, "100,100,90,100", quiet, quiet, quiet, quiet, quiet)
	for _, c := range []struct {
		amounts string
		want    backtest.BudgetUse
		hold    string
	}{
		{"maxLossPerDay: 100, maxTotalLoss: 100", backtest.BudgetUse{Buys: 2}, "1"},
		{"maxLossPerDay: 11, maxTotalLoss: 100", backtest.BudgetUse{Buys: 2, Cut: 1}, "1"},
		{"maxLossPerDay: '3.455', maxTotalLoss: 100", backtest.BudgetUse{Buys: 1, Cut: 1, DeniedByDay: 2}, "0.499"},
		{"maxLossPerDay: 8, maxTotalLoss: 8", backtest.BudgetUse{Buys: 1, DeniedByTotal: 2}, "1"},
		{"maxLossPerDay: 8, maxTotalLoss: 8, cooldownTicks: 9", backtest.BudgetUse{Buys: 1, DeniedByTotal: 2}, "1"},
		{"maxLossPerDay: 100, maxTotalLoss: 100, cooldownTicks: 9", backtest.BudgetUse{Buys: 1}, "1"},
	} {
		risk := "risk: {stopLossBps: 500, " + c.amounts + "}"
		s, _ := scripted(t, d, "L..FLLF", risk)
		if *s.Budget != c.want || !strings.HasPrefix(s.BuyAndHold.Qty.String(), c.hold) {
			t.Errorf("%s: expected %+v and a benchmark of %s, found %+v and %s after %s",
				c.amounts, c.want, c.hold, *s.Budget, s.BuyAndHold.Qty, story(s))
		}
	}
}

func TestBacktestSaysThatAGapExceededTheDailyAmount(t *testing.T) {
	for open, want := range map[string]bool{"92": false, "91.99": true} {
		d := hourly(t, "100,100,100,100", "100,100,100,100", open+",100,90,100", "100,100,100,100")
		s, _ := scripted(t, d, "L", "risk: {stopLossBps: 500, maxLossPerDay: 8, maxTotalLoss: 100}")
		var text strings.Builder
		if err := s.Print(&text); err != nil || strings.Contains(text.String(), "above maxLossPerDay") != want {
			t.Errorf("a gap to %s: expected the remark to be %t, found %v and\n%s", open, want, err, &text)
		}
	}
}

func TestHeadlineNamesTheLimitThatStoppedTheAgent(t *testing.T) {
	const quiet = "100,100,100,100"
	d := hourly(t, quiet, quiet, "100,100,90,100", quiet, quiet, quiet, quiet, quiet)
	var markets []backtest.Market
	for _, c := range []struct{ risk, alone string }{
		{"maxLossPerDay: 8, maxTotalLoss: 8", "The total loss limit stopped the agent on "},
		{"maxLossPerDay: 8, maxTotalLoss: 100", "period "},
		{"maxDrawdownBps: 1", "The drawdown limit stopped the agent on "},
	} {
		s, _ := scripted(t, d, "L..FLLF", "risk: {stopLossBps: 500, "+c.risk+"}")
		if got := printed(t, s); !strings.Contains(got, " in fees. "+c.alone) {
			t.Errorf("%s: want %q, got %s", c.risk, c.alone, got)
		}
		markets = append(markets, backtest.Market{Name: fmt.Sprint("m", len(markets)), Summary: s})
	}
	for n, want := range map[int]string{2: "The total loss limit stopped m0 on ", 3: "Limits stopped 2 of 3 markets"} {
		sum := *markets[0].Summary
		sum.Markets = markets[:n]
		if got := printed(t, &sum); !strings.Contains(got, want) {
			t.Errorf("%d markets: want %q, got %s", n, want, got)
		}
	}
}
