package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestStopOutsideTheBandBlocksABuyUnlessItIsOptional(t *testing.T) {
	for name, c := range map[string]struct {
		optional     bool
		policy       core.PolicyLimits
		strategyStop fixed.Value
		want         reason.Code
		wantSource   core.StopSource
	}{
		"optional": {optional: true, wantSource: core.FromDrawdown},
		"required": {want: reason.StopTooWide, wantSource: core.FromDrawdown},
		"a policy requires it": {
			optional: true, policy: core.PolicyLimits{RequireExchangeStop: true},
			want: reason.StopTooWide, wantSource: core.FromDrawdown,
		},
		"a policy's stop-loss applies": {
			optional: true, policy: core.PolicyLimits{StopLossBps: new(int32(3000))},
			want: reason.StopTooWide, wantSource: core.FromPolicy,
		},
		"the strategy sets it": {strategyStop: 70 * one, want: reason.StopTooWide, wantSource: core.FromStrategy},
	} {
		p := core.Params{StopStepBps: 100, StopOptional: c.optional}
		p.Risk.MaxDrawdownBps = 500 // reached at a price of 50
		s := core.State{Cash: 1000 * one, Peak: 1000 * one, LastPrice: 100 * one}
		s.Policy = &core.Policy{Limits: c.policy}
		s.Strategy.Stop = c.strategyStop
		stop := p.StopOfBuy(s, &core.Account{StopBandBps: 2000}, one, 100*one)
		if got := stop.BlocksBuy(); got != c.want || stop.Source != c.wantSource {
			t.Errorf("%s: want %q from %s, got %q from %s", name, c.want, c.wantSource, got, stop.Source)
		}
	}
}

func TestPositionSizedForAStopLossNeverSkipsItsExchangeStop(t *testing.T) {
	p := core.Params{StopStepBps: 100, StopOptional: true} // an edit has removed the stop-loss
	p.Risk.MaxDrawdownBps = 500
	for stopBps, want := range map[int64]bool{0: true, 3000: false} {
		s := core.State{Cash: 900 * one, Peak: 1000 * one, LastPrice: 100 * one}
		s.Position = core.Position{Qty: one, Entry: 100 * one, Reserve: core.Reserve{StopBps: stopBps}}
		s.StopTerms.BandBps = 2000
		if got := s.SkipsStop(&p); got != want {
			t.Errorf("sized for a stop of %d bps: want SkipsStop to be %t, got %t", stopBps, want, got)
		}
	}
}
