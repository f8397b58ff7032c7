package backtest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
)

const flatCandle = "100,100,100,100 "

var withLevels = []string{
	0: `"want": "long", "stop": 95, "target": 110`,
	1: `"want": "keep", "stop": 98, "target": 105`,
	2: `"want": "keep", "stop": 90`,
	3: `"want": "long", "stop": 95, "sise": 0.1`,
	4: `"want": "flat", "sise": 0.1`,
	5: `"want": "flat", "size": 0.5`,
}

// runLevels runs a script of withLevels. A flat candle comes before the given ones.
func runLevels(t *testing.T, risk, signals, candles string) (*backtest.Summary, error) {
	t.Helper()
	user := &script{signals: signals, responses: withLevels}
	return user.run(t, hourly(t, strings.Fields(flatCandle+candles)...), "risk: {"+risk+"}")
}

func TestLevelsAndReentryWithinCandles(t *testing.T) {
	const (
		aged     = "takeProfitBps: 1000, takeProfitAfter: [{ticks: 2, bps: 200}]"
		trailing = "trailingStopBps: 200, trailingStartBps: 500"
		resting  = "stopLossBps: 300, exchangeStop: true, emergencySlippageBps: 200, stopCheckInterval: 0s"
	)
	for name, c := range map[string]struct{ risk, signals, candles, want string }{
		"a stop":                        {"", "0", flatCandle + "100,100,70,72", "1@100 to 2@95 stop-loss"},
		"a target":                      {"", "0", flatCandle + "100,115,100,100", "1@100 to 2@110 take-profit"},
		"neither":                       {"", "0", flatCandle + "100,109.9,95.1,100", "open"},
		"a raised stop":                 {"", "01", flatCandle + "100,100,97,100", "1@100 to 2@98 stop-loss"},
		"a stop never falls":            {"", "02", flatCandle + "100,100,92,100", "1@100 to 2@95 stop-loss"},
		"the manifest's stop is nearer": {"stopLossBps: 300", "0", "100,100,90,100", "1@100 to 1@97 stop-loss"},
		"an open beyond the stop":       {"", "0", "94,100,94,100", "1 LevelReached"},
		"levels end with the position": {"", "0FL", flatCandle + flatCandle + "100,115,92,100",
			"1@100 to 2@100 strategy; open"},
		"a target by age": {aged, "L", strings.Repeat("100,103,100,100 ", 4),
			"1@100 to 3@102 take-profit"},
		"a trail before its start": {trailing, "L", "100,104,100,104 104,104,99,100", "open"},
		"a trail after its start": {trailing, "L", "100,105,100,105 105,105,99,100",
			"1@100 to 2@102.9 trailing stop"},
		"a slide to the exchange stop": {resting, "L", flatCandle + "100,100,80,80", "1@100 to 2@97 stop-loss"},
		"a gap through its limit":      {resting, "L", flatCandle + "90,90,80,80", "1@100 to 2@90 stop-loss"},
		"a long after a take-profit": {"takeProfitBps: 500", "LLL", flatCandle + "100,107,100,103 103,120,103,120",
			"1@100 to 2@105 take-profit; 3@103 to 3@108.15 take-profit"},
		"a new long after a stop": {"stopLossBps: 500", "L.LF", flatCandle + "100,100,94,96 96,99,96,99 99,99,99,99",
			"1@100 to 2@95 stop-loss; 3@96 to 4@99 strategy"},
		"the same long after a stop": {"stopLossBps: 500", "LLL", flatCandle + "100,100,94,96 96,99,96,99",
			"1@100 to 2@95 stop-loss; 1 StoppedOut"},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := runLevels(t, c.risk, c.signals, c.candles)
			if err != nil {
				t.Fatal(err)
			}
			if got := story(s); got != c.want {
				t.Errorf("expected %q, found %q", c.want, got)
			}
		})
	}
}

func TestUnknownKeyIsRefused(t *testing.T) {
	for _, signals := range []string{".3", ".4"} {
		_, err := runLevels(t, "", signals, flatCandle+flatCandle)
		if want := `at tick 2: unknown key "sise"`; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: expected an error with %q, found %v", signals, want, err)
		}
	}
}

func TestResultShowsLevelsTheirSettingsAndAnIgnoredSize(t *testing.T) {
	const risk = "takeProfitAfter: [{ticks: 2, bps: 200}], trailingStopBps: 100, trailingStartBps: 500"
	s, err := runLevels(t, risk, "01.5", strings.Repeat(flatCandle, 4))
	if err != nil {
		t.Fatal(err)
	}
	var levels []string
	for _, p := range s.Curve[1:4] {
		levels = append(levels, fmt.Sprint(p.Stop, " to ", p.Target))
	}
	if want := []string{"95 to 110", "98 to 105", "98 to 102"}; !slices.Equal(levels, want) {
		t.Errorf("expected the levels %q, found %q", want, levels)
	}
	shown := fmt.Sprint(s.Settings, s.Notes)
	for _, want := range []string{
		"{risk.trailingStartBps 500}", "{risk.takeProfitAfter[0].ticks 2}", "{risk.takeProfitAfter[0].bps 200}",
		"size: ignored",
	} {
		if !strings.Contains(shown, want) {
			t.Errorf("expected %s in %s", want, shown)
		}
	}
}
