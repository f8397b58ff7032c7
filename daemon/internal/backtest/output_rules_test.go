package backtest_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

func textOf(t *testing.T, s *backtest.Summary) string {
	t.Helper()
	var text strings.Builder
	if err := s.Print(&text); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestRunCountsWhatEachRuleDid(t *testing.T) {
	const (
		hour  = 3_600_000
		pause = "{name: pause, when: sold, for: 5h}"
	)
	type effects = []trades.RuleEffect
	for _, c := range []struct {
		name, risk, signals string
		want                effects
		text                string
	}{
		{"a lasting signal counts once", "rules: [" + pause + "]", "LFLLL.",
			effects{{Name: "pause", BlockedBuys: 1, Activations: 1, ActiveMS: 5 * hour}},
			"1, asked for at 3 ticks (rule pause)"},
		{"a new signal counts again", "rules: [" + pause + "]", "LFL.L.",
			effects{{Name: "pause", BlockedBuys: 2, Activations: 1, ActiveMS: 5 * hour}},
			"pause: blocked 2 buys; active 1 time, for 5h in all"},
		{"each of two rules counts", "rules: [" + pause + ", {name: short, when: sold, for: 150m}]", "LFL.L.", effects{
			{Name: "pause", BlockedBuys: 2, Activations: 1, ActiveMS: 5 * hour},
			{Name: "short", BlockedBuys: 1, Activations: 1, ActiveMS: 5 * hour / 2},
		}, "short: blocked 1 buy; active 1 time, for 2h 30m in all"},
		{"the cooldown blocks anyway", "cooldownTicks: 6, rules: [" + pause + "]", "LFLL.",
			effects{{Name: "pause", Activations: 1, ActiveMS: 5 * hour}},
			"(the cooldown after a sale; risk.cooldownTicks is 6)"},
		{"a rule without an effect", "rules: [{name: idle, when: stopped, for: 5h}]", "LFLF",
			effects{{Name: "idle"}}, "idle: did nothing"},
		{"sales", "rules: [{name: old, when: held >= 2h, then: Exit}, {name: late, when: held >= 9h, then: Exit}]",
			"L...L", effects{{Name: "old", Exit: true, Sales: 2, Activations: 2}, {Name: "late", Exit: true}},
			"old: caused 2 sales and blocked 0 buys"},
	} {
		t.Run(c.name, func(t *testing.T) {
			candles := hourly(t, strings.Fields(strings.Repeat(flatCandle, 10))...)
			s, _ := scripted(t, candles, c.signals, "risk: {"+c.risk+"}")
			if diff := cmp.Diff(c.want, s.Rules, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
			if text := textOf(t, s); !strings.Contains(text, c.text) {
				t.Errorf("want %q in\n%s", c.text, text)
			}
		})
	}
}

// The signal of this agent is always on, so each pause blocks one buy.
func TestRulesAreCountedForTheBuiltInSignalInEveryKindOfRun(t *testing.T) {
	c := handConfig(t, `economics: {capital: "1000000"}`, "strategy: {signal: {bandBps: -5000, trendWindow: 0}}",
		"risk: {rules: [{name: pause, when: sold, for: 1h}]}")
	data := read(t, zigzag(300, time.Minute))
	dir := t.TempDir()
	s, err := backtest.Run(t.Context(),
		backtest.Options{Config: c, Specs: bundled(t), Data: data, Dir: dir, InPortfolio: true})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Rules[0]; len(s.Trades) != 5 || got.BlockedBuys != 5 || got.Activations != 5 {
		t.Errorf("want 5 trades, pauses and blocked buys, got %d trades and %+v", len(s.Trades), got)
	}
	if text := textOf(t, s); !strings.Contains(text, "ticks (rule pause)") {
		t.Errorf("want the rule among the skipped buys, got\n%s", text)
	}
	report, err := backtest.FromLedger(t.Context(), dir, 0)
	if err != nil {
		t.Fatal(err)
	}
	compareWithLedger(t, s, report)

	both, err := backtest.Portfolio([]backtest.Market{{Name: "a", Summary: s}, {Name: "b", Summary: s}}, false)
	if err != nil {
		t.Fatal(err)
	}
	if text := textOf(t, both); !strings.Contains(text, "pause: blocked 10 buys") || s.Rules[0].BlockedBuys != 5 {
		t.Errorf("want 10 blocked buys in two markets and 5 in each, got %+v and\n%s", s.Rules, text)
	}

	search := backtest.Search{
		Markets: []backtest.Recording{{Data: data}}, Candidates: []backtest.Candidate{{Agents: agents(t, c)}},
		HoldoutPercent: 60, Folds: 2,
	}
	found, err := search.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := errors.Join(found.Print(&text), found.WriteCSV(&text)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"walk-forward  pause: blocked 4 buys", "row 1         pause: blocked 4 buys",
		",warning,out_of_sample_blocked_buys_pause,out_of_sample_sales_pause,", ",4,0,2,0,",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("want %q in\n%s", want, &text)
		}
	}
}
