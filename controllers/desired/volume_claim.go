package desired

import (
	corev1 "k8s.io/api/core/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// BuildVolumeClaim returns the claim for the ledger's volume. live is the existing claim, or nil. A
// claim cannot shrink, so the result never requests less than live.
//
// The claim outlives the resource, so a new resource of the same name finds its ledger again. It
// gets an owner, and is deleted with the resource, only with onDelete: Delete and only if it never
// held a live ledger.
func BuildVolumeClaim(
	td *v1alpha1.TauDaemon, instance string, live *corev1.PersistentVolumeClaim,
) *applycore.PersistentVolumeClaimApplyConfiguration {
	v := td.Spec.Ledger.Volume
	size := v.Size
	heldLive := td.Spec.Mode == v1alpha1.ModeLive || td.Status.Mode == v1alpha1.ModeLive
	if live != nil {
		heldLive = heldLive || live.Annotations[AnnotationHeldLive] != ""
		// The API server rejects any change to a claim that is not bound yet.
		has := live.Spec.Resources.Requests[corev1.ResourceStorage]
		if has.Cmp(size) > 0 || live.Status.Phase != corev1.ClaimBound {
			size = has
		}
	}
	spec := applycore.PersistentVolumeClaimSpec().
		WithAccessModes(v.AccessMode).
		WithResources(applycore.VolumeResourceRequirements().
			WithRequests(corev1.ResourceList{corev1.ResourceStorage: size}))
	if v.StorageClassName != nil {
		spec.WithStorageClassName(*v.StorageClassName)
	}
	ac := applycore.PersistentVolumeClaim(instance, td.Namespace).
		WithLabels(Labels(td.Name)).
		WithSpec(spec)
	if td.Status.Ledger != nil && live == nil || LostLedger(td, live) {
		ac.WithAnnotations(map[string]string{AnnotationLostHead: td.Status.Ledger.Head})
	}
	switch {
	case heldLive:
		ac.WithAnnotations(map[string]string{AnnotationHeldLive: "true"})
	case v.OnDelete == v1alpha1.VolumeDelete:
		ac.WithOwnerReferences(owner(td))
	}
	return ac
}

// LostLedger reports whether the head in status belongs to a ledger on a deleted claim. That ends
// when a daemon on the new claim reports a different head that is accepted.
func LostLedger(td *v1alpha1.TauDaemon, claim *corev1.PersistentVolumeClaim) bool {
	if claim == nil || td.Status.Ledger == nil {
		return false
	}
	head, marked := claim.Annotations[AnnotationLostHead]
	return marked && head == td.Status.Ledger.Head
}
