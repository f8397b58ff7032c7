package gate

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

func TestPreflightIgnoresTheFeeOfASaleByHand(t *testing.T) {
	fills := []core.Fill{{Qty: fixed.One, Price: 100 * fixed.One, Fee: 2 * fixed.One}}
	for _, byHand := range []bool{true, false} {
		p := Preflight{deps: &loop.Deps{Config: &config.Config{}}, required: true, progress: progress{passed: true}}
		p.checkFees(venue.Order{}, &core.Outcome{Side: core.Sell, ByHand: byHand, Fills: fills})
		if p.passed != byHand {
			t.Errorf("by hand %t: want passed to be %t, got %t", byHand, byHand, p.passed)
		}
	}
}
