package check

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// holder is the agent of the golden ledgers. It has bought 1 at 100, and is 2 below its peak equity.
const holder = configtest.Simulated + `
economics: {capital: 1000}
strategy: {http: {url: 'http://127.0.0.1:1/'}}
risk: {stopLossBps: 300, exchangeStop: true, maxDrawdownBps: 900, maxPositionTicks: 500}`

// The ledger is of an earlier logic version, so each edit comes with an upgrade.
func TestEditIsComparedWithTheLedger(t *testing.T) {
	head, err := replay.Head("../../../../internal/loop/testdata/rules-19")
	if err != nil {
		t.Fatal(err)
	}
	// The golden ledgers have neither an interval nor a cooldown.
	head.Boot.IntervalMS = 1000
	head.Boot.Params.CooldownTicks = 8
	const (
		keeps = "keeps test's position of 1 at the last recorded price of 100"
		stays = "the stop price stays at 97"
		waits = "after this trade, the agent switches to "
	)
	for edit, want := range map[string][]string{
		"":                                  {keeps, stays},
		"economics: {tradeQuantity: '0.9'}": {keeps, stays, waits + "the position limit of 0.9"},
		"economics: {tradeQuantity: 2}":     {keeps, stays},
		"risk: {stopLossBps: 100}":          {keeps, "the stop price rises from 97 to 99"},
		"risk: {exchangeStop: false}":       {keeps, stays, "the stop order at the exchange is cancelled"},
		"economics: {capital: 9000}\nrisk: {maxDrawdownBps: 10}": {
			keeps, stays, waits + "the capital of 9,000 and the new drawdown limit",
		},
		"economics: {capital: 40}": {
			keeps, stays, waits + "the capital of 40",
			"test stops trading if its position is sold at the stop price, until you resume it (MaxDrawdown); " +
				"with a capital of 40, the fall from its peak equity reaches the drawdown limit of 9 %",
		},
		"risk: {maxDrawdownBps: 10}": {
			"sells test's position of 1, which is past a stop or a take-profit at the last recorded price of 100",
			"the stop price rises from 97 to 100.999",
			"test stops trading if its position is sold at the last recorded price, until you resume it " +
				"(MaxDrawdown); with a capital of 1,000, the fall from its peak equity reaches the drawdown " +
				"limit of 0.1 %",
		},
		"risk: {maxPositionTicks: 2}": {"sells test's position of 1, which has reached risk.maxPositionTicks", stays},
		"tick: {interval: 1h}": {
			keeps, stays,
			"the new tick.interval changes test's risk.maxPositionTicks from 8.33 minutes to 20.83 days",
			"the new tick.interval changes test's risk.cooldownTicks from 8 seconds to 8 hours",
		},
	} {
		c := configtest.New(t, config.Machine{}, holder, edit)
		got := positionLines(&agent.Setup{Config: c, Texts: head.Boot.Specs}, head, time.Time{})
		got = append(got, rescaledTimes(c, head.Boot)...)
		if halt := drawdownHalt(c, head); halt != "" {
			got = append(got, halt)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", edit, diff)
		}
	}
}
