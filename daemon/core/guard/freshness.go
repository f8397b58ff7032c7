package guard

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the whole rule of a stale price. A source does not count if one of these is true:
//
//   - It failed, or gave no price. Its quote says why.
//   - Its price is older than the maximum age.
//   - Its price is newer than the tick by more than the maximum age.
//   - Its server's clock differs from ours by more than max_skew_ms, if that is set.
//
// The prices of a tick are fresh if enough of the sources that count agree. At least min_quorum of
// them must be within tolerance_bps of their median.
//
// Ages are measured at the time when the tick began. A buy leaves up to one deadline of a tick
// later, and its price is that much older by then. The maximum age is the source's max_age_ms in
// taud.toml, or else oracle.max_age_ms. While a position is held, max_age_held_ms counts if it is
// longer: Params.FreshnessAt in package core chooses.
//
// Nothing else makes a price stale. A median that moved too far, and a wrong clock of ours, are
// anomalies of their own: see Move and Skew.

// WhyStale returns why the price of source i does not count, or "" if it does. nowMS is the time
// when the tick began.
//
// A source that states no publish time has published when it answered. So it must answer within its
// maximum age.
func (l *FreshnessLimits) WhyStale(i int, q *Quote, nowMS int64) string {
	age, most := minus(nowMS, q.Published), l.MaxAgeMS[i]
	switch {
	case q.Err != "":
		return q.Err
	case q.Price <= 0:
		return "no price"
	case age > most:
		return fmt.Sprintf("published %d ms ago, at most %d expected", age, most)
	case age < -most && q.Published <= q.Received:
		return fmt.Sprintf("answered too late: its price is from %d ms after the tick began, at most %d expected", -age, most)
	case age < -most:
		return fmt.Sprintf("published %d ms ahead of our clock, at most %d expected", -age, most)
	case l.MaxSkewMS != 0 && q.Clock().beyond(l.MaxSkewMS):
		return fmt.Sprintf("its clock is %d ms ahead of ours (negative: behind), at most %d expected", q.Clock().AheadMS(), l.MaxSkewMS)
	}
	return ""
}

// Quote is one source's answer.
type Quote struct {
	// Source is the source's name.
	Source string `json:"src"`
	// Price in quote units for one base unit. It is above zero unless Err is set.
	Price fixed.Value `json:"px,omitzero"`
	// Confidence is how far the price may be off to either side, in quote units, as the source
	// says. It is zero if the source does not say.
	Confidence fixed.Value `json:"conf,omitzero"`
	// Volume traded since the last answer, in base units. It is zero if the source gives none.
	Volume fixed.Value `json:"vol,omitzero"`
	// Published is the source's own time of the price. Received is when we had the answer. Both are
	// Unix milliseconds. They are equal if the source gives no publish time.
	Published int64 `json:"pub,omitzero"`
	Received  int64 `json:"rcv,omitzero"`
	// Server is the clock of the source's server when it answered. Asked is when we asked. Both are
	// Unix milliseconds. Server is zero if the source does not state its clock. A publish time is
	// no substitute: it says when the price was made, not what time it is.
	Server int64 `json:"srv,omitzero"`
	Asked  int64 `json:"asked,omitzero"`
	// Err says why there is no price. It is empty if there is one.
	Err string `json:"err,omitempty"`
}

// Clock returns what the quote says about the clock of the source's server.
func (q *Quote) Clock() Clock { return Clock{Server: q.Server, Asked: q.Asked, Received: q.Received} }

// FreshnessLimits are the settings of Freshness.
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

// FreshnessResult is what Freshness found.
type FreshnessResult struct {
	// OK reports whether Quorum is at least MinQuorum.
	OK bool `json:"ok"`
	// Median is the median price of the fresh sources. An even number of sources gives the middle
	// of the two middle prices, rounded down. It is zero without a fresh source.
	Median fixed.Value `json:"median"`
	// Fresh is the number of fresh sources. Quorum is how many of them agree with the median.
	Fresh  int `json:"fresh"`
	Quorum int `json:"quorum"`
	// Volume is the largest volume that a fresh source gave.
	Volume fixed.Value `json:"vol,omitzero"`
	// Reason says why OK is false.
	Reason string `json:"why,omitempty"`
}

// Freshness judges the quotes at nowMS, in Unix milliseconds. The quotes are in the order of the
// configured sources. Prices are fresh if MinQuorum fresh sources are near their median.
//
// The only error is an overflow while the tolerance is computed.
func Freshness(l FreshnessLimits, quotes []Quote, nowMS int64) (FreshnessResult, error) {
	var r FreshnessResult
	prices := make([]fixed.Value, 0, len(quotes))
	for i := range quotes {
		if l.WhyStale(i, &quotes[i], nowMS) != "" {
			continue
		}
		prices = append(prices, quotes[i].Price)
		r.Volume = max(r.Volume, quotes[i].Volume)
	}
	r.Fresh = len(prices)
	if r.Fresh == 0 {
		r.Reason = "no fresh source"
		return r, nil
	}
	slices.Sort(prices)
	r.Median = median(prices)
	width, err := r.Median.MulBps(l.ToleranceBps, fixed.Floor)
	if err != nil {
		return FreshnessResult{Fresh: r.Fresh, Median: r.Median, Reason: "overflow"}, err
	}
	for _, p := range prices {
		if p-r.Median <= width && r.Median-p <= width { // both are above zero, so nothing overflows
			r.Quorum++
		}
	}
	if r.OK = r.Quorum >= l.MinQuorum; !r.OK {
		r.Reason = "quorum too small"
	}
	return r, nil
}

// FallenTo returns the price that the market has fallen to at the least, also if the sources do not
// agree. More than half of the fresh sources say that price or less, and at least MinQuorum do. It
// is zero if too few sources are fresh.
//
// So FallenTo is below every honest price only if that many sources lie. They could then make the
// prices fresh as well.
func FallenTo(l FreshnessLimits, quotes []Quote, nowMS int64) fixed.Value {
	var prices []fixed.Value
	for i := range quotes {
		if l.WhyStale(i, &quotes[i], nowMS) == "" {
			prices = append(prices, quotes[i].Price)
		}
	}
	if len(prices) < max(l.MinQuorum, 1) {
		return 0
	}
	slices.Sort(prices)
	return prices[max(len(prices)/2, l.MinQuorum-1)]
}

// NearestToLimit returns the age and the maximum age of one price of the quorum, in milliseconds.
// It is the price that will be too old first. Both are zero if the quorum is empty. A publish time
// in the future is an age of zero.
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
		age, limit := uint64(max(nowMS-q.Published, 0)), uint64(l.MaxAgeMS[i])
		if !found || limit-age < maxAgeMS-ageMS {
			found, ageMS, maxAgeMS = true, age, limit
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
