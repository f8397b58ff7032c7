package report

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

func TestFailedSourceBecomesAProblemOnceItHasLasted(t *testing.T) {
	outage := explain.SourceFault{Name: "a", Failure: "the reply was HTTP 503"}
	refusal := explain.SourceFault{Name: "a", Failure: "the reply was HTTP 403", Remedy: "check your plan"}
	other := explain.SourceFault{Name: "b", Failure: "the reply was HTTP 503"}
	type reading struct {
		at      time.Duration
		fault   explain.SourceFault
		problem bool
	}
	for name, readings := range map[string][]reading{
		"an outage": {{0, outage, false}, {6*time.Hour - time.Second, outage, false}, {6 * time.Hour, outage, true}},
		"a refusal": {{0, refusal, false}, {299 * time.Second, refusal, false}, {5 * time.Minute, refusal, true}},
		"a timeout ends no problem": {
			{0, refusal, false}, {5 * time.Minute, refusal, true}, {6 * time.Minute, outage, true},
		},
		"a brief refusal in a maintenance": {
			{0, outage, false}, {6 * time.Minute, refusal, false}, {12 * time.Minute, outage, false},
		},
		"each source has its own time": {
			{0, refusal, false}, {time.Hour, refusal, true},
			{2 * time.Hour, other, false}, {7 * time.Hour, refusal, false},
		},
	} {
		var s sourceStates
		start := time.Now()
		for _, r := range readings {
			now := start.Add(r.at)
			s.note(&loop.SourceReading{}, explain.SourceFaults{r.fault}, now)
			if c := s.check(now); c.present() != r.problem || r.problem && c.age != r.at {
				t.Errorf("%s, after %v: want a problem of that age %t, got %+v", name, r.at, r.problem, c)
			}
		}
	}
}
