package plan_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestReportFromBeforeBuysWereAllowedProvesNothing(t *testing.T) {
	for name, noPod := range map[string]bool{"the daemon runs": false, "its pod was killed": true} {
		s := plantest.New(t)
		s.Live()
		s.NoPod = noPod
		s.Report.ReduceOnly = true
		s.Delete()
		o := s.Observed()
		giveCommands(t, o, v1alpha1.Commands{})
		if got := stopOutcome(plan.Decide(o)); got != guards || o.MayHold() == "" {
			t.Errorf("%s, before the next command: want %q, got %q (%q)", name, guards, got, o.MayHold())
		}
	}
}

func TestDeletionOfARestoredAgentWaitsForItsDaemon(t *testing.T) {
	published := func(o *observed) { o.Lease.Annotations = map[string]string{v1alpha1.AnnotationKeyDigest: "key"} }
	for name, c := range map[string]struct {
		observed func(*observed)
		want     string
		getsKey  bool
	}{
		"before its start":     {func(*observed) {}, guards, false},
		"before its clearance": {published, guards, true},
		"suspended": {func(o *observed) {
			o.TauDaemon.Spec.Suspend = true
			o.StatefulSet = nil
			o.Applied = nil
		}, unguarded, false},
		"with its claim": {func(o *observed) { o.Claim.DeletionTimestamp = o.TauDaemon.DeletionTimestamp },
			ends, false},
		"a copy whose original has just gone": {func(o *observed) {
			published(o)
			o.APIKey.User = "the original"
			giveCommands(t, o, plan.Decide(o).Commands)
			o.APIKey.User = ""
		}, ends, false},
	} {
		s := plantest.New(t)
		s.Live()
		anchors, err := desired.EncodeAnchors(desired.Anchors{
			desired.LedgerFolder(s.TD): {LedgerReport: *s.TD.Status.Ledger},
		})
		if err != nil {
			t.Fatal(err)
		}
		s.Claim = &corev1.PersistentVolumeClaim{}
		s.Claim.Annotations = map[string]string{desired.AnnotationAnchors: anchors}
		s.Claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{s.TD.Spec.Ledger.Volume.AccessMode}
		s.TD.Status = v1alpha1.TauDaemonStatus{}
		s.Report = nil
		s.Holder = ""
		s.NoPod = true
		s.Delete()
		o := s.Observed()
		c.observed(o)
		if got := stopOutcome(plan.Decide(o)); got != c.want || (o.APIKeyID() != "") != c.getsKey {
			t.Errorf("%s: want %q and a key: %t, got %q and %q", name, c.want, c.getsKey, got, o.APIKeyID())
		}
	}
}
