package plan

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
)

// ProofPoll is how often the operator reads a running proof's Job. Proofs are rare and short, so it
// neither watches nor caches Jobs.
const ProofPoll = 3 * time.Second

// ProofState is what is known of the proof of the wanted specs.
type ProofState struct {
	// Request is nil if the spec is invalid, or if Observed.Wanted is not fully rendered.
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

// ProofBansBuys reports whether a Live daemon must buy nothing, because the wanted specs are not proven.
// The pod that stays may run those very specs, with the proof of an earlier prover. The ban does not wait
// for a verdict, because each new proof would then lift the ban on specs that the last one has refuted.
func (o *Observed) ProofBansBuys() bool {
	return !o.proven() && o.mode() == v1alpha1.ModeLive
}

// proven reports whether the wanted specs may trade Live. Bundled specs need no proof.
func (o *Observed) proven() bool {
	return o.Proof.Status == nil || o.Proof.Status.Outcome == string(proof.Proven)
}

// needsUnprovenPod reports whether the wanted template must run with unproven specs, because a
// position may be open and no approved template can guard it. Such a daemon never buys, and it
// enforces stops and limits itself, whatever the specs decide.
func (o *Observed) needsUnprovenPod() bool {
	unguarded := o.Approved() == nil && (o.Pod == nil || o.Pod.Status.Phase != corev1.PodRunning) &&
		o.TauDaemon.Status.Mode != v1alpha1.ModePaper && o.Lease != nil && o.MayHold() != ""
	return o.wantedIsApproved() || unguarded
}

// proofFailed reports whether a Live agent's specs have an outcome other than Proven.
func (o *Observed) proofFailed() bool {
	s := o.Proof.Status
	live := o.Proof.Blocks || o.Wanted != nil && desired.ModeOf(o.Wanted.Template.Ledger) == v1alpha1.ModeLive
	return live && s != nil && s.Outcome != "" && s.Outcome != string(proof.Proven)
}
