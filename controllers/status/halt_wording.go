package status

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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

// ledgerFault returns the cause for a reason to reject a ledger.
func ledgerFault(reason string) string {
	return orElse(ledgerFaults[reason], "the ledger can't be trusted")
}

// ledgerRemedy returns the next step for a reason to reject the ledger of the named agent.
func ledgerRemedy(reason, agent string) string {
	const guide = "docs/reference/recovery-cases.md"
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

// haltCauses has a sentence for each halt whose message from the daemon needs an introduction.
var haltCauses = map[string]string{
	"AnotherAccount":   "Its ledger seems to belong to another exchange account",
	"ArchiveUnusable":  "It can't restore its ledger, so check the archive and its Secret",
	"CommitFailed":     "It can't write its ledger, so check the volume",
	"InvalidConfig":    "A setting or a Secret is wrong",
	"LedgerLocked":     "Another daemon is using its ledger",
	"LedgerPoisoned":   "It can't write its ledger, so check the volume",
	"LedgerUnreadable": "It can't read its ledger",
	"Superseded":       "A copy of this agent has taken over elsewhere",
	"VenueFailed":      "It can't use its exchange or wallet, so check spec.venue and the key in its Secret",
	"VenueUnreachable": "It can't check its orders at the exchange, so check the network and the API key",
}

// explainHalt returns the sentences that follow the news of a halt of the named agent.
func explainHalt(r *v1alpha1.Report, agent string) string {
	details := detailsFollow + r.Message + " (" + r.Reason + ")"
	switch code, _, _ := strings.Cut(r.Message, ":"); {
	case r.Message == "":
	case r.Reason == witness.ReasonNewOrigin:
		return ". Its volume holds a different ledger than before. " + ledgerRemedy(r.Reason, agent) + details
	case r.Reason == "HaltOrdered" && ledgerFaults[code] != "":
		return ". The operator halted it because " + ledgerFaults[code] +
			". The halt ends shortly after the operator has accepted the ledger" + details
	case r.Reason == "LedgerDamaged":
		return ". Its ledger is damaged or incomplete. To restore it, see docs/kubernetes/recovery.md" + details
	case haltCauses[r.Reason] != "":
		return ". " + haltCauses[r.Reason] + haltCause(r)
	}
	return haltCause(r)
}

// detailsFollow separates the explanation in a condition from hashes and offsets, which Events omit.
const detailsFollow = ". Technical details: "

// withoutDetails returns the message of a condition for an Event.
func withoutDetails(c *metav1.Condition) string {
	message, _, _ := strings.Cut(c.Message, detailsFollow)
	return message
}
