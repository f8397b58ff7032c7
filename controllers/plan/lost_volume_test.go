package plan_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestOnlyANewHeadOfTheApprovedPodShowsThatAnArchiveWorks(t *testing.T) {
	for _, c := range []struct {
		name    string
		running string // the Secret of the pod's archive
		size    int64  // of the reported head; 9 records were witnessed before
		want    string
	}{
		{"a new head", "archive", 10, "archive"},
		{"the predecessor's head", "archive", 9, ""},
		{"a rejected head", "archive", 8, ""},
		{"a pod with the previous archive", "previous", 10, "previous"},
	} {
		s := plantest.New(t)
		s.TD.Spec.Ledger.Archive.SecretRef.Name = "archive"
		s.Running.Ledger.Archive.SecretRef.Name = c.running
		s.Report.Archive = &v1alpha1.ArchiveReport{}
		s.Shows(plantest.LedgerBook(), c.size)
		if found := s.Observed().Archive().WitnessedIn; found != c.want {
			t.Errorf("%s: expected witnessedIn %q, found %q", c.name, c.want, found)
		}
	}
}
