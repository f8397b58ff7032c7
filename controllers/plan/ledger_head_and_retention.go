package plan

import (
	"fmt"
	"maps"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/witness"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// AnchorInterval is how long the anchor on the volume claim may lag behind the head in status. Only
// a recreated resource needs the anchor, and writing it for every report would double the
// operator's writes. A first head, a new key, a new origin and a graceful stop are written
// immediately.
const AnchorInterval = 10 * time.Minute

// longestHalt bounds the reason in a halt command, in bytes.
const longestHalt = 512

// HeadState holds what is known about the ledger, and package witness's verdict on the reported
// head.
type HeadState struct {
	// Before is the last witnessed head of the agent's ledger. It comes from status, or from the
	// claim's anchor if status has none.
	Before *v1alpha1.LedgerReport
	// BeforeErr is set if the anchors are needed and cannot be decoded.
	BeforeErr error
	// Anchors on the claim.
	Anchors desired.Anchors
	// Head is the head in the current report, or nil if there is none to verify.
	Head *v1alpha1.LedgerReport
	// Verdict on Head.
	Verdict witness.Verdict
	// Rejected is the rejection in force, or nil.
	Rejected *v1alpha1.RejectedHead
}

// ObserveHead verifies the reported head against the last witnessed one, and sets o.HeadState. It
// counts the reports that lack a proof that the operator requested. newReport is the result of
// ObserveReport; call both that and ReadTemplate first.
func (o *Observed) ObserveHead(newReport bool) {
	w := &o.HeadState
	td := o.TauDaemon
	w.Rejected = td.Status.RejectedHead
	w.Anchors, w.BeforeErr = o.anchors()
	w.Before = w.fromStatus(td.Status.Ledger, o.ledger())
	if w.Before != nil {
		w.BeforeErr = nil // the anchor is not needed
	} else {
		w.Before = w.anchorOf(o.ledger())
	}
	accepted := Command(td, v1alpha1.AnnotationAcceptLedger)
	if newReport {
		o.Memory.counted = false
	}
	r := o.ReportState.Current()
	if r == nil || r.Ledger == nil || r.Ledger.Size == 0 ||
		witness.StillRejected(td.Status.RejectedHead, r.Epoch, accepted) {
		return
	}
	w.Head = r.Ledger
	before := o.Memory.waited
	if o.Memory.counted {
		before--
	}
	w.Verdict = witness.Judge(witness.Case{
		Before:       w.Before,
		BeforeErr:    w.BeforeErr,
		AcceptOrigin: accepted,
		Head:         r.Ledger,
		Proof:        r.Proof,
		Trail:        o.Trail,
		Waited:       before,
	})
	switch w.Verdict.Outcome {
	case witness.Unproven:
		// Only reports made after the request count. A daemon that is not ticking may have no ledger to
		// build a proof from, and does not trade.
		if newReport && r.Phase == v1alpha1.PhaseRunning && o.asked() {
			o.Memory.waited++
			o.Memory.counted = true
		}
	case witness.Accepted:
		w.Rejected = nil
		o.Memory.waited = 0
		o.Memory.counted = false
	case witness.Rejected:
		w.Rejected = rejection(r, w.Verdict)
	}
}

// fromStatus returns the head in status, or nil if it belongs to a ledger other than the one in
// folder. Status keeps the head of the previous mode or market until the new ledger has one.
func (w *HeadState) fromStatus(status *v1alpha1.LedgerReport, folder string) *v1alpha1.LedgerReport {
	for other, a := range w.Anchors {
		if status != nil && other != folder && a.Origin == status.Origin {
			return nil
		}
	}
	return status
}

// anchorOf returns the claim's anchor for the ledger in folder, or nil.
func (w *HeadState) anchorOf(folder string) *v1alpha1.LedgerReport {
	a, found := w.Anchors[folder]
	if !found {
		return nil
	}
	return &a.LedgerReport
}

func rejection(r *v1alpha1.Report, v witness.Verdict) *v1alpha1.RejectedHead {
	const longest = 1024 // the schema's limit
	h := r.Ledger
	return &v1alpha1.RejectedHead{
		Origin: h.Origin, Size: h.Size, Head: h.Head, Root: h.Root, Key: h.Key, Signature: h.Signature,
		Epoch: r.Epoch, Reason: v.Reason,
		Expected: clip.Bytes(v.Expected, longest), Found: clip.Bytes(v.Found, longest),
	}
}

// Accepted returns the head that this reconcile accepts, or nil.
func (w *HeadState) Accepted() *v1alpha1.LedgerReport {
	if w.Head == nil || w.Verdict.Outcome != witness.Accepted {
		return nil
	}
	return w.Head
}

// Unproven reports whether the current head is still waiting for its proof.
func (w *HeadState) Unproven() bool { return w.Head != nil && w.Verdict.Outcome == witness.Unproven }

// halt returns the reason for the halt command that a rejection triggers, or "".
func (w *HeadState) halt() string {
	if w.Rejected == nil {
		return ""
	}
	r := w.Rejected
	return clip.Bytes(fmt.Sprintf("%s: expected %s, found %s", r.Reason, r.Expected, r.Found), longestHalt)
}

// unknownToDaemon returns the witnessed head to write to the Lease, or zero if the daemon does not
// need it, which avoids a write for most reports. The daemon needs it if its last report lacked a
// consistency proof, or if the Lease is new and has no head to check the ledger against.
func (o *Observed) unknownToDaemon() v1alpha1.Witnessed {
	w := &o.HeadState
	var witnessed v1alpha1.Witnessed
	if w.Before == nil {
		return witnessed
	}
	if accept := Command(o.TauDaemon, v1alpha1.AnnotationAcceptLedger); accept != w.Before.Origin {
		witnessed.AcceptOrigin = accept
	}
	reported := o.Lease != nil && o.Lease.Annotations[v1alpha1.AnnotationReport] != ""
	if last := o.ReportState.Last; last != nil && last.Archive != nil && last.Ledger == nil {
		reported = false // that report replaced the head, and a restore must still reach it
	}
	if !reported || w.Unproven() || w.Rejected != nil {
		witnessed = headOf(w.Before, witnessed.AcceptOrigin)
	}
	if next := w.Accepted(); next != nil && witnessed.AcceptOrigin == next.Origin {
		witnessed.AcceptOrigin = ""
	}
	return witnessed
}

func headOf(k *v1alpha1.LedgerReport, accept string) v1alpha1.Witnessed {
	return v1alpha1.Witnessed{Origin: k.Origin, Size: k.Size, Head: k.Head, Root: k.Root, AcceptOrigin: accept}
}

// retention returns what the daemon may delete from its ledger: records older than the spec's
// retention, up to the head anchored on the volume claim. That anchor survives the resource's
// deletion, so the deleted records cannot be forged later. While a head is rejected, every record
// is evidence and nothing is deleted.
func (o *Observed) retention() v1alpha1.RetentionCommand {
	keep := o.TauDaemon.Spec.Ledger.Retention.Value()
	a := o.HeadState.anchorOf(o.ledger())
	known := o.HeadState.Before
	if keep <= 0 || a == nil || a.Root == "" || known == nil || known.Origin != a.Origin || known.Size < a.Size ||
		o.HeadState.Rejected != nil {
		return v1alpha1.RetentionCommand{}
	}
	return v1alpha1.RetentionCommand{KeepMillis: keep.Milliseconds(), Origin: a.Origin, Size: a.Size, Root: a.Root}
}

// asked reports whether the Lease already carries the proof request, so that the daemon's next
// report should satisfy it.
func (o *Observed) asked() bool { return desired.Asks(o.Lease, o.unknownToDaemon()) }

// anchorsDue returns the anchors to write to the claim now, or nil. While no pod runs, the anchor
// is brought up to the last head, because the next pod may use another mode's ledger.
func (o *Observed) anchorsDue() desired.Anchors {
	w := &o.HeadState
	folder := o.ledger()
	head := w.Accepted()
	if head == nil && o.Pod == nil {
		head = w.Before
	}
	if o.Claim == nil || o.Claim.DeletionTimestamp != nil {
		return nil
	}
	if o.carriedAnchors() != "" && w.Anchors != nil {
		return w.Anchors
	}
	if head == nil {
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
	a.ShortHead = ""
	a.Time.Time = o.Now.Truncate(time.Second)
	due[folder] = a
	return due
}
