package venue_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

func TestLockedCoinsCountForAWhileAfterTheBalanceHasLostThem(t *testing.T) {
	locked := venue.Locked{Qty: 105}
	for _, c := range []struct {
		second     int64
		held, base fixed.Value
		stale      bool
	}{
		{second: 0, held: 100, base: 100}, // the exchange locks whole steps
		{second: 60, held: 0, base: 105, stale: true},
		{second: 69, held: 0, base: 105},
		{second: 71, held: 0, base: 0},
	} {
		got, stale := locked.Count(core.Account{Held: c.held}, 10, time.Unix(c.second, 0))
		if got.Base != c.base || stale != c.stale {
			t.Errorf("second %d: expected %d and stale=%t, found %d and %t", c.second, c.base, c.stale, got.Base, stale)
		}
	}
}
