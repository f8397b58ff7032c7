package plan

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// This file decides when a pod that does not work makes its agent Stalled. The clock belongs to the agent
// and not to a pod, because each pod of an eviction loop is new. Being Stalled is only a status: it sends
// no command to the daemon, and so sells nothing.
//
//  1. A pod that is missing, can't start, or has never seen a price stalls its agent after LongestFailure.
//  2. Progress stops the clock: an image pull, a replay of the ledger, or a wait for the Lease.
//  3. From the third start in a row, progress no longer counts, and only working for a whole minute does.
//  4. A new template starts the clock again.

const (
	// LongestFailure is how long a pod may fail to work before its agent is Stalled.
	LongestFailure = 2 * time.Minute
	// Recovery is how long a pod must work before its earlier failures are forgotten.
	Recovery = time.Minute
	// StallPoll is how often an agent is reconciled while one of its pods does not work, or is on trial.
	StallPoll = 10 * time.Second
	// PodOverdue is how long a StatefulSet may lack its pod before the operator asks the API server why.
	// Until then, a quota may still count the previous pod.
	PodOverdue = 10 * time.Second
	// loopStarts is the number of starts that make a loop. A single crash or eviction causes two.
	loopStarts = 3
)

// activity is what a pod is doing.
type activity int

const (
	working activity = iota
	starting
	failing
)

// Outage tracks how long the daemon's or the strategy's pod has not worked. It is zero while that pod
// should not run.
type Outage struct {
	// Stalled is true if the outage has lasted too long.
	Stalled bool
	// Template is the digest of the approved template that the outage concerns.
	Template string

	activity activity
	// Each of these times is zero unless its state lasts.
	failingSince, workingSince, missingSince time.Time
	// start identifies the container's last start, and starts counts them.
	start  uint64
	starts int
	// lastFailure describes the last crash or eviction. The evicted pod itself is soon deleted.
	lastFailure string
	// blocked is true while the current pod can't get as far as starting its container.
	blocked bool
}

// ObserveOutages updates Daemon, Strategy and Problems in o.Memory. Call ReadTemplate and
// ObserveReport first.
func (o *Observed) ObserveOutages() {
	m := &o.Memory
	m.Problems = o.trackProblems()
	noted := &o.TauDaemon.Status.Stalls
	m.Daemon = o.outageOf(m.Daemon, o.StatefulSet, noted.Daemon)
	if o.LiveReplicas() > 0 {
		m.Daemon.observe(o.Now, o.Pod, o.daemonActivity())
	}
	m.Strategy = o.outageOf(m.Strategy, o.Strategy.StatefulSet, noted.Strategy)
	if Replicas(o.Strategy.StatefulSet) > 0 {
		m.Strategy.observe(o.Now, o.Strategy.Pod, o.strategyActivity())
	}
}

// Stalls returns status.internal.stalls.
func (o *Observed) Stalls() (stalls v1alpha1.Stalls) {
	if o.Memory.Daemon.Stalled {
		stalls.Daemon = o.Memory.Daemon.Template
	}
	if o.Memory.Strategy.Stalled {
		stalls.Strategy = o.Memory.Strategy.Template
	}
	return stalls
}

// outageOf returns the outage to continue for the pod of a StatefulSet. After an operator restart, the
// stall of the template stalledWith goes on, so that it gets no second Event.
func (o *Observed) outageOf(known Outage, set *appsv1.StatefulSet, stalledWith string) Outage {
	if Replicas(set) == 0 || o.Applied == nil {
		return Outage{}
	}
	if known.Template == o.Applied.Digest {
		return known
	}
	next := Outage{Template: o.Applied.Digest}
	if known.Template == "" && stalledWith == next.Template {
		next.failingSince = o.Now.Add(-LongestFailure)
	}
	return next
}

// daemonActivity classifies the daemon's pod. A daemon that is halted, or no longer reports, counts as
// working here, because the status has other states for those.
func (o *Observed) daemonActivity() activity {
	running := Container(o.Pod).State.Running
	switch {
	case PodFailure(o.Pod) != "":
		return o.activityBeforeStart(o.Pod)
	case o.firstTickHeldUp():
		return starting
	case o.NeverSawPrice():
		return failing
	case o.ReportState.Report != nil:
		return working
	case o.Now.Sub(running.StartedAt.Time) < LongestStart || o.Now.Before(o.LeaseWaitEnds()):
		return starting
	}
	return failing
}

func (o *Observed) strategyActivity() activity {
	pod := o.Strategy.Pod
	if Container(pod).Ready && !o.Stranded(pod) {
		return working
	}
	return o.activityBeforeStart(pod)
}

func (o *Observed) activityBeforeStart(pod *corev1.Pod) activity {
	if pullsImage(pod) && o.Now.Sub(pod.CreationTimestamp.Time) < LongestStart {
		return starting
	}
	return failing
}

// firstTickHeldUp reports whether the daemon has a problem, and has yet to complete a tick. Whether
// the agent is Stalled then depends on that problem, and not on prices that nobody has asked for.
func (o *Observed) firstTickHeldUp() bool {
	r := o.ReportState.Current()
	return r != nil && r.Phase == v1alpha1.PhaseRunning && !r.Ticked() && len(r.Problems) > 0
}

// NeverSawPrice reports whether the running daemon still waits for its first quorum of prices. A later
// outage of the sources only blocks buys.
func (o *Observed) NeverSawPrice() bool {
	r := o.ReportState.Current()
	return r != nil && r.NeverSawPrice()
}

// observe advances the outage to now. pod may be nil.
func (u *Outage) observe(now time.Time, pod *corev1.Pod, is activity) {
	u.workingSince = since(u.workingSince, now, is == working)
	if is == working && now.Sub(u.workingSince) >= Recovery {
		*u = Outage{Template: u.Template, workingSince: u.workingSince}
	}
	u.activity = is
	u.missingSince = since(u.missingSince, now, pod == nil)
	u.blocked = pod != nil && (initFails(pod) || staysPending(pod, now))
	if pod != nil {
		u.notePod(pod)
	}
	u.failingSince = since(u.failingSince, now, is == failing || u.loops())
	overdue := !u.failingSince.IsZero() && now.Sub(u.failingSince) >= LongestFailure
	u.Stalled = overdue && (u.Stalled || is != working)
}

// staysPending reports whether the pod has been Pending for longer than an ordinary replacement is.
func staysPending(pod *corev1.Pod, now time.Time) bool {
	return pod.Status.Phase == corev1.PodPending && now.Sub(pod.CreationTimestamp.Time) >= Recovery
}

// notePod counts a new start of the pod's container, and remembers a failure.
func (u *Outage) notePod(pod *corev1.Pod) {
	if start := Hash(string(pod.UID), fmt.Sprint(Container(pod).RestartCount)); start != u.start {
		u.start = start
		u.starts++
	}
	stopsOnRequest := pod.DeletionTimestamp != nil && pod.Status.Reason == ""
	if !stopsOnRequest && (pod.Status.Phase == corev1.PodFailed || exited(pod) || failsToRun(pod)) {
		u.lastFailure = PodFailure(pod)
	}
}

// since returns when a state began, or zero if it does not hold now. before is the previous result.
func since(before, now time.Time, holds bool) time.Time {
	switch {
	case !holds:
		return time.Time{}
	case before.IsZero():
		return now
	}
	return before
}

func (u *Outage) loops() bool { return u.starts >= loopStarts }

// lasts reports whether time alone can change Stalled.
func (u *Outage) lasts() bool { return u.activity != working || u.loops() }

// Loop describes a pod that keeps being restarted or replaced. It returns "" for any other outage,
// and for a pod that is blocked now, so that earlier starts don't hide what that pod waits for.
func (u *Outage) Loop() string {
	if !u.loops() || u.blocked {
		return ""
	}
	text := "pod keeps restarting, and never works for a full minute"
	if u.lastFailure != "" {
		text += ". At its last failure, " + u.lastFailure
	}
	return text
}

// PodOverdue reports whether the StatefulSet has lacked its pod for longer than a replacement takes.
func (u *Outage) PodOverdue(now time.Time) bool {
	return !u.missingSince.IsZero() && now.Sub(u.missingSince) >= PodOverdue
}
