package guard

import (
	"math"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// Clock is a server's timestamp, with the local times of the request and the response.
type Clock struct {
	// Server is the server's time in Unix milliseconds, or zero if it reported none. Servers report
	// whole seconds, as in an HTTP Date or Kraken's unixtime, so up to 999 ms may be truncated.
	Server int64
	// Asked is when the request was sent, and Received is when the response arrived. Both are Unix
	// milliseconds on our clock.
	Asked, Received int64
}

// maxTruncationMS is the maximum truncation error of a whole-second timestamp, in milliseconds.
const maxTruncationMS = 999

// AheadMS returns the smallest offset of the server's clock from ours that is consistent with the
// timestamps: positive if the server is ahead, negative if it is behind. It is zero if the clocks
// may agree, or if the server reported no time.
func (c Clock) AheadMS() int64 {
	if c.Server == 0 {
		return 0
	}
	if least := saturatingSub(c.Server, c.Received); least > 0 {
		return least
	}
	if most := saturatingSub(min(c.Server, math.MaxInt64-maxTruncationMS)+maxTruncationMS, c.Asked); most < 0 {
		return most
	}
	return 0
}

// skewExceeds reports whether the clocks certainly differ by more than maxMS.
func (c Clock) skewExceeds(maxMS int64) bool {
	ahead := c.AheadMS()
	return ahead > maxMS || ahead < -maxMS
}

// saturatingSub returns a - b, saturating on overflow.
func saturatingSub(a, b int64) int64 {
	d := a - b
	switch {
	case a >= 0 && b < 0 && d < 0:
		return math.MaxInt64
	case a < 0 && b > 0 && d > 0:
		return math.MinInt64
	}
	return d
}

// SkewResult is the result of Skew.
type SkewResult struct {
	// OK reports whether our clock agrees with the venue's, and with at least half of the sources'
	// clocks that are known.
	OK bool `json:"ok"`
	// WorstMS is the largest difference found. See Clock.AheadMS for its sign.
	WorstMS int64 `json:"ms"`
	// Known is the number of clocks reported. Beyond is how many of them exceed the limit.
	Known  int `json:"known"`
	Beyond int `json:"beyond,omitzero"`
	// Reason explains why OK is false.
	Reason reason.Code `json:"why,omitempty"`
}

// Skew compares our clock with those of the sources and of the venue.
//
// If one source's clock differs, that source is assumed wrong and its prices are stale: see
// Freshness. If most sources differ, our clock is assumed wrong. A difference from the venue's
// clock always fails, because the venue would expire orders at the wrong time. Servers that report
// no time are ignored, and OK is true if none reports one.
func Skew(maxMS int64, quotes []Quote, venue Clock) SkewResult {
	var r SkewResult
	compare := func(c Clock) (beyond bool) {
		if c.Server == 0 {
			return false
		}
		r.Known++
		ahead := c.AheadMS()
		if abs(ahead) > abs(r.WorstMS) {
			r.WorstMS = ahead
		}
		if beyond = c.skewExceeds(maxMS); beyond {
			r.Beyond++
		}
		return beyond
	}
	for i := range quotes {
		compare(quotes[i].Clock())
	}
	mostSources := 2*r.Beyond > r.Known
	switch venueBeyond := compare(venue); {
	case venueBeyond:
		r.Reason = reason.VenueClockSkew
	case mostSources:
		r.Reason = reason.MajorityClockSkew
	default:
		r.OK = true
	}
	return r
}

func abs(n int64) uint64 {
	if n < 0 {
		return -uint64(n)
	}
	return uint64(n)
}
