package plan

import "github.com/taudaemon/taudaemon/api/v1alpha1"

// This file holds the rule for what waits. Only a sole guard does: it has a PodDisruptionBudget, and
// keeps its version. Neither a drain nor a new version ever sells, so the operator need not know of a
// drain.

// SoleGuard returns why the daemon may be all that guards a Live position, or "". A position that is
// unknown counts as held, and an exchange stop counts only while a current report shows it working.
// A daemon that is known not to tick guards nothing.
func (o *Observed) SoleGuard() string {
	r := o.ReportState.Current()
	stopped := o.Pod == nil && o.LiveReplicas() == 0
	down := stopped || failsToRun(o.Pod) || r != nil && r.Phase == v1alpha1.PhaseHalted
	switch {
	case o.mode() != v1alpha1.ModeLive || down:
		return ""
	case r != nil && (holdsNothing(r) || r.ExchangeStop.Working() && !r.OpenIntent):
		return ""
	case o.ReportState.Verdict == ReportOldPod && o.provesFlat(o.ReportState.Last):
		return ""
	}
	return o.MayHold()
}
