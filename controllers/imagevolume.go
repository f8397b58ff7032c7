package controllers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

// imageVolumeRetry is how long a failed imageVolumeCheck is cached. No watch event reports that a
// feature gate was enabled.
const imageVolumeRetry = 30 * time.Second

var errNoImageVolumes = errors.New("spec.engine.tau.image needs image volumes, which this cluster lacks: " +
	"put the binary on a PersistentVolumeClaim and set spec.engine.tau.claimName instead, " +
	"or enable the feature gate ImageVolume (on by default since Kubernetes 1.35)")

// imageVolumeCheck is the cached result of the dry run of one pod template.
type imageVolumeCheck struct {
	digest string
	at     time.Time
	err    error
}

// checkImageVolume returns an error if the wanted template has an image volume that the API server
// would not store. Without the feature gate ImageVolume it silently drops the volume, and the pod
// could not start.
func (r *Reconciler) checkImageVolume(ctx context.Context, o *observed) error {
	tau, digest := o.TauDaemon.Spec.Engine.Tau, o.Wanted.Template.Digest
	last := &o.memory.imageVolume
	switch {
	case tau == nil || tau.Image == "" || o.Applied != nil && o.Applied.Digest == digest:
		*last = imageVolumeCheck{}
	case last.digest != digest || last.err != nil && o.Now.Sub(last.at) >= imageVolumeRetry:
		*last = imageVolumeCheck{digest, o.Now, r.dryRunImageVolume(ctx, o)}
	}
	return last.err
}

func (r *Reconciler) dryRunImageVolume(ctx context.Context, o *observed) error {
	want, err := desired.BuildStatefulSet(o.TauDaemon, o.Wanted.Template, o.liveReplicas())
	if err != nil {
		return err
	}
	want.OwnerReferences = nil // an earlier resource may still be the controller: see applier.disown
	body, err := json.Marshal(want)
	if err != nil {
		return err
	}
	// Client.Apply would decode the response into the wanted template.
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: *want.Namespace, Name: *want.Name}}
	if err := r.Client.Patch(ctx, set, client.RawPatch(types.ApplyPatchType, body), client.DryRunAll, client.FieldOwner(FieldOwner),
		client.ForceOwnership, client.DisableReadYourWritesConsistency); err != nil {
		return fmt.Errorf("dry run of StatefulSet %s with the image volume of spec.engine.tau.image: %w", *want.Name, err)
	}
	if !slices.ContainsFunc(set.Spec.Template.Spec.Volumes, func(v corev1.Volume) bool { return v.Image != nil }) {
		return errNoImageVolumes
	}
	return nil
}
