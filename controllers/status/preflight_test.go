package status

import (
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestPreflightPassedFollowsTheCurrentReport(t *testing.T) {
	for want, c := range map[string]struct {
		state v1alpha1.PreflightState
		age   time.Duration
	}{
		"True Passed": {v1alpha1.PreflightPassed, 0}, "True PassedWithWarnings": {v1alpha1.PreflightWarning, 0},
		"False Failed": {v1alpha1.PreflightFailed, 0}, "Unknown Pending": {v1alpha1.PreflightPending, 0},
		"Unknown StaleReport": {v1alpha1.PreflightPassed, time.Minute},
	} {
		before, after, _ := afterAWorkingStop(t, func(s *scene) {
			s.Report.Preflight, s.Report.PreflightFindings, s.Now = c.state, "fee: too low", s.Now.Add(c.age)
		})
		got := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionPreflightPassed)
		if got == nil || string(got.Status)+" "+got.Reason != want {
			t.Errorf("expected %s, found %+v", want, got)
		}
		events := Transitions(before, after)
		if slices.Contains(events, Event{warning, "PreflightFailed", "Observe", "fee: too low"}) != (c.state == v1alpha1.PreflightFailed) {
			t.Errorf("%s: expected an Event only for a failure, found %+v", want, events)
		}
	}
}
