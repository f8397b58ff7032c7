package core_test

import (
	"reflect"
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
		"a lost ledger": {
			after(core.Command{OpeningBalances: s.OpeningBalances(&core.Boot{}, 1)}), reason.LedgerRestored,
		},
		"a quarantine": {anomalous.Facts.Waiting, reason.Quarantined},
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

func TestWaitingLongNeedsAFreshPriceAndExpiresFromItsArrival(t *testing.T) {
	p := &core.Params{Strategy: core.StrategyParams{Kind: "inbox"}}
	p.Freshness.MinQuorum = 1
	var s core.State
	tick := func(o core.Observation) (d core.Decision) {
		s, d = core.Decide(p, s, &o, core.Assess(p, &s, &o), &core.Verdicts{})
		return d
	}
	long := core.Proposal{Want: core.Long, ID: "a", Below: fixed.One, ValidMS: 50, AgeMS: 20}
	f := core.Assess(p, &s, &core.Observation{MS: 100, Pushed: []core.Proposal{long}})
	if f.Want != core.Keep || f.WantWhy != reason.AwaitingPrice || f.Waiting.Expires != 130 {
		t.Fatalf("want a wait until 130, got %q, %q and %+v", f.Want, f.WantWhy, f.Waiting)
	}
	s.Strategy.Waiting = f.Waiting
	got := tick(core.Observation{MS: 130}).Facts.Waiting
	if got.Ended != reason.LongExpired || s.Strategy.Waiting != nil {
		t.Errorf("want an expiry that the state drops, got %+v and %+v", got, s.Strategy.Waiting)
	}
}

func TestRecordsOmitOnlyAnEmptyStateOfTheStrategy(t *testing.T) {
	if !new(core.StrategyState).IsZero() {
		t.Error("want an empty state omitted")
	}
	for field, value := range reflect.ValueOf(*inflate[core.StrategyState]("x")).Fields() {
		var s core.StrategyState
		reflect.ValueOf(&s).Elem().FieldByName(field.Name).Set(value)
		if s.IsZero() {
			t.Errorf("want a state with only %s recorded", field.Name)
		}
	}
}
