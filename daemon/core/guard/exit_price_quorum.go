package guard

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the market price for the exits of a position. An owner who demands more of the
// sources wants safer buys. If exits had to meet the same demands, the stricter manifest would be
// the one that can't sell.

const (
	// exitQuorum is the most sources that an exit needs. With two, one false price can't sell.
	exitQuorum = 2
	// exitToleranceBps is the least tolerance for an exit, which is the default of
	// oracle.toleranceBps.
	exitToleranceBps = 50
)

// ExitToleranceBps returns the distance from the median at which a price still agrees for an exit,
// in basis points.
func (l *FreshnessLimits) ExitToleranceBps() int64 { return max(l.ToleranceBps, exitToleranceBps) }

// forExits returns the limits that apply to the exits of a position: a quorum of at most two, a
// tolerance of at least 0.5 %, and no comparison of clocks.
func (l *FreshnessLimits) forExits() FreshnessLimits {
	return FreshnessLimits{
		MinQuorum:    min(l.MinQuorum, exitQuorum),
		ToleranceBps: l.ExitToleranceBps(),
		MaxAgeMS:     l.MaxAgeMS,
	}
}

// ExitPrices returns the prices that are fresh enough for an exit at the Unix time nowMS, in
// ascending order.
func (l *FreshnessLimits) ExitPrices(quotes []Quote, nowMS int64) []fixed.Value {
	limits := l.forExits()
	var prices []fixed.Value
	for i := range quotes {
		if limits.WhyStale(i, &quotes[i], nowMS) == "" {
			prices = append(prices, quotes[i].Price)
		}
	}
	slices.Sort(prices)
	return prices
}

// exitAgreement is what the sources agree on within the limits for an exit. price is
// Consensus.ExitPrice, and the other fields are as in FreshnessResult.
type exitAgreement struct {
	ok            bool
	fresh, quorum int
	median, price fixed.Value
}

// exitAgreement applies the limits for an exit to the quotes.
func (l *FreshnessLimits) exitAgreement(quotes []Quote, nowMS int64) exitAgreement {
	limits := l.forExits()
	var r FreshnessResult
	r.evaluate(&limits, quotes, nowMS)
	a := exitAgreement{ok: r.OK, fresh: r.Fresh, quorum: r.Quorum, median: r.Median}
	switch {
	case r.OK:
		a.price = r.Median
	case r.Fresh >= max(limits.MinQuorum, 1):
		a.price = l.ExitPrices(quotes, nowMS)[r.Fresh/2]
	}
	return a
}
