package plan

import "cmp"

// ApplyFailures records the failures in applying a plan that affect which pod may run.
type ApplyFailures struct {
	// Template: no pod of the plan's template could start.
	Template bool
	// Children: a step before the StatefulSet failed.
	Children bool
	// Trial is why a trial pod could not be created, or "".
	Trial string
}

// Or returns the failures of both.
func (f ApplyFailures) Or(other ApplyFailures) ApplyFailures {
	return ApplyFailures{
		Template: f.Template || other.Template,
		Children: f.Children || other.Children,
		Trial:    cmp.Or(f.Trial, other.Trial),
	}
}

// After returns p without the actions that the failures rule out. It does not modify p.
func (p *Plan) After(o *Observed, f ApplyFailures) *Plan {
	if f == (ApplyFailures{}) {
		return p
	}
	left := *p
	if f.Trial != "" {
		left.Trial.fail(o, f.Trial)
		left.Held = o.trialProblem(&left.Trial)
	}
	if f.Template {
		left.Template = o.Approved()
		left.DeletePod = ""
		left.NewLedger = false
	}
	// Don't start an agent whose children are incomplete, unless it has a position to guard.
	starts := o.LiveReplicas() == 0 && o.Pod == nil && !ShowsPosition(o.TauDaemon)
	// An agent whose change of mode or market failed stays stopped, rather than restart on its old
	// ledger.
	if f.Children && starts || f.Template && p.NewLedger {
		left.Replicas = 0
	}
	return &left
}
