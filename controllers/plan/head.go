package plan

import (
	"fmt"
	"maps"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/witness"
)

// AnchorInterval is how long the anchor on the volume claim may be behind the head in status. Only
// a resource that is made anew needs the anchor, and writing it at every report would double the
// operator's writes. A first head, a new key, a new origin and an orderly stop are written at once.
const AnchorInterval = 10 * time.Minute

// longestHalt bounds the reason of a halt that is ordered, in bytes.
const longestHalt = 512

// HeadState is what is known of the ledger, and the verdict on the reported head. Package witness
// judges.
type HeadState struct {
	// Before is the head witnessed last of the agent's ledger. It comes from status, or from the
	// claim's anchor if status has none.
	Before *v1alpha1.LedgerReport
	// BeforeErr is set if there are anchors that can't be read.
	BeforeErr error
	// Anchors on the claim.
	Anchors desired.Anchors
	// Head of the present report, or nil if there is none to judge.
	Head *v1alpha1.LedgerReport
	// Verdict on Head.
	Verdict witness.Verdict
	// Refused is the refusal in force, or nil.
	Refused *v1alpha1.RefusedHead
}

// ObserveHead judges the reported head against what is known. It counts the reports that lack a proof
// although the operator asked for one.
func (o *Observed) ObserveHead(newReport bool) {
	w, td := &o.HeadState, o.TauDaemon
	w.Refused = td.Status.RefusedHead
	if o.Claim != nil {
		w.Anchors, w.BeforeErr = desired.DecodeAnchors(o.Claim.Annotations)
	}
	if w.Before = w.fromStatus(td.Status.Ledger, o.ledger()); w.Before != nil {
		w.BeforeErr = nil // the anchor is not needed
	} else {
		w.Before = w.anchorOf(o.ledger())
	}
	accepted := Command(td, v1alpha1.AnnotationAcceptLedger)
	if newReport {
		o.Memory.counted = false
	}
	r := o.ReportState.Current()
	if r == nil || r.Ledger == nil || r.Ledger.Size == 0 || witness.Stands(td.Status.RefusedHead, r.Epoch, accepted) {
		return
	}
	w.Head = r.Ledger
	before := o.Memory.waited
	if o.Memory.counted {
		before--
	}
	w.Verdict = witness.Judge(witness.Case{Before: w.Before, BeforeErr: w.BeforeErr, AcceptOrigin: accepted, Head: r.Ledger, Proof: r.Proof,
		Waited: before})
	switch w.Verdict.Outcome {
	case witness.Unproven:
		// Only reports from after the question count. A daemon that does not tick may have no
		// ledger to prove anything with, and does not trade.
		if newReport && r.Phase == v1alpha1.PhaseRunning && o.asked() {
			o.Memory.waited, o.Memory.counted = o.Memory.waited+1, true
		}
	case witness.Accepted:
		w.Refused, o.Memory.waited, o.Memory.counted = nil, 0, false
	case witness.Refused:
		w.Refused = refusal(r, w.Verdict)
	}
}

// fromStatus returns the head that status shows, or nil if that is of another ledger than the one
// in folder. Status keeps the head of the mode or market before until the new ledger has one.
func (w *HeadState) fromStatus(status *v1alpha1.LedgerReport, folder string) *v1alpha1.LedgerReport {
	for other, a := range w.Anchors {
		if status != nil && other != folder && a.Origin == status.Origin {
			return nil
		}
	}
	return status
}

// anchorOf returns the head that the claim has of the ledger in folder, or nil.
func (w *HeadState) anchorOf(folder string) *v1alpha1.LedgerReport {
	a, found := w.Anchors[folder]
	if !found {
		return nil
	}
	return &a.LedgerReport
}

func refusal(r *v1alpha1.Report, v witness.Verdict) *v1alpha1.RefusedHead {
	const longest = 1024 // the schema's limit
	h := r.Ledger
	return &v1alpha1.RefusedHead{
		Origin: h.Origin, Size: h.Size, Head: h.Head, Root: h.Root, Key: h.Key, Signature: h.Signature,
		Epoch: r.Epoch, Reason: v.Reason, Expected: Clip(v.Expected, longest), Found: Clip(v.Found, longest),
	}
}

// Accepted returns the head that this pass accepts, or nil.
func (w *HeadState) Accepted() *v1alpha1.LedgerReport {
	if w.Head == nil || w.Verdict.Outcome != witness.Accepted {
		return nil
	}
	return w.Head
}

// Unproven reports whether the present head is not believed yet.
func (w *HeadState) Unproven() bool { return w.Head != nil && w.Verdict.Outcome == witness.Unproven }

// halt returns the reason of the halt that a refusal orders, or "".
func (w *HeadState) halt() string {
	if w.Refused == nil {
		return ""
	}
	return Clip(RefusalText(w.Refused), longestHalt)
}

func RefusalText(r *v1alpha1.RefusedHead) string {
	return fmt.Sprintf("%s: expected %s, found %s", r.Reason, r.Expected, r.Found)
}

// unknownToDaemon returns what the daemon must learn about the witnessed head, or zero if it
// already knows. So the usual report causes no write to the Lease. A daemon whose last report
// proved nothing must learn which head to prove from. With a new Lease it must learn what its
// ledger has to continue.
func (o *Observed) unknownToDaemon() v1alpha1.Witnessed {
	w := &o.HeadState
	var told v1alpha1.Witnessed
	if w.Before == nil {
		return told
	}
	if accept := Command(o.TauDaemon, v1alpha1.AnnotationAcceptLedger); accept != w.Before.Origin {
		told.AcceptOrigin = accept
	}
	reported := o.Lease != nil && o.Lease.Annotations[v1alpha1.AnnotationReport] != ""
	if !reported || w.Unproven() || w.Refused != nil {
		told = headOf(w.Before, told.AcceptOrigin)
	}
	if next := w.Accepted(); next != nil && told.AcceptOrigin == next.Origin {
		told.AcceptOrigin = ""
	}
	return told
}

func headOf(k *v1alpha1.LedgerReport, accept string) v1alpha1.Witnessed {
	return v1alpha1.Witnessed{Origin: k.Origin, Size: k.Size, Head: k.Head, Root: k.Root, AcceptOrigin: accept}
}

// retention returns what the daemon may delete of its ledger. Those are records that are older than
// the spec keeps, up to the head on the volume claim. That head outlives the resource, so nobody
// can later forge the deleted records. While a head is refused, everything is evidence, and nothing
// is deleted.
func (o *Observed) retention() v1alpha1.RetentionCommand {
	keep, a := o.TauDaemon.Spec.Ledger.Retention.Value(), o.HeadState.anchorOf(o.ledger())
	known := o.HeadState.Before
	if keep <= 0 || a == nil || a.Root == "" || known == nil || known.Origin != a.Origin || known.Size < a.Size ||
		o.HeadState.Refused != nil {
		return v1alpha1.RetentionCommand{}
	}
	return v1alpha1.RetentionCommand{KeepMillis: keep.Milliseconds(), Origin: a.Origin, Size: a.Size, Root: a.Root}
}

// asked reports whether the Lease already says what the daemon must learn. Then its next report
// answers.
func (o *Observed) asked() bool { return desired.Asks(o.Lease, o.unknownToDaemon()) }

// anchorsDue returns the anchors that have to be written to the claim now, or nil. While no pod
// runs, the anchor has the last head: the next pod may have the ledger of another mode.
func (o *Observed) anchorsDue() desired.Anchors {
	w, folder := &o.HeadState, o.ledger()
	head := w.Accepted()
	if head == nil && o.Pod == nil {
		head = w.Before
	}
	if head == nil || o.Claim == nil || o.Claim.DeletionTimestamp != nil {
		return nil
	}
	if was, found := w.Anchors[folder]; found && was.Origin == head.Origin && was.Key == head.Key {
		age := o.Now.Sub(was.Time.Time)
		early := age >= 0 && age < AnchorInterval && o.Pod != nil && o.ReportState.Report.Phase == v1alpha1.PhaseRunning
		if early || was.Size == head.Size && was.Head == head.Head {
			return nil
		}
	}
	due := desired.Anchors{}
	maps.Copy(due, w.Anchors)
	a := desired.Anchor{LedgerReport: *head}
	a.ShortHead, a.Time.Time = "", o.Now.Truncate(time.Second)
	due[folder] = a
	return due
}
