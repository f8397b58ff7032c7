package status

import (
	"cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// firstPrices returns status.firstPrices of a Paper agent, which is the kind of prices of the ledger
// in the folder with the plain name.
//
// The operator can't read that ledger, so it assumes the kind that the spec has. That can be wrong
// after the status was lost. The daemon then halts, and the corrected value gives its next pod another
// folder.
func firstPrices(o *plan.Observed) v1alpha1.PriceKind {
	now := agentspec.PricesOf(&o.TauDaemon.Spec)
	first := cmp.Or(o.TauDaemon.Status.FirstPrices, now)
	switch {
	case first != now || !refusesLedgerForPrices(o):
		return first
	case now == v1alpha1.PricesReal:
		return v1alpha1.PricesSimulated
	}
	return v1alpha1.PricesReal
}

// refusesLedgerForPrices reports whether a daemon with the current spec has found the other kind of
// prices in its ledger. The halt of a pod with an earlier spec says nothing about the current one.
func refusesLedgerForPrices(o *plan.Observed) bool {
	r := o.ReportState.Current()
	halted := r != nil && r.Phase == v1alpha1.PhaseHalted && r.Reason == string(fault.HaltOtherPrices)
	return halted && o.Wanted != nil && o.PodDigest() == o.Wanted.Template.Digest
}
