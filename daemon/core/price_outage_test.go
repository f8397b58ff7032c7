package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestOutageKeepsAPositionByItsGraceOrItsStop(t *testing.T) {
	bounded := core.PolicyLimits{MaxPriceAgeMS: 1}
	withStop := core.PolicyLimits{MaxPriceAgeMS: 1, RequireExchangeStop: true}
	for _, c := range []struct {
		name    string
		staleMS int64
		hold    core.OutageHold
		stop    core.StopState
		limits  core.PolicyLimits
		want    bool
	}{
		{name: "within the grace", staleMS: 2999, want: true},
		{name: "at its end", staleMS: 3000},
		{name: "the owner's own maxAgeHeld", staleMS: 3000, stop: core.StopWorking},
		{name: "a working stop", staleMS: 1 << 40, hold: core.HoldWithStop, stop: core.StopWorking, want: true},
		{name: "no stop", staleMS: 3000, hold: core.HoldWithStop},
		{name: "an unconfirmed stop", staleMS: 3000, hold: core.HoldWithStop, stop: core.StopPendingNew, want: true},
		{name: "a lost cancel", staleMS: 3000, hold: core.HoldWithStop, stop: core.StopPendingCancel, want: true},
		{name: "maxPriceAge", staleMS: 3000, hold: core.HoldWithStop, stop: core.StopWorking, limits: bounded},
		{name: "maxPriceAge within the grace", staleMS: 2999, limits: bounded, want: true},
		{
			name: "requireExchangeStop", staleMS: 3000, hold: core.HoldWithStop, stop: core.StopWorking,
			limits: withStop, want: true,
		},
	} {
		p := ownStrategy()
		p.Outage = core.OutageParams{GraceMS: 3000, Hold: c.hold}
		w := holder(t, p)
		w.state.Policy = &core.Policy{Verdict: core.PolicyCompliant, Limits: c.limits}
		if c.stop != "" {
			w.state.Open = &core.Intent{Action: core.Action{Trigger: 1}, Stop: core.StopStatus{State: c.stop}}
		}
		o := core.Observation{Quotes: w.observe("").Quotes, StaleMS: c.staleMS}
		if f := core.Assess(&p, &w.state, &o); f.MayHold() != c.want {
			t.Errorf("%s: want the position kept: %t, got %t", c.name, c.want, f.MayHold())
		}
	}
}

func TestExtraTicksCountNoSilenceOfAnInbox(t *testing.T) {
	w := holder(t, ownStrategy())
	for _, extra := range []bool{true, false, true} {
		o := w.observe("100")
		o.Extra = extra
		o.Proposal = &core.Proposal{Missing: core.NothingPushed}
		w.tick(o)
	}
	if got := w.state.Strategy.Silent; got != 1 {
		t.Errorf("want 1 missed response, got %d", got)
	}
}

func TestOutageCountsNoSilence(t *testing.T) {
	p := ownStrategy()
	p.Strategy.SilentTicks = 1
	p.Outage.GraceMS = 1 << 40
	for price, wantSell := range map[string]bool{"": false, "100": true} {
		w := holder(t, p)
		o := w.observe(price)
		o.Proposal = &core.Proposal{Missing: "the candle is late"}
		if got := w.tick(o).Action; (got != nil) != wantSell {
			t.Errorf("at the price %q: want a sell: %t, got %+v", price, wantSell, got)
		}
	}
}

func TestStrictQuorumExcusesNoSilence(t *testing.T) {
	p := ownStrategy()
	p.Strategy.SilentTicks = 1
	p.Outage.GraceMS = 1 << 40
	for prices, wantSell := range map[string]bool{"100 100 -": true, "100 - -": false} {
		w := holder(t, p)
		var sell *core.Action
		for _, overdue := range []bool{false, true} {
			o := w.observeSources(3, prices, "100")
			o.Proposal = &core.Proposal{Missing: "no response"}
			o.Response = core.Response{Awaited: true, Overdue: overdue}
			sell = w.tick(o).Action
		}
		if (sell != nil) != wantSell {
			t.Errorf("at the prices %q: want a sell: %t, got %+v", prices, wantSell, sell)
		}
	}
}
