package controllers

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// observeStrategy reads the children that run spec.strategy.program.
func (r *TauDaemonReconciler) observeStrategy(ctx context.Context, o *plan.Observed) (err error) {
	s := &o.Strategy
	s.StatefulSet = &appsv1.StatefulSet{}
	s.Service = &corev1.Service{}
	s.NetworkPolicy = &networkingv1.NetworkPolicy{}
	name := desired.StrategyName(o.TauDaemon.Name)
	wanted := desired.HasStrategyPod(o.TauDaemon) || o.Applied != nil && o.Applied.Strategy != ""
	err = errors.Join(findIf(ctx, r, o, wanted, name, &s.StatefulSet), findIf(ctx, r, o, wanted, name, &s.Service),
		findIf(ctx, r, o, wanted, name, &s.NetworkPolicy))
	if err != nil || s.StatefulSet == nil {
		return err
	}
	s.Pod, err = r.findPod(ctx, s.StatefulSet)
	return err
}

// findIf is find for an optional child. If the child is not wanted, findIf only looks in the cache
// for a leftover of ours, so that the user's own objects may use the name.
func findIf[T client.Object](
	ctx context.Context, r *TauDaemonReconciler, o *plan.Observed, wanted bool, name string, slot *T,
) error {
	if wanted {
		return find(ctx, r, o, name, slot)
	}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: o.TauDaemon.Namespace, Name: name}, *slot)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("get %s %s: %w", kindOf(*slot), name, err)
	}
	if err != nil || !metav1.IsControlledBy(*slot, o.TauDaemon) {
		var none T
		*slot = none
	}
	return nil
}

// strategy applies the strategy's children, or deletes them if the plan's template has no program. While
// the daemon's pod has an earlier template, the strategy is only scaled with it, and not updated.
func (a *applier) strategy(ctx context.Context) status.Result {
	td := a.observed.TauDaemon
	s := &a.observed.Strategy
	if !a.observed.StrategyMayUpdate(a.plan) {
		return a.scale(ctx, s.StatefulSet, a.plan.Replicas)
	}
	if a.plan.Template.Strategy == "" {
		if s.Pod != nil { // the pod keeps its NetworkPolicy until it is gone
			return a.scale(ctx, s.StatefulSet, 0)
		}
		done := status.Join(a.remove(ctx, s.StatefulSet), a.remove(ctx, s.Service))
		if desired.HasStrategyPod(td) { // the trial pod of a first program needs the NetworkPolicy
			return done
		}
		return status.Join(done, a.remove(ctx, s.NetworkPolicy))
	}
	template, err := a.whole(ctx, a.observed, a.plan.Template)
	if err != nil {
		return failed(err)
	}
	wanted, complete := template.StrategyAgent()
	if !complete {
		return a.scale(ctx, s.StatefulSet, a.plan.Replicas)
	}
	pod := desired.StrategyName(td.Name) + "-0"
	if s.StatefulSet != nil {
		pod = podKey(s.StatefulSet).Name // moveStrategy may have raised the ordinal
	}
	done := status.Join(
		applyChild(ctx, a, s.NetworkPolicy, desired.BuildStrategyNetworkPolicy(td)),
		applyChild(ctx, a, s.Service, desired.BuildStrategyService(td, wanted, pod)))
	if done.Err != nil { // no pod starts without its NetworkPolicy
		return status.Join(done, a.scale(ctx, s.StatefulSet, min(a.plan.Replicas, plan.Replicas(s.StatefulSet))))
	}
	set := desired.BuildStrategyStatefulSet(td, wanted, a.plan.Replicas)
	done = status.Join(done, applyChild(ctx, a, s.StatefulSet, set))
	outdated := s.Pod != nil && s.Pod.Annotations[desired.AnnotationTemplateDigest] != wanted.Template.Digest
	// Delete an outdated pod only after the StatefulSet controller has seen the new template.
	if !outdated || done.Err != nil || done.Wrote || a.before.Wrote ||
		s.StatefulSet.Status.ObservedGeneration < s.StatefulSet.Generation {
		return done
	}
	return a.remove(ctx, s.Pod)
}

// moveStrategy replaces a strategy's pod that is stranded on a dead node, even one left by a
// deleted resource. A StatefulSet can't reuse the name while that pod exists, so the next pod gets
// the next ordinal. A strategy has no volume to wait for.
func (a *applier) moveStrategy(ctx context.Context) status.Result {
	set := a.observed.Strategy.StatefulSet
	if set == nil || a.observed.Strategy.NetworkPolicy == nil { // No pod starts without its NetworkPolicy.
		return status.Result{}
	}
	pod := &corev1.Pod{}
	if err := a.Client.Get(ctx, podKey(set), pod); err != nil || !a.observed.Stranded(pod) {
		return failed(client.IgnoreNotFound(err))
	}
	next := ordinal(set) + 1
	return status.Join(a.selectStrategyPod(ctx, fmt.Sprint(set.Name, "-", next)),
		a.patchSpec(ctx, set, fmt.Sprintf(`{"ordinals":{"start":%d}}`, next)))
}

// selectStrategyPod points the strategy's Service at a pod. It does not leave that to the next
// apply, because the Service is not applied while the daemon's pod has an earlier template.
func (a *applier) selectStrategyPod(ctx context.Context, pod string) status.Result {
	service := a.observed.Strategy.Service
	if service == nil {
		return status.Result{}
	}
	patch := fmt.Appendf(nil, `{"spec":{"selector":{%q:%q}}}`, appsv1.StatefulSetPodNameLabel, pod)
	err := a.Client.Patch(ctx, service.DeepCopy(), client.RawPatch(types.MergePatchType, patch),
		client.FieldOwner(FieldOwner), client.DisableReadYourWritesConsistency)
	return wrote(client.IgnoreNotFound(err), "point Service %s at pod %s", service.Name, pod)
}
