package plan

import (
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file holds the rules for rolling back a Live agent. While a new template has not ticked, the
// StatefulSet records the last one that did. If the new one fails and a position may be open, the
// recorded one comes back as a guard-only pod: see ObserveGuard.
//
// That pod stays until the wanted template changes, the user deletes the pod, or the agent is
// stopped. It does not end with the position, because the same template would fail again.

// LongestFailure is the deadline for the first tick if no pod is created, or if its container
// crashes or can't be pulled. Every other pod has LongestStart.
const LongestFailure = 2 * time.Minute

// haltOrdered is the reason of a halt that a user or the operator ordered.
const haltOrdered = "HaltOrdered"

// Fallback returns the template to record as the last that ticked when next is applied, or nil.
func (o *Observed) Fallback(next *desired.Template) *desired.Template {
	last := o.LastTicked
	if o.appliedTicked() || last == nil && o.TauDaemon.Status.Position != nil {
		last = o.Approved()
	}
	if last == nil || o.Guard != "" || last.Digest == next.Digest || last.Ledger != next.Ledger || desired.ModeOf(next.Ledger) != v1alpha1.ModeLive {
		return nil
	}
	return last
}

// Ticked reports whether r describes a tick of the daemon that sent it.
func Ticked(r *v1alpha1.Report) bool { return r.Healthy || r.Anomaly != nil || r.Decision != "" }

// appliedTicked reports whether the pod has the applied template, and has reported a tick.
func (o *Observed) appliedTicked() bool {
	r := o.ReportState.Report
	return o.Applied != nil && o.PodDigest() == o.Applied.Digest && r != nil && r.Phase == v1alpha1.PhaseRunning && Ticked(r)
}

// failedToTick reports whether the applied template missed its deadline, and there is one to roll
// back to. A daemon that is running may wait longer for a candle to close, and one that was
// ordered to halt would be halted with any template.
func (o *Observed) failedToTick() bool {
	if o.LastTicked == nil || o.Applied == nil || o.LiveReplicas() == 0 || o.appliedTicked() || o.HeadState.Rejected != nil {
		return false
	}
	if o.Pod != nil && (o.PodDigest() != o.Applied.Digest || !o.Pod.DeletionTimestamp.IsZero()) {
		return false
	}
	if r := o.ReportState.Current(); r != nil && !failsToRun(o.Pod) && (r.Phase == v1alpha1.PhaseRunning || r.Reason == haltOrdered) {
		return false
	}
	return o.tickTimeLeft() <= 0
}

// tickTimeLeft returns the time that a new template has left for its first tick.
func (o *Observed) tickTimeLeft() time.Duration {
	switch {
	case o.Pod == nil:
		return LongestFailure - o.withoutPod()
	case failsToRun(o.Pod):
		return LongestFailure - o.Now.Sub(o.Pod.CreationTimestamp.Time)
	}
	return o.ProgressTimeLeft()
}

// rolledBack reports whether the StatefulSet has the template of a rollback.
func (o *Observed) rolledBack() bool { return o.Applied != nil && o.Applied.RolledBackFrom != "" }

// rollbackStays reports whether the template that failed is still wanted, or still has its pod.
func (o *Observed) rollbackStays() bool {
	return o.rolledBack() && (o.PodDigest() == o.Applied.RolledBackFrom || o.Wanted != nil && o.Wanted.Template.Digest == o.Applied.RolledBackFrom)
}
