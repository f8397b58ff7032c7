package plan

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file holds the rules for a guard-only pod. A Live agent that may hold a position gets one if
// its own pod cannot start:
//
//   - No pod runs, and the operator's allow lists reject the spec.
//   - The pod's container was not created within LongestStart, and it needs Secrets besides the
//     venue's. The operator cannot read Secrets, so it leaves out all of those.
//   - A new template did not tick in time. The last one that did comes back: see rollback.go.

// ObserveGuard replaces o.Wanted with a guard-only pod if one is due. render is
// desired.RenderGuard, or desired.RollBack. It must be called after RequireProof: a pod that never
// buys needs no proof.
func (o *Observed) ObserveGuard(render func(desired.Guard) (*desired.Agent, error)) {
	if o.Lease == nil || o.TauDaemon.Status.Mode == v1alpha1.ModePaper || o.mode() != v1alpha1.ModeLive ||
		o.cannotRun() || o.AccountUser != "" {
		return
	}
	// A guard-only pod stays, also through an eviction, if the StatefulSet has its template.
	mayStay := o.LiveReplicas() > 0 && o.Applied != nil && (o.Wanted == nil || o.Applied.Digest != o.Wanted.Template.Digest)
	try := func(why desired.Guard, start, stay bool) bool {
		if !start && !stay {
			return false
		}
		guard, err := render(why)
		if err != nil || guard.Template.Ledger != o.ledger() || !start && guard.Template.Digest != o.Applied.Digest {
			return false
		}
		o.Wanted, o.Guard = guard, why
		return true
	}
	deleted := o.Pod != nil && !o.Pod.DeletionTimestamp.IsZero() && !disrupted(o.Pod) && mayStay && o.PodDigest() == o.Applied.Digest
	last, current := o.ReportState.Last, o.ReportState.Current()
	mayHold := o.MayHold() != "" && (last == nil || !o.provesFlat(last))
	lacksSecret := o.notCreated() && o.ProgressTimeLeft() <= 0 && mayHold && o.WantedErr == nil && desired.HasOtherSecrets(o.TauDaemon)
	// A rolled-back pod may lack a Secret too.
	exhausted := lacksSecret && o.rolledBack() && o.PodDigest() == o.Applied.Digest
	if try(desired.GuardRolledBack, mayHold && o.failedToTick(), mayStay && !deleted && !exhausted && o.rollbackStays()) || o.WantedErr != nil {
		return
	}
	if desired.HasOtherSecrets(o.TauDaemon) {
		// The complete pod gets its next chance when the position is sold, or the user deletes this one.
		if try(desired.GuardNoSecrets, lacksSecret, mayStay && !deleted && (current == nil || !holdsNothing(current))) {
			return
		}
	}
	if o.NotAllowed != nil {
		try(desired.GuardNotAllowed, o.Stop.Why == "" && o.LiveReplicas() == 0 && o.MayHold() != "", mayStay)
	}
}

// notCreated reports whether the daemon's container waits for its pod's volumes or its image.
func (o *Observed) notCreated() bool {
	return o.Pod != nil && o.Pod.DeletionTimestamp.IsZero() && o.Pod.Status.Phase == corev1.PodPending &&
		slices.ContainsFunc(o.Pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
			return c.Name == desired.ContainerName && c.State.Waiting != nil && !Stuck(c.State.Waiting)
		})
}

// decideGuard applies the guard-only template, under every update policy.
func decideGuard(o *Observed, p *Plan) {
	p.Template, p.Commands.ReduceOnly = o.Wanted.Template, true
	if o.Applied == nil || o.Applied.Digest != p.Template.Digest {
		// If this template is rejected, the approved one stays, and must not start a pod.
		p.Replicas = min(p.Replicas, o.LiveReplicas())
		return
	}
	failed := o.notCreated() || o.Guard == desired.GuardRolledBack && o.Pod != nil && o.Pod.DeletionTimestamp.IsZero()
	if o.StatefulSet.Status.ObservedGeneration >= o.StatefulSet.Generation && failed && o.PodDigest() != p.Template.Digest {
		p.DeletePod = o.Pod.UID
	}
}
