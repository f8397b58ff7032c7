package plan

import "cmp"

// Setback records the failures in applying a plan that affect which pod may run.
type Setback struct {
	// Template: no pod of the plan's template could start.
	Template bool
	// Children: a step before the StatefulSet failed.
	Children bool
	// Trial is why a trial pod could not be created, or "".
	Trial string
}

// Or returns the setbacks of both.
func (s Setback) Or(t Setback) Setback {
	return Setback{
		Template: s.Template || t.Template,
		Children: s.Children || t.Children,
		Trial:    cmp.Or(s.Trial, t.Trial),
	}
}

// After returns p without the actions that the setback rules out. It does not modify p.
func (p *Plan) After(o *Observed, s Setback) *Plan {
	if s == (Setback{}) {
		return p
	}
	left := *p
	if s.Trial != "" {
		left.Trial.fail(o, s.Trial)
		left.Held = o.trialProblem(&left.Trial)
	}
	if s.Template {
		left.Template = o.Approved()
		left.DeletePod = ""
		left.NewLedger = false
	}
	// Don't start an agent whose children are incomplete, unless it has a position to guard.
	starts := o.LiveReplicas() == 0 && o.Pod == nil && !ShowsPosition(o.TauDaemon)
	// An agent whose change of mode or market failed stays stopped, rather than restart on its old
	// ledger.
	if s.Children && starts || s.Template && p.NewLedger {
		left.Replicas = 0
	}
	return &left
}
