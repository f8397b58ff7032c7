package controllers

import (
	"context"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/csaupgrade"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// reclaimFields prepares the adoption of a child that was restored without its managed fields. The
// backup tool then manages every field, and the operator's apply could never remove one.
//
// Most of a Lease belongs to the daemon, so only the operator's old commands are removed from it.
func (a *applier) reclaimFields(ctx context.Context, live client.Object) error {
	if ownership(a.o.TauDaemon, live) == ours || managedByUs(live) {
		return nil
	}
	managers := sets.New[string]()
	for _, f := range live.GetManagedFields() {
		managers.Insert(f.Manager)
	}
	patchType := types.JSONPatchType
	patch, err := csaupgrade.UpgradeManagedFieldsPatch(live, managers, FieldOwner)
	if err != nil {
		return fmt.Errorf("read the managed fields of %s %s: %w", kindOf(live), live.GetName(), err)
	}
	if _, is := live.(*coordinationv1.Lease); is {
		patchType = types.MergePatchType
		patch = fmt.Appendf(nil, `{"metadata":{"annotations":{%q:null,%q:null}}}`, v1alpha1.AnnotationCommands,
			v1alpha1.AnnotationWitnessed)
	}
	if patch == nil {
		return nil
	}
	a.done.Wrote = true
	if err := a.Client.Patch(ctx, live, client.RawPatch(patchType, patch), client.FieldOwner(FieldOwner),
		client.DisableReadYourWritesConsistency); err != nil {
		return fmt.Errorf("take over the fields of %s %s: %w", kindOf(live), live.GetName(), err)
	}
	return nil
}
