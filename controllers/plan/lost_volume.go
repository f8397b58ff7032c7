package plan

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file holds the rules for a volume that went with its node. When a node is deleted, Kubernetes
// replaces its pods, and the next one finds no node. Only then does the operator ask package volume
// whether the claim's node is gone.
//
// This concerns only an agent that gets no standby (failover.go). It is Stalled until the user runs
// kubectl tau recover, which deletes the claim. Its anchors and its notes of losses wait in
// status.internal.lostVolume for the next one.

// NodePoll is how often the operator looks for the node of a pod's volume while that pod has no node.
// It may not watch nodes.
const NodePoll = 10 * time.Second

// Unscheduled reports whether the pod has no node, although its claim has a volume.
func (o *Observed) Unscheduled() bool {
	return o.Pod != nil && o.Pod.Spec.NodeName == "" && o.Claim != nil && o.Claim.Spec.VolumeName != "" &&
		o.Claim.DeletionTimestamp == nil
}

// Archive returns status.archive. Only a running daemon's report can clear that field, because a
// daemon that halts early knows nothing of its archive.
func (o *Observed) Archive() *v1alpha1.ArchiveStatus {
	before := o.TauDaemon.Status.Archive.DeepCopy()
	r := o.ReportState.Current()
	switch {
	case r == nil || r.Archive == nil && r.Phase != v1alpha1.PhaseRunning:
		return before
	case r.Archive == nil:
		return nil
	}
	next := &v1alpha1.ArchiveStatus{ArchiveReport: *r.Archive}
	if before != nil {
		next.WitnessedIn = before.WitnessedIn
	}
	// WitnessedIn needs a new head from an up-to-date pod. A head repeated from the previous daemon
	// may not be archived, and an outdated pod may use another archive.
	head := o.HeadState.Accepted()
	advanced := head != nil && (o.HeadState.Before == nil || head.Head != o.HeadState.Before.Head)
	if advanced && r.Archive.Error == "" && o.Applied != nil && o.PodDigest() == o.Applied.Digest {
		next.WitnessedIn = o.Applied.Archive
	}
	return next
}

// Restorable reports whether an empty volume will restore itself: a head was witnessed in the archive
// that the next pod would use, and none is rejected. That pod has the approved template, so a mistyped
// archive in an edit that failed its trial prevents no failover.
func (o *Observed) Restorable() bool {
	archive := o.TauDaemon.Spec.Ledger.Archive.SecretRef.Name
	if o.Applied != nil {
		archive = o.Applied.Archive
	}
	seen := o.TauDaemon.Status.Archive
	return archive != "" && seen != nil && seen.WitnessedIn == archive && o.HeadState.Rejected == nil
}

// LostVolume returns status.internal.lostVolume. It stays until the next claim has the anchors and
// the notes of losses.
func (o *Observed) LostVolume() *v1alpha1.LostVolume {
	if o.DeletedNode != "" {
		return &v1alpha1.LostVolume{
			Node:     o.DeletedNode,
			ClaimUID: o.Claim.UID,
			Anchors:  o.Claim.Annotations[desired.AnnotationAnchors],
			Losses:   desired.LossNotesOf(o.Claim).Encode(),
		}
	}
	notesDue := o.carriedLosses() != "" && len(o.lossNotes()) > 0
	if o.Claim == nil || o.replacingClaim() || o.carriedAnchors() != "" || notesDue {
		return o.TauDaemon.Status.LostVolume.DeepCopy()
	}
	return nil
}

// replacingClaim reports whether the claim of a deleted node is being deleted.
func (o *Observed) replacingClaim() bool {
	lost := o.TauDaemon.Status.LostVolume
	return lost != nil && o.Claim != nil && o.Claim.UID == lost.ClaimUID && o.Claim.DeletionTimestamp != nil
}

// carriedAnchors returns the anchors of a lost volume as long as no claim has them, or "".
func (o *Observed) carriedAnchors() string {
	lost := o.TauDaemon.Status.LostVolume
	if lost == nil || o.Claim != nil && o.Claim.Annotations[desired.AnnotationAnchors] != "" {
		return ""
	}
	return lost.Anchors
}

// carriedLosses returns the loss notes of a lost volume if a new claim has none yet, or "".
func (o *Observed) carriedLosses() string {
	lost := o.TauDaemon.Status.LostVolume
	if lost == nil || o.Claim == nil || o.Claim.UID == lost.ClaimUID || len(desired.LossNotesOf(o.Claim)) > 0 {
		return ""
	}
	return lost.Losses
}

// anchors returns the volume claim's anchors, or those carried over from a lost volume.
func (o *Observed) anchors() (desired.Anchors, error) {
	if carried := o.carriedAnchors(); carried != "" {
		return desired.DecodeAnchors(map[string]string{desired.AnnotationAnchors: carried})
	}
	claim := o.Claim
	if claim == nil {
		claim = &corev1.PersistentVolumeClaim{}
	}
	return desired.DecodeAnchors(claim.Annotations)
}

// nodeProblem returns the stall of an agent whose node is gone, or nil.
func nodeProblem(o *Observed) *Cause {
	if o.DeletedNode == "" {
		return nil
	}
	message := fmt.Sprintf("the agent can't start, because its ledger was on the deleted node %s, and the operator "+
		"knows of no complete copy in an archive. To continue on a new volume, run kubectl tau recover %s",
		o.DeletedNode, o.TauDaemon.Name)
	return &Cause{ReasonNodeDeleted, message}
}
