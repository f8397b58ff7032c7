package status

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestLastQuarantineStaysUntilAnotherQuarantineOrLedger(t *testing.T) {
	older := &v1alpha1.LastQuarantine{Incident: "q5", Reason: "OracleStale", Tick: 5}
	newer := &v1alpha1.LastQuarantine{Incident: "q9", Reason: "OrderRejected", Tick: 9}
	for name, test := range map[string]struct {
		stored, reported, want *v1alpha1.LastQuarantine
		newLedger              bool
	}{
		"it ended between two reports": {reported: older, want: older},
		"a newer one replaces it":      {stored: older, reported: newer, want: newer},
		"a new pod reports none":       {stored: older, want: older},
		"another ledger begins":        {stored: older, newLedger: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := plantest.New(t)
			s.TD.Status.LastQuarantine = test.stored
			s.Report.LastQuarantine = test.reported
			o := s.Observed()
			p := plan.Decide(o)
			p.NewLedger = test.newLedger
			if diff := cmp.Diff(test.want, Compute(o, p, Result{}).LastQuarantine); diff != "" {
				t.Errorf("status.lastQuarantine (-want +got):\n%s", diff)
			}
		})
	}
}
