package witness

import (
	"fmt"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// This file holds all the rules for verifying a reported ledger head. Judge accepts the head, waits
// for its proof, or rejects it for one of the reasons below. Nothing else in the operator rejects a
// head.
//
// An origin identifies one ledger. A ledger that is new, or restored from a backup, has a new
// origin. An anchor is the operator's copy of a witnessed head on the volume claim, which outlives
// the resource. If neither status nor an anchor has a head, the first signed head is trusted on
// first use.
//
// A rejection orders the daemon to halt until a head is accepted. After a rejection, reports are
// ignored until the daemon restarts or the user accepts the new origin: see StillRejected.
// controllers/plan/ledger_head_and_retention.go passes Judge every other head in a current report.
// docs/kubernetes/recovery.md describes the recovery steps.
//
// The daemon checks too. At startup it rejects a ledger that does not extend the head on its Lease:
// see daemon/internal/agent/ledger_recovery.go.

// MaxUnproven is how many consecutive reports may lack the requested proof. The next one without it
// is rejected.
const MaxUnproven = 3

// ReasonProofPending: the operator waits for the daemon's proof that the newest records continue
// the earlier ones.
const ReasonProofPending = "ProofPending"

// The reasons for which a head is rejected, as in the condition LedgerConsistent.
const (
	// ReasonRollback: the ledger is shorter than it was.
	ReasonRollback = "LedgerRollback"
	// ReasonForked: the ledger has as many records as before, but other ones.
	ReasonForked = "LedgerForked"
	// ReasonProofInvalid: the daemon's proof does not show that the ledger begins with the verified
	// records.
	ReasonProofInvalid = "LedgerProofInvalid"
	// ReasonProofMissing: the proof, the key or the signature is still missing after several
	// reports.
	ReasonProofMissing = "LedgerProofMissing"
	// ReasonSignatureInvalid: the ledger's signature does not match the key that the daemon names.
	ReasonSignatureInvalid = "LedgerSignatureInvalid"
	// ReasonKeyChanged: another key has signed the ledger, and the earlier key has not authorized
	// that change.
	ReasonKeyChanged = "LedgerKeyChanged"
	// ReasonNewOrigin: the daemon reports another ledger, which you have not accepted.
	ReasonNewOrigin = "LedgerNewOrigin"
	// ReasonMalformed: the reported size, hashes or key are malformed.
	ReasonMalformed = "LedgerMalformed"
	// ReasonAnchorUnreadable: the operator can't read the last verified hashes on the volume claim.
	ReasonAnchorUnreadable = "LedgerAnchorUnreadable"
)

// Outcome is the result of verifying a head.
type Outcome int

// The outcomes.
const (
	// Unproven: the head is not verified yet, and the previous one remains.
	Unproven Outcome = iota
	// Accepted: the head is now the last witnessed one.
	Accepted
	// Rejected: the head contradicts a witnessed one, or fails verification.
	Rejected
)

// Verdict on a reported head. If it is Accepted, Reason, Expected and Found are empty.
type Verdict struct {
	Outcome                 Outcome
	Reason, Expected, Found string
}

// Message returns Expected and Found as one sentence.
func (v Verdict) Message() string {
	return fmt.Sprintf("expected %s, found %s", v.Expected, v.Found)
}

// Case is the input to Judge.
type Case struct {
	// Before is the last witnessed head, or nil. BeforeErr is set if it cannot be decoded.
	Before    *v1alpha1.LedgerReport
	BeforeErr error
	// AcceptOrigin is another origin that the user has accepted, or "".
	AcceptOrigin string
	// Head and Proof as reported. Head is required.
	Head  *v1alpha1.LedgerReport
	Proof *v1alpha1.ConsistencyProof
	// Trail has the heads that were reported in between, or is nil.
	Trail Trail
	// Waited is how many consecutive reports before this one were Unproven, although the daemon knew
	// which size to prove from.
	Waited int
}

// Judge returns the verdict on the reported head.
func Judge(c Case) Verdict {
	if c.BeforeErr != nil {
		return Verdict{Rejected, ReasonAnchorUnreadable, "a readable anchor, or none", c.BeforeErr.Error()}
	}
	head, err := parse(c.Head)
	if err != nil {
		return Verdict{Rejected, ReasonMalformed, err.Expected, err.Found}
	}
	if c.Head.Key == "" || c.Head.Signature == "" {
		return c.wait("a head with key and signature", "none")
	}
	if err := head.signed(); err != nil {
		return Verdict{Rejected, ReasonSignatureInvalid, err.Expected, err.Found}
	}
	if c.Before == nil {
		return Verdict{Outcome: Accepted}
	}
	known, err := parse(c.Before)
	if err != nil {
		return Verdict{Rejected, ReasonAnchorUnreadable, err.Expected + " as the last witnessed head", err.Found}
	}
	if c.Head.Origin != c.Before.Origin {
		if c.Head.Origin == c.AcceptOrigin {
			return Verdict{Outcome: Accepted}
		}
		return Verdict{Rejected, ReasonNewOrigin,
			fmt.Sprintf("ledger %s (%d records), or the annotation %s=%s", c.Before.Origin, c.Before.Size,
				v1alpha1.AnnotationAcceptLedger, c.Head.Origin),
			fmt.Sprintf("ledger %s (%d records), %s", c.Head.Origin, c.Head.Size, c.has(known, head))}
	}
	if c.Before.Key != "" && c.Head.Key != c.Before.Key {
		if err := rotated(c.Before.Key, c.Head); err != nil {
			return Verdict{Rejected, ReasonKeyChanged, err.Expected, err.Found}
		}
	}
	return c.continues(known, head)
}

// continues verifies a head with the same origin, signed by the right key.
func (c *Case) continues(known, head *parsed) Verdict {
	switch {
	case head.size < known.size:
		return Verdict{Rejected, ReasonRollback, fmt.Sprintf("at least %d records", known.size), fmt.Sprint(head.size)}
	case head.size == known.size && (head.root != known.root || head.leaf != known.leaf):
		return Verdict{Rejected, ReasonForked, fmt.Sprintf("head %s, root %s at %d records",
			c.Before.Head, c.Before.Root, known.size), fmt.Sprintf("head %s, root %s", c.Head.Head, c.Head.Root)}
	case head.size == known.size:
		return Verdict{Outcome: Accepted}
	case c.Proof == nil:
		return c.wait(fmt.Sprintf("a proof from size %d", known.size), "none")
	}
	from, ok := c.Trail.start(known.tree(), c.Proof)
	if !ok {
		return c.wait(fmt.Sprintf("a proof from size %d", known.size), fmt.Sprintf("one from %d", c.Proof.From))
	}
	if err := prove(from, head, c.Proof); err != nil {
		return Verdict{Rejected, ReasonProofInvalid, err.Expected, err.Found}
	}
	return Verdict{Outcome: Accepted}
}

// wait returns Unproven, or Rejected after too many reports.
func (c *Case) wait(expected, found string) Verdict {
	if c.Waited < MaxUnproven {
		return Verdict{Unproven, ReasonProofPending, expected, found}
	}
	return Verdict{Rejected, ReasonProofMissing, expected, fmt.Sprintf("%s, %d reports in a row", found, c.Waited+1)}
}

// has describes whether a ledger with another origin begins with the witnessed records.
func (c *Case) has(known, head *parsed) string {
	switch {
	case head.size < known.size:
		return "too short to contain the witnessed records"
	case head.size == known.size && head.root == known.root:
		return "which contains the witnessed records"
	case head.size == known.size:
		return "which does not contain the witnessed records"
	case c.Proof == nil || c.Proof.From != known.size:
		return "with no proof that it contains the witnessed records"
	case prove(known.tree(), head, c.Proof) != nil:
		return "which does not contain the witnessed records"
	}
	return "which contains the witnessed records"
}

// prove checks the consistency proof from known to the larger head.
func prove(known tlog.Tree, head *parsed, p *v1alpha1.ConsistencyProof) *mismatch {
	proof := make(tlog.TreeProof, 0, min(len(p.Hashes), maxProof))
	for i, text := range p.Hashes {
		h, ok := parseBase64(text)
		if !ok || i >= maxProof {
			return &mismatch{fmt.Sprintf("at most %d hashes of 32 bytes in base64", maxProof),
				fmt.Sprintf("%d, of which number %d is %s", len(p.Hashes), i+1, clip(text))}
		}
		proof = append(proof, h)
	}
	if tlog.CheckTree(proof, head.size, head.root, known.N, known.Hash) != nil {
		return &mismatch{fmt.Sprintf("a ledger of %d records that begins with the %d witnessed ones (root %x)",
			head.size, known.N, known.Hash[:]),
			fmt.Sprintf("an invalid consistency proof of %d hashes for root %x", len(proof), head.root[:])}
	}
	return nil
}

// maxProof is the maximum number of hashes in a proof. A tree of 2^53 records needs fewer.
const maxProof = 64

// StillRejected reports whether a rejection is still in force for a report with that epoch. Only a
// later epoch is verified again, whatever caused the restart. The exception is a new origin that
// the user has accepted since.
func StillRejected(rejected *v1alpha1.RejectedHead, epoch int64, acceptOrigin string) bool {
	if rejected == nil || epoch > rejected.Epoch {
		return false
	}
	return rejected.Reason != ReasonNewOrigin || rejected.Origin != acceptOrigin
}

// mismatch holds what was expected and what was found.
type mismatch struct{ Expected, Found string }

// clip quotes a text in an error, shortened if it is long.
func clip(s string) string {
	const longest = 80
	if len(s) > longest {
		return fmt.Sprintf("%q… (%d bytes)", strings.ToValidUTF8(s[:longest], ""), len(s))
	}
	return fmt.Sprintf("%q", s)
}
