package rules

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// Step is what a rule read and wrote in one step.
type Step struct {
	// Rule is the rule's name, and Info has its streams.
	Rule string
	Info lang.Info
	// Events has the facts that name the step's event, such as sold and lost. It is empty for the
	// step of the tick itself.
	Events []string
	// In and Out have the value of each stream, 0 or 1.
	In, Out []uint64
	// Before and After are the rule's state, in the order of Info.State.
	Before, After []uint64
	// CatchUp is true for a step in which a new rule goes through the time before it was added.
	CatchUp bool
}

// Steps returns the steps that [Journal.Tick] would run, and does not change j.
func (j *Journal) Steps(all []Rule, now *Now) (steps []Step) {
	scratch := *j
	scratch.tick(all, now, &steps)
	return steps
}

// lastStep describes the step that the rule has just run from the state before, for an event
// of this kind.
func (r *runner) lastStep(kind Kind, before uint16) Step {
	s := Step{Rule: r.Name, Info: r.program.Info(), In: slices.Clone(r.machine.in), Out: slices.Clone(r.machine.out)}
	s.CatchUp = r.catchingUp
	s.Before = make([]uint64, len(s.Info.State))
	s.After = make([]uint64, len(s.Info.State))
	unpack(s.Before, uint32(before))
	unpack(s.After, uint32(r.run.Bits))
	for i, each := range eventKinds {
		if kind&each != 0 {
			s.Events = append(s.Events, eventNames[i])
		}
	}
	return s
}
