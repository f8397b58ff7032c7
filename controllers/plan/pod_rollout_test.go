package plan

import (
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestLedgerOfAnEarlierResourceMayHoldAPosition(t *testing.T) {
	o := &Observed{
		TauDaemon: &v1alpha1.TauDaemon{},
		Lease:     &coordinationv1.Lease{},
		Pod:       &corev1.Pod{},
		ReportState: ReportState{
			Verdict: ReportCurrent,
			Report:  &v1alpha1.Report{Phase: v1alpha1.PhaseHalted, Reason: "InvalidConfig"},
		},
	}
	o.HeadState.Before = &v1alpha1.LedgerReport{Size: 9} // from the claim's anchor
	if why := o.MayHold(); !strings.Contains(why, "the position is unknown") {
		t.Errorf("expected mode Paper to wait until the position is known, found %q", why)
	}
}
