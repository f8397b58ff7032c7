package guard

import "math"

// Clock is what a server said about its clock, and when we asked.
type Clock struct {
	// Server is the server's time in Unix milliseconds. It is zero if the server did not state it.
	// Servers state whole seconds, as in an HTTP Date or in Kraken's unixtime. So up to 999 ms may
	// be cut off.
	Server int64
	// Asked is when the request left, and Received is when we had the answer. Both are Unix
	// milliseconds of our clock.
	Asked, Received int64
}

// cutOff is how many milliseconds a server may leave out when it states whole seconds.
const cutOff = 999

// AheadMS returns how far the server's clock is certainly ahead of ours. It is negative if the
// server is behind. It is the smallest difference that explains the answer. It is zero if the
// clocks may agree, or if the server did not state its time.
func (c Clock) AheadMS() int64 {
	if c.Server == 0 {
		return 0
	}
	if least := minus(c.Server, c.Received); least > 0 {
		return least
	}
	if most := minus(min(c.Server, math.MaxInt64-cutOff)+cutOff, c.Asked); most < 0 {
		return most
	}
	return 0
}

// beyond reports whether the clocks certainly differ by more than maxMS.
func (c Clock) beyond(maxMS int64) bool {
	ahead := c.AheadMS()
	return ahead > maxMS || ahead < -maxMS
}

// minus returns a - b. If the difference does not fit, it returns the nearest number that does.
func minus(a, b int64) int64 {
	d := a - b
	switch {
	case a >= 0 && b < 0 && d < 0:
		return math.MaxInt64
	case a < 0 && b > 0 && d > 0:
		return math.MinInt64
	}
	return d
}

// SkewResult is what Skew found.
type SkewResult struct {
	// OK reports whether our clock agrees with the venue's, and with at least half of the sources'
	// clocks that are known.
	OK bool `json:"ok"`
	// WorstMS is the largest difference found. See Clock.AheadMS for its sign.
	WorstMS int64 `json:"ms"`
	// Known is the number of clocks that were stated. Beyond is how many of them differ too much.
	Known  int `json:"known"`
	Beyond int `json:"beyond,omitzero"`
	// Reason says why OK is false.
	Reason string `json:"why,omitempty"`
}

// Skew compares our clock with those of the sources and of the venue.
//
// If one source's clock differs, that source is wrong. Its prices are then not fresh; see
// Freshness. If most sources differ, our clock is wrong. If the venue's clock differs, an order's
// deadline would mean another time there. A server that does not state its time is ignored. Without
// any clock, OK is true.
func Skew(maxMS int64, quotes []Quote, venue Clock) SkewResult {
	var r SkewResult
	look := func(c Clock) (beyond bool) {
		if c.Server == 0 {
			return false
		}
		r.Known++
		ahead := c.AheadMS()
		if size(ahead) > size(r.WorstMS) {
			r.WorstMS = ahead
		}
		if beyond = c.beyond(maxMS); beyond {
			r.Beyond++
		}
		return beyond
	}
	for i := range quotes {
		look(quotes[i].Clock())
	}
	mostSources := 2*r.Beyond > r.Known
	switch venueBeyond := look(venue); {
	case venueBeyond:
		r.Reason = "the venue's clock differs"
	case mostSources:
		r.Reason = "the clocks of most sources differ"
	default:
		r.OK = true
	}
	return r
}

func size(n int64) uint64 {
	if n < 0 {
		return -uint64(n)
	}
	return uint64(n)
}
