package status

import (
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/witness"
)

// This file holds the plain causes that precede the hashes and offsets in the message of a halt.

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

// explainLedgerFault returns the cause and the next step for a reason to reject a ledger.
func explainLedgerFault(reason string) string {
	return orElse(ledgerFaults[reason], "the ledger can't be trusted") +
		". For the next steps, see docs/reference/recovery-cases.md"
}

// explainHalt returns the sentences that lead from a halt to its details, or "" if those need no
// explanation.
func explainHalt(r *v1alpha1.Report) string {
	var cause string
	switch code, _, _ := strings.Cut(r.Message, ":"); {
	case r.Message == "":
		return ""
	case r.Reason == witness.ReasonNewOrigin:
		cause = "The cause is that " + explainLedgerFault(r.Reason)
	case r.Reason == "HaltOrdered" && ledgerFaults[code] != "":
		cause = "The operator halted it because " + ledgerFaults[code] +
			". The halt ends shortly after the Event LedgerAccepted"
	case r.Reason == "LedgerDamaged":
		cause = "Its ledger is damaged or incomplete. To restore it, see docs/kubernetes/recovery.md"
	case r.Reason == "VenueFailed":
		cause = "It can't use its exchange or wallet. Check spec.venue and the key in its Secret"
	default:
		return ""
	}
	return ". " + cause + ". Details follow"
}
