package plan

import (
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file lets a switch from Live to Paper outlast a restore. While the switch waits for the sale, the
// manifest already has mode Paper. If only the manifest and the volume claim came back, a Paper daemon would
// start, and nothing would guard the Live position. So the claim has a note for as long as the switch waits.

// RecallSwitch gives an agent without a status the mode Live if its claim notes an unfinished switch. The agent
// then has its account and its finalizer, like one that has only lost its StatefulSet. Call ReadTemplate first.
func (o *Observed) RecallSwitch() {
	if o.TauDaemon.Status.Mode == "" && o.Applied == nil && o.claimNotesSwitch() {
		o.TauDaemon.Status.Mode = v1alpha1.ModeLive
	}
}

// claimNotesSwitch reports whether the claim notes an unfinished switch from the market and account in the spec.
// A manifest that names others could not sell that position.
func (o *Observed) claimNotesSwitch() bool {
	if o.Claim == nil || o.TauDaemon.Spec.Mode == v1alpha1.ModeLive {
		return false
	}
	noted := o.Claim.Annotations[desired.AnnotationLeavingLive]
	return noted != "" && noted == desired.LeavingLiveNote(o.TauDaemon)
}

// switchNote returns the value that desired.AnnotationLeavingLive should have, or "".
func (o *Observed) switchNote() string {
	if o.LostLive() || o.leavesLiveLedger() && o.MayHold() != "" {
		return desired.LeavingLiveNote(o.TauDaemon)
	}
	return ""
}
