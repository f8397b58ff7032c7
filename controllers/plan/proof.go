package plan

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/config/proof"
)

// ProofPoll is how often the operator reads a running proof's Job. Proofs are rare and short, so it
// neither watches nor caches Jobs.
const ProofPoll = 3 * time.Second

// ProofState is what is known of the proof of the wanted specs.
type ProofState struct {
	// Request is nil if the spec is invalid.
	Request *proof.Request
	// Status is the next status.proof. It is nil if the specs need no proof.
	Status *v1alpha1.ProofStatus
	// Start: a Job must be created. Stale is the UID of a Job to delete before that, or "".
	Start bool
	Stale types.UID
	// Blocks: the wanted template is withheld, because it would run unproven specs Live.
	Blocks bool
}

// Running reports whether the proof of the wanted specs has no outcome yet.
func (s *ProofState) Running() bool {
	return s.Request != nil && s.Status != nil && s.Status.Outcome == ""
}

// RequireProof keeps unproven specs from trading Live. It marks the wanted template as proven, or
// withholds it as for an invalid spec: the running pod stays, and returns unchanged after an eviction.
//
// There is one exception. If a position may be open and no approved template can guard it, the
// wanted one runs without the mark. That daemon never buys, and it enforces stops and limits itself,
// whatever the specs decide.
func (o *Observed) RequireProof() error {
	if o.Wanted == nil || o.Wanted.Template.Proven || desired.ModeOf(o.Wanted.Template.Ledger) != v1alpha1.ModeLive {
		return nil
	}
	// Bundled specs are marked too, because the daemon's image may bundle other ones than the operator.
	if s := o.Proof.Status; s == nil || s.Outcome == string(proof.Proven) {
		return o.Wanted.Template.MarkProven(o.Proof.Request.Digest())
	}
	guarding := o.Applied != nil && o.Applied.Digest == o.Wanted.Template.Digest
	unguarded := o.Approved() == nil && (o.Pod == nil || o.Pod.Status.Phase != corev1.PodRunning) &&
		o.TauDaemon.Status.Mode != v1alpha1.ModePaper && o.Lease != nil && o.MayHold() != ""
	if !guarding && !unguarded {
		o.Wanted, o.Proof.Blocks = nil, true
	}
	return nil
}

// proofFailed reports whether a Live agent's specs have an outcome other than Proven.
func (o *Observed) proofFailed() bool {
	s := o.Proof.Status
	live := o.Proof.Blocks || o.Wanted != nil && desired.ModeOf(o.Wanted.Template.Ledger) == v1alpha1.ModeLive
	return live && s != nil && s.Outcome != "" && s.Outcome != string(proof.Proven)
}
