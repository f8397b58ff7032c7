package controllers

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// This file observes, creates and deletes the trial pods. plan/trial_pods.go has the rules.

// observeTrialPods sets o.TrialPods.
func (r *TauDaemonReconciler) observeTrialPods(ctx context.Context, o *plan.Observed) error {
	td := o.TauDaemon
	for _, name := range []string{desired.DaemonTrialName(td.Name), desired.StrategyTrialName(td.Name)} {
		pod := &corev1.Pod{}
		err := r.Client.Get(ctx, client.ObjectKey{Namespace: td.Namespace, Name: name}, pod)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("get Pod %s: %w", name, err)
		}
		switch {
		case err != nil:
		case metav1.IsControlledBy(pod, td):
			o.TrialPods = append(o.TrialPods, pod)
		case metav1.GetControllerOf(pod) == nil && desired.ResourceName(pod.Labels) == td.Name:
			// A deletion with --cascade=orphan has left it. Without its digest it is deleted, and never judged.
			pod.Annotations = nil
			o.TrialPods = append(o.TrialPods, pod)
		}
	}
	return nil
}

// trial carries out plan.Trial. If a pod is rejected, or something that it needs, the trial has failed.
func (a *applier) trial(ctx context.Context) (done status.Result) {
	for _, pod := range a.observed.TrialPods {
		if !slices.Contains(a.plan.Trial.Keep, pod.Name) {
			done = status.Join(done, a.remove(ctx, pod))
		}
	}
	if notAdmitted(done.Err) && a.plan.Trial.Digest != "" { // The next trial pod needs the name.
		done.Failures.Trial = done.Err.Error()
	}
	// The trial pod has the daemon's Secrets, so it needs the daemon's NetworkPolicy too.
	if a.plan.Trial.Create == "" || a.observed.NoNetworkPolicy {
		return done
	}
	created := a.configMaps(ctx)
	if created.Err == nil {
		created = status.Join(created, a.createTrialPod(ctx, a.plan.Trial.Create))
	}
	// As an error, a rejection would be retried ever more slowly. The name may be taken by a foreign pod.
	if podRejected(created.Err) || apierrors.IsAlreadyExists(created.Err) {
		created.Failures.Trial = created.Err.Error()
		created.Err = nil
	}
	return status.Join(done, created)
}

func (a *applier) createTrialPod(ctx context.Context, name string) (done status.Result) {
	o := a.observed
	var pod *corev1.Pod
	if name == desired.DaemonTrialName(o.TauDaemon.Name) {
		pod, done.Err = a.daemonTrial(ctx)
	} else { // no strategy starts without its NetworkPolicy
		done = applyChild(ctx, a, o.Strategy.NetworkPolicy, desired.BuildStrategyNetworkPolicy(o.TauDaemon))
		if done.Err == nil {
			pod, done.Err = desired.BuildStrategyTrial(o.TauDaemon, o.Wanted)
		}
	}
	if done.Err != nil {
		return done
	}
	return wrote(a.Client.Create(ctx, pod, client.FieldOwner(FieldOwner)), "create Pod %s", name)
}

func (a *applier) daemonTrial(ctx context.Context) (*corev1.Pod, error) {
	nodes, err := a.trialNodes(ctx)
	if err != nil {
		return nil, err
	}
	approved, err := a.approvedSpec(ctx, a.observed)
	if err != nil {
		return nil, err
	}
	return desired.BuildDaemonTrial(a.observed.TauDaemon, a.observed.Wanted, nodes, a.observed.TrialChecks(approved))
}

// approvedSpec returns the spec of the approved template, or nil if that is lost. It asks the API
// server, because the cache holds no data of ConfigMaps.
func (r *TauDaemonReconciler) approvedSpec(ctx context.Context, o *plan.Observed) (*v1alpha1.TauDaemonSpec, error) {
	approved := o.Approved()
	if approved == nil {
		return nil, nil
	}
	cm := &corev1.ConfigMap{}
	key := client.ObjectKey{Namespace: o.TauDaemon.Namespace, Name: approved.ConfigMap}
	if err := r.Live.Get(ctx, key, cm); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("get ConfigMap %s: %w", key.Name, err)
	}
	return desired.RenderedSpec(cm), nil
}

// trialNodes returns the nodes that the daemon's trial pod must fit, or nil for all. The pod does not mount
// the ledger's volume, so the scheduler would not notice a placement that this volume can't follow.
func (a *applier) trialNodes(ctx context.Context) (*corev1.NodeSelector, error) {
	o := a.observed
	var present *corev1.NodeSelector
	if node := o.Node(); node != "" {
		present = desired.OnlyNode(node)
	}
	if tau := o.TauDaemon.Spec.Engine.Tau; tau != nil && tau.ClaimName != "" {
		return present, nil // both pods mount that claim, which usually only one node can do
	}
	if o.MayFailOver() || o.Claim == nil || o.Claim.Spec.VolumeName == "" {
		return nil, nil
	}
	volume := &corev1.PersistentVolume{}
	switch err := a.Live.Get(ctx, client.ObjectKey{Name: o.Claim.Spec.VolumeName}, volume); {
	case apierrors.IsForbidden(err) && o.PodEdited(): // With namespaced permissions, assume a local volume.
		return present, nil
	case apierrors.IsForbidden(err): // The placement is the same, and no autoscaler helps a pod that names its node.
		return nil, nil
	case client.IgnoreNotFound(err) != nil:
		return nil, fmt.Errorf("get PersistentVolume %s: %w", o.Claim.Spec.VolumeName, err)
	case volume.Spec.NodeAffinity == nil:
		return nil, nil
	}
	return volume.Spec.NodeAffinity.Required, nil
}
