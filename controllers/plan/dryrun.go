package plan

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// This file holds the rules for the dry run of a pod. The API server accepts a StatefulSet whose
// pods it will reject, for a quota, Pod Security, a LimitRange, a priority class or a webhook. So
// the operator creates the next pod as a dry run before it gives up the old template or pod.
// An eviction gives no such notice, so the dry run is also repeated while the pod runs.

const (
	// RejectionRetry is how long the result of a dry run is used, and the delay before a rejected
	// object is tried again. No watch event reports that a quota or a policy has changed.
	RejectionRetry = 30 * time.Second
	// PodOverdue is how long a StatefulSet may lack its pod before a dry run looks for the cause. Until
	// then, a quota may still count the previous pod.
	PodOverdue = 10 * time.Second
	// RecheckInterval is the mean time between two dry runs for a pod that keeps running. After an error
	// it is RecheckRetry. 1,000 agents then cause two requests a second, and at worst eight.
	RecheckInterval = 10 * time.Minute
	RecheckRetry    = 2 * time.Minute
)

// DryRun is the cached result of a dry run.
type DryRun struct {
	// Of identifies the template, and the pod that it replaces.
	Of uint64
	At time.Time
	// Rejection is the API server's message, or "".
	Rejection string
}

// NeedsDryRun reports whether p.Template is about to replace a template or a pod, or has been
// applied but the StatefulSet has created no pod from it.
func (o *Observed) NeedsDryRun(p *Plan) bool {
	switch {
	case p.Template == nil || p.Replicas == 0 || o.LiveReplicas() == 0:
		return false
	case o.Applied == nil || o.Applied.Digest != p.Template.Digest || p.DeletePod != "":
		return true
	case o.Pod != nil:
		return o.PodDigest() != p.Template.Digest && o.rejectedBefore()
	}
	return o.withoutPod() >= PodOverdue
}

// Recheck is the state of the repeated dry run for a pod that keeps running.
type Recheck struct {
	// Next is when the next dry run is due. It is zero until one is scheduled.
	Next time.Time
	// Warning describes the last rejection, or is "".
	Warning string
}

// KeepsPod reports whether the pod runs, and no dry run is needed to replace it.
func (o *Observed) KeepsPod(p *Plan) bool {
	return o.Pod != nil && o.Pod.DeletionTimestamp.IsZero() && o.LiveReplicas() > 0 && p.Replicas > 0 &&
		p.Template != nil && !o.NeedsDryRun(p)
}

// CurrentRecheck returns the Recheck in Memory, or else schedules the first one. If status has a
// warning from before an operator restart, it keeps the warning and rechecks at once.
func (o *Observed) CurrentRecheck() Recheck {
	if !o.Memory.Recheck.Next.IsZero() {
		return o.Memory.Recheck
	}
	if c := meta.FindStatusCondition(o.TauDaemon.Status.Conditions, v1alpha1.ConditionNextPodRejected); c != nil {
		return Recheck{Next: o.Now, Warning: c.Message}
	}
	return Recheck{Next: o.Jittered(RecheckInterval)}
}

// Jittered returns a time that is 0.5 to 1.5 times mean from now, and differs between agents.
func (o *Observed) Jittered(mean time.Duration) time.Time {
	return o.Now.Add(mean/2 + time.Duration(Hash(string(o.TauDaemon.UID), o.Now.String())%uint64(mean)))
}

// lacksPod reports whether the StatefulSet should have a pod, and has none.
func (o *Observed) lacksPod() bool { return o.Pod == nil && o.LiveReplicas() > 0 }

// withoutPod returns for how long the StatefulSet has lacked its pod.
func (o *Observed) withoutPod() time.Duration {
	if !o.lacksPod() || o.Memory.NoPodSince.IsZero() {
		return 0
	}
	return o.Now.Sub(o.Memory.NoPodSince)
}
