package strategy

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file holds the highest and the lowest price of a position's bars. A strategy that has just started
// gets them, because the position may be older than the bars of its history.

// positionRange is the part of Bars that follows the position.
type positionRange struct {
	core.PriceRange
	// followed is false in a backtest, whose strategy never restarts.
	followed bool
	// unseen is the number of bars that were pushed since the range was last extended.
	unseen int
}

// FollowRange makes the Bars keep the range of each position. earlier is the range at the last tick of an
// earlier run.
func (b *Bars) FollowRange(earlier core.PriceRange) {
	b.held.PriceRange = earlier
	b.held.followed = true
}

// ExtendRange adds the new bars to the range of a position that was opened at the Unix time ms, and returns
// that range. intervalMS is as in [OpenedAt]. The range is zero without FollowRange.
func (b *Bars) ExtendRange(ms, intervalMS int64) core.PriceRange {
	r := &b.held
	if !r.followed {
		return core.PriceRange{}
	}
	for i := max(len(b.last)-r.unseen, 0); i < len(b.last); i++ {
		if bar := &b.last[i]; bar.MS >= OpenedAt(ms, bar, intervalMS) {
			r.High = max(r.High, bar.High)
			r.Low = min(cmp.Or(r.Low, bar.Low), bar.Low)
		}
	}
	r.unseen = 0
	return r.PriceRange
}

// EndRange forgets the range, because there is no position.
func (b *Bars) EndRange() { b.held.PriceRange = core.PriceRange{} }

// OpenedAt returns Position.OpenedMS for a buy that was ordered at the Unix time ms. bar is any bar, and
// intervalMS is the length of a candle, or 0 if bars are sampled. It rounds down to the candle's open, so
// that live and backtest times match: live ticks run a few seconds later.
func OpenedAt(ms int64, bar *Bar, intervalMS int64) int64 {
	if intervalMS > 0 && bar.MS%intervalMS == 0 {
		return ms - ms%intervalMS
	}
	return ms
}
