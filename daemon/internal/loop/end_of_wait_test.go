package loop_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// blockMessage returns the message of a block in the agent's report, or "" if there is no such block.
func blockMessage(a *agenttest.Agent, code reason.Code) string {
	blocks := a.Report(v1alpha1.PhaseRunning).Blocks
	if i := slices.IndexFunc(blocks, func(b v1alpha1.Block) bool { return b.Code == string(code) }); i >= 0 {
		return blocks[i].Message
	}
	return ""
}

// stoppedOut returns an agent with hourly ticks that has bought at 22:13, and whose stop sold a minute later.
func stoppedOut(t *testing.T, spec string) *pusher {
	a := newPusher(t, "tick: {interval: 1h}", spec)
	a.send("long")
	a.Wait = func() {}
	a.Idle(time.Minute)
	a.Price = agenttest.At("96")
	a.Idle(20 * time.Second)
	a.expectHeld("0")
	return a
}

func TestCooldownAfterAStopEndsWhenTheStatusSaidAtTheSale(t *testing.T) {
	t.Parallel()
	a := stoppedOut(t, "risk: {cooldownTicks: 1}")
	const want = "the cooldown after the last sale ends at 00:14 UTC"
	tickAfter := func(d time.Duration) {
		a.Clock.Advance(time.UnixMilli(a.State().RegularMS).Add(d).Sub(a.Clock.Now()))
		a.Tick(1)
	}
	for _, step := range []func(){func() {}, func() { tickAfter(time.Hour) }, func() { a.Idle(59 * time.Minute) }} {
		step()
		if got := blockMessage(a.Agent, reason.Cooldown); !strings.HasPrefix(got, want) {
			t.Errorf("at %v: want %q, got %q", a.Clock.Now().UTC(), want, got)
		}
	}
	tickAfter(time.Hour)
	if got := blockMessage(a.Agent, reason.Cooldown); got != "" || a.Clock.Now().UTC().Format("15:04") != "00:13" {
		t.Errorf("at %v: want no cooldown, got %q", a.Clock.Now().UTC(), got)
	}
	a.send("long")
	a.expectHeld("4")
}

func TestRulesPauseIsShownFromTheSaleUntilItsEndWithoutATick(t *testing.T) {
	t.Parallel()
	a := stoppedOut(t, "risk: {rules: [{name: rest, when: stopped, for: 10m}]}")
	a.Idle(9 * time.Minute)
	if got := blockMessage(a.Agent, reason.OwnerRule); !strings.Contains(got, "lasts at most until 2023-11-14 22:25") {
		t.Errorf("want a pause until 22:25, got %q", got)
	}
	a.Tick(1)
	a.Idle(2 * time.Minute)
	if got := blockMessage(a.Agent, reason.OwnerRule); got != "" {
		t.Errorf("want the pause to be over, got %q", got)
	}
}
