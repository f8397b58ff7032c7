package backtest

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

func TestOnlyPlainParametersAreShown(t *testing.T) {
	for assignment, shown := range map[string]bool{
		"FAST=20": true, "K=-0.025": true, "EPS=1e-6": true, "TF=4h": true, "MODE=mean_revert": true, "E=": true,
		"W=10,20,50": true, "PAIR=BTC/USD": true, "MA=ema20": true, "MODEL=testdata/trades.csv": true,
		"API_KEY=1": false, "db_pw=abc": false, "Token=abc": false, "X=hunter22": false, "X=sk-9f3c": false,
		"X=https://a.example/hook": false, "X=1234567890123": false, "X=kQHaHWpuGOVjb": false, "X=two words": false,
	} {
		name, value, _ := strings.Cut(assignment, "=")
		if got := shownValue(name, value, "."); (got == value) != shown {
			t.Errorf("%s: want it shown: %t, got %q", assignment, shown, got)
		}
	}
}

func TestSearchHidesWhatABacktestHides(t *testing.T) {
	c := &config.Config{Resource: &v1alpha1.TauDaemon{}}
	c.Strategy.Env = []string{"FAST=1", "API_KEY=1"}
	c.Resource.Spec.Strategy = &v1alpha1.StrategySpec{HTTP: &v1alpha1.HTTPStrategy{}}
	candidate := Candidate{Agents: []Agent{{Config: c}}}
	for key, want := range map[string]string{
		"strategy.program.env[FAST].value":         "1",
		"strategy.program.env[0].value":            "1",
		"strategy.program.env[1].name":             "1",
		"strategy.program.command[1]":              "1",
		"risk.stopLossBps":                         "1",
		"strategy.program.env[API_KEY].value":      "(hidden 3)",
		"spec.strategy.program.env[API_KEY].value": "(hidden 3)",
		"strategy.program.env[1].value":            "(hidden 3)",
		"strategy.program.env[1]":                  "(hidden 3)",
		"strategy.program.env":                     "(hidden 3)",
		"strategy.program":                         "(hidden 3)",
		"strategy.http.url":                        "(hidden 3)",
	} {
		if got := candidate.Shown(key, "1", 2); got != want {
			t.Errorf("%s: want %q, got %q", key, want, got)
		}
	}
}

func TestSearchedTextIsNoFormula(t *testing.T) {
	f := SearchResult{
		Keys:  []string{"a", "b", "c"},
		Tried: []Tried{{Values: []string{"=1+1", "-0.5", "--fast"}, ProbeWarning: "@x"}},
	}
	var b strings.Builder
	err := f.WriteCSV(&b)
	if got := b.String(); err != nil || !strings.Contains(got, "\n'=1+1,-0.5,'--fast,") ||
		!strings.HasSuffix(got, ",'@x\n") {
		t.Errorf("want quotes before the texts and none before the number, got %q and %v", got, err)
	}
}

func TestSearchedTextStaysInItsLine(t *testing.T) {
	values := []string{"a\nb\tc\x1b[2J"}
	f := SearchResult{
		Keys: []string{"x"}, Rank: "net", Tried: []Tried{{Values: values}}, Chosen: []Chosen{{Values: values, Row: 1}},
	}
	var b strings.Builder
	err := f.Print(&b)
	if got := b.String(); err != nil || strings.Count(got, `a\nb\tc`) != 2 || strings.Contains(got, "\x1b") {
		t.Errorf("want the escaped value in the row and in the fold, got %q and %v", got, err)
	}
}
