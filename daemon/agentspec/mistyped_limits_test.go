package agentspec_test

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestMistypedLimitsAreOnlyTheEditedOnesOfALiveAgent(t *testing.T) {
	const (
		// A round trip costs 2.02 % with usual, 0.2 % with cheap, and 4.08 % with costly.
		usual  = "economics: {feeBpsBuy: 80, feeBpsSell: 80, slippageBpsLimit: 20}\n"
		cheap  = "economics: {feeBpsBuy: 5, feeBpsSell: 5, slippageBpsLimit: 5}\n"
		costly = "economics: {feeBpsBuy: 100, feeBpsSell: 100, slippageBpsLimit: 100}\n"
		tiny   = "risk: {stopLossBps: 3, takeProfitBps: 5, maxDrawdownBps: 5}\n"
		aged   = "risk: {takeProfitAfter: [{ticks: 0, bps: 500}, {ticks: 9, bps: 2}]}\n"
		passes = "^<nil>$"
	)
	live := "venue: {kraken: {}}\n" + usual + "economics: {tradeQuantity: 1}\n" +
		"oracle: {exchanges: [Kraken]}\nrisk: {stopLossBps: 300}"
	for name, c := range map[string]struct{ before, edit, want string }{
		"a stop": {"", "risk: {stopLossBps: 3}", "^spec.risk.stopLossBps: 3 is only 0.03 %, " +
			"and a round trip costs up to 2.02 % of the price. For 3 %, write 300$"},
		"a drawdown that costs can't reach": {cheap, "risk: {maxDrawdownBps: 50}",
			"^spec.risk.maxDrawdownBps: 50 is only 0.50 % of equity. For 3 %, write 300$"},

		"a first trailing stop": {"", "risk: {trailingStopBps: 5}", "trailingStopBps: 5 is"},
		"a take-profit by age":  {"", aged, "^spec.risk.takeProfitAfter.bps: 2 is only 0.02 %[^;]*$"},
		"another row":           {aged, "risk: {takeProfitAfter: [{ticks: 0, bps: 400}, {ticks: 9, bps: 2}]}", passes},
		"a row that pays the fees": {cheap + "economics: {slippageBpsLimit: 50}",
			"risk: {takeProfitAfter: [{ticks: 9, bps: 10}]}", passes},
		"three limits":            {"", tiny, "stopLossBps.*; .*takeProfitBps.*; .*maxDrawdownBps"},
		"one of three":            {tiny, "risk: {takeProfitBps: 6}", "^spec.risk.takeProfitBps[^;]*$"},
		"a stop of 50":            {costly, "risk: {stopLossBps: 50}", "stopLossBps: 50 is"},
		"limits of 51":            {costly, "risk: {stopLossBps: 51, maxDrawdownBps: 51}", passes},
		"a stop of 1 %":           {costly, "risk: {stopLossBps: 100}", passes},
		"a stop above the costs":  {cheap, "risk: {stopLossBps: 11}", passes},
		"no edit":                 {tiny, "", passes},
		"another limit":           {tiny, "risk: {trailingStopBps: 400}", passes},
		"higher fees":             {cheap + "risk: {stopLossBps: 30}", costly, passes},
		"a larger size":           {tiny, "economics: {tradeQuantity: 9}", passes},
		"limits that are removed": {tiny, "risk: {stopLossBps: null, maxDrawdownBps: null}", passes},
		"limits in other units":   {"", "risk: {cooldownTicks: 0, maxTradesPerDay: 3}", passes},
		"on paper":                {"mode: Paper", tiny, passes},
		"to Paper":                {"", tiny + "mode: Paper", passes},
		"to Live":                 {tiny + "mode: Paper", "mode: Live", "stopLossBps: 3 is"},
		"to Live with a typo":     {"mode: Paper", tiny + "mode: Live", "stopLossBps: 3 is"},
	} {
		t.Run(name, func(t *testing.T) {
			before := &configtest.Resource(configtest.Manifest(configtest.Live, live, c.before)).Spec
			after := &configtest.Resource(configtest.Manifest(configtest.Live, live, c.before, c.edit)).Spec
			got := fmt.Sprint(agentspec.MistypedLimits(after, agentspec.EditedLimits(before, after)).Err())
			if !regexp.MustCompile(c.want).MatchString(got) {
				t.Errorf("want an error that matches %q, got %s", c.want, got)
			}
		})
	}
}
