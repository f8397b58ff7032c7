package plan

import (
	"encoding/json"
	"regexp"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// This file times the daemon's problems on the operator's clock. Only the status and the
// PodDisruptionBudget depend on the result, so no timer causes a sale or a restart.
//
//  1. A problem lasts if it is still reported v1alpha1.ProblemGrace after it began.
//  2. It is forgotten after an absence of Recovery, so a short success does not restart its clock.
//  3. It is not absent while a restarted daemon has had no chance to find it again.
//  4. A pod with a new template starts all clocks again, because the change may be the fix.

// longestProblemText bounds the message and the detail of a problem, in bytes.
const longestProblemText = 1024

// problemCode matches a code that can be the reason of a condition and of an Event.
var problemCode = regexp.MustCompile(`^[A-Z][A-Za-z0-9]{0,63}$`)

// Tracked is a problem that the daemon has reported. Its Since is on the operator's clock.
type Tracked struct {
	v1alpha1.Problem
	// Lasts is true once the problem has outlasted v1alpha1.ProblemGrace.
	Lasts bool

	// template is the digest of the pod that reported the problem last, and bootID identifies its
	// daemon. Each is "" if a restarted operator does not know it.
	template, bootID string
	// absentSince is zero while the problem is present.
	absentSince time.Time
}

// Present reports whether the problem is not known to have ended.
func (t *Tracked) Present() bool { return t.absentSince.IsZero() }

// decodeProblems returns the usable entries of a report's list. It drops duplicates, and entries
// without a valid code or time, for which the API server would reject the whole status.
func decodeProblems(entries []json.RawMessage) (valid []v1alpha1.Problem) {
	for _, entry := range entries {
		var p v1alpha1.Problem
		if json.Unmarshal(entry, &p) != nil || !problemCode.MatchString(p.Code) || p.Since.IsZero() {
			continue
		}
		if slices.ContainsFunc(valid, func(earlier v1alpha1.Problem) bool { return earlier.Code == p.Code }) {
			continue
		}
		p.Message = clip.Bytes(p.Message, longestProblemText)
		p.Detail = clip.Bytes(p.Detail, longestProblemText)
		valid = append(valid, p)
	}
	return valid[:min(len(valid), v1alpha1.MaxProblems)]
}

// trackProblems returns the next value of o.Memory.Problems, which is not nil. The reported problems
// come first, in the daemon's order.
func (o *Observed) trackProblems() []Tracked {
	next := []Tracked{}
	if o.stopped() {
		return next
	}
	known := o.knownProblems()
	r := o.ReportState.Current()
	if r == nil || r.Phase != v1alpha1.PhaseRunning {
		return append(next, known...)
	}
	for _, p := range r.Problems {
		next = append(next, o.track(r, p, known))
	}
	for _, t := range known {
		if r.Problem(t.Code) != nil {
			continue
		}
		if t.mayOutlastRestart(r) {
			t.absentSince = time.Time{}
		} else if t.wouldBeListedIn(r) {
			t.absentSince = since(t.absentSince, o.Now, true)
			if o.Now.Sub(t.absentSince) >= Recovery {
				continue
			}
		}
		next = append(next, t)
	}
	return next[:min(len(next), v1alpha1.MaxProblems)]
}

// knownProblems returns the problems of the previous reconcile, unless the pod has another template
// by now. A restarted operator continues from the status.
func (o *Observed) knownProblems() (known []Tracked) {
	template := o.PodDigest()
	if o.Memory.Problems == nil {
		for _, p := range o.TauDaemon.Status.Problems {
			known = append(known, Tracked{Problem: p, Lasts: true, template: template})
		}
	}
	for _, t := range o.Memory.Problems {
		if t.template == template || t.template == "" || o.Pod == nil {
			known = append(known, t)
		}
	}
	return known
}

// track returns the entry for a problem that r lists.
func (o *Observed) track(r *v1alpha1.Report, p v1alpha1.Problem, known []Tracked) Tracked {
	t := Tracked{Problem: p, template: o.PodDigest(), bootID: r.BootID}
	if i := slices.IndexFunc(known, func(k Tracked) bool { return k.Code == p.Code }); i >= 0 {
		t.Since = known[i].Since
	} else {
		t.Since.Time = o.problemStart(r.Time().Sub(p.Since.Time))
	}
	t.Lasts = o.Now.Sub(t.Since.Time) >= v1alpha1.ProblemGrace
	if p.Code == string(fault.ArchiveFailing) && o.ArchiveNeverWorked() {
		t.NeedsFix = true
	}
	return t
}

// problemStart returns when a new problem began. The daemon's clock may be wrong, so only the age
// that it reports is used, and no new problem is older than its pod.
func (o *Observed) problemStart(age time.Duration) time.Time {
	if podAge := o.Now.Sub(o.Pod.CreationTimestamp.Time); podAge > 0 {
		age = min(age, podAge)
	}
	return o.Now.Add(-max(age, 0)).Truncate(time.Second)
}

// mayOutlastRestart reports whether a restarted daemon, which sent r, has yet to rule the problem out. It
// checks its venue only a while after its first tick, and lists an outage only once that has lasted.
func (t *Tracked) mayOutlastRestart(r *v1alpha1.Report) bool {
	// A daemon does not probe while its start or a sale is stuck. It then lists that problem.
	unchecked := r.Probing && preventsExit(t.Problem) && !slices.ContainsFunc(r.Problems, preventsExit)
	return r.BootID != t.bootID && (unchecked || slices.Contains(r.Suspected, t.Code))
}

// wouldBeListedIn reports whether the daemon that sent r has had the chance to find the problem.
func (t *Tracked) wouldBeListedIn(r *v1alpha1.Report) bool {
	concernsStrategy := t.Code == v1alpha1.ReasonStrategyDown || t.Code == v1alpha1.ReasonNoCandles ||
		t.Code == v1alpha1.ReasonCandlesLate
	if concernsStrategy && r.StrategyStarting {
		return false
	}
	return r.Ticked() || r.BootID == t.bootID
}

// ArchiveNeverWorked reports whether the approved template has an archive in which no head was ever
// witnessed. A failure of that archive is more likely a wrong setting than an outage.
func (o *Observed) ArchiveNeverWorked() bool {
	seen := o.TauDaemon.Status.Archive
	return o.Applied != nil && o.Applied.Archive != "" && (seen == nil || seen.WitnessedIn != o.Applied.Archive)
}
