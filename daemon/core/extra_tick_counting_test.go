package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestSkippedTicksAgeAPositionUnlessOurClockIsContradicted(t *testing.T) {
	for venueBehind, want := range map[int64]uint64{0: 2, day: 0} {
		w := budgeted(t, func(*core.Params) {})
		w.trade("100", core.Buy)
		o := w.observe("100")
		o.HoldSkipped = 2
		o.Account.Asked = o.MS
		o.Account.Received = o.MS
		o.Account.Server = o.MS - venueBehind
		if got := core.Assess(&w.params, &w.state, &o).TicksHeld - w.state.Age() - 1; got != want {
			t.Errorf("with a venue that is %d ms behind: want %d more ticks, got %d", venueBehind, want, got)
		}
	}
}
