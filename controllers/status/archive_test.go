package status_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/status"
)

func TestArchiveThatIsNotReachedYetIsNoEvent(t *testing.T) {
	start := metav1.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for waited, want := range map[time.Duration]int{9 * time.Second: 0, 10 * time.Second: 1} {
		after := &v1alpha1.TauDaemonStatus{
			Daemon:  &v1alpha1.DaemonStatus{ReportTime: &metav1.Time{Time: start.Add(waited)}},
			Archive: &v1alpha1.ArchiveStatus{ArchiveReport: v1alpha1.ArchiveReport{PendingSince: start, Error: "down"}},
		}
		if found := status.Transitions(&v1alpha1.TauDaemonStatus{}, after); len(found) != want {
			t.Errorf("after %v: expected %d Events, found %v", waited, want, found)
		}
	}
}
