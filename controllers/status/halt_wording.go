package status

import (
	"cmp"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/witness"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/halt"
)

// This file holds the messages about a halt, and about a ledger that the operator has rejected.

// ledgerFaults has a clause to follow "because" for each reason to reject a ledger.
var ledgerFaults = map[string]string{
	witness.ReasonRollback:         "the ledger has fewer records than before",
	witness.ReasonForked:           "records of the ledger have changed",
	witness.ReasonProofInvalid:     "earlier records of the ledger may have changed",
	witness.ReasonProofMissing:     "the daemon has not proven that its ledger is intact",
	witness.ReasonSignatureInvalid: "the ledger's signature is invalid",
	witness.ReasonKeyChanged:       "the ledger is signed with a different key than before",
	witness.ReasonNewOrigin:        "the volume holds a different ledger than before",
	witness.ReasonMalformed:        "the daemon's report of its ledger is malformed",
	witness.ReasonAnchorUnreadable: "the operator can't read the ledger's hash that it saved",
}

// ledgerFault returns the cause for a reason to reject a ledger.
func ledgerFault(reason string) string {
	return cmp.Or(ledgerFaults[reason], "the ledger can't be trusted")
}

// ledgerRemedy returns the next step for a reason to reject the ledger of the named agent.
func ledgerRemedy(reason, agent string) string {
	const guide = "docs/kubernetes/recovery.md"
	switch reason {
	case witness.ReasonNewOrigin:
		return "If the old volume is lost, run kubectl tau recover " + agent +
			". If you have restored a backup, accept it as described in " + guide
	case witness.ReasonKeyChanged:
		return "Restore a backup of the ledger, as described in " + guide
	case witness.ReasonRollback, witness.ReasonForked, witness.ReasonProofInvalid:
		return "Bring back the right volume or restore a backup, as described in " + guide
	}
	return "For the next steps, see " + guide
}

// rejectionMessage returns the consequence, the cause and the remedy of a rejected ledger.
func rejectionMessage(agent string, r *v1alpha1.RejectedHead) string {
	return "the operator halts all trading of this agent, because " + ledgerFault(r.Reason) + ". " +
		ledgerRemedy(r.Reason, agent)
}

// haltMessage describes the halt that r reports, and what ends it. It leaves out a detail with hashes and
// offsets, unless withHashes is set.
func haltMessage(o *plan.Observed, r *v1alpha1.Report, withHashes bool) string {
	name := o.TauDaemon.Name
	if rejected := o.HeadState.Rejected; rejected != nil { // No command of the user ends this halt.
		return rejectionMessage(name, rejected)
	}
	t := halt.Describe(r)
	remedy := capitalized(t.Remedy)
	switch {
	case t.Command != "":
		remedy += ": kubectl tau " + t.Command + " " + name
	case r.Reason == string(fault.HaltLedgerNewOrigin):
		remedy = ledgerRemedy(witness.ReasonNewOrigin, name)
	}
	switch {
	case t.Detail == "", t.HasHashes && !withHashes:
		return t.Statement() + ". " + remedy
	case t.HasHashes:
		return t.Statement() + ". " + remedy + detailsFollow + t.Detail + " (" + r.Reason + ")"
	}
	return t.Statement() + haltCause(r) + ". " + remedy
}

// haltEvents returns the Event of a halt that has begun with the status next, if any.
func haltEvents(o *plan.Observed, r *v1alpha1.Report, next *v1alpha1.TauDaemonStatus) []Event {
	if c := newStall(&o.TauDaemon.Status, next); c == nil || c.Reason != v1alpha1.ReasonHalted {
		return nil
	}
	return []Event{{warning, v1alpha1.ReasonHalted, "Stall", haltMessage(o, r, false)}}
}

// detailsFollow separates the explanation in a condition from hashes and offsets.
const detailsFollow = ". Technical details: "

// capitalized makes a clause the start of a sentence.
func capitalized(clause string) string {
	if clause == "" {
		return ""
	}
	return strings.ToUpper(clause[:1]) + clause[1:]
}
