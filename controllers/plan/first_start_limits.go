package plan

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// withholdFirstLimits sets o.WantedErr if a new Live agent has a limit that looks like a percentage. A trial
// finds such a limit in an edit, but a first pod has no trial. The user accepts the limit as in an edit: a
// suspended agent takes any template.
//
// An agent that may find a position in an earlier ledger or in its archive always starts, because only its
// daemon can guard that position.
func (o *Observed) withholdFirstLimits() {
	spec := &o.TauDaemon.Spec
	hasRun := o.Applied != nil || o.Pod != nil || o.TauDaemon.Status.Position != nil
	mayInherit := o.HeadState.Before != nil || o.HeadState.BeforeErr != nil || spec.Ledger.Archive.Enabled()
	if o.Wanted == nil || hasRun || mayInherit || spec.Suspend {
		return
	}
	if err := agentspec.MistypedAtFirstStart(spec).Err(); err != nil {
		o.Wanted = nil
		o.WantedErr = fmt.Errorf("%w. If you meant that, set spec.suspend to true, and to false once the agent is "+
			"Suspended", err)
	}
}
