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
	"github.com/taudaemon/taudaemon/controllers/status"
)

// reclaimFields prepares the adoption of a child that was restored without its managed fields. The
// backup tool then manages every field, and the operator's apply could never remove one.
//
// Most of a Lease belongs to the daemon, so only the operator's old commands are removed from it.
func (a *applier) reclaimFields(ctx context.Context, live client.Object) status.Result {
	if ownership(a.observed.TauDaemon, live) == ours || managedByUs(live) {
		return status.Result{}
	}
	managers := sets.New[string]()
	for _, f := range live.GetManagedFields() {
		managers.Insert(f.Manager)
	}
	patchType := types.JSONPatchType
	patch, err := csaupgrade.UpgradeManagedFieldsPatch(live, managers, FieldOwner)
	if err != nil {
		return failed(fmt.Errorf("read the managed fields of %s %s: %w", kindOf(live), live.GetName(), err))
	}
	if _, is := live.(*coordinationv1.Lease); is {
		patchType = types.MergePatchType
		patch = fmt.Appendf(nil, `{"metadata":{"annotations":{%q:null,%q:null}}}`, v1alpha1.AnnotationCommands,
			v1alpha1.AnnotationWitnessed)
	}
	if patch == nil {
		return status.Result{}
	}
	err = a.Client.Patch(ctx, live, client.RawPatch(patchType, patch), client.FieldOwner(FieldOwner),
		client.DisableReadYourWritesConsistency)
	return wrote(err, "take over the fields of %s %s", kindOf(live), live.GetName())
}
