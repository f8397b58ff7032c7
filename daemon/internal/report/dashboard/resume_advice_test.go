package dashboard

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

func TestOverviewAdvisesOneResumeForSeveralPausedMarkets(t *testing.T) {
	trading := report.Status{Report: &v1alpha1.Report{Phase: v1alpha1.PhaseRunning}}
	paused := report.Status{Report: &v1alpha1.Report{
		Phase:  v1alpha1.PhaseRunning,
		Verb:   v1alpha1.ControlReport{Incident: "m1"},
		Blocks: []v1alpha1.Block{{Code: string(reason.Paused)}},
	}}
	halted := report.Status{NotReady: status.NotReady{Code: status.Halted}, Report: &v1alpha1.Report{
		Phase: v1alpha1.PhaseHalted,
		Halt:  &v1alpha1.HaltReport{By: v1alpha1.HaltByUser, EndsWith: v1alpha1.HaltEndsWithResume},
	}}
	for want, statuses := range map[string][]report.Status{
		"taud resume --config a.yaml":             {paused, paused, paused},
		"taud resume --agent eth --config a.yaml": {trading, paused, trading},
		"taud resume --agent sol --config a.yaml": {paused, paused, halted},
	} {
		a := portfolio{others: func() []report.Other { return nil }}
		for i, s := range statuses {
			s.Name = []string{"btc", "eth", "sol"}[i]
			s.CommandFlags = " --config a.yaml"
			a.members = append(a.members, Member{
				Status: func() report.Status { return s },
				Page:   func() *Page { return nil },
			})
		}
		if got := a.overview(time.Now()).Command; got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
