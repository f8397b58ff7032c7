package guard_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

func TestStopsChangeExactlyAtTheirAgeAndGain(t *testing.T) {
	limits := guard.RiskLimits{
		Stops:            guard.StopLimits{TrailingBps: 50, ProfitBps: 300},
		TrailingStartBps: 100,
		ProfitByAge:      []guard.AgedProfit{{Ticks: 10, Bps: 200}, {Ticks: 20, Bps: 250}},
	}
	for ticks, want := range map[uint64]int64{9: 300, 10: 200, 20: 200} {
		if got := limits.StopsAt(ticks, 10_000, 10_000).ProfitBps; got != want {
			t.Errorf("after %d ticks: want a take-profit of %d bps, got %d", ticks, want, got)
		}
	}
	below := limits.StopsAt(0, 10_000, 10_099).TrailingBps
	at := limits.StopsAt(0, 10_000, 10_100).TrailingBps
	if below != 0 || at != 50 {
		t.Errorf("want a trailing stop of 0 bps below its start and 50 at it, got %d and %d", below, at)
	}
}
