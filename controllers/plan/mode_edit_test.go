package plan_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

// holderInMode returns an agent that holds coins in one mode, and has been edited to the other.
func holderInMode(t *testing.T, runs, wants v1alpha1.Mode) *scene {
	s := plantest.New(t)
	s.Live()
	s.TD.Spec.Mode = runs
	s.Running.Mode = runs
	s.Pod.Annotations[desired.AnnotationLedger] = desired.LedgerFolder(s.TD)
	s.Report.Position.Quantity = "2"
	s.TD.Status.Mode = runs
	s.TD.Status.Position = s.Report.Position.DeepCopy()
	s.TD.Spec.Mode = wants
	return s
}

func TestDeletionWaitsForLiveCoinsWhateverModeTheSpecHas(t *testing.T) {
	const live, paper = v1alpha1.ModeLive, v1alpha1.ModePaper
	noRecord := func(o *observed) { o.Applied = nil }
	noSet := func(o *observed) {
		o.StatefulSet = nil
		o.Applied = nil
	}
	noPod := func(o *observed) { o.Pod = nil }
	noLease := func(o *observed) { o.Lease = nil }
	noStatus := func(o *observed) { o.TauDaemon.Status = v1alpha1.TauDaemonStatus{} }
	switched := func(o *observed) {
		o.TauDaemon.Status.Mode = live
		o.TauDaemon.Status.Position = nil
	}
	gotKey := func(o *observed) { o.TauDaemon.Status.APIKeyID = "key" }
	type changes = []func(*observed)
	for _, c := range []struct {
		name        string
		runs, wants v1alpha1.Mode
		given       changes
		waits       bool
	}{
		{"with everything", live, paper, nil, true},
		{"without its template's record", live, paper, changes{noRecord}, true},
		{"without that record and its pod", live, paper, changes{noRecord, noPod}, true},
		{"without its StatefulSet", live, paper, changes{noSet}, true},
		{"without its Lease", live, paper, changes{noLease}, true},
		{"without its status", live, paper, changes{noStatus}, true},
		{"with only its status", live, paper, changes{noSet, noPod, noLease}, true},
		{"with only its StatefulSet and Lease", live, paper, changes{noStatus, noPod}, true},
		{"with only its pod and Lease", live, paper, changes{noSet, noStatus}, true},
		{"with only its pod", live, paper, changes{noSet, noStatus, noLease}, true},

		{"with everything", paper, live, nil, false},
		{"without its StatefulSet", paper, live, changes{noSet}, false},
		{"with only its status and Lease", paper, live, changes{noSet, noPod}, false},
		{"with only its status", paper, live, changes{noSet, noPod, noLease}, false},
		{"with only its pod and Lease", paper, live, changes{noSet, noStatus}, false},
		{"switched, and emptied before its start", paper, live, changes{switched, noSet, noPod, noLease}, false},
		{"switched, and emptied after it got its key", paper, live,
			changes{switched, gotKey, noSet, noPod, noLease}, true},
	} {
		t.Run(string(c.runs)+" "+c.name, func(t *testing.T) {
			s := holderInMode(t, c.runs, c.wants)
			s.Delete()
			o := s.Observed()
			o.Pod = plan.SlimPod(o.Pod)
			for _, change := range c.given {
				change(o)
			}
			o.ObserveReport()
			if p := plan.Decide(o); p.ReleaseFinalizer == c.waits {
				t.Errorf("want the deletion to wait: %t, got %t (%q)", c.waits, !p.ReleaseFinalizer, p.Holds)
			}
		})
	}
}

func TestPaperReportDoesNotOutlastALostStatefulSet(t *testing.T) {
	s := holderInMode(t, v1alpha1.ModePaper, v1alpha1.ModeLive)
	s.NoSet = true
	s.NoPod = true
	if !plan.Decide(s.Observed()).NewLedger {
		t.Error("want the Lease reset for the Live ledger, got it kept with the Paper position")
	}
}

func TestOrphanedPaperPodEndsBeforeTheLiveTemplateIsApplied(t *testing.T) {
	s := plantest.New(t)
	s.Pod.Annotations[desired.AnnotationLedger] = desired.LedgerFolder(s.TD)
	s.NoSet = true
	plantest.OnKraken("kraken")(&s.TD.Spec)
	if p := plan.Decide(s.Observed()); p.Template != nil || p.DeletePod != s.Pod.UID {
		t.Errorf("want no template and the pod's deletion, got %+v", p)
	}
}
