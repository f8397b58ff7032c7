package gate

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestPreflightIgnoresTheFeeOfAManualSale(t *testing.T) {
	fills := []core.Fill{{Qty: fixed.One, Price: 100 * fixed.One, Fee: 2 * fixed.One}}
	for _, manual := range []bool{true, false} {
		p := Preflight{deps: &loop.Deps{Config: &config.Config{}}, required: true, progress: progress{passed: true}}
		p.checkFees(venue.Order{}, &core.Outcome{Side: core.Sell, Manual: manual, Fills: fills})
		if p.passed != manual {
			t.Errorf("manual %t: want passed to be %t, got %t", manual, manual, p.passed)
		}
	}
}
