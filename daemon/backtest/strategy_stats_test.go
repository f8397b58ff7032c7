package backtest_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/backtest"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/strategy"
)

// forgetful answers every other question.
type forgetful struct{ asked int }

func (*forgetful) WantsHistory() bool { return false }

func (f *forgetful) Ask(context.Context, *strategy.Request) core.Proposal {
	if f.asked++; f.asked%2 == 0 {
		return core.Proposal{Missing: "it slept"}
	}
	return core.Proposal{Want: core.Keep}
}

// TestMissingAnswersAreCounted also checks that a result without trades has lists and no null.
func TestMissingAnswersAreCounted(t *testing.T) {
	c := byHand(t, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}")
	s, err := backtest.Run(t.Context(), backtest.Options{Config: c, Data: walk(t, 100), Specs: bundled(t), Strategy: &forgetful{}})
	if err != nil {
		t.Fatal(err)
	}
	if want := (backtest.StrategyStats{Requests: 100, Missing: 50, Why: "it slept"}); s.Strategy == nil || *s.Strategy != want {
		t.Errorf("expected %+v, found %+v", want, s.Strategy)
	}
	s.Statistics = nil // an undefined one is null
	text, err := json.Marshal(s)
	if err != nil || len(s.Trades) > 0 || strings.Contains(string(text), "null") {
		t.Errorf("expected no trades and no null, found %s, %v", text, err)
	}
}
