package spot_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

func TestNoFundsDoesNotShowThatASellMeetsTheMinimum(t *testing.T) {
	for name, c := range map[string]struct {
		secondMinimum string
		readFails     bool
		want          core.Result
	}{
		"the minimum is confirmed":    {"0.2", false, core.Pending},
		"the first reading was wrong": {"0.1", false, core.Cancelled},
		"the second reading fails":    {"0.1", true, core.Pending},
	} {
		t.Run(name, func(t *testing.T) {
			x := newExchange(t)
			stop := x.rest()
			stop.Urgent = true
			stop.ExitPrice = val("2000")
			x.market.Lot.MinQty = val("0.2")
			x.newRules = func(m *spot.Market) { m.Lot.MinQty = val(c.secondMinimum) }
			x.fail("Validate", spot.NoFunds)
			if c.readFails {
				x.fail("AfterRejection", spot.Unknown)
			}
			x.equal("TooSmall", c.want == core.Pending, x.cancel(stop, c.want).TooSmall)
		})
	}
}
