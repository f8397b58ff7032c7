package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestCloneOfAnObservationOutlivesTheNextTick(t *testing.T) {
	o := core.Observation{Proposal: &core.Proposal{Want: core.Long}, Candles: &core.Candles{Stale: true}}
	clone := o.Clone()
	*o.Proposal = core.Proposal{}
	*o.Candles = core.Candles{}
	if clone.Proposal.Want != core.Long || !clone.Candles.Stale {
		t.Errorf("want a long on a stale candle, got %+v on %+v", clone.Proposal, clone.Candles)
	}
}
