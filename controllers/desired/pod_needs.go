package desired

import (
	"slices"
	"strings"

	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"
)

// annotationNeeds holds Template.Needs in a template's outline, which has no volumes to derive it from.
// No pod has this annotation.
const annotationNeeds = "taudaemon.io/needs"

// podNeeds returns Template.Needs for a pod. It leaves out the ledger's claim, which the user must be
// able to delete when its volume is lost. It has no ConfigMap, because a pod with Secrets mounts only the
// operator's copies.
func podNeeds(pod *applycore.PodSpecApplyConfiguration) string {
	var needs []string
	for _, secret := range pod.ImagePullSecrets {
		needs = append(needs, "secrets/"+ptr.Deref(secret.Name, ""))
	}
	for _, v := range pod.Volumes {
		if claim := v.PersistentVolumeClaim; claim != nil && ptr.Deref(v.Name, "") != dataVolume {
			needs = append(needs, "persistentvolumeclaims/"+ptr.Deref(claim.ClaimName, ""))
		}
		if v.Projected == nil {
			continue
		}
		for _, source := range v.Projected.Sources {
			if source.Secret != nil {
				needs = append(needs, "secrets/"+ptr.Deref(source.Secret.Name, ""))
			}
		}
	}
	slices.Sort(needs)
	return strings.Join(slices.Compact(needs), " ")
}
