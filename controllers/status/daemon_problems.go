package status

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// This file shows the daemon's problems, which plan/problem_timers.go has timed. A problem that needs a
// fix makes the agent Pending at once, and Stalled when it lasts. Any other problem is an outage,
// which leaves Ready as it is, so that an exchange's maintenance fails no sync.

// problemEventInterval is the least time between two Events about an agent's problems. A daemon that
// invents new codes could otherwise flood the cluster's Events.
const problemEventInterval = time.Minute

// lastingProblems returns status.problems.
func lastingProblems(o *plan.Observed) (all []v1alpha1.Problem) {
	for _, t := range o.Memory.Problems {
		if t.Lasts {
			all = append(all, t.Problem)
		}
	}
	return all
}

// needsFix: a setting, a Secret or the strategy has been wrong for too long.
func needsFix(v view) (string, string, bool) {
	return firstProblem(v, func(t *plan.Tracked) bool { return t.NeedsFix && t.Lasts })
}

// pendingProblem: a problem needs a fix, which may be on its way, because the kubelet takes a minute
// to mount a new Secret. The rule also names a problem of a daemon that has yet to complete a tick.
func pendingProblem(v view) (string, string, bool) {
	starting := v.applies(noTick)
	return firstProblem(v, func(t *plan.Tracked) bool { return t.Present() && (t.NeedsFix || starting) })
}

// firstProblem is the rule for the worst problem that matches.
func firstProblem(v view, matches func(*plan.Tracked) bool) (reason, message string, is bool) {
	for i := range v.o.Memory.Problems {
		if t := &v.o.Memory.Problems[i]; matches(t) {
			if !t.Present() {
				return t.Code, "an earlier problem seems to be over, and the operator waits a minute to see whether " +
					"it returns. It was that " + cmp.Or(fault.Of(t.Code).Cause, t.Code), true
			}
			return t.Code, describe(&t.Problem, v.o.TauDaemon.Name, newFault(v.o)) + problemHint(v.o, t.Code), true
		}
	}
	return "", "", false
}

// describe returns a problem in the words of the catalog. For a code that the catalog lacks, it returns the
// daemon's words, or else the code.
// name and waitsFor are as for plan.Remedy.
func describe(p *v1alpha1.Problem, name, waitsFor string) string {
	row := fault.Of(p.Code)
	row.Remedy = plan.Remedy(p.Code, name, waitsFor)
	return cmp.Or(row.Message(p.Detail), p.String(), "the agent has the problem "+p.Code)
}

// problemHint returns a sentence with what only the operator knows about a problem, or "".
func problemHint(o *plan.Observed, code string) string {
	switch {
	case code == v1alpha1.ReasonStrategyDown && desired.HasStrategyPod(o.TauDaemon):
		return ". See kubectl tau logs " + o.TauDaemon.Name + " --strategy"
	case code == string(fault.ArchiveFailing) && o.ArchiveNeverWorked():
		return ". This archive has not worked yet, so check its Secret"
	}
	return ""
}

// noteProblemEvent notes in s the worst of its problems that has had no Event, if an Event is due. The
// other problems wait for their turn.
func noteProblemEvent(s *v1alpha1.TauDaemonStatus, now time.Time) {
	recorded := &s.RecordedEvents
	recorded.Problems = slices.DeleteFunc(recorded.Problems, func(code string) bool { return !hasProblem(s, code) })
	if now.Sub(recorded.ProblemTime.Time).Abs() < problemEventInterval {
		return
	}
	for _, p := range s.Problems {
		if !slices.Contains(recorded.Problems, p.Code) {
			recorded.Problems = append(recorded.Problems, p.Code)
			recorded.ProblemTime.Time = now.Truncate(time.Second)
			return
		}
	}
}

// problemEvents returns the Event that noteProblemEvent has noted in after, if any.
func problemEvents(name string, before, after *v1alpha1.TauDaemonStatus) (events []Event) {
	for _, p := range after.Problems {
		if slices.Contains(after.RecordedEvents.Problems, p.Code) && !warnedOf(before, p.Code) {
			events = append(events, Event{warning, p.Code, "Observe", describe(&p, name, after.Rollout.WaitsFor)})
		}
	}
	return events
}

// warnedOf reports whether a problem has had its Event. That may have been the Event of a stall, because
// the operator sees a strategy's pod crash before the daemon lists the problem.
func warnedOf(s *v1alpha1.TauDaemonStatus, code string) bool {
	if hasProblem(s, code) {
		return slices.Contains(s.RecordedEvents.Problems, code)
	}
	stall := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionStalled)
	return stall != nil && stall.Reason == code
}

func hasProblem(s *v1alpha1.TauDaemonStatus, code string) bool {
	return slices.ContainsFunc(s.Problems, func(p v1alpha1.Problem) bool { return p.Code == code })
}
