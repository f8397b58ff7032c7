package controllers

import (
	"context"

	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// adminLabels returns the administrator's labels for the agent's children: see desired.PodLabels.
//
// Until an edit is applied, each label keeps the value that it has on the Lease. An admission
// policy may reject a mistyped or deleted label. That must fail the edit's trial, and not the
// writes that carry a command or start a failover.
func (a *applier) adminLabels() map[string]string {
	o := a.observed
	var kept, declared map[string]string
	editWaits := o.Wanted == nil || a.plan.Template == nil || a.plan.Template.Digest != o.Wanted.Template.Digest
	if (editWaits || o.SpecSetAside) && o.Approved() != nil && o.HasLease() {
		kept = o.Lease.Labels
	}
	if o.NotAllowed == nil {
		declared = o.TauDaemon.Spec.Pod.Labels
	}
	return a.Settings.PodLabels.Resolve(kept, declared)
}

// createChild creates a child with the administrator's labels.
func (a *applier) createChild(ctx context.Context, child client.Object, options ...client.CreateOption) error {
	child.SetLabels(labels.Merge(a.adminLabels(), child.GetLabels()))
	return a.Client.Create(ctx, child, append(options, client.FieldOwner(FieldOwner))...)
}
