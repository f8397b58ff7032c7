package admission

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// DryRunPod submits the pod that set would create from the template, and returns the API server's
// error. Quota that the existing pod will free does not count against it. live must not be a cache.
//
// The pod has its real name, which policies may match. The API server finds that name taken only
// after admission has passed.
func DryRunPod(
	ctx context.Context, c client.Writer, live client.Reader, set *appsv1.StatefulSet, template *corev1.PodTemplateSpec,
) error {
	template = template.DeepCopy()
	next := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	next.Namespace = set.Namespace
	next.Name = set.Name + "-0"
	if set.Spec.Ordinals != nil { // a strategy has left a dead node
		next.Name = fmt.Sprintf("%s-%d", set.Name, set.Spec.Ordinals.Start)
	}
	next.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: "apps/v1", Kind: "StatefulSet", Name: set.Name, UID: set.UID, Controller: new(true)},
	}
	rejection := client.IgnoreAlreadyExists(c.Create(ctx, next, client.DryRunAll,
		client.DisableReadYourWritesConsistency))
	if !apierrors.IsForbidden(rejection) {
		return rejection
	}
	old := &corev1.Pod{}
	switch err := live.Get(ctx, client.ObjectKeyFromObject(next), old); {
	case err == nil && fitsWithout(rejection.Error(), old, next):
		return nil
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("get Pod %s: %w", next.Name, err)
	}
	return rejection
}
