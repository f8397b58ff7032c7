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

// children compares and applies the children in dependency order, unless an earlier reconcile found
// them up to date and nothing has changed since. Most reconciles follow a report, and skip them.
func (a *applier) children(ctx context.Context) status.Result {
	m := &a.observed.Memory
	seen := a.fingerprint()
	trial := &a.plan.Trial
	changesPods := a.plan.DeletePod != "" || trial.Create != "" || len(trial.Keep) < len(a.observed.TrialPods)
	if seen == m.InPlace && !changesPods {
		return status.Result{ResizeError: m.Resize.Error}
	}
	if err := a.completeWanted(a.observed); err != nil {
		return failed(err)
	}
	// This result is joined last, because an earlier error would hold up a rollout.
	manual := write{(*applier).manualChanges, never}.run(ctx, a)
	own := *a
	own.before.Wrote = manual.Wrote // a write of commands or anchors holds up no child
	done := own.run(ctx, childWrites)
	done = status.Join(done, manual)
	done.Learned.Children = true
	if !done.Wrote && done.Err == nil && a.before.Err == nil && !done.Learned.Retry {
		done.Learned.InPlace = seen
	}
	return done
}

// fingerprint returns a hash of the children's resource versions and of everything they depend on.
func (a *applier) fingerprint() uint64 {
	o := a.observed
	p := a.plan
	all := []string{
		string(o.TauDaemon.UID), fmt.Sprint(o.TauDaemon.Generation, p.Replicas, p.NewLedger, p.Frozen, o.HasLease(),
			o.StrategyMayUpdate(p), a.CA.hash()),
		o.Inputs.String(),
		string(o.TauDaemon.Status.Mode), o.PodDigest(), o.AccountUser, fmt.Sprint(o.Taken, o.Leaving),
	}
	if p.Template != nil {
		all = append(all, p.Template.Digest)
	}
	for _, child := range []client.Object{
		o.ServiceAccount, o.Role, o.RoleBinding, o.Service, o.NetworkPolicy, o.Claim, o.StatefulSet,
		o.Strategy.StatefulSet, o.Strategy.Service, o.Strategy.NetworkPolicy, o.Strategy.Pod,
	} {
		version := "none"
		if !isNil(child) {
			version = child.GetResourceVersion()
		}
		all = append(all, version)
	}
	for i := range o.ConfigMaps {
		all = append(all, o.ConfigMaps[i].Name, o.ConfigMaps[i].ResourceVersion)
	}
	return plan.Hash(all...)
}

func (a *applier) serviceAccount(ctx context.Context) status.Result {
	return applyChild(ctx, a, a.observed.ServiceAccount, desired.BuildServiceAccount(a.observed.TauDaemon))
}

func (a *applier) roleBinding(ctx context.Context) status.Result {
	return applyChild(ctx, a, a.observed.RoleBinding, desired.BuildRoleBinding(a.observed.TauDaemon))
}

func (a *applier) createClaim(ctx context.Context) status.Result {
	if a.observed.Claim != nil {
		return status.Result{}
	}
	return applyChild(ctx, a, nil,
		desired.BuildVolumeClaim(a.observed.TauDaemon, a.observed.InstanceName(), nil))
}

// prepareTemplate creates the ConfigMaps, before the wanted pod template is applied. It also replaces
// a deleted one that the wanted template shares with the approved template.
func (a *applier) prepareTemplate(ctx context.Context) status.Result {
	o := a.observed
	if o.Wanted == nil || a.plan.Template != o.Wanted.Template && !o.LacksSharedConfigMap() {
		return status.Result{}
	}
	done := a.configMaps(ctx)
	done.Failures.Template = done.Err != nil
	return done
}

// adoptApproved becomes the owner of the approved template's ConfigMaps. While an update waits, no other step
// applies them, and the garbage collector would delete one that was restored with an earlier owner.
func (a *applier) adoptApproved(ctx context.Context) (done status.Result) {
	o := a.observed
	if o.Applied == nil {
		return done
	}
	for _, name := range []string{o.Applied.ConfigMap, o.Applied.Script, o.Applied.CA} {
		cm := o.ConfigMap(name)
		if cm == nil || ownership(o.TauDaemon, cm) == ours {
			continue
		}
		owned := cm.DeepCopy()
		owned.OwnerReferences = []metav1.OwnerReference{
			*metav1.NewControllerRef(o.TauDaemon, v1alpha1.GroupVersion.WithKind("TauDaemon")),
		}
		err := a.Client.Patch(ctx, owned, client.MergeFrom(cm), client.FieldOwner(FieldOwner),
			client.DisableReadYourWritesConsistency)
		done = status.Join(done, wrote(client.IgnoreNotFound(err), "take over ConfigMap %s", name))
	}
	return done
}

// checkStart keeps later steps from starting the agent if an earlier step failed, because the pod
// may need that step's child. See plan.Plan.After for the exceptions.
func (a *applier) checkStart(context.Context) status.Result {
	return status.Result{Failures: plan.ApplyFailures{Children: a.before.Err != nil}}
}

// daemon applies the StatefulSet.
func (a *applier) daemon(ctx context.Context) status.Result {
	if a.plan.Template == nil {
		return a.scale(ctx, a.observed.StatefulSet, a.plan.Replicas)
	}
	set, err := a.statefulSet(ctx, a.observed.InstanceName(), a.plan.Template, a.plan.Replicas)
	done := failed(err)
	if err == nil {
		done = applyChild(ctx, a, a.observed.StatefulSet, set)
	}
	if !rejected(done.Err) {
		return done
	}
	done.Failures.Template = true
	return status.Join(done, a.stop(ctx)) // the agent must still stop on request
}

// roll deletes the outdated pod, with its own grace period. The UID precondition prevents deleting
// its successor. The StatefulSet creates the next pod when the old one is gone.
func (a *applier) roll(ctx context.Context) status.Result {
	noNextPod := a.plan.Template == nil && a.observed.StatefulSet != nil
	if a.plan.DeletePod == "" || noNextPod || a.before.Err != nil {
		return status.Result{}
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: a.observed.Pod.Namespace, Name: a.observed.Pod.Name}}
	err := a.Client.Delete(ctx, pod, client.Preconditions{UID: &a.plan.DeletePod})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return status.Result{Wrote: true} // that pod is gone
	}
	if err != nil {
		return wrote(err, "delete Pod %s", pod.Name)
	}
	why := "to apply a change of its configuration"
	if a.observed.NewVersion() {
		why = "because the operator was upgraded or reconfigured"
	}
	if a.observed.LostToken() {
		why = "because its ServiceAccount was recreated, so the pod has lost access to the Kubernetes API"
	}
	return status.Result{Wrote: true, Events: []status.Event{{
		Type:    corev1.EventTypeNormal,
		Reason:  status.EventRolled,
		Action:  "Roll",
		Message: fmt.Sprintf("The operator is replacing the pod %s %s.", pod.Name, why),
	}}}
}

// prune deletes the ConfigMaps that no wanted or approved template uses. It waits for a reconcile
// that finds everything up to date, because until then a daemon's or a strategy's pod may still be created
// from the previous template.
func (a *applier) prune(ctx context.Context) (done status.Result) {
	unfinished := a.before.Wrote || a.before.Err != nil || a.before.OptionalRejected != ""
	if a.plan.Template == nil || unfinished || a.observed.Installing() {
		return done
	}
	stopped := a.observed.Pod == nil && a.plan.Replicas == 0
	if !stopped && a.observed.PodDigest() != a.plan.Template.Digest {
		return done
	}
	needed := a.observed.NeededConfigMaps()
	for i := range a.observed.ConfigMaps {
		if cm := &a.observed.ConfigMaps[i]; !slices.Contains(needed, cm.Name) {
			done = status.Join(done, a.remove(ctx, cm))
		}
	}
	return done
}

// growClaim applies the claim. Its storage class or a quota may forbid expansion. That must not
// block anything else, such as an edit of the risk limits, so it is reported in the reason of
// UpToDate and not as an error. Expansion is retried when the resource or the claim changes.
//
// The rest of the claim is then applied without the new size. Otherwise a live ledger could be
// garbage collected with its resource.
func (a *applier) growClaim(ctx context.Context) status.Result {
	claim := a.observed.Claim
	if claim == nil {
		return status.Result{}
	}
	m := &a.observed.Memory
	at := fmt.Sprint(a.observed.TauDaemon.Generation, claim.ResourceVersion)
	if m.Resize.Error != "" && m.Resize.Attempt == at {
		return status.Result{ResizeError: m.Resize.Error}
	}
	done := applyChild(ctx, a, claim, desired.BuildVolumeClaim(a.observed.TauDaemon, claim.Name, claim))
	if rejected(done.Err) {
		same := a.observed.TauDaemon.DeepCopy()
		same.Spec.Ledger.Volume.Size = claim.Spec.Resources.Requests[corev1.ResourceStorage]
		rest := applyChild(ctx, a, claim, desired.BuildVolumeClaim(same, claim.Name, claim))
		if rest.Err != nil && !rejected(rest.Err) {
			return rest
		}
		done = status.Result{Wrote: true, ResizeError: done.Err.Error(), Learned: rest.Learned}
	}
	if done.Err == nil {
		done.Learned.Resize = &plan.Resize{Attempt: at, Error: done.ResizeError}
	}
	return done
}
