package backtest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

// exitCase is one trade. Without signals it trades the built-in signal. prices has one for each hour.
type exitCase struct {
	risk, signals, prices string
	burns                 bool
}

type exitResult struct{ Won, Burned bool }

func (c exitCase) spec() string {
	spec := "tick: {interval: 1h}\nrisk: {cooldownTicks: 20, stopCheckInterval: 5m}\nrisk: {" + c.risk + "}\n"
	if c.signals != "" {
		spec += "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}\n"
	}
	return spec
}

func (c exitCase) script() *script {
	levels := []string{`"want": "long", "target": "104"`, `"want": "long", "stop": "105"`}
	return &script{signals: c.signals, responses: levels}
}

// path returns the prices, and repeats the last one so that a burn has time to follow.
func (c exitCase) path() []string {
	prices := strings.Fields(c.prices)
	return append(prices, slices.Repeat(prices[len(prices)-1:], 5)...)
}

// onPaper runs an agent whose market reaches each price before the tick does.
func (c exitCase) onPaper(t *testing.T) exitResult {
	a := agenttest.New(t, c.spec())
	if c.signals != "" {
		a.Strategy = c.script()
	}
	a.Wait = func() { a.Idle(time.Hour) }
	a.Start()
	for _, price := range c.path() {
		a.Price = agenttest.At(price)
		a.Tick(1)
	}
	return exitResult{Won: a.State().RealizedPnL > 0, Burned: a.State().Burned > 0}
}

// inBacktest runs candles that have only a close, so that each move is a gap.
func (c exitCase) inBacktest(t *testing.T) exitResult {
	o := backtest.Options{Dir: t.TempDir()}
	o.Config = configtest.New(t, config.Machine{}, agenttest.DefaultSpec, c.spec())
	kernel := specs.KernelV35
	if c.signals != "" {
		o.Strategy = c.script()
		kernel = specs.KernelLongHold
	}
	var candles []string
	for _, price := range c.path() {
		candles = append(candles, strings.Repeat(price+",", 3)+price)
	}
	o.Data = hourly(t, candles...)
	var err error
	o.Specs, err = engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, kernel)
	if err != nil {
		t.Fatal(err)
	}
	s, err := backtest.Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := replay.Ledger(o.Dir, nil); err != nil {
		t.Error(err)
	}
	return exitResult{Won: len(s.Trades) == 1 && s.Trades[0].Net > 0, Burned: s.Burned > 0}
}

func TestBurnsAgreeBetweenAnAgentAndABacktest(t *testing.T) {
	const atTicks = ", stopCheckInterval: 0s"
	const rises = "100 100 106"
	const fallsBack = "100 100 106 104.5"
	for name, c := range map[string]exitCase{
		"the price target":          {"", "", "100 100 100 100 106", true},
		"the kernel's timeout":      {"", "", "100 100 100 100 100.9", false},
		"the strategy":              {"", "L..F", rises, true},
		"the holding time":          {"maxPositionTicks: 3", "L", rises, true},
		"a rule":                    {"rules: [{name: up, when: 'gain > 5%', then: Exit}]", "L", rises, true},
		"a take-profit":             {"takeProfitBps: 400", "L", rises, false},
		"a take-profit at a tick":   {"takeProfitBps: 400" + atTicks, "L", rises, true},
		"a trailing stop":           {"trailingStopBps: 100", "L", fallsBack, false},
		"a trailing stop at a tick": {"trailingStopBps: 100" + atTicks, "L", fallsBack, true},
		"the exchange stop":         {"trailingStopBps: 100, exchangeStop: true", "L", fallsBack, false},
		"that stop at a tick":       {"trailingStopBps: 100, exchangeStop: true" + atTicks, "L", fallsBack, true},
		"the drawdown limit":        {"maxDrawdownBps: 10", "L", fallsBack, false},
		"the strategy's target":     {"", "0", rises, false},
		"the strategy's stop":       {"", "L.1", "100 100 106 106 104.5", false},
	} {
		t.Run(name, func(t *testing.T) {
			want := exitResult{Won: true, Burned: c.burns}
			if diff := cmp.Diff(want, c.onPaper(t)); diff != "" {
				t.Errorf("the agent (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(want, c.inBacktest(t)); diff != "" {
				t.Errorf("the backtest (-want +got):\n%s", diff)
			}
		})
	}
}
