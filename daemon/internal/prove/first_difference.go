package prove

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
	"github.com/taudaemon/taudaemon/specs"
)

// Difference is the first output that an edited spec computes differently from the bundled one, when
// both receive the inputs of a trace.
type Difference struct {
	File   string `json:"file"`
	Line   int    `json:"line"`
	Stream string `json:"stream"`
	// Step counts the trace's steps from 1. Value is the stream's value there, 0 or 1.
	Step  int    `json:"step"`
	Value uint64 `json:"value"`
}

// String returns the difference in words.
func (d *Difference) String() string {
	return fmt.Sprintf("%s:%d: at step %d, %s is %d, and in the bundled spec it is %d",
		d.File, d.Line, d.Step, d.Stream, d.Value, d.Value^1)
}

// firstDifference runs each spec and its bundled version through a trace. It returns nil if their
// outputs are the same.
func (x *explorer) firstDifference(steps []Step) *Difference {
	set := x.boot.Specs
	original := bundledFor(set, x.automata.LongHold())
	own, _ := newAutomata(set, true) // Both sets are known to load.
	bundled, _ := newAutomata(original, true)
	for i := range steps {
		for _, id := range runOrder {
			if !own.feed(id, &steps[i]) || !bundled.feed(id, &steps[i]) {
				continue
			}
			if d := differs(own.specs[id], bundled.specs[id], set[id].Text, original[id].Text); d != nil {
				d.File = path.Base(set[id].Name)
				d.Step = i + 1
				return d
			}
		}
	}
	return nil
}

// bundledFor returns set with the bundled texts.
func bundledFor(set [SpecCount]core.Spec, longHold bool) [SpecCount]core.Spec {
	for id := range contract.Supporting {
		set[id].Text = specs.Bundled()[id.File()]
	}
	set[kernelAt].Text = specs.Bundled()[path.Base(specs.KernelV35)]
	if longHold {
		set[kernelAt].Text = specs.Bundled()[path.Base(specs.KernelLongHold)]
	}
	return set
}

// runOrder has the specs that may be edited, in the order of core.Consult.
var runOrder = []contract.ID{
	contract.EchoCrossCheck, contract.CooldownCrossCheck, contract.EntryAdapter, contract.ExitAdapter,
	contract.Kernel, contract.InvariantMonitor, contract.LivenessMonitor,
}

// feed steps one spec's engine with its inputs of a step, and reports whether the step has any. It
// overwrites the spec's initial state, so b is of no other use afterwards.
func (b *automata) feed(id contract.ID, s *Step) bool {
	a := b.specs[id]
	switch {
	case s.kernel != nil && id == contract.Kernel:
		b.kernel.Encode(*s.kernel, a.in)
	case s.kernel != nil:
		b.monitors[id].Encode(bitsOf(s.rows[id], a.bits), a.in)
	case s.Inputs != nil && s.monitor == id:
		b.monitors[id].Encode(s.Inputs, a.in)
	default:
		return false
	}
	after, err := a.run(a.words[0])
	a.words[0] = after
	return err == nil
}

// differs compares the latest outputs of two specs. Of several that differ, it prefers one whose
// definition is edited, because the others only follow that one.
func differs(own, bundled *automaton, ownText, bundledText string) (found *Difference) {
	theirs := bundled.engine.Info().Outputs
	for i, stream := range own.engine.Info().Outputs {
		k := slices.IndexFunc(theirs, func(s lang.Stream) bool { return path.Base(s.Path) == path.Base(stream.Path) })
		if k < 0 || stream.Bits > 0 || own.out[i] == bundled.out[k] {
			continue
		}
		line, clauses := definitionOf(ownText, stream.Name)
		_, others := definitionOf(bundledText, theirs[k].Name)
		d := &Difference{Line: line, Stream: stream.Name, Value: own.out[i]}
		for n, clause := range clauses {
			if n < len(others) && !same(clause, others[n]) {
				d.Line = editedPart(clause, others[n]).Pos.Line
				return d
			}
		}
		found = cmp.Or(found, d)
	}
	return found
}

// definitionOf returns the equations of an output, including those for its initial values, and the
// line of the first. If a conditional defines the output, it returns the line of the declaration.
func definitionOf(text, output string) (line int, clauses []*lang.Node) {
	spec, _ := lang.Parse("", []byte(text)) // It has been loaded before.
	clauses = slices.DeleteFunc(spec.Clauses(), func(n *lang.Node) bool {
		return n.Op != lang.OpEq || n.A.Name != output
	})
	if len(clauses) > 0 {
		return clauses[0].A.Pos.Line, clauses
	}
	return spec.Decls[slices.IndexFunc(spec.Decls, func(d lang.Decl) bool { return d.Name == output })].Pos.Line, nil
}

// same reports whether two terms are equal, apart from their positions.
func same(a, b *lang.Node) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Op == b.Op && a.Name == b.Name && a.At == b.At && a.Value == b.Value && same(a.A, b.A) && same(a.B, b.B)
}

// editedPart descends into a for as long as one operand is the same as in b.
func editedPart(a, b *lang.Node) *lang.Node {
	switch {
	case b == nil || a.Op != b.Op || a.A == nil:
		return a
	case same(a.B, b.B):
		return editedPart(a.A, b.A)
	case same(a.A, b.A) && a.B != nil:
		return editedPart(a.B, b.B)
	}
	return a
}
