package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestWaitingLongSurvivesAnUpgradeAndEndsWithACommandOrAQuarantine(t *testing.T) {
	var s core.State
	s.Strategy.Waiting = &core.WaitingLong{Proposal: core.Proposal{Want: core.Long, Below: fixed.One}, Expires: 9}
	p := &core.Params{Strategy: core.StrategyParams{Kind: "inbox"}}
	o := &core.Observation{}
	_, anomalous := core.Decide(p, s, o, core.Assess(p, &s, o), &core.Verdicts{Err: "no verdict"})
	after := func(c core.Command) *core.WaitingLong { return core.ApplyCommand(s, &c).Strategy.Waiting }
	for name, c := range map[string]struct {
		got  *core.WaitingLong
		want reason.Code
	}{
		"an upgrade":          {s.Books().State().Strategy.Waiting, ""},
		"a new policy":        {after(core.Command{Policy: &core.Policy{}}), ""},
		"the kill switch":     {after(core.Command{Policy: &core.Policy{KillSwitch: "Pause"}}), reason.KillSwitch},
		"the operator's halt": {after(core.Command{Halt: "why"}), reason.AgentStopped},
		"a lost ledger":       {after(core.Command{Opening: s.Opening(&core.Boot{}, 1)}), reason.LedgerRestored},
		"a quarantine":        {anomalous.Facts.Waiting, reason.Quarantined},
	} {
		if c.got.Ended != c.want || c.got.Waits(8) != (c.want == "") || c.got.Waits(9) {
			t.Errorf("%s: want the end %q, got %+v", name, c.want, c.got)
		}
	}
}

func TestStaleLongEndsAWaitUnlessItRepeatsIt(t *testing.T) {
	long := core.Proposal{Want: core.Long, Below: fixed.One}
	var s core.State
	s.Strategy.Waiting = &core.WaitingLong{Proposal: long, Expires: 9}
	p := &core.Params{Strategy: core.StrategyParams{Kind: "http"}}
	for stale, want := range map[core.Proposal]reason.Code{long: "", {Want: core.Long, Below: 1}: reason.StaleCandle} {
		f := core.Assess(p, &s, &core.Observation{Proposal: &stale, Candles: &core.Candles{Stale: true}})
		if f.Waiting.Ended != want || f.Waiting.Below != long.Below {
			t.Errorf("%+v: want the end %q, got %+v", stale, want, f.Waiting)
		}
	}
}
