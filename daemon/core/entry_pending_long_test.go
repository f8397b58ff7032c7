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
	s.Strategy.Long = &core.PendingLong{Proposal: core.Proposal{Want: core.Long, Below: fixed.One}, Expires: 9}
	p := &core.Params{Strategy: core.StrategyParams{Kind: "inbox"}}
	o := &core.Observation{}
	_, anomalous := core.Decide(p, s, o, core.Assess(p, &s, o), &core.Verdicts{Err: "no verdict"})
	after := func(c core.Command) *core.PendingLong { return core.ApplyCommand(s, &c).Strategy.Long }
	for name, c := range map[string]struct {
		got  *core.PendingLong
		want reason.Code
	}{
		"an upgrade":          {core.StateOf(s.BooksToRecord()).Strategy.Long, ""},
		"a new policy":        {after(core.Command{Policy: &core.Policy{}}), ""},
		"the kill switch":     {after(core.Command{Policy: &core.Policy{KillSwitch: "Pause"}}), reason.KillSwitch},
		"the operator's halt": {after(core.Command{Halt: "why"}), reason.AgentStopped},
		"a lost ledger": {
			after(core.Command{OpeningBalances: s.OpeningBalances(&core.Boot{}, 1)}), reason.LedgerRestored,
		},
		"a quarantine": {anomalous.Facts.Long, reason.Quarantined},
	} {
		if c.got.Ended != c.want || c.got.Waits(8) != (c.want == "") || c.got.Waits(9) {
			t.Errorf("%s: want the end %q, got %+v", name, c.want, c.got)
		}
	}
}

func TestStaleLongEndsAWaitUnlessItRepeatsIt(t *testing.T) {
	long := core.Proposal{Want: core.Long, Below: fixed.One}
	var s core.State
	s.Strategy.Long = &core.PendingLong{Proposal: long, Expires: 9}
	p := &core.Params{Strategy: core.StrategyParams{Kind: "http"}}
	for stale, want := range map[core.Proposal]reason.Code{long: "", {Want: core.Long, Below: 1}: reason.StaleCandle} {
		f := core.Assess(p, &s, &core.Observation{Proposal: &stale, Candles: &core.Candles{Stale: true}})
		if f.Long.Ended != want || f.Long.Below != long.Below {
			t.Errorf("%+v: want the end %q, got %+v", stale, want, f.Long)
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
	if f.Want != core.Keep || f.WantWhy != reason.AwaitingPrice || f.Long.Expires != 130 {
		t.Fatalf("want a wait until 130, got %q, %q and %+v", f.Want, f.WantWhy, f.Long)
	}
	s.Strategy.Long = f.Long
	got := tick(core.Observation{MS: 130}).Facts.Long
	if got.Ended != reason.LongExpired || s.Strategy.Long != nil {
		t.Errorf("want an expiry that the state drops, got %+v and %+v", got, s.Strategy.Long)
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

func TestLongInTheInboxEndsIfItArrivedBeforeTheStopFilled(t *testing.T) {
	const learnedMS, tickMS = 9000, 10_000
	for name, c := range map[string]struct {
		arrivedMS, filledMS int64
		want                reason.Code
	}{
		"before the fill":                      {4999, 5000, reason.SoldSinceLong},
		"after the fill, which was not seen":   {5000, 5000, ""},
		"before a fill of an unknown time":     {8999, 0, reason.SoldSinceLong},
		"after the fill was seen":              {9000, 0, ""},
		"a fill that the venue dates too late": {9000, 9500, ""},
	} {
		stop := core.Action{Side: core.Sell, Qty: fixed.One, Trigger: fixed.One, Reason: reason.StopLoss}
		s := core.State{Position: core.Position{Qty: fixed.One}, Open: &core.Intent{Action: stop}}
		s, err := core.ApplyOutcome(s, &core.Outcome{
			MS: learnedMS, VenueMS: c.filledMS, Side: core.Sell, Stop: true, Result: core.Filled,
			Fills: []core.Fill{{Qty: fixed.One, Price: fixed.One}},
		})
		if err != nil {
			t.Fatal(err)
		}
		p := &core.Params{Strategy: core.StrategyParams{Kind: core.Inbox}}
		long := core.Proposal{Want: core.Long, ID: "a", AgeMS: tickMS - c.arrivedMS}
		got := core.Assess(p, &s, &core.Observation{MS: tickMS, Pushed: []core.Proposal{long}}).Long
		if got.Ended != c.want {
			t.Errorf("%s: want the end %q, got %+v", name, c.want, got)
		}
	}
}
