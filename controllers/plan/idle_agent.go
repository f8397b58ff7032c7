package plan

import "github.com/taudaemon/taudaemon/api/v1alpha1"

// This file holds what the status alone proves about a Live agent, even while no operator runs. The
// admission policy taudaemon-in-use has the same rules.

// Idle reports whether a Live agent holds nothing, and can't buy without the operator: it never started, or
// it is stopped and flat.
func Idle(td *v1alpha1.TauDaemon) bool {
	s := &td.Status
	stoppedFlat := s.State == v1alpha1.StateSuspended && showsSuspension(td) && showsFlat(s)
	return td.Undecoded.Status == "" && (!showsStart(s) || stoppedFlat)
}

// showsStart reports whether the status has seen a daemon of either mode.
func showsStart(s *v1alpha1.TauDaemonStatus) bool {
	return s.Daemon != nil || s.Position != nil || s.Ledger != nil || s.APIKeyID != ""
}

// InheritsLedger reports whether a Live agent has found its ledger on the volume, as after a restore. That
// ledger may have a position, so the status must not look idle while the first daemon is still to come.
func (o *Observed) InheritsLedger() bool { return o.live() && o.ownsLedger() && !o.accountInUse() }

// showsLiveStart reports whether the status has seen a Live daemon. Until it has, that daemon buys nothing:
// see awaitsFirstStatus. The fields daemon and ledger prove nothing, because they outlast a change of mode.
func showsLiveStart(s *v1alpha1.TauDaemonStatus) bool {
	return s.Mode != v1alpha1.ModePaper && (s.Position != nil || s.APIKeyID != "")
}

// awaitsFirstStatus reports whether a buy could go unnoticed, because the status shows an agent that never
// started. Only the stored status ends the wait: the Lease is written first, and the operator may die
// before it has written the status.
func (o *Observed) awaitsFirstStatus() bool {
	return o.live() && !showsLiveStart(&o.TauDaemon.Status)
}

// showsSuspension reports whether the agent is suspended, and its status is no older than its last edit.
func showsSuspension(td *v1alpha1.TauDaemon) bool {
	seen := td.Status.ObservedGeneration
	if !td.DeletionTimestamp.IsZero() {
		seen++ // a deletion counts as a generation
	}
	return td.Spec.Suspend && seen >= td.Generation
}

func showsFlat(s *v1alpha1.TauDaemonStatus) bool {
	return s.Position != nil && s.Position.Quantity == "0" && !s.ExchangeStop.Open()
}

// staysFlat reports whether an agent that was stopped flat has had no pod since. That outlasts its last
// report, which the deletion of a namespace takes away with the Lease. The agent is Stalled if its volume
// claim went first, and Deleting if the removal of its finalizer has failed once.
func (o *Observed) staysFlat() bool {
	td := o.TauDaemon
	state := td.Status.State
	masked := state == v1alpha1.StateStalled || state == v1alpha1.StateDeleting
	stopped := state == v1alpha1.StateSuspended || masked && showsSuspension(td)
	return stopped && showsFlat(&td.Status) && o.Pod == nil && o.LiveReplicas() == 0 && o.ReportState.Last == nil
}
