package loop_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// TestPositionAtTheEndOfTradingHoursIsKeptOrSold: the operator's onStop decides, or at_end. The
// agent's clock begins at 22:13:20 in UTC.
func TestPositionAtTheEndOfTradingHoursIsKeptOrSold(t *testing.T) {
	for name, c := range map[string]struct {
		atEnd    string
		commands v1alpha1.Commands
		sells    bool
	}{
		"nobody says anything":       {"", v1alpha1.Commands{}, false},
		"the operator wants it sold": {"", v1alpha1.Commands{FlattenAfterHours: true}, true},
		"the file wants it sold":     {"onStop: Flatten\n", v1alpha1.Commands{}, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := agenttest.New(t)
			r.Spec += "risk: {tradingHours: {from: '21:00', to: '22:14'}}\n" + c.atEnd
			r.Lease.Command = c.commands
			r.Start()
			r.Tick(60)
			const closed = "outside trading hours, which begin at 21:00"
			open := 0
			ended := 0
			for _, record := range r.Records() {
				if record.Kind != ledger.KindTick {
					continue
				}
				var tick core.Tick
				r.Must(json.Unmarshal(record.Body(), &tick))
				over := !time.UnixMilli(record.UnixMilli).Before(time.Date(2023, 11, 14, 22, 14, 0, 0, time.UTC))
				switch {
				case !over && tick.Obs.Closed == "" && !tick.Obs.Flatten:
					open++
				case over && tick.Obs.Closed == closed && tick.Obs.Flatten == c.sells &&
					(tick.Act == nil || tick.Act.Side == core.Sell):
					ended++
				default:
					t.Errorf("tick %d at %v: found %+v, %+v",
						tick.Tick, time.UnixMilli(record.UnixMilli).UTC(), tick.Obs, tick.Act)
				}
			}
			if open != 39 || ended != 21 {
				t.Errorf("expected 39 ticks within the hours and 21 after them, found %d and %d", open, ended)
			}
			r.Restart() // replays the ledger, and compares every record
		})
	}
}
