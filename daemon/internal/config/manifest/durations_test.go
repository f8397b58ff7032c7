package manifest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func tickingWith(interval, risk string) string {
	return shortest + "  tick: {interval: " + interval + "}\n  risk: {" + risk + "}\n"
}

func TestDurationsAreRoundedUpToTicks(t *testing.T) {
	for _, c := range []struct {
		interval, risk string
		hold, cooldown uint64
	}{
		{"1h", "", 12, 8},
		{"1h", "maxHoldingTime: 3d, cooldown: 90m", 72, 2},
		{"24h", "maxHoldingTime: 72h, cooldown: 0s", 3, 0},
		{"24h", "maxHoldingTime: 3d1ms, cooldown: 1ms", 4, 1},
		{"15s", "maxHoldingTime: 7d, cooldownTicks: 3", 40320, 3},
		{"1m", "maxHoldingTime: 694d10h40m, cooldown: 17h3m", 1_000_000, 1023},
	} {
		text := tickingWith(c.interval, c.risk)
		host, err := manifest.Load(write(t, "a.yaml", text), config.Machine{})
		if err != nil {
			t.Fatal(err)
		}
		pod, err := config.New(host.Resource, config.Machine{}.WithDefaults("/agent"), agentspec.Origin{})
		if err != nil {
			t.Fatal(err)
		}
		proven := agentspec.ProofLimits(&configtest.Resource(text).Spec)
		for reader, got := range map[string][2]uint64{
			"a host":    {host.Params.Risk.MaxPositionTicks, host.Params.CooldownTicks},
			"a pod":     {pod.Params.Risk.MaxPositionTicks, pod.Params.CooldownTicks},
			"the proof": {proven.MaxPositionTicks, proven.CooldownTicks},
		} {
			if want := [2]uint64{c.hold, c.cooldown}; got != want {
				t.Errorf("%s at %s: expected %v ticks for %s, found %v", c.risk, c.interval, want, reader, got)
			}
		}
		inTicks := tickingWith(c.interval, fmt.Sprintf("maxPositionTicks: %d, cooldownTicks: %d", c.hold, c.cooldown))
		if host.Digest != config.Digest(configtest.Resource(inTicks)) {
			t.Errorf("%s at %s: expected the digest of the same limits in ticks", c.risk, c.interval)
		}
	}
}

func TestDurationsAreRefusedWithAndWithoutTheRulesOfTheCRD(t *testing.T) {
	for risk, want := range map[string]string{
		"maxHoldingTime: 3d, maxPositionTicks: 3": "must not be set together with risk.maxPositionTicks",
		"cooldown: 8m, cooldownTicks: 8":          "cooldown: must not be set together with risk.cooldownTicks",
		"maxHoldingTime: 0d":                      "maxHoldingTime: must be above 0",
		"maxHoldingTime: 0.5ms":                   "maxHoldingTime: must be above 0",
		"maxHoldingTime: 999999d":                 "maxHoldingTime: must be a duration of at most 292 years",
		"maxHoldingTime: 694d10h41m":              "is 1000001 ticks of 1m; write 16666h40m or less",
		"cooldown: 1w":                            "cooldown: must be a duration",
		"cooldown: 17h3m1ms": "cooldown: must be at most 1023 ticks, but 17h3m1ms is 1024 ticks of 1m; write 17h3m " +
			"or less, or replace it with an entry in risk.rules: {name: pause, when: sold, for: 17h3m1ms}",
	} {
		text := tickingWith("1m", risk)
		_, withRules := manifest.Load(write(t, "a.yaml", text), config.Machine{})
		withoutRules := agentspec.Validate(&configtest.Resource(text).Spec).Err(agentspec.Origin{})
		for _, err := range []error{withRules, withoutRules} {
			if !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s: expected %q, found %v", risk, want, err)
			}
		}
	}
}

func TestSettingReplacesALimitInTheOtherUnit(t *testing.T) {
	const durations = "maxHoldingTime: 1d, cooldown: 4h"
	const ticks = "maxPositionTicks: 24, cooldownTicks: 4"
	for _, c := range []struct{ risk, flags, want string }{
		{durations, "risk.maxPositionTicks=5 spec.risk.cooldownTicks=0", "5 and 0 ticks"},
		{durations, "tick.interval=4h", "6 and 1 ticks"},
		{ticks, "risk.maxHoldingTime=2d risk.cooldown=1h", "48 and 1 ticks"},
		{ticks, "risk.cooldown=1h risk.cooldownTicks=1", "must not be set together"},
	} {
		f, err := manifest.Read(write(t, "a.yaml", tickingWith("1h", c.risk)), config.Machine{})
		if err != nil {
			t.Fatal(err)
		}
		grid, err := manifest.ParseGrid(strings.Fields(c.flags))
		if err != nil {
			t.Fatal(err)
		}
		edited, err := f.Config(grid.At(0)...)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%d and %d ticks", edited.Params.Risk.MaxPositionTicks, edited.Params.CooldownTicks)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: expected %q, found %q", c.flags, c.want, got)
		}
	}
}
