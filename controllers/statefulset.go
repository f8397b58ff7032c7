package controllers

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	applyapps "k8s.io/client-go/applyconfigurations/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// whole returns the template with its Apply field set. The cache omits that field, and holds only a
// template's metadata.
func (r *TauDaemonReconciler) whole(
	ctx context.Context, o *plan.Observed, t *desired.Template,
) (*desired.Template, error) {
	if t.Apply != nil {
		return t, nil
	}
	if o.Backup != nil {
		return desired.ApprovedTemplate(o.Backup)
	}
	set := &appsv1.StatefulSet{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(o.StatefulSet), set); err != nil {
		return nil, fmt.Errorf("get StatefulSet %s: %w", o.StatefulSet.Name, err)
	}
	return desired.ApprovedTemplate(set)
}

// statefulSet returns the StatefulSet of the instance with that name.
func (a *applier) statefulSet(
	ctx context.Context, name string, t *desired.Template, replicas int32,
) (*applyapps.StatefulSetApplyConfiguration, error) {
	t, err := a.whole(ctx, a.observed, t)
	if err != nil {
		return nil, err
	}
	set, err := desired.BuildStatefulSet(a.observed.TauDaemon, name, t, replicas)
	if err != nil {
		return nil, err
	}
	if replicas == 0 && a.plan.Stopped {
		set.WithAnnotations(map[string]string{desired.AnnotationStopped: "true"})
	}
	return set.WithAnnotations(map[string]string{desired.AnnotationInputs: a.observed.InputsToRecord(t).String()}), nil
}

// stop scales the StatefulSets to zero if the plan requires it, and changes nothing else. Another
// finalizer may hold a deleted resource for a long time, and the daemon must not keep trading. With
// --cascade=orphan the children are left as they are, for the next resource to adopt.
func (a *applier) stop(ctx context.Context) status.Result {
	if a.plan.Replicas > 0 || slices.Contains(a.observed.TauDaemon.Finalizers, metav1.FinalizerOrphanDependents) {
		return status.Result{}
	}
	return status.Join(a.scale(ctx, a.observed.StatefulSet, 0), a.scale(ctx, a.observed.Strategy.StatefulSet, 0))
}

// scale sets the replicas of a StatefulSet, unless it is nil.
func (a *applier) scale(ctx context.Context, live *appsv1.StatefulSet, replicas int32) status.Result {
	if live == nil || plan.Replicas(live) == replicas {
		return status.Result{}
	}
	return a.patchSpec(ctx, live, fmt.Sprintf(`{"replicas":%d}`, replicas))
}

// patchSpec merges JSON into a StatefulSet's spec. Unlike an apply, it cannot recreate an object that the
// garbage collector has deleted.
func (a *applier) patchSpec(ctx context.Context, live *appsv1.StatefulSet, spec string) status.Result {
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: live.Namespace, Name: live.Name}}
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":%s}`, spec))
	err := a.Client.Patch(ctx, set, patch, client.FieldOwner(FieldOwner), client.DisableReadYourWritesConsistency)
	return wrote(client.IgnoreNotFound(err), "patch StatefulSet %s with %s", set.Name, spec)
}

// explainMissingPods finds out why a StatefulSet has created no pod. The API server accepts a StatefulSet
// whose pods it rejects, for a quota, Pod Security or a webhook, and only an Event of the StatefulSet
// shows that.
func (a *applier) explainMissingPods(ctx context.Context) (done status.Result) {
	o := a.observed
	if a.plan.Replicas == 0 {
		return done
	}
	if o.Memory.Daemon.PodOverdue(o.Now) {
		done.PodRejected = a.whyRejected(ctx, o.StatefulSet)
	}
	if o.Memory.Strategy.PodOverdue(o.Now) {
		done.StrategyRejected = a.whyRejected(ctx, o.Strategy.StatefulSet)
	}
	return done
}

// whyRejected creates the pod of a StatefulSet as a dry run, and returns the API server's rejection, or "".
// A real trial pod would take the quota that the missing pod needs.
func (a *applier) whyRejected(ctx context.Context, cached *appsv1.StatefulSet) string {
	set := &appsv1.StatefulSet{}
	err := a.Live.Get(ctx, client.ObjectKeyFromObject(cached), set)
	if err == nil {
		pod := &corev1.Pod{ObjectMeta: set.Spec.Template.ObjectMeta, Spec: set.Spec.Template.Spec}
		pod.Namespace = set.Namespace
		pod.Name = podKey(set).Name
		err = a.Client.Create(ctx, pod, client.DryRunAll, client.DisableReadYourWritesConsistency)
	}
	if podRejected(err) {
		return err.Error()
	}
	if client.IgnoreNotFound(client.IgnoreAlreadyExists(err)) != nil {
		log.FromContext(ctx).Error(err, "the dry run of a missing pod failed, and will be repeated")
	}
	return ""
}
