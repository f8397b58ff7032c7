package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

func TestPositionsReportHasOnlyWhatApplies(t *testing.T) {
	type report = v1alpha1.PositionReport
	held := core.Position{Qty: fixed.One, Cost: 5 * fixed.One, EntryTick: 3}
	stop := &core.Intent{}
	stop.Stop.State = core.StopWorking
	for name, c := range map[string]struct {
		state      core.State
		stopWaitMS int64
		want       report
	}{
		"flat":             {core.State{}, 5000, report{Quantity: "0"}},
		"a simulated stop": {core.State{Position: held, Open: stop}, 0, report{Quantity: "1", Cost: "5", EntryTick: 3}},
		"an exit": {core.State{Position: held, Exit: reason.StopLoss}, 5000,
			report{Quantity: "1", Cost: "5", EntryTick: 3, ExitPending: true}},
	} {
		s := loop.RunStatus{State: &c.state, Boot: &core.Boot{}, StopConfirmed: time.Unix(7, 0)}
		s.Boot.Params.StopWaitMS = c.stopWaitMS
		c.want.RealizedPnL = "0"
		c.want.Burned = "0"
		if got := Position(s); got != c.want {
			t.Errorf("%s: want %+v, got %+v", name, c.want, got)
		}
	}
}

func TestDisabledPartsAreNotReported(t *testing.T) {
	if got := ExchangeStop(&core.Params{}, &core.State{}); got != nil {
		t.Errorf("want no exchange stop, got %+v", got)
	}
	if got := quarantineReport(core.Quarantine{Incident: "q1"}); got != (v1alpha1.QuarantineReport{}) {
		t.Errorf("want no quarantine, got %+v", got)
	}
}

func TestSettingWarningsAreLimitedInNumberAndLength(t *testing.T) {
	long := "The stop is tight. " + strings.Repeat("word ", 200)
	want := slices.Repeat([]string{"The stop is tight. …"}, 4)
	if diff := cmp.Diff(want, SettingWarnings(slices.Repeat([]string{long}, 5))); diff != "" {
		t.Errorf("warnings (-want +got):\n%s", diff)
	}
}
