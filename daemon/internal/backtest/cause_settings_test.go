package backtest_test

import (
	"strings"
	"testing"
)

func TestSummaryNamesTheSettingBehindACause(t *testing.T) {
	const fall = "100,100,80,80 80,80,80,80 80,80,80,80 "
	for _, c := range []struct{ candles, signals, spec, want string }{
		{strings.Repeat(flatCandle, 3), "L", "economics: {slippageBpsLimit: 20}\nvenue: {paper: {slippageBps: 30}}",
			"economics.slippageBpsLimit is 20, and venue.paper.slippageBps is 30\n"},
		{strings.Repeat(flatCandle, 6), "LF.L", "risk: {maxTradesPerDay: 1}", "; risk.maxTradesPerDay is 1)\n"},
		{strings.Repeat(flatCandle, 6), "LFL", "risk: {cooldownTicks: null, cooldown: 3h}\ntick: {interval: 1h}",
			"; risk.cooldown is 3h)\n"},
		{strings.Repeat(flatCandle, 3), "L", "economics: {capital: '50'}",
			"; economics.capital is 50, and economics.tradeQuantity is 1)\n"},
		{flatCandle + flatCandle + fall, "L", "risk: {maxDrawdownBps: 100}", " risk.maxDrawdownBps is 100\n"},
	} {
		s, _ := scripted(t, hourly(t, strings.Fields(c.candles)...), c.signals, c.spec)
		if text := textOf(t, s); !strings.Contains(text, c.want) {
			t.Errorf("%s: want %q in\n%s", c.spec, c.want, text)
		}
	}
}
