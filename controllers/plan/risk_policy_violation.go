package plan

import "github.com/taudaemon/taudaemon/api/v1alpha1"

// This file holds the rules for a spec that violates the namespace's RiskPolicy. A daemon that
// starts with such a spec sells its position and stops buying. The operator only withholds the
// edit, to avoid that sale.

// policyWithholds reports whether the wanted template must not run, because it violates the policy.
//
// Nothing is withheld if there is no pod worth keeping: without an approved template, or if the
// daemon does not run. The edit may be what it needs to sell. A return from Live to Paper is never
// withheld either, because it ends all risk. Nor is a rescue, which changes no setting: the running
// spec violates the policy too.
func (o *Observed) policyWithholds() bool {
	if o.Violation == nil || o.Approved() == nil || o.wantedIsApproved() || o.NeedsRescue() {
		return false
	}
	if wanted := o.TauDaemon.Spec.Mode; wanted != o.mode() {
		return wanted == v1alpha1.ModeLive
	}
	r := o.ReportState.Current()
	broken := failsToRun(o.Pod) || r != nil && r.Phase == v1alpha1.PhaseHalted
	return !broken
}

// mayHaveToSell reports whether an agent outside the policy needs a pod, although it has no
// StatefulSet. An earlier resource of its name may have left a position in the ledger.
func (o *Observed) mayHaveToSell(stalled *Cause) bool {
	return stalled.Reason == v1alpha1.ReasonPolicyViolated && o.Claim != nil
}
