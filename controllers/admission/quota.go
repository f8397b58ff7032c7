package admission

import (
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// exceededQuota matches the message of the ResourceQuota admission plugin, which has no structured
// form. Each of its three lists has the exceeded resources, as in "limits.cpu=2,pods=1".
var exceededQuota = regexp.MustCompile(`exceeded quota: \S+, requested: (\S+), used: (\S+), limited: (\S+)$`)

// fitsWithout reports whether a rejection is only about a quota that has room for next once old is
// gone. Quotas are the last step of admission, so next has passed all others.
//
// A quota may be scoped to a priority class. So old frees nothing if next names another class.
func fitsWithout(rejection string, old, next *corev1.Pod) bool {
	match := exceededQuota.FindStringSubmatch(rejection)
	if match == nil || next.Spec.PriorityClassName != "" && next.Spec.PriorityClassName != old.Spec.PriorityClassName {
		return false
	}
	requested := quantities(match[1])
	used := quantities(match[2])
	limited := quantities(match[3])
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
	// A service mesh may inject init containers. Sidecars add to the total. The others run first,
	// so only the largest counts.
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
