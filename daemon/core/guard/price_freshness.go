package guard

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for stale prices. A source is excluded if any of these is true:
//
//   - It failed or returned no price. Quote.Err has the reason.
//   - Its book is crossed, or its spread exceeds both 5 % of its bid and oracle.toleranceBps.
//   - Its price is older than the maximum age.
//   - Its publish time is ahead of the tick by more than the maximum age.
//   - Its server's clock differs from ours by more than oracle.maxSkew, if that is set.
//
// A tick's prices are fresh if at least min_quorum of the remaining sources are within
// oracle.toleranceBps of their median. A source's price is its bid. The asks only price a buy.
//
// Ages are measured at the start of the tick. A buy is submitted up to one tick deadline later, so
// its price can be that much older. The maximum age is the source's maxAge, which defaults to
// oracle.maxAge.
//
// Nothing else makes a price stale. An excessive move of the median and a skewed local clock are
// separate warnings: see Move and Skew. The exits of a position demand less: see exit_price_quorum.go.

// WhyStale returns why source i is excluded, or "" if its price is fresh. nowMS is the start of the
// tick.
//
// If a source reports no publish time, the time of its response is used, so it must respond within
// its maximum age.
func (l *FreshnessLimits) WhyStale(i int, q *Quote, nowMS int64) reason.Code {
	age := q.AgeMS(nowMS)
	limit := l.MaxAgeMS[i]
	switch {
	case q.Err != "":
		return reason.SourceFailed
	case q.Price <= 0:
		return reason.NoPrice
	case q.Ask != 0 && q.Ask < q.Price:
		return reason.CrossedBook
	case q.Ask != 0 && q.SpreadBps() > l.MaxSpreadBps():
		return reason.BookTooWide
	case age > limit:
		return reason.PriceTooOld
	case age < -limit && q.Published <= q.Received:
		return reason.ResponseTooLate
	case age < -limit:
		return reason.PriceFromFuture
	case l.MaxSkewMS != 0 && q.Clock().skewExceeds(l.MaxSkewMS):
		return reason.SourceClockSkew
	}
	return ""
}

// Quote is one price source's response.
type Quote struct {
	// Source is the source's name.
	Source string `json:"src"`
	// Price in quote units for one base unit: the best bid, or the source's only price. It is above
	// zero unless Err is set.
	Price fixed.Value `json:"px,omitzero"`
	// Ask is the best ask. It is zero if the source has only one price, which is then its ask too.
	Ask fixed.Value `json:"ask,omitzero"`
	// Confidence is the half-width of the source's confidence interval, in quote units. It is zero
	// if the source reports none.
	Confidence fixed.Value `json:"conf,omitzero"`
	// Volume is the volume traded since the previous response, in base units. It is zero if the
	// source reports none.
	Volume fixed.Value `json:"vol,omitzero"`
	// Published is the source's timestamp for the price, and Received is when the response arrived.
	// Both are Unix milliseconds. They are equal if the source reports no publish time.
	Published int64 `json:"pub,omitzero"`
	Received  int64 `json:"rcv,omitzero"`
	// Server is the server's clock when it responded, and Asked is when the request was sent. Both
	// are Unix milliseconds. Server is zero if the source does not report its clock. The publish
	// time is no substitute, because it dates the price and not the response.
	Server int64 `json:"srv,omitzero"`
	Asked  int64 `json:"asked,omitzero"`
	// Streamed is set if an exchange pushed the price over a stream. Asked is then zero, so the
	// quote can show that the server's clock is ahead, but not that it is behind. No decision reads
	// Streamed.
	Streamed bool `json:"ws,omitzero"`
	// Err is why there is no price; empty if there is one.
	Err string `json:"err,omitempty"`
}

// AgeMS returns the age of the price at nowMS. It is negative for a publish time after nowMS.
func (q *Quote) AgeMS(nowMS int64) int64 { return saturatingSub(nowMS, q.Published) }

// SpreadBps returns the distance between bid and ask, in basis points of the bid, rounded up.
func (q *Quote) SpreadBps() int64 { return Move(0, q.Price, cmp.Or(q.Ask, q.Price)).Bps }

// Clock returns the timestamps for measuring clock skew against the source.
func (q *Quote) Clock() Clock { return Clock{Server: q.Server, Asked: q.Asked, Received: q.Received} }

// FreshnessLimits are the settings of the freshness guard: see NewConsensus.
type FreshnessLimits struct {
	// MinQuorum is the number of sources that must agree, at least 1.
	MinQuorum int `json:"min_quorum"`
	// ToleranceBps is the distance from the median at which a price still agrees, in basis points.
	ToleranceBps int64 `json:"tolerance_bps"`
	// MaxAgeMS is the maximum age of each source's price in milliseconds, in the order of the
	// sources.
	MaxAgeMS []int64 `json:"max_age_ms"`
	// MaxSkewMS is how far a source's clock may differ from ours, in milliseconds. Zero is no
	// limit.
	MaxSkewMS int64 `json:"max_skew_ms,omitzero"`
}

// MaxSpreadBps returns the spread beyond which a book is too thin to show the market's price.
func (l *FreshnessLimits) MaxSpreadBps() int64 { return max(500, l.ToleranceBps) }

// FreshnessResult is the result of the freshness guard: see Consensus.Freshness.
type FreshnessResult struct {
	// OK reports whether Quorum is at least MinQuorum.
	OK bool `json:"ok"`
	// Median is the median bid of the fresh sources. With an even number of sources, it is the
	// mean of the two middle prices, rounded down. It is zero if no source is fresh.
	Median fixed.Value `json:"median"`
	// Spread is how far the median ask is above the median bid.
	Spread fixed.Value `json:"spread,omitzero"`
	// Fresh is the number of fresh sources. Quorum is how many of them agree with the median.
	Fresh  int `json:"fresh"`
	Quorum int `json:"quorum"`
	// Volume is the largest volume reported by a fresh source.
	Volume fixed.Value `json:"vol,omitzero"`
	// Reason explains why OK is false.
	Reason reason.Code `json:"why,omitempty"`
}

// evaluate fills in r, which must be zero, for the quotes at the Unix time nowMS. Prices are fresh if
// MinQuorum fresh sources are near their median. It works in place, because copies slow down backtests.
func (r *FreshnessResult) evaluate(l *FreshnessLimits, quotes []Quote, nowMS int64) {
	prices := make([]fixed.Value, 0, len(quotes))
	hasAsks := false
	for i := range quotes {
		if l.WhyStale(i, &quotes[i], nowMS) != "" {
			continue
		}
		prices = append(prices, quotes[i].Price)
		hasAsks = hasAsks || quotes[i].Ask != 0
		r.Volume = max(r.Volume, quotes[i].Volume)
	}
	r.Fresh = len(prices)
	if r.Fresh == 0 {
		r.Reason = reason.NoFreshSource
		return
	}
	if !slices.IsSorted(prices) { // A backtest's sources have one price, and the check is cheaper than the sort.
		slices.Sort(prices)
	}
	r.Median = median(prices)
	width, err := r.Median.MulBps(l.ToleranceBps, fixed.Floor)
	if err != nil {
		*r = FreshnessResult{Fresh: r.Fresh, Median: r.Median, Reason: reason.Overflow}
		return
	}
	for _, p := range prices {
		// Both prices are above zero, so the subtraction can't overflow.
		if p-r.Median <= width && r.Median-p <= width {
			r.Quorum++
		}
	}
	if hasAsks {
		r.Spread = max(l.medianAsk(quotes, nowMS, width)-r.Median, 0)
	}
	r.OK = r.Quorum >= l.MinQuorum
	if !r.OK {
		r.Reason = reason.QuorumTooSmall
	}
}

// medianAsk returns the median ask of the fresh sources, of which there must be one. With an even
// number, it is at most width above the lower of the middle two, so that with two sources, one with
// a wide spread cannot set the price of a buy.
func (l *FreshnessLimits) medianAsk(quotes []Quote, nowMS int64, width fixed.Value) fixed.Value {
	asks := make([]fixed.Value, 0, len(quotes))
	for i := range quotes {
		if q := &quotes[i]; l.WhyStale(i, q, nowMS) == "" {
			asks = append(asks, cmp.Or(q.Ask, q.Price))
		}
	}
	slices.Sort(asks)
	lower := asks[(len(asks)-1)/2]
	return lower + min(median(asks)-lower, width)
}

// NearestToLimit returns the age and the maximum age, in milliseconds, of the price in the quorum
// that will go stale first. Both are zero if the quorum is empty. A publish time in the future
// counts as an age of zero.
func NearestToLimit(l FreshnessLimits, quotes []Quote, r FreshnessResult, nowMS int64) (ageMS, maxAgeMS uint64) {
	width, err := r.Median.MulBps(l.ToleranceBps, fixed.Floor)
	if err != nil {
		return 0, 0
	}
	found := false
	for i := range quotes {
		q := &quotes[i]
		if l.WhyStale(i, q, nowMS) != "" || q.Price-r.Median > width || r.Median-q.Price > width {
			continue
		}
		age := uint64(max(nowMS-q.Published, 0))
		limit := uint64(l.MaxAgeMS[i])
		if !found || limit-age < maxAgeMS-ageMS {
			found = true
			ageMS = age
			maxAgeMS = limit
		}
	}
	return ageMS, maxAgeMS
}

// median returns the median of sorted prices above zero.
func median(sorted []fixed.Value) fixed.Value {
	n := len(sorted)
	hi := sorted[n/2]
	if n%2 == 1 {
		return hi
	}
	lo := sorted[n/2-1]
	return lo + (hi-lo)/2
}
