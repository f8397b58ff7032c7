package prove

import "github.com/taudaemon/taudaemon/daemon/core"

// Coordinator is the decision code under test. A nil function defaults to that of package core,
// which the daemon runs. Tests replace functions to inject bugs.
type Coordinator struct {
	Assess  func(p *core.Params, s *core.State, o *core.Observation) core.Facts
	Consult func(p *core.Params, s *core.State, o *core.Observation, f *core.Facts, specs core.Specs) core.Verdicts
	Decide  func(
		p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
	) (core.State, core.Decision)
	ApplyOutcome func(s core.State, out *core.Outcome) (core.State, error)
	Execute      func(p *core.Params, s core.State, o *core.StepObservation) (core.State, core.Step)
	ApplyBoot    func(s core.State, b *core.Boot) core.State

	// decideInto is like Decide, but writes its results through pointers to avoid copying.
	decideInto func(
		*core.State, *core.Decision, *core.Params, *core.State, *core.Observation, *core.Facts, *core.Verdicts)
}

// withCore returns c with each nil function set to its counterpart in package core.
func (c Coordinator) withCore() Coordinator {
	if c.Assess == nil {
		c.Assess = core.Assess
	}
	if c.Consult == nil {
		c.Consult = core.Consult
	}
	c.decideInto = c.decideByCopy
	if c.Decide == nil {
		c.Decide = core.Decide
		c.decideInto = core.DecideInto
	}
	if c.ApplyOutcome == nil {
		c.ApplyOutcome = core.ApplyOutcome
	}
	if c.Execute == nil {
		c.Execute = core.Execute
	}
	if c.ApplyBoot == nil {
		c.ApplyBoot = core.ApplyBoot
	}
	return c
}

func (c Coordinator) decideByCopy(
	next *core.State, d *core.Decision, p *core.Params, s *core.State, o *core.Observation, f *core.Facts,
	v *core.Verdicts,
) {
	*next, *d = c.Decide(p, *s, o, *f, v)
}
