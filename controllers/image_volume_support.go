package controllers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

var errNoImageVolumes = errors.New("spec.engine.tau.image needs image volumes, which this cluster lacks: " +
	"put the binary on a PersistentVolumeClaim and set spec.engine.tau.claimName instead, " +
	"or enable the feature gate ImageVolume (on by default since Kubernetes 1.35)")

// checkImageVolume returns an error if the wanted template has an image volume that the API server
// would not store. Without the feature gate ImageVolume it silently drops the volume, and the pod
// could not start.
func (r *TauDaemonReconciler) checkImageVolume(ctx context.Context, o *plan.Observed) error {
	tau := o.TauDaemon.Spec.Engine.Tau
	digest := o.Wanted.Template.Digest
	last := &o.Memory.ImageVolume
	switch {
	case tau == nil || tau.Image == "" || o.Applied != nil && o.Applied.Digest == digest:
		*last = plan.ImageVolumeCheck{}
	case last.Digest != digest || last.Err != nil && o.Now.Sub(last.At) >= plan.ImageVolumeRetry:
		*last = plan.ImageVolumeCheck{Digest: digest, At: o.Now, Err: r.dryRunImageVolume(ctx, o)}
	}
	return last.Err
}

func (r *TauDaemonReconciler) dryRunImageVolume(ctx context.Context, o *plan.Observed) error {
	if err := r.completeWanted(o); err != nil {
		return err
	}
	want, err := desired.BuildStatefulSet(o.TauDaemon, o.InstanceName(), o.Wanted.Template, o.LiveReplicas())
	if err != nil {
		return err
	}
	want.OwnerReferences = nil // an earlier resource may still be the controller: see applier.disown
	want.WithLabels(r.Settings.PodLabels.Resolve(o.TauDaemon.Spec.Pod.Labels))
	body, err := json.Marshal(want)
	if err != nil {
		return err
	}
	// Use Patch, because Client.Apply would overwrite the wanted template with the response.
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: *want.Namespace, Name: *want.Name}}
	if err := r.Client.Patch(ctx, set, client.RawPatch(types.ApplyPatchType, body), client.DryRunAll,
		client.FieldOwner(FieldOwner), client.ForceOwnership, client.DisableReadYourWritesConsistency); err != nil {
		return fmt.Errorf("dry run of StatefulSet %s with the image volume of spec.engine.tau.image: %w",
			*want.Name, err)
	}
	if !slices.ContainsFunc(set.Spec.Template.Spec.Volumes, func(v corev1.Volume) bool { return v.Image != nil }) {
		return errNoImageVolumes
	}
	return nil
}
