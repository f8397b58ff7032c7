package main

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestCommandsShowASaleByAChangeAsTheAgentsOwn(t *testing.T) {
	for _, rests := range []bool{false, true} {
		a, m := agenttest.NewWithMovedStop(t)
		if _, out, _ := runCLI(t, "why", "--ledger", a.Dir); !strings.Contains(out, "stop for 1 to 100.88") {
			t.Errorf("want the stop's new price, got %s", out)
		}
		m.SaleRests = rests
		a.Price = agenttest.At("106")
		a.Tick(1)
		m.SaleRests = false
		a.Idle(2 * time.Second)
		a.Stop()
		for command, want := range map[string]string{
			"why --ledger":               "or more, because the take-profit was reached.",
			"history --since 2023-01-01": "Sold 1 at 106 for 106, because the take-profit was reached.",
			"trades":                     "take-profit",
		} {
			_, out, stderr := runCLI(t, append(strings.Fields(command), a.Dir)...)
			if !strings.Contains(out, want) || strings.Contains(out, "exchange stop") {
				t.Errorf("%s, if the sale rests (%t): want %q and no stop, got %s%s", command, rests, want, out, stderr)
			}
		}
	}
}
