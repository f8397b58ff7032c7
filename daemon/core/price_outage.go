package core

// This file holds the complete rule for a tick without a quorum of prices:
//
//  1. Nothing is bought, and the kernel orders no burn.
//  2. A position whose exchange stop rests is kept for any time, if OutageParams.Hold allows that. A
//     RiskPolicy with maxPriceAge and without requireExchangeStop forbids it.
//  3. Any other position is kept until an outage has lasted OutageParams.GraceMS: see IsOutage. Then
//     OracleStale sells it. With a grace of 0, the first such tick does. When a stop that kept the
//     position is cancelled, the grace begins again, so that there is time to place the next one. It
//     also begins again at each tick at which the venue can take no sell. An exit can't be withdrawn, so
//     the position would otherwise be sold after an outage of the whole network, at fresh prices.
//
// The remaining sources and the venue's bid still mark a position that is kept, and every other exit
// still applies. A missing response does not count as silence, unless Facts.ExitQuorum holds.
//
// Specs 02 and 08 get the true freshness, and specs 04 and 07 get Facts.MayHold.

// OutageParams says for how long a position is kept without a quorum.
type OutageParams struct {
	// GraceMS is how long an outage may last before a position is sold, in milliseconds. Hold may
	// exempt the position.
	GraceMS int64      `json:"grace_ms,omitzero"`
	Hold    OutageHold `json:"hold,omitempty"`
}

// OutageHold selects the positions that are kept when an outage exceeds GraceMS. The zero value
// keeps none.
type OutageHold string

// HoldWithStop keeps a position until its exchange stop is known to be gone. No sell could be
// submitted while that order's status is unknown anyway.
const HoldWithStop OutageHold = "stop"

// IsOutage reports whether a reading counts towards the grace. fresh is its quorum for a buy, and confirmed
// is as in Facts.PriceConfirmed. While two sources confirm the price, every exit works, so a strict quorum
// and one failed source must not sell the position. But the built-in signal sees only the prices of a full
// quorum, and an agent without a grace has asked for an exit as soon as that quorum is lost.
func (p *Params) IsOutage(fresh, confirmed bool) bool {
	needsFullQuorum := p.Strategy.Kind == "" || p.Outage.GraceMS == 0
	return !confirmed || !fresh && needsFullQuorum
}

// OutlastsOutage reports whether the position is kept however long the oracle has no quorum.
func (s *State) OutlastsOutage(p *Params) bool {
	return s.OutageHold(p) == HoldWithStop && s.Stop() != nil
}

// OutageHold returns the configured OutageHold, or none if the RiskPolicy forbids it.
func (s *State) OutageHold(p *Params) OutageHold {
	if s.Policy != nil && s.Policy.Limits.BoundOutages() {
		return ""
	}
	return p.Outage.Hold
}

// BoundOutages reports whether the policy requires any position to be sold once an outage exceeds
// the grace period.
func (l *PolicyLimits) BoundOutages() bool { return l.MaxPriceAgeMS > 0 && !l.RequireExchangeStop }

// keptWithoutQuorum reports whether a tick without a quorum keeps a position.
func (s *State) keptWithoutQuorum(p *Params, o *Observation) bool {
	return s.Holds() && (o.StaleMS < p.Outage.GraceMS || s.OutlastsOutage(p))
}

// MayHold reports whether the prices allow a position to be kept.
func (f *Facts) MayHold() bool { return f.Fresh.OK || f.HeldStale }

// heldInOutage reports whether a position is kept although too few sources agree even for its exits.
func (f *Facts) heldInOutage() bool { return f.HeldStale && !f.ExitQuorum }
