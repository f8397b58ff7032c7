package simulated

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

// This file stands in for the controller manager, as far as the chart and the operator need it.

// syncNamespaces gives each namespace the cluster's CA and the default ServiceAccount.
func (n *Node) syncNamespaces(ctx context.Context) error {
	var all corev1.NamespaceList
	if err := n.cached.List(ctx, &all); err != nil {
		return err
	}
	return each(all.Items, func(namespace *corev1.Namespace) error {
		if namespace.DeletionTimestamp != nil {
			return nil
		}
		ca := &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace.Name, Name: "kube-root-ca.crt"},
			Data:       map[string]string{"ca.crt": string(n.config.CAData)},
		}
		account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace.Name, Name: "default"}}
		return errors.Join(n.createIfMissing(ctx, ca), n.createIfMissing(ctx, account))
	})
}

func (n *Node) createIfMissing(ctx context.Context, object client.Object) error {
	err := n.cached.Get(ctx, client.ObjectKeyFromObject(object), object.DeepCopyObject().(client.Object))
	if apierrors.IsNotFound(err) {
		return n.live.Create(ctx, object)
	}
	return err
}

// syncDeployments replaces a Deployment's pods all at once when its template changes.
func (n *Node) syncDeployments(ctx context.Context) error {
	var all appsv1.DeploymentList
	if err := n.cached.List(ctx, &all); err != nil {
		return err
	}
	return each(all.Items, func(d *appsv1.Deployment) error {
		prefix := fmt.Sprintf("%s-%.4x", d.Name, sha256.Sum256([]byte(d.Spec.Template.String())))
		pods, err := n.scale(ctx, d, prefix, *d.Spec.Replicas, &d.Spec.Template)
		if err != nil {
			return err
		}
		ready := countReady(pods)
		status := appsv1.DeploymentStatus{
			ObservedGeneration: d.Generation, Replicas: int32(len(pods)), UpdatedReplicas: int32(len(pods)),
			ReadyReplicas: ready, AvailableReplicas: ready,
			Conditions: []appsv1.DeploymentCondition{
				{Type: appsv1.DeploymentAvailable, Status: conditionStatus(ready == *d.Spec.Replicas)},
				{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, Reason: "NewReplicaSetAvailable"},
			},
		}
		return updateStatus(ctx, n.live, d, &d.Status, status)
	})
}

// syncStatefulSets replaces no pod when a template changes, as with the update strategy OnDelete.
func (n *Node) syncStatefulSets(ctx context.Context) error {
	var all appsv1.StatefulSetList
	if err := n.cached.List(ctx, &all); err != nil {
		return err
	}
	return each(all.Items, func(s *appsv1.StatefulSet) error {
		pods, err := n.scale(ctx, s, s.Name, *s.Spec.Replicas, &s.Spec.Template)
		if err != nil {
			return err
		}
		ready := countReady(pods)
		return updateStatus(ctx, n.live, s, &s.Status, appsv1.StatefulSetStatus{
			ObservedGeneration: s.Generation, Replicas: int32(len(pods)),
			ReadyReplicas: ready, AvailableReplicas: ready,
		})
	})
}

// syncJobs gives each Job one pod, and ends the Job with the result of that pod.
func (n *Node) syncJobs(ctx context.Context) error {
	var all batchv1.JobList
	if err := n.cached.List(ctx, &all); err != nil {
		return err
	}
	return each(all.Items, func(job *batchv1.Job) error {
		if len(job.Status.Conditions) > 0 {
			return nil
		}
		pods, err := n.scale(ctx, job, fmt.Sprintf("%s-%.5s", job.Name, job.UID), 1, &job.Spec.Template)
		if err != nil || len(pods) == 0 {
			return err
		}
		status := batchv1.JobStatus{StartTime: &job.CreationTimestamp}
		var conditions []batchv1.JobConditionType
		switch pods[0].Status.Phase {
		case corev1.PodSucceeded:
			status.Succeeded = 1
			status.CompletionTime = new(metav1.Now())
			conditions = []batchv1.JobConditionType{batchv1.JobSuccessCriteriaMet, batchv1.JobComplete}
		case corev1.PodFailed:
			status.Failed = 1
			conditions = []batchv1.JobConditionType{batchv1.JobFailureTarget, batchv1.JobFailed}
		}
		for _, condition := range conditions {
			status.Conditions = append(status.Conditions,
				batchv1.JobCondition{Type: condition, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()})
		}
		return updateStatus(ctx, n.live, job, &job.Status, status)
	})
}

// scale makes PREFIX-0, PREFIX-1 and so on the only pods of a workload. It returns the pods that the
// workload had before the call.
func (n *Node) scale(
	ctx context.Context, owner client.Object, prefix string, replicas int32, template *corev1.PodTemplateSpec,
) ([]corev1.Pod, error) {
	var all corev1.PodList
	if err := n.cached.List(ctx, &all, client.InNamespace(owner.GetNamespace())); err != nil {
		return nil, err
	}
	owned := slices.DeleteFunc(all.Items, func(pod corev1.Pod) bool { return !metav1.IsControlledBy(&pod, owner) })
	var names []string
	for ordinal := range replicas {
		names = append(names, fmt.Sprint(prefix, "-", ordinal))
	}
	deleted := each(owned, func(pod *corev1.Pod) error {
		if slices.Contains(names, pod.Name) || pod.DeletionTimestamp != nil {
			return nil
		}
		return n.live.Delete(ctx, pod, client.Preconditions{UID: &pod.UID})
	})
	created := each(names, func(name *string) error {
		pod := &corev1.Pod{ObjectMeta: *template.ObjectMeta.DeepCopy(), Spec: *template.Spec.DeepCopy()}
		pod.Namespace = owner.GetNamespace()
		pod.Name = *name
		if _, isStatefulSet := owner.(*appsv1.StatefulSet); isStatefulSet {
			metav1.SetMetaDataLabel(&pod.ObjectMeta, appsv1.StatefulSetPodNameLabel, pod.Name)
		}
		if err := controllerutil.SetControllerReference(owner, pod, n.live.Scheme()); err != nil {
			return err
		}
		return n.createIfMissing(ctx, pod)
	})
	return owned, errors.Join(deleted, created)
}

// syncClaims binds each claim to a folder. It deletes the folder with the claim, once no pod uses it.
func (n *Node) syncClaims(ctx context.Context) error {
	var all corev1.PersistentVolumeClaimList
	if err := n.cached.List(ctx, &all); err != nil {
		return err
	}
	return each(all.Items, func(claim *corev1.PersistentVolumeClaim) error {
		if claim.DeletionTimestamp == nil {
			return updateStatus(ctx, n.live, claim, &claim.Status, corev1.PersistentVolumeClaimStatus{
				Phase: corev1.ClaimBound, Capacity: claim.Spec.Resources.Requests, AccessModes: claim.Spec.AccessModes,
			})
		}
		if n.mounted(n.claimDir(claim)) || !controllerutil.RemoveFinalizer(claim, "kubernetes.io/pvc-protection") {
			return nil
		}
		return errors.Join(os.RemoveAll(n.claimDir(claim)), n.live.Update(ctx, claim))
	})
}

func (n *Node) claimDir(claim *corev1.PersistentVolumeClaim) string {
	return filepath.Join(n.options.Dir, "volumes", fmt.Sprintf("%s-%.5s", claim.Name, claim.UID))
}

// ownedKinds are the kinds of the objects that the operator and the controllers above give an owner.
var ownedKinds = map[schema.GroupVersion][]string{
	corev1.SchemeGroupVersion:         {"Pod", "ConfigMap", "Service", "ServiceAccount", "PersistentVolumeClaim"},
	appsv1.SchemeGroupVersion:         {"StatefulSet"},
	batchv1.SchemeGroupVersion:        {"Job"},
	coordinationv1.SchemeGroupVersion: {"Lease"},
	networkingv1.SchemeGroupVersion:   {"NetworkPolicy"},
	policyv1.SchemeGroupVersion:       {"PodDisruptionBudget"},
	rbacv1.SchemeGroupVersion:         {"Role", "RoleBinding"},
}

// collectGarbage deletes the objects whose owners are all gone, as a deletion in the background does.
func (n *Node) collectGarbage(ctx context.Context) {
	for version, kinds := range ownedKinds {
		for _, kind := range kinds {
			var all metav1.PartialObjectMetadataList
			all.SetGroupVersionKind(version.WithKind(kind + "List"))
			n.retryLater(n.cached.List(ctx, &all))
			n.retryLater(each(all.Items, func(object *metav1.PartialObjectMetadata) error {
				// The cache may lack an owner that was just created, so the API server must agree.
				garbage := object.DeletionTimestamp == nil && orphaned(ctx, n.cached, object)
				if !garbage || !orphaned(ctx, n.live, object) {
					return nil
				}
				object.SetGroupVersionKind(version.WithKind(kind))
				return n.live.Delete(ctx, object, client.Preconditions{UID: &object.UID},
					client.PropagationPolicy(metav1.DeletePropagationBackground))
			}))
		}
	}
}

// orphaned reports whether an object has owners, and all of them are known to be gone.
func orphaned(ctx context.Context, cluster client.Reader, object client.Object) bool {
	for _, reference := range object.GetOwnerReferences() {
		owner := &metav1.PartialObjectMetadata{
			TypeMeta: metav1.TypeMeta{APIVersion: reference.APIVersion, Kind: reference.Kind},
		}
		err := cluster.Get(ctx, client.ObjectKey{Namespace: object.GetNamespace(), Name: reference.Name}, owner)
		if gone := apierrors.IsNotFound(err) || err == nil && owner.UID != reference.UID; !gone {
			return false
		}
	}
	return len(object.GetOwnerReferences()) > 0
}

// updateStatus sets status, which is a field of object, and writes it if that changes it.
func updateStatus[T any](ctx context.Context, cluster client.Client, object client.Object, status *T, to T) error {
	if equality.Semantic.DeepEqual(*status, to) {
		return nil
	}
	*status = to
	return cluster.Status().Update(ctx, object)
}

func countReady(pods []corev1.Pod) (ready int32) {
	for i := range pods {
		if isReady(&pods[i]) {
			ready++
		}
	}
	return ready
}

func isReady(pod *corev1.Pod) bool {
	containers := pod.Status.ContainerStatuses
	return pod.DeletionTimestamp == nil && len(containers) > 0 && containers[0].Ready
}

func conditionStatus(holds bool) corev1.ConditionStatus {
	if holds {
		return corev1.ConditionTrue
	}
	return corev1.ConditionFalse
}
