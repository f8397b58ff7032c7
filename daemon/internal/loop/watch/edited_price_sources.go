package watch

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for price sources that were edited since the last run. They may
// quote another market, whose price would move the stop or sell the position.
//
//  1. The sources are accepted for good once a quorum of them is within MaxSourceGapBps of the venue's
//     own bid. From then on a gap is a crash or a wick, as it is for sources that were not edited.
//  2. Until then, a source that is further from the bid has them all rejected. None of their prices is
//     used. Each later bid is compared again, because the venue's may have been the wrong price.
//  3. Until they can be compared, the sources only guard a position, and only with prices within the
//     same distance of the ledger's last price. They raise neither its high nor the peak of the equity:
//     see core.Observation.SourcesUnconfirmed.
//  4. A source that was far off or down when the others were accepted is not used until it is near the
//     bid too. With a small quorum, it could otherwise set the price while the others are down.
//  5. Sources that have given no quorum since the edit are reported as a bad edit, also if the venue has
//     no price to compare them with. For core they are an outage, so an edit never switches off that exit.

// MaxSourceGapBps is how far edited sources may be from the venue's own price, in basis points.
const MaxSourceGapBps = 1500

// These are the Quote.Err of a price that is not used.
const (
	errRejected    = "edited: the sources differ from the venue's own price"
	errSuspect     = "edited: this source has not agreed with the venue's own price"
	errUnconfirmed = "edited: the sources have yet to be compared with the venue's own price"
)

// Mismatch is a source whose price is too far from the venue's bid. Both are in quote units.
type Mismatch struct {
	Source     string
	Price, Bid fixed.Value
}

// EditedSources tracks the comparison of edited sources with the venue. The zero value stands for
// sources that are accepted.
type EditedSources struct {
	// Unconfirmed is true until the sources are accepted.
	Unconfirmed bool
	// NoQuorum is true until the sources have had a quorum, at whatever price.
	NoQuorum bool
	// LastPrice is the ledger's last price at the start.
	LastPrice fixed.Value
	// Mismatch is why the sources are rejected, or zero.
	Mismatch Mismatch
	// suspects has bit i set while source i has not been near the bid, although a quorum has.
	suspects uint32
}

// Settled reports whether every source is accepted.
func (e *EditedSources) Settled() bool { return !e.Unconfirmed && !e.NoQuorum && e.suspects == 0 }

// Vet compares a reading's quotes with its bid, which must be the venue's own or 0. It then replaces each
// quote that must not be used with a failed one, in place. holds is true if there is a position to guard.
func (e *EditedSources) Vet(limits guard.FreshnessLimits, r core.Reading, holds bool) {
	if compares := e.Unconfirmed && r.Bid > 0; compares || e.NoQuorum {
		agreed := guard.NewConsensus(&limits, r.Quotes, r.MS)
		e.NoQuorum = e.NoQuorum && !agreed.HasBuyQuorum()
		if compares {
			e.compare(limits, r, agreed)
		}
	}
	if !e.Unconfirmed {
		e.vetSuspects(limits, r)
		return
	}
	for i := range r.Quotes {
		switch q := &r.Quotes[i]; {
		case q.Err != "":
		case e.Mismatch.Source != "":
			*q = guard.Quote{Source: q.Source, Err: errRejected}
		case !holds || !near(e.LastPrice, q.Price):
			*q = guard.Quote{Source: q.Source, Err: errUnconfirmed}
		}
	}
}

func (e *EditedSources) compare(limits guard.FreshnessLimits, r core.Reading, agreed guard.Consensus) {
	if agreed.HasBuyQuorum() && near(r.Bid, agreed.Median()) {
		*e = EditedSources{suspects: 1<<len(r.Quotes) - 1}
		return
	}
	for i := range r.Quotes {
		if q := &r.Quotes[i]; limits.WhyStale(i, q, r.MS) == "" && !near(r.Bid, q.Price) {
			e.Mismatch = Mismatch{Source: q.Source, Price: q.Price, Bid: r.Bid}
			return
		}
	}
}

func (e *EditedSources) vetSuspects(limits guard.FreshnessLimits, r core.Reading) {
	for i := range r.Quotes {
		switch q := &r.Quotes[i]; {
		case e.suspects&(1<<i) == 0, limits.WhyStale(i, q, r.MS) != "":
		case r.Bid > 0 && near(r.Bid, q.Price):
			e.suspects &^= 1 << i
		default:
			*q = guard.Quote{Source: q.Source, Err: errSuspect}
		}
	}
}

func near(reference, price fixed.Value) bool { return guard.Move(MaxSourceGapBps, reference, price).OK }
