package backtest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
)

func TestDurationsAreConvertedWithTheIntervalOfTheCandles(t *testing.T) {
	d := hourly(t, slices.Repeat([]string{"100,100,100,100"}, 12)...)
	for _, interval := range []string{"1m", "1h", "24h"} {
		s, _ := scripted(t, d, "L...LLLL", "tick: {interval: "+interval+"}",
			"risk: {maxHoldingTime: 150m, cooldown: 2h, cooldownTicks: null}")
		const want = "1@100 to 4@100 held too long; 7@100 to 10@100 held too long; 1 Cooldown"
		if got := story(s); got != want {
			t.Errorf("%s: expected %q, found %q", interval, want, got)
		}
		if !slices.Contains(s.Settings, backtest.Setting{Path: "risk.cooldown", Value: "2h"}) {
			t.Errorf("%s: expected the cooldown as it was written, found %v", interval, s.Settings)
		}
	}
}

func TestCooldownOfTooManyCandlesIsRefused(t *testing.T) {
	d := hourly(t, "100,100,100,100", "100,100,100,100")
	_, err := new(script).run(t, d, "tick: {interval: 24h}", "risk: {cooldown: 43d, cooldownTicks: null}")
	if want := "43d is 1032 ticks of 1h"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("expected %q, found %v", want, err)
	}
}
