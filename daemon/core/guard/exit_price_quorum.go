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

// ForExits returns the limits that apply to the exits of a position: a quorum of at most two, a
// tolerance of at least 0.5 %, and no comparison of clocks.
func (l *FreshnessLimits) ForExits() FreshnessLimits {
	return FreshnessLimits{
		MinQuorum:    min(l.MinQuorum, exitQuorum),
		ToleranceBps: max(l.ToleranceBps, exitToleranceBps),
		MaxAgeMS:     l.MaxAgeMS,
	}
}

// ExitPrices returns the prices that are fresh enough for an exit at the Unix time nowMS, in
// ascending order.
func (l *FreshnessLimits) ExitPrices(quotes []Quote, nowMS int64) []fixed.Value {
	limits := l.ForExits()
	var prices []fixed.Value
	for i := range quotes {
		if limits.WhyStale(i, &quotes[i], nowMS) == "" {
			prices = append(prices, quotes[i].Price)
		}
	}
	slices.Sort(prices)
	return prices
}

// Majority returns the market price for an exit. That is the median of the fresh sources if enough
// of them agree: see ForExits. Otherwise it is the lowest price that more than half of them quote at
// or below. It is zero unless two sources are fresh, or one if MinQuorum is 1.
//
// So the result is far from every true price only if at least half of the fresh sources are false.
func Majority(l FreshnessLimits, quotes []Quote, nowMS int64) fixed.Value {
	limits := l.ForExits()
	r, _ := Freshness(limits, quotes, nowMS) // An overflow counts as no quorum.
	switch {
	case r.OK:
		return r.Median
	case r.Fresh < max(limits.MinQuorum, 1):
		return 0
	}
	return l.ExitPrices(quotes, nowMS)[r.Fresh/2]
}
