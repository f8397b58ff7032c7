package plan

import "time"

// This file holds the rules for the dry run of a pod. The API server accepts a StatefulSet whose
// pods it will reject, for a quota, Pod Security, a LimitRange, a priority class or a webhook. So
// the operator creates the next pod as a dry run before it gives up the old template or pod.

const (
	// RejectionRetry is how long the result of a dry run is used, and the delay before a rejected
	// object is tried again. No watch event reports that a quota or a policy has changed.
	RejectionRetry = 30 * time.Second
	// PodOverdue is how long a StatefulSet may lack its pod before a dry run looks for the cause. Until
	// then, a quota may still count the previous pod.
	PodOverdue = 10 * time.Second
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
// applied and no pod follows.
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

// lacksPod reports whether the StatefulSet should have a pod, and has none.
func (o *Observed) lacksPod() bool { return o.Pod == nil && o.LiveReplicas() > 0 }

// withoutPod returns for how long the StatefulSet has lacked its pod.
func (o *Observed) withoutPod() time.Duration {
	if !o.lacksPod() || o.Memory.NoPodSince.IsZero() {
		return 0
	}
	return o.Now.Sub(o.Memory.NoPodSince)
}
