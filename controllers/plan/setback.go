package plan

// Setback is what failed while a plan was applied, as far as that changes which pod may run.
type Setback struct {
	// Template: no pod of the plan's template could start.
	Template bool
	// Children: a step before the StatefulSet failed.
	Children bool
}

// Or returns the setbacks of both.
func (s Setback) Or(t Setback) Setback {
	return Setback{Template: s.Template || t.Template, Children: s.Children || t.Children}
}

// After returns what is left of p after a setback. It never changes p, and only ever does less.
func (p *Plan) After(o *Observed, s Setback) *Plan {
	if s == (Setback{}) {
		return p
	}
	left := *p
	if s.Template {
		left.Template = o.Approved()
		left.DeletePod = ""
		left.NewLedger = false
	}
	// No agent starts on half of its children, except to guard a position.
	starts := o.LiveReplicas() == 0 && !ShowsPosition(o.TauDaemon)
	// One that was leaving its ledger does not return to it.
	if s.Children && starts || s.Template && p.NewLedger {
		left.Replicas = 0
	}
	return &left
}
