package core_test

import (
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

func TestTickIsCleanOnlyIfItCouldHaveSeenTheFault(t *testing.T) {
	restarts := []uint64{1, 2, 0, 1, 2}
	blockedBy := func(code reason.Code) func(*core.Observation) {
		return func(o *core.Observation) { o.Blocks = []core.Block{{Code: code}} }
	}
	for _, c := range []struct {
		name string
		// third changes the third tick after the anomaly.
		third func(*core.Observation)
		// want is the count of clean ticks after each tick that leaves the agent in quarantine.
		want []uint64
	}{
		{"no quorum", func(o *core.Observation) { o.Quotes[0].Err, o.Quotes[1].Err = "down", "down" }, restarts},
		{"unknown balances", func(o *core.Observation) { o.Account = core.Account{Err: "down"} }, restarts},
		{"unsettled balances", func(o *core.Observation) { o.BalanceUnsettled = true }, restarts},
		{"an unresolved order", func(o *core.Observation) { o.Reconciling = "an order" }, restarts},
		{"a Tau binary that starts", blockedBy(reason.EngineStarting), restarts},
		{"a Tau binary that restarts", blockedBy(reason.EngineUnavailable), restarts},
		{"one failed source", func(o *core.Observation) { o.Quotes[0].Err = "down" }, []uint64{1, 2}},
		{"a closed market", func(o *core.Observation) { o.Account.MarketStatus = "cancel_only" }, []uint64{1, 2}},
		{"dust in the account", func(o *core.Observation) { o.Account.Base = 1 }, []uint64{1, 2}},
		{"no trading hours", func(o *core.Observation) { o.Closed = "until Monday" }, []uint64{1, 2}},
		{"another block", blockedBy(reason.ReduceOnly), []uint64{1, 2}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, testParams())
			o := w.observe("100")
			o.Events = []core.Anomaly{{Code: core.ReplayAlert}}
			w.tick(o)
			var got []uint64
			for tick := 1; tick < 10; tick++ {
				o = w.observe("100")
				if tick == 3 {
					c.third(&o)
				}
				if w.tick(o); !w.state.Quarantine.Active {
					break
				}
				got = append(got, w.state.Quarantine.Clean)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("want the counts %v, got %v", c.want, got)
			}
		})
	}
}
