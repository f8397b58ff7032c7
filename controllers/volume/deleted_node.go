package volume

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// AnnotationSelectedNode names, on a claim, the node for which its volume was provisioned.
const AnnotationSelectedNode = "volume.kubernetes.io/selected-node"

// Node returns the only node that can mount the claim's volume, and whether it has been deleted. It
// returns "" if the claim has no volume, or if that may follow a pod to another node.
//
// A node affinity has the values of labels, and a node's hostname label need not be its name. So a
// value counts only if the scheduler or a daemon's pod has used it as a node's name.
func Node(
	ctx context.Context, c client.Reader, td *v1alpha1.TauDaemon, claim *corev1.PersistentVolumeClaim,
) (name string, deleted bool, err error) {
	daemon := cmp.Or(td.Status.Daemon, &v1alpha1.DaemonStatus{})
	name = cmp.Or(claim.Annotations[AnnotationSelectedNode], daemon.Node)
	if name == "" || claim.Spec.VolumeName == "" {
		return "", false, nil
	}
	pv := &corev1.PersistentVolume{}
	if err := c.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, pv); client.IgnoreNotFound(err) != nil {
		return "", false, fmt.Errorf("get PersistentVolume %s: %w", claim.Spec.VolumeName, err)
	}
	if !pinned(pv.Spec.NodeAffinity, name) {
		return "", false, nil
	}
	err = c.Get(ctx, client.ObjectKey{Name: name}, &corev1.Node{})
	if client.IgnoreNotFound(err) != nil {
		return "", false, fmt.Errorf("get Node %s: %w", name, err)
	}
	return name, apierrors.IsNotFound(err), nil
}

// pinned reports whether every alternative of the affinity requires that node. Any key counts,
// because each driver of local volumes has a label of its own for the node's name.
func pinned(affinity *corev1.VolumeNodeAffinity, node string) bool {
	if affinity == nil || affinity.Required == nil {
		return false
	}
	namesNode := func(r corev1.NodeSelectorRequirement) bool {
		return r.Operator == corev1.NodeSelectorOpIn && slices.Equal(r.Values, []string{node})
	}
	for _, term := range affinity.Required.NodeSelectorTerms {
		if !slices.ContainsFunc(slices.Concat(term.MatchExpressions, term.MatchFields), namesNode) {
			return false
		}
	}
	return len(affinity.Required.NodeSelectorTerms) > 0
}
