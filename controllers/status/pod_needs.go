package status

import (
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// podNeeds returns status.internal.needs for an agent that runs in that mode. While an edit is held back,
// a pod that restarts still uses the approved template, so the list covers both templates.
func podNeeds(o *plan.Observed, mode v1alpha1.Mode) (needs []string) {
	if mode != v1alpha1.ModeLive {
		return nil
	}
	if o.Applied == nil {
		needs = slices.Clone(o.TauDaemon.Status.Needs) // a pod may have outlived its StatefulSet
	} else {
		needs = slices.AppendSeq(needs, strings.FieldsSeq(o.Applied.Needs))
	}
	if o.Wanted != nil {
		needs = slices.AppendSeq(needs, strings.FieldsSeq(o.Wanted.Template.Needs))
	}
	slices.Sort(needs)
	return slices.Compact(needs)
}
