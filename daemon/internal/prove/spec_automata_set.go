package prove

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// SpecCount is the number of specs: eight supporting specs, then the kernel. kernelAt is the
// kernel's index.
const (
	SpecCount = int(contract.Count)
	kernelAt  = int(contract.Supporting)
)

// specStates holds the state of each of the nine specs, as an ID in that spec's automaton.
type specStates [SpecCount]uint16

// automata implements core.Specs with cached transition tables. The field at holds the specs'
// states before the tick, and next their states after it.
type automata struct {
	specs    [SpecCount]*automaton
	monitors [contract.Supporting]*contract.Binding
	kernel   *contract.KernelBinding
	at, next specStates
	buffer   core.InputBuffer
	// fail, if set, is returned for the tick's last spec, to simulate a tick without a verdict.
	fail error
	// inputRows are the inputs that the supporting specs received in this tick.
	inputRows [contract.Supporting]uint32
	// burned is the index in the kernel's saved state of has_burned, its flag that a burn has
	// happened. It is -1 if the search must keep that flag, because other outputs may depend on it.
	burned int
	// keepsBurned is set if the kernel's last step handled its has_burned flag correctly: a burn
	// sets the flag, and nothing clears it.
	keepsBurned bool
}

// lastSpec is the spec that core runs last. If its verdict is missing, all others have already
// stepped. That is the hardest case, because all their new states must be discarded.
const lastSpec = contract.LivenessMonitor

// newAutomata compiles the specs into transition tables. If fullState is set, states keep the
// kernel's has_burned flag even if no decision depends on it.
func newAutomata(set [SpecCount]core.Spec, fullState bool) (*automata, error) {
	b := &automata{burned: -1}
	var errs []error
	for i, spec := range set {
		e, err := tau.NewEmbedded(spec.Name, []byte(spec.Text))
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if i == kernelAt {
			b.kernel, err = contract.BindKernel(e.Info())
		} else {
			b.monitors[i], err = contract.ID(i).Bind(e.Info())
		}
		errs = append(errs, err)
		b.specs[i], err = newAutomaton(e)
		errs = append(errs, err)
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	if fullState {
		return b, nil
	}
	slot, err := b.burnedIsWriteOnly()
	b.burned = slot
	return b, err
}

// Monitor steps one supporting spec with the inputs in, and returns its outputs.
func (b *automata) Monitor(id contract.ID, in []uint64) (contract.Bits, error) {
	a := b.specs[id]
	if a.bits <= maxNarrow {
		b.inputRows[id] = rowOf(in)
	}
	s, err := a.step(b.at[id], in, func() (specStep, error) { return b.ask(id, in, b.at[id]) })
	b.next[id] = s.next
	if id == lastSpec && b.fail != nil {
		err = b.fail
	}
	return contract.Bits(s.out), err
}

func (b *automata) ask(id contract.ID, in []uint64, state uint16) (specStep, error) {
	a := b.specs[id]
	b.monitors[id].Encode(in, a.in)
	words, err := a.run(a.words[state])
	if err != nil {
		return specStep{}, err
	}
	out, err := b.monitors[id].Decode(a.out)
	if err != nil {
		return specStep{}, err
	}
	next, err := a.intern(words)
	return specStep{out: uint32(out), next: next}, err
}

// peek returns the outputs and next state of a spec for the given state and input bits. It does not
// advance the spec.
func (b *automata) peek(id contract.ID, state uint16, row uint32) (specStep, error) {
	a := b.specs[id]
	if at := *a.at(state, row); at != 0 {
		return a.steps[at], nil
	}
	in := make([]uint64, a.bits)
	for i := range in {
		in[i] = uint64(row >> i & 1)
	}
	return a.step(state, in, func() (specStep, error) { return b.ask(id, in, state) })
}

// FailedInvariants implements core.Specs.
func (b *automata) FailedInvariants(verdict contract.Bits) []string {
	return b.monitors[contract.InvariantMonitor].FailedInvariants(verdict)
}

// Kernel steps the kernel with the inputs in, and returns its outputs.
func (b *automata) Kernel(in contract.KernelInputs) (contract.KernelOutputs, error) {
	a := b.specs[kernelAt]
	state := b.at[kernelAt]
	row := kernelRow(in)
	s, err := a.step(state, row[:min(len(row), a.bits)], func() (specStep, error) {
		return b.askKernel(in, a.words[state])
	})
	if err != nil {
		return contract.KernelOutputs{}, err
	}
	b.next[kernelAt] = s.next
	b.keepsBurned = s.keepsBurned
	return a.outputs[s.out], nil
}

// kernelRow returns the kernel's inputs as 0s and 1s, in the order in which the kernel declares
// them. HoldExpired comes last, because not every kernel reads it.
func kernelRow(in contract.KernelInputs) (row [6]uint64) {
	for i, on := range [...]bool{
		in.PriceHigh, in.VolumeFresh, in.TrendUp, in.ProfitGuard, in.FailureEcho, in.HoldExpired,
	} {
		if on {
			row[i] = 1
		}
	}
	return row
}

// askKernel runs one step of the kernel in the engine. The search may omit has_burned, the kernel's
// flag that a burn has happened. askKernel then returns the outputs with the flag clear, and runs
// again with it set to check that it stays set.
func (b *automata) askKernel(in contract.KernelInputs, words []uint64) (specStep, error) {
	a := b.specs[kernelAt]
	b.kernel.Encode(in, a.in)
	after, err := a.run(words)
	if err != nil {
		return specStep{}, err
	}
	out, err := b.kernel.Decode(a.out)
	if err != nil {
		return specStep{}, err
	}
	s := specStep{keepsBurned: !out.Burn || out.HasBurned}
	if b.burned >= 0 {
		after[b.burned] = 0
		out.HasBurned = false
		set := slices.Clone(words)
		set[b.burned] = 1
		if _, err := a.run(set); err != nil {
			return specStep{}, err
		}
		with, err := b.kernel.Decode(a.out)
		if err != nil {
			return specStep{}, err
		}
		s.keepsBurned = s.keepsBurned && with.HasBurned
	}
	s.out = a.internOutputs(out)
	s.next, err = a.intern(after)
	return s, err
}

// LongHold reports whether the daemon tells the kernel when a position is too old. Otherwise the
// kernel uses its own timer of three ticks.
func (b *automata) LongHold() bool { return b.kernel.LongHold() }

// Buffer returns scratch space that core reuses for the specs' inputs.
func (b *automata) Buffer() *core.InputBuffer { return &b.buffer }

// Words returns the saved state of every spec after this tick.
func (b *automata) Words() core.Words { return b.words(b.next) }

func (b *automata) words(at specStates) (w core.Words) {
	for i, a := range b.specs {
		w[i] = a.words[at[i]]
	}
	return w
}

// find returns the state IDs of the specs' snapshots. An empty snapshot is the initial state.
func (b *automata) find(w *core.Words) (at specStates, err error) {
	for i, a := range b.specs {
		if len(w[i]) == 0 {
			continue
		}
		switch &w[i][0] {
		case &a.words[b.next[i]][0]:
			at[i] = b.next[i] // The spec is in its state from after this tick.
		case &a.words[b.at[i]][0]:
			at[i] = b.at[i] // The tick had no verdict, so the spec did not advance.
		default:
			if at[i], err = a.intern(w[i]); err != nil {
				return at, err
			}
		}
	}
	return at, nil
}

// burnedIsWriteOnly checks that has_burned, the kernel's flag that a burn has happened, affects no
// other output in any state. If so, the search can omit the flag, and the result is its index in
// the kernel's saved state. Otherwise the result is -1.
func (b *automata) burnedIsWriteOnly() (int, error) {
	a := b.specs[kernelAt]
	info := a.engine.Info()
	slot := -1
	for i, s := range info.State {
		for _, o := range info.Outputs {
			if o.Name == s.Output && path.Base(o.Path) == "has_burned.out" {
				if slot >= 0 {
					// The kernel remembers the flag for more than one tick, so it can't be omitted.
					return -1, nil
				}
				slot = i
			}
		}
	}
	if slot < 0 || a.words[0][slot] != 0 {
		return -1, nil
	}
	seen := map[string]bool{}
	queue := [][]uint64{a.words[0]}
	for len(queue) > 0 {
		words := queue[0]
		queue = queue[1:]
		if len(seen) > maxSpecStates {
			return -1, fmt.Errorf("%w: kernel %s has more than %d states", ErrTooLarge, info.SpecName, maxSpecStates)
		}
		for row := range uint64(1) << len(info.Inputs) {
			for i := range a.in {
				a.in[i] = row >> i & 1
			}
			clear := slices.Clone(words)
			set := slices.Clone(words)
			clear[slot] = 0
			set[slot] = 1
			after, out, err := b.withoutBurned(clear, slot)
			if err != nil {
				return -1, err
			}
			other, otherOut, err := b.withoutBurned(set, slot)
			if err != nil {
				return -1, err
			}
			if out != otherOut || !slices.Equal(after, other) {
				return -1, nil
			}
			if k := fmt.Sprint(after); !seen[k] {
				seen[k] = true
				queue = append(queue, after)
			}
		}
	}
	return slot, nil
}

// withoutBurned steps the kernel. It returns the next saved state and the outputs, and clears in
// both the flag that a burn has happened.
func (b *automata) withoutBurned(words []uint64, slot int) ([]uint64, contract.KernelOutputs, error) {
	a := b.specs[kernelAt]
	after, err := a.run(words)
	if err != nil {
		return nil, contract.KernelOutputs{}, err
	}
	out, err := b.kernel.Decode(a.out)
	after[slot] = 0
	out.HasBurned = false
	return after, out, err
}
