package report

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/market/listing"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestListingProblem(t *testing.T) {
	sources := &listing.Finding{Cause: "unlisted", NoQuorum: true}
	market := &listing.Finding{Cause: "unlisted", NoQuorum: true, WrongMarket: true}
	noQuorum := loop.Dependencies{Prices: loop.SourceReading{NoQuorum: true}}
	delisted := loop.Dependencies{Venue: venue.Access{Outage: "delisted", Unlisted: true}}
	for name, c := range map[string]struct {
		found *listing.Finding
		deps  loop.Dependencies
		held  fixed.Value
		want  bool
	}{
		"unlisted sources":          {sources, noQuorum, 0, true},
		"unlisted sources, holding": {sources, noQuorum, 1, true},
		"the quorum is back":        {sources, loop.Dependencies{}, 0, false},
		"an outage":                 {&listing.Finding{}, noQuorum, 0, false},
		"no exchange":               {market, noQuorum, 0, true},
		"no exchange, holding":      {market, noQuorum, 1, false},
		"the venue":                 {nil, delisted, 0, true},
		"the venue, holding":        {nil, delisted, 1, false},
	} {
		var r Reporter
		r.NoteListing(c.found)
		status := loop.RunStatus{State: &core.State{}}
		status.State.Position.Qty = c.held
		if got := r.listingCheck(&status, &c.deps); got.present() != c.want {
			t.Errorf("%s: want present=%v, got %+v", name, c.want, got)
		}
	}
}

func TestUnlistedMarketLastsUntilThePricesWork(t *testing.T) {
	var r Reporter
	status := loop.RunStatus{State: &core.State{}}
	r.NoteListing(&listing.Finding{Cause: "unlisted", NoQuorum: true})
	r.NoteListing(&listing.Finding{}) // No exchange has responded.
	for _, want := range []bool{true, false} {
		got := r.listingCheck(&status, &loop.Dependencies{Prices: loop.SourceReading{NoQuorum: want}})
		if got.present() != want || r.SuspectsListing() != want {
			t.Errorf("want a problem and a suspicion %t, got %+v and %t", want, got, r.SuspectsListing())
		}
	}
}
