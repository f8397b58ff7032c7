package plan

import (
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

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

// exceededQuota matches the message of the ResourceQuota admission plugin, which has no structured
// form. Each of its three lists has the exceeded resources, as in "limits.cpu=2,pods=1".
var exceededQuota = regexp.MustCompile(`exceeded quota: \S+, requested: (\S+), used: (\S+), limited: (\S+)$`)

// FitsWithout reports whether a rejection is only about a quota that has room for next once old is
// gone. Quotas are the last step of admission, so next has passed all others.
//
// A quota may be scoped to a priority class. So old frees nothing if next names another class.
func FitsWithout(rejection string, old, next *corev1.Pod) bool {
	match := exceededQuota.FindStringSubmatch(rejection)
	if match == nil || next.Spec.PriorityClassName != "" && next.Spec.PriorityClassName != old.Spec.PriorityClassName {
		return false
	}
	requested, used, limited := quantities(match[1]), quantities(match[2]), quantities(match[3])
	for name, need := range requested {
		need.Add(used[name])
		need.Sub(usage(old, name))
		if need.Cmp(limited[name]) > 0 {
			return false
		}
	}
	return len(requested) > 0 && len(used) > 0
}

// quantities parses a list such as "limits.cpu=2,pods=1". It returns nil for anything else.
func quantities(list string) map[string]resource.Quantity {
	all := map[string]resource.Quantity{}
	for pair := range strings.SplitSeq(list, ",") {
		name, value, _ := strings.Cut(pair, "=")
		q, err := resource.ParseQuantity(value)
		if err != nil {
			return nil
		}
		all[name] = q
	}
	return all
}

// usage returns how much of a quota's resource the pod uses.
func usage(pod *corev1.Pod, name string) (total resource.Quantity) {
	ended := pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
	switch {
	case name == "count/pods", name == "pods" && !ended:
		return *resource.NewQuantity(1, resource.DecimalSI)
	case ended:
		return total
	}
	name, limit := strings.CutPrefix(strings.TrimPrefix(name, "requests."), "limits.")
	of := func(c *corev1.Container) resource.Quantity {
		if limit {
			return c.Resources.Limits[corev1.ResourceName(name)]
		}
		return c.Resources.Requests[corev1.ResourceName(name)]
	}
	for i := range pod.Spec.Containers {
		total.Add(of(&pod.Spec.Containers[i]))
	}
	// A service mesh injects these. A sidecar runs with the containers, and any other one before them.
	var largest resource.Quantity
	for i := range pod.Spec.InitContainers {
		c := &pod.Spec.InitContainers[i]
		if q := of(c); c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways {
			total.Add(q)
		} else if q.Cmp(largest) > 0 {
			largest = q
		}
	}
	if largest.Cmp(total) > 0 {
		return largest
	}
	return total
}
