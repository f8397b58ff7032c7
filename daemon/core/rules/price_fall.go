package rules

import (
	"math"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for fall(price, WINDOW), which is how far the tick's price is
// below the highest price of the window:
//
//   - Only the prices of ticks with a quorum count. At any other tick, the fall is unknown.
//   - A duration reaches half a tick interval further back, so that a daily tick that runs late
//     still sees yesterday's price, and one that runs early does not see the day before.
//   - The journal keeps prices only while some rule reads them. All rules share them, so an edit
//     loses none.
//   - A price that the journal lacks can only make the fall smaller.

// MaxHighs bounds Journal.Highs.
const MaxHighs = 256

// High is a price that no later tick has reached. Only such a price can be the highest of a window.
type High struct {
	// MS is the Unix time of its tick in milliseconds. It is shifted as Event.MS is.
	MS    int64       `json:"ms"`
	Price fixed.Value `json:"px"`
}

// ReadsPrice reports whether the rule has the fact fall(price, WINDOW).
func (r *Rule) ReadsPrice() bool {
	return slices.ContainsFunc(r.facts, func(f fact) bool { return f.form == priceFall })
}

// MissesFall reports whether a window of prices is too short for a fall between two ticks that are
// gapMS apart. intervalMS is the tick interval.
func (r *Rule) MissesFall(gapMS, intervalMS int64) bool {
	return slices.ContainsFunc(r.facts, func(f fact) bool {
		if f.span == today { // It is meant to leave out the day before.
			return f.form == priceFall && !f.spansTwoTicks(intervalMS)
		}
		return f.form == priceFall && f.priceWindowStart(&Now{MS: gapMS, IntervalMS: intervalMS}) > 0
	})
}

// notePrice adds the tick's price to j.Highs.
func (j *Journal) notePrice(all []Rule, now *Now) {
	start, read := earliestPriceRead(all, now)
	if !read {
		j.Highs = nil
		return
	}
	if now.Price <= 0 {
		return
	}
	higher := len(j.Highs)
	for higher > 0 && j.Highs[higher-1].Price <= now.Price {
		higher--
	}
	j.Highs = slices.Concat(j.Highs[:higher], []High{{now.MS, now.Price}})
	if len(j.Highs) > MaxHighs {
		i := leastNeeded(j.Highs, start, now.MS)
		j.Highs = slices.Delete(j.Highs, i, i+1)
	}
}

// earliestPriceRead returns the start of the rules' longest window of prices, if they have one.
func earliestPriceRead(all []Rule, now *Now) (start int64, read bool) {
	start = now.MS
	for i := range all {
		for k := range all[i].facts {
			if f := &all[i].facts[k]; f.form == priceFall {
				start = min(start, f.priceWindowStart(now))
				read = true
			}
		}
	}
	return start, read
}

// leastNeeded returns the index of the high to forget. That is the oldest, if it is before start.
// Otherwise it is the one that leaves the shortest gap for its age, so that a short window and a long
// one each lose only a small share of their length.
func leastNeeded(highs []High, start, nowMS int64) (index int) {
	if highs[0].MS < start {
		return 0
	}
	least := int64(math.MaxInt64)
	for i := 1; i < len(highs)-1; i++ {
		gap := highs[i+1].MS - highs[i-1].MS
		age := max(nowMS-highs[i-1].MS, 1)
		if share := gap * fixed.BpsScale / age; share < least {
			least = share
			index = i
		}
	}
	return index
}

// priceWindowStart returns the Unix time in milliseconds of the oldest price that f reads.
func (f *fact) priceWindowStart(now *Now) int64 {
	if f.span == today {
		return now.MS - mod(now.MS, dayMS)
	}
	return now.MS - f.span - now.IntervalMS/2
}

// spansTwoTicks reports whether the window of f can hold two regular ticks.
func (f *fact) spansTwoTicks(tickMS int64) bool {
	if f.span == today {
		return tickMS < dayMS
	}
	return tickMS <= f.span
}

// priceFall returns the fall in the window of f, as a share of its highest price, rounded down.
// notePrice must have run for this tick.
func (j *Journal) priceFall(f *fact, now *Now) Level {
	start := f.priceWindowStart(now)
	i := slices.IndexFunc(j.Highs, func(h High) bool { return h.MS >= start })
	if now.Price <= 0 || i < 0 {
		return Level{}
	}
	high := j.Highs[i].Price
	share, err := (high - now.Price).Div(high, fixed.Floor)
	return Level{Value: share, Known: err == nil}
}
