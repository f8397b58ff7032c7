package controllers

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// This file reads and writes the notes on volume claims. plan/earlier_losses.go,
// plan/account_conflicts.go and plan/unfinished_switch.go have their rules.

// observeEarlierLosses sets o.EarlierLosses from the namespace's claims with losses on the agent's account
// or key. Other namespaces don't count, because their users could block the agent with a forged note.
func (r *TauDaemonReconciler) observeEarlierLosses(ctx context.Context, o *plan.Observed) error {
	td := o.TauDaemon
	if td.Spec.Mode != v1alpha1.ModeLive {
		return nil
	}
	var claims []corev1.PersistentVolumeClaim
	for _, key := range []indexKey{onAccount(desired.AccountDigest(td)), withAPIKey(o.APIKey.ID)} {
		list := &corev1.PersistentVolumeClaimList{}
		if err := r.Client.List(ctx, list, client.InNamespace(td.Namespace), key); err != nil {
			return fmt.Errorf("list volume claims with losses: %w", err)
		}
		claims = append(claims, list.Items...)
	}
	o.ObserveEarlierLosses(claims)
	return nil
}

// claimNotes writes the notes that are due. The optimistic lock keeps an outdated cache from bringing
// back notes that the user has just removed.
func (a *applier) claimNotes(ctx context.Context) status.Result {
	if len(a.plan.ClaimNotes) == 0 {
		return status.Result{}
	}
	claim := a.observed.Claim.DeepCopy()
	for key, value := range a.plan.ClaimNotes {
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, key, value)
		if value == "" {
			delete(claim.Annotations, key)
		}
	}
	patch := client.MergeFromWithOptions(a.observed.Claim, client.MergeFromWithOptimisticLock{})
	err := a.Client.Patch(ctx, claim, patch, client.FieldOwner(AnchorOwner))
	return wrote(client.IgnoreNotFound(err), "note the account and the losses on PersistentVolumeClaim %s", claim.Name)
}

// endsLedger is for the notes, which nothing would write after a deletion or a change of mode.
func endsLedger(a *applier, _ context.Context) bool {
	return a.plan.ReleaseFinalizer || a.plan.NewLedger
}

// inherit copies the user's labels and annotations from the active claim to a standby's.
func (a *applier) inherit(ctx context.Context, standby *metav1.ObjectMeta) status.Result {
	old := a.observed.Claim
	if old == nil {
		return status.Result{}
	}
	return a.addToClaim(ctx, standby.Name, desired.Inherited(old.Labels, standby.Labels),
		desired.Inherited(old.Annotations, standby.Annotations))
}

// moveLossNotes copies the notes of all ledgers to the claim of a standby that has taken over.
func (a *applier) moveLossNotes(ctx context.Context, standby *corev1.PersistentVolumeClaim) status.Result {
	notes := desired.LossNotesOf(a.observed.Claim).Encode()
	if notes == "" {
		return status.Result{}
	}
	return a.addToClaim(ctx, standby.Name, map[string]string{}, map[string]string{desired.AnnotationLosses: notes})
}

// addToClaim adds labels and annotations to a claim. Neither map may be nil. The field manager is not
// FieldOwner, whose next apply would remove them.
func (a *applier) addToClaim(ctx context.Context, name string, labels, annotations map[string]string) status.Result {
	if len(labels)+len(annotations) == 0 {
		return status.Result{}
	}
	claim := &corev1.PersistentVolumeClaim{}
	claim.Namespace = a.observed.TauDaemon.Namespace
	claim.Name = name
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"labels": labels, "annotations": annotations}})
	if err == nil {
		err = a.Client.Patch(ctx, claim, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(AnchorOwner))
	}
	return wrote(err, "copy labels and annotations to PersistentVolumeClaim %s", name)
}
