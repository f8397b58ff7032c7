package status

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestUnusableArchiveOrNotificationsStallWithOneWarning(t *testing.T) {
	archive := func(witnessedIn string) func(*scene) {
		return func(s *scene) {
			s.TD.Spec.Ledger.Archive.SecretRef.Name = "new"
			s.Running = &s.TD.Spec
			s.TD.Status.Archive = &v1alpha1.ArchiveStatus{WitnessedIn: witnessedIn}
			s.Report.Archive = &v1alpha1.ArchiveReport{PendingSince: metav1.NewTime(s.Now), Error: "down"}
			s.Report.Problems = []v1alpha1.Problem{{Code: "ArchiveFailing", Since: metav1.NewTime(s.Now)}}
		}
	}
	neverWorked := []string{"Pending", "Pending", "Stalled, ArchiveFailing", "Stalled"}
	for name, c := range map[string]struct {
		given func(*scene)
		want  []string // the state and the warnings at each time
	}{
		"a first archive": {archive(""), neverWorked},
		"another archive": {archive("old"), neverWorked},
		"an archive that has worked": {archive("new"),
			[]string{"Running", "Running", "Running, ArchiveFailing", "Running"}},
		"a missing Secret": {func(s *scene) {
			s.Report.Problems = []v1alpha1.Problem{{Code: "NotNotifying", Since: metav1.NewTime(s.Now), NeedsFix: true}}
		},
			[]string{"Pending", "Pending", "Stalled, NotNotifying", "Stalled"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := plantest.New(t)
			s.Reporting = true
			c.given(s)
			start := s.Now
			var got []string
			for _, after := range []time.Duration{0, 119 * time.Second, 2 * time.Minute, time.Hour} {
				s.Now = start.Add(after)
				s.Report.UnixMilli = s.Now.UnixMilli()
				o := s.Observed()
				p := plan.Decide(o)
				next := Compute(o, p, Result{})
				got = append(got, string(next.State)+warningReasons(&s.TD.Status, next))
				s.TD.Status = *next
				if p.Commands.Flatten {
					t.Errorf("want no sale, got %+v", p.Commands)
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func warningReasons(before, after *v1alpha1.TauDaemonStatus) (list string) {
	for _, e := range Transitions("eth", before, after) {
		if e.Type == warning {
			list += ", " + e.Reason
		}
	}
	return list
}

func TestStallOverAnArchiveOrNotificationsHidesNoOtherWarning(t *testing.T) {
	stalled := func(reason string) *v1alpha1.TauDaemonStatus {
		return &v1alpha1.TauDaemonStatus{Conditions: []metav1.Condition{
			{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue, Reason: reason},
		}}
	}
	for before, want := range map[string]string{
		"NotNotifying": ", NameTaken", "ArchiveFailing": ", NameTaken", "PodFailed": "",
	} {
		was := stalled(before)
		if want != "" {
			was.Problems = []v1alpha1.Problem{{Code: before}}
		}
		if got := warningReasons(was, stalled("NameTaken")); got != want {
			t.Errorf("after %s: want %q, got %q", before, want, got)
		}
	}
}
