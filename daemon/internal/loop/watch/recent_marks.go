package watch

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file derives what the limit of a sale to a liquidity pool needs from the recent marks.

const (
	// recentMS is how long a pool may show an old price. It covers two of Ethereum's blocks.
	recentMS = 30_000
	// longStepMS is a time over which a falling price shows its rate despite its noise.
	longStepMS = 4000
)

// isWithin reports whether the mark is at most ageMS old at the Unix time ms.
func (m Mark) isWithin(ageMS, ms int64) bool { return m.MS <= ms && ms-m.MS <= ageMS }

// RecentHigh returns core.Reading.RecentHigh for a reading at the Unix time ms.
func (w *Watch) RecentHigh(ms int64) (high fixed.Value) {
	for _, m := range w.marks {
		if m.isWithin(recentMS, ms) && w.state.Position.Qty > 0 {
			high = max(high, m.Price)
		}
	}
	return high
}

// Fall returns core.Reading.Fall for the mark of a reading, if a swap takes that long to be mined. It never
// expects the price to lose more than it has lost in the last half minute.
func (w *Watch) Fall(now Mark, wait Time) fixed.Value {
	if now.Price <= 0 {
		return 0
	}
	waitMS := int64(wait / millisecond)
	fall := max(w.steadyFall(now, core.ConfirmMS, waitMS), w.steadyFall(now, longStepMS, waitMS))
	return max(min(fall, w.RecentHigh(now.MS)-now.Price), 0)
}

// steadyFall returns the loss in waitMS at the lower rate of the last two steps, each of at least stepMS. So
// a single jump is no fall.
func (w *Watch) steadyFall(now Mark, stepMS, waitMS int64) fixed.Value {
	fall := fixed.Max
	steps := 0
	for _, earlier := range slices.Backward(w.marks) {
		if now.MS-earlier.MS < stepMS {
			continue
		}
		tookMS := fixed.Value(now.MS - earlier.MS)
		loss, _ := fixed.MulDiv(earlier.Price-now.Price, fixed.Value(waitMS), tookMS, fixed.Floor) // 0 on an overflow
		fall = min(fall, loss)
		now = earlier
		steps++
		if steps == 2 {
			return fall
		}
	}
	return 0
}
