package guard

import (
	"math"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// MoveResult is the result of Move.
type MoveResult struct {
	// OK reports whether the median moved by no more than the limit.
	OK bool `json:"ok"`
	// Bps is how far the median moved, up or down, in basis points of the old median. It is rounded
	// up. math.MaxInt64 stands for anything larger.
	Bps int64 `json:"bps"`
}

// Move compares this tick's median with last, the median of the last tick that had a quorum. A last
// median of zero means that there was none, and so no move.
func Move(maxBps int64, last, median fixed.Value) MoveResult {
	if last <= 0 {
		return MoveResult{OK: true}
	}
	bps, err := fixed.MulDiv(max(last, median)-min(last, median), fixed.BpsScale, last,
		fixed.Ceil) // Neither price is negative, so their difference can't overflow.
	if err != nil {
		bps = math.MaxInt64 // A move that overflows is far above any limit.
	}
	return MoveResult{OK: int64(bps) <= maxBps, Bps: int64(bps)}
}
