package gate

import (
	"context"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

type refusingVenue struct {
	venue.Venue
	refusal string
}

func (v refusingVenue) Access() venue.Access { return venue.Access{Refusal: v.refusal} }

func (refusingVenue) Probe(context.Context, bool) {}

func TestPreflightIsDueAfterTheKeyIsRefusedForABuy(t *testing.T) {
	for _, c := range []struct {
		side    core.Side
		result  core.Result
		refusal string
		due     bool
	}{
		{core.Buy, core.Rejected, "Permission denied", true},
		{core.Buy, core.Rejected, "", false},
		{core.Buy, core.Filled, "Permission denied", false},
		{core.Sell, core.Rejected, "Permission denied", false},
	} {
		deps := &loop.Deps{Config: &config.Config{Mode: config.ModeLive}}
		p := newPreflight(deps, nil)
		p.venue = refusingVenue{refusal: c.refusal}
		p.passed = true
		deps.Observers[0].Outcome(venue.Order{}, &core.Outcome{Side: c.side, Result: c.result})
		if _, due := p.Result(); due != c.due {
			t.Errorf("%+v: got due %t", c, due)
		}
	}
}
