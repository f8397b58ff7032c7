package backtest_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// forgetful answers every other question.
type forgetful struct{ asked int }

func (*forgetful) WantsHistory() bool { return false }

// Ended makes it a program that has exited.
func (*forgetful) Ended() string { return "it slept" }

func (f *forgetful) Ask(context.Context, *strategy.Request) core.Proposal {
	if f.asked++; f.asked%2 == 0 {
		return core.Proposal{Missing: "it slept"}
	}
	return core.Proposal{Want: core.Keep}
}

func TestFirstMissingResponseEndsTheRun(t *testing.T) {
	c := handConfig(t, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}")
	own := &forgetful{}
	_, err := backtest.Run(t.Context(), backtest.Options{
		Config:   c,
		Data:     walk(t, 100),
		Specs:    bundled(t),
		Strategy: own,
	})
	const want = "at tick 2: it slept\nthe request was {\"tick\":2,"
	if err == nil || !strings.Contains(err.Error(), want) || own.asked != 2 {
		t.Errorf("want %q after 2 requests, got %v after %d", want, err, own.asked)
	}
}

// TestMissingAnswersAreCounted also checks that a result without trades has lists and no null.
func TestMissingAnswersAreCounted(t *testing.T) {
	c := handConfig(t, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}")
	s, err := backtest.Run(t.Context(), backtest.Options{
		Config:          c,
		Data:            walk(t, 100),
		Specs:           bundled(t),
		Strategy:        &forgetful{},
		RestartStrategy: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	want := backtest.StrategyStats{Requests: 100, Missing: 50, Why: "it slept"}
	if s.Strategy == nil || *s.Strategy != want {
		t.Errorf("expected %+v, found %+v", want, s.Strategy)
	}
	// An undefined one is null.
	s.Statistics = nil
	s.BuyAndHold.Sharpe = new(0.0)
	text, err := json.Marshal(s)
	if err != nil || len(s.Trades) > 0 || strings.Contains(string(text), "null") {
		t.Errorf("expected no trades and no null, found %s, %v", text, err)
	}
}
