package report_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// The agent buys at tick 3, has no price at tick 4, and is released at tick 7.
func TestLastQuarantineOutlivesItsReleaseAndTheProcess(t *testing.T) {
	atTick := func(n int64) metav1.Time { return metav1.NewTime(time.Unix(1_700_000_000+n, 0)) }
	lasting := v1alpha1.LastQuarantine{
		Incident: "q4", Reason: "OracleStale", Tick: 4, Began: atTick(4),
		Cause: "0 of 3 price sources were fresh and agreed, but the agent needs 2; sources s0, s1 and s2 failed",
	}
	ended := lasting
	ended.Ended = atTick(7)
	for name, test := range map[string]struct {
		// The process makes its last report at the tick reported, or none for 0, and crashes after crashed.
		reported, crashed, last int
		otherLedger             bool
		want                    *v1alpha1.LastQuarantine
	}{
		"none yet":                          {reported: 1, crashed: 2, last: 3},
		"it lasts":                          {reported: 1, crashed: 2, last: 5, want: &lasting},
		"it has ended":                      {reported: 1, crashed: 2, last: 9, want: &ended},
		"a restart within it":               {reported: 5, crashed: 5, last: 9, want: &ended},
		"a restart after it":                {reported: 8, crashed: 8, last: 9, want: &ended},
		"a crash before its end's report":   {reported: 5, crashed: 8, last: 9, want: &ended},
		"a crash before any report of it":   {reported: 2, crashed: 8, last: 9, want: &ended},
		"a restart within it with no Lease": {crashed: 5, last: 9, want: &ended},
		"the report is of another ledger":   {reported: 8, crashed: 8, last: 9, otherLedger: true},
	} {
		t.Run(name, func(t *testing.T) {
			a := agenttest.New(t, "oracle: {maxAgeHeld: 0s}")
			a.Price = func(tick uint64) string {
				if tick == 4 {
					return ""
				}
				return "100"
			}
			a.Start()
			defer a.Crash()
			if a.Tick(test.reported); test.reported > 0 {
				a.EarlierReport = a.Report(v1alpha1.PhaseRunning)
			}
			if test.otherLedger {
				a.EarlierReport.Ledger.Origin = "another"
			}
			a.Tick(test.crashed - test.reported)
			a.Restart()
			a.Tick(test.last - test.crashed)
			if diff := cmp.Diff(test.want, a.Report(v1alpha1.PhaseRunning).LastQuarantine); diff != "" {
				t.Errorf("the last quarantine (-want +got):\n%s", diff)
			}
		})
	}
}
