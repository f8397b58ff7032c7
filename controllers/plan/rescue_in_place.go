package plan

import (
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// This file holds the rule for a rescue whose trial pod exceeds a ResourceQuota. The new pod then takes the
// place of the old one without a trial. As nothing shows that the new version works, it needs a rollout slot.

// rejectedTrials is how many trial pods must have failed first. That takes three and a half minutes, in
// which a short outage of the exchange ends.
const rejectedTrials = 4

// RescuesInPlace reports whether a rescue skips its trial, because only the old pod's room is left. A spec
// that is set aside needs the trial, because the new version may refuse the approved configuration too.
func (o *Observed) RescuesInPlace() bool {
	if !o.NeedsRescue() || o.SpecSetAside || o.Pod == nil || len(o.TrialPods) > 0 {
		return false
	}
	t := o.StoredTrial()
	recent := t.AwaitsRetry(o.Now.Add(-RejectionRetry)) // Room may have come free since.
	return t.Failures >= rejectedTrials && recent && fitsInPlaceOf(o.Pod, t.LastFailure)
}

// quotaRejection matches the API server's message, and captures its three lists of NAME=QUANTITY. The
// operator may not read quotas, and the rejection has no fields for them.
var quotaRejection = regexp.MustCompile(`exceeded quota: \S+, requested: (\S+), used: (\S+), limited: (\S+)`)

// fitsInPlaceOf reports whether a quota has caused the rejection, and would admit the pod once old is gone.
// Otherwise, as after the quota was lowered, the deletion of old would leave the agent without any pod.
func fitsInPlaceOf(old *corev1.Pod, rejection string) bool {
	match := quotaRejection.FindStringSubmatch(rejection)
	if match == nil {
		return false
	}
	requested := quantities(match[1])
	used := quantities(match[2])
	limited := quantities(match[3])
	for name, needed := range requested {
		needed.Add(used[name])
		needed.Sub(quotaUse(old, name))
		if needed.Cmp(limited[name]) > 0 {
			return false
		}
	}
	return len(requested) > 0
}

func quantities(list string) map[string]resource.Quantity {
	all := map[string]resource.Quantity{}
	for entry := range strings.SplitSeq(list, ",") {
		name, text, _ := strings.Cut(entry, "=")
		if quantity, err := resource.ParseQuantity(text); err == nil {
			all[name] = quantity
		}
	}
	return all
}

// quotaUse returns how much the pod uses, at least, of a quota's resource, such as limits.memory.
func quotaUse(pod *corev1.Pod, name string) (sum resource.Quantity) {
	if name == "pods" || name == "count/pods" {
		return resource.MustParse("1")
	}
	for _, c := range pod.Spec.Containers {
		if limit, is := strings.CutPrefix(name, "limits."); is {
			sum.Add(c.Resources.Limits[corev1.ResourceName(limit)])
		} else {
			sum.Add(c.Resources.Requests[corev1.ResourceName(strings.TrimPrefix(name, "requests."))])
		}
	}
	return sum
}
