package plan

import (
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// This file holds back a template that gives a Live agent a new limit in percent instead of basis points,
// whether or not that template would get a trial. The annotation v1alpha1.AnnotationAcceptLimits lets it through.

// MayHaveMistypedLimits reports whether WithholdMistypedLimits must be called. Most reconciles can do
// without the approved spec, which costs a request.
func (o *Observed) MayHaveMistypedLimits() bool {
	return o.Wanted != nil && o.limitsAreNew() && len(agentspec.MistypedAtFirstStart(&o.TauDaemon.Spec)) > 0
}

// limitsAreNew reports whether the wanted template may have new limits, and can be held back. An agent that may
// find a position, and has neither an approved template nor a working pod, always starts, because only its
// daemon can guard that position.
func (o *Observed) limitsAreNew() bool {
	if o.Approved() != nil || o.Pod != nil && PodFailure(o.Pod) == "" && !o.hasWanted(o.Pod) {
		return o.Edited() && !o.wantedIsApproved()
	}
	hasRun := o.Applied != nil || o.Pod != nil || o.TauDaemon.Status.Position != nil
	mayInherit := o.HeadState.Before != nil || o.HeadState.BeforeErr != nil || o.TauDaemon.Spec.Ledger.Archive.Enabled()
	return !hasRun && !mayInherit
}

// WithholdMistypedLimits sets o.WantedErr if a limit that differs from the approved spec looks like a percentage.
// If approved is nil, every limit counts as new.
func (o *Observed) WithholdMistypedLimits(approved *v1alpha1.TauDaemonSpec) {
	td := o.TauDaemon
	if approved == nil {
		approved = &v1alpha1.TauDaemonSpec{}
	}
	limits := agentspec.MistypedLimits(&td.Spec, agentspec.EditedLimits(approved, &td.Spec))
	if limits.AcceptedBy(strings.Split(Command(td, v1alpha1.AnnotationAcceptLimits), ",")) {
		return
	}
	o.Wanted = nil
	o.WantedErr = fmt.Errorf("%w. If you meant that, run kubectl annotate --overwrite taudaemon %s -n %s %s=%s",
		limits.Err(), td.Name, td.Namespace, v1alpha1.AnnotationAcceptLimits, limits.Settings())
}
