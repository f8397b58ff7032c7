package guard_test

import (
	"math"
	"math/big"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestMove(t *testing.T) {
	for _, c := range []struct {
		name         string
		last, median string
		want         guard.MoveResult
	}{
		{"the first median did not move", "0", "100", guard.MoveResult{OK: true}},
		{"a price that stands still", "100", "100", guard.MoveResult{OK: true}},
		{"up by exactly the limit of 500 bps", "100", "105", guard.MoveResult{OK: true, Bps: 500}},
		{"up by one unit more", "100", "105.000000001", guard.MoveResult{Bps: 501}},
		{"down by exactly the limit", "100", "95", guard.MoveResult{OK: true, Bps: 500}},
		{"down by one unit more", "100", "94.999999999", guard.MoveResult{Bps: 501}},
		// 5/95 = 526.3 bps, rounded up.
		{"the move is measured from the old median", "95", "100", guard.MoveResult{Bps: 527}},
		{"down to nearly nothing", "100", "0", guard.MoveResult{Bps: 10_000}},
		{"a move too large for a number", "0.000000001", "9223372036.854775807", guard.MoveResult{Bps: math.MaxInt64}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := guard.Move(500, val(c.last), val(c.median)); got != c.want {
				t.Fatalf("expected %+v, found %+v", c.want, got)
			}
		})
	}
}

func TestMoveIsExact(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		last := anyAmount.Draw(t, "last")
		median := anyAmount.Draw(t, "median")
		limit := rapid.Int64Range(0, 100_000).Draw(t, "limit")
		way := new(big.Int).Sub(bigOf(median), bigOf(last))
		way.Abs(way).Mul(way, big.NewInt(fixed.BpsScale))
		within := way.Cmp(new(big.Int).Mul(bigOf(last), big.NewInt(limit))) <= 0
		if got := guard.Move(limit, last, median); got.OK != within {
			t.Fatalf("from %s to %s, limit %d: expected %t, found %+v", last, median, limit, within, got)
		}
	})
}
