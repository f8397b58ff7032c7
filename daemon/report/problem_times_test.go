package report

import (
	"fmt"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/loop"
)

func TestProblemsListACauseWithoutItsSymptom(t *testing.T) {
	times := problemTimes{}
	for _, step := range []struct {
		second          int64
		outage, exiting bool
		want            []string
	}{
		{0, true, false, nil},
		{35, true, false, nil}, // one failed probe
		{36, false, false, nil},
		{100, true, true, nil},
		{140, true, true, []string{"VenueUnavailable since 100"}},
		{900, true, true, []string{"VenueUnavailable since 100"}},
		{905, false, true, nil},
		{960, false, true, []string{"ExitPending since 900"}},
		{965, false, false, nil},
	} {
		checks := []check{
			{code: "VenueUnavailable", failed: step.outage, delay: outageDelay},
			{code: "ExitPending", failed: step.exiting, delay: symptomDelay},
		}
		var got []string
		for _, p := range times.list(checks, time.Unix(step.second, 0)) {
			got = append(got, fmt.Sprint(p.Code, " since ", p.Since.Unix()))
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("at second %d: %s", step.second, diff)
		}
	}
}

func TestEveryCheckHasAWording(t *testing.T) {
	r := NewReporter(start(t), nil, nil, &core.State{}, logr.Discard())
	for _, c := range r.appendChecks(nil, loop.Status{State: &core.State{}, Boot: &core.Boot{}}, &v1alpha1.Report{}) {
		if w := explain.Problem(c.code); w.Cause == "" || w.Remedy == "" {
			t.Errorf("%s: expected a cause and a remedy, found %+v", c.code, w)
		}
	}
}
