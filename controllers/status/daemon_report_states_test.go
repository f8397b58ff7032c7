package status

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

func TestStoppedDaemonSaysWhatComesNext(t *testing.T) {
	for want, given := range map[string]func(*scene){
		"the daemon has shut down cleanly, and starts again in the same pod": func(*scene) {},
		"the daemon has shut down cleanly, because its pod is being deleted": func(s *scene) {
			s.Pod.DeletionTimestamp = new(metav1.NewTime(s.Now))
		},
		"the daemon restarts to apply the edit that waited for the end of its trade": func(s *scene) {
			s.Report.Reason = string(reason.EditWaits)
		},
	} {
		s := plantest.New(t)
		s.Report.Phase = v1alpha1.PhaseStopped
		given(s)
		if _, got, _ := stopped(view{o: s.Observed()}); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
