package report

import (
	"errors"

	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/market/listing"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file reports the causes that look like an outage, but that waiting does not end.

// adviceBytes is the room for a listing.Finding, whose line to paste must not be cut off.
const adviceBytes = 768

// SuspectsListing reports whether prices or candles fail as they do for an unlisted market. Any
// goroutine may call it.
func (r *Reporter) SuspectsListing() bool { return r.suspectsListing.Load() }

// NoteListing takes the latest diagnosis of those failures, or nil once they have ended. A finding
// that blocks buys outlasts a diagnosis that finds less, because an exchange that does not respond
// looks the same. Any goroutine may call it.
func (r *Reporter) NoteListing(f *listing.Finding) {
	if f == nil || f.Blocks() || !r.listingBlocks() {
		r.listing.Store(f)
	}
}

func (r *Reporter) listingBlocks() bool {
	found := r.listing.Load()
	return found != nil && found.Blocks()
}

// noteFeeds updates SuspectsListing. noCandles is why there are no candles, or nil.
func (r *Reporter) noteFeeds(deps *loop.Dependencies, noCandles error) {
	outage := deps.Prices.NoQuorum || noCandles != nil
	suspect := outage && r.listingBlocks() // An outage does not end that finding.
	if failure, ok := errors.AsType[*remote.Failure](noCandles); ok {
		suspect = suspect || mayBeUnlisted(failure.Code)
	}
	for i := range deps.Prices.Quotes {
		code, _ := guard.SplitError(deps.Prices.Quotes[i].Err)
		suspect = suspect || mayBeUnlisted(remote.Code(code))
	}
	r.suspectsListing.Store(suspect)
}

// mayBeUnlisted reports whether a code is that of a response without a price. A lost connection or a
// rate limit is no reason for more requests.
func mayBeUnlisted(code remote.Code) bool {
	return code == remote.Status || code == remote.Price || code == remote.Size
}

// listingCheck never advises another market to an agent with a position, because that edit would sell
// the position or be refused.
func (r *Reporter) listingCheck(status *loop.RunStatus, deps *loop.Dependencies) check {
	c := check{code: fault.MarketNotListed, room: adviceBytes}
	found := ptr.Deref(r.listing.Load(), listing.Finding{})
	noCandles := r.candleFailure(status.Strategy)
	r.noteFeeds(deps, noCandles)
	holds := status.State.Position.Qty > 0 || status.State.Open != nil
	exitMattersMore := deps.Venue != venue.Access{} || deps.AnotherAccount || status.State.Exit != ""
	stillFails := deps.Prices.NoQuorum || noCandles != nil || deps.Venue.Unlisted
	switch {
	case holds && (found.WrongMarket || exitMattersMore):
	case deps.Venue.Unlisted && !found.WrongMarket:
		c.detail = "The exchange in spec.venue does not list the market. Set spec.market to one that it lists."
		c.delay = outageDelay
	case found.Blocks() && stillFails:
		c.detail = found.Text()
		c.endangers = holds && found.NoQuorum
	}
	return c
}

// explainBlocks gives each limit that a problem explains that problem's remedy. If the problem only looks like
// an outage, its cause also replaces the block's detail, and the findings of a failed preflight.
func explainBlocks(out *v1alpha1.Report) {
	for _, p := range out.Problems {
		row := fault.Of(p.Code)
		misleads := row.Outage == fault.Lookalike
		for i := range out.Blocks {
			b := &out.Blocks[i]
			if b.Kind != v1alpha1.BlockLimit || !fault.Explains(p.Code, b.Code) {
				continue
			}
			b.Remedy = row.Remedy
			if misleads {
				b.Detail = row.Cause
			}
		}
		if misleads && out.Preflight == v1alpha1.PreflightFailed {
			out.PreflightFindings = row.Cause
		}
	}
}

// nameUnlistedSources puts the cause in place of the error of each source whose exchange lacks the market.
func (r *Reporter) nameUnlistedSources(faults explain.SourceFaults) {
	found := r.listing.Load()
	for i := range faults {
		if f := &faults[i]; found != nil && f.Failure != "" && found.Names(f.Name) {
			f.Failure = "the market is not listed there"
			f.Remedy = "run taud check --venue to see what to change"
		}
	}
}
