package prove

import (
	"context"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// ErrTooLarge means that an exploration would take too much time or memory.
var ErrTooLarge = errors.New("too much to explore")

// maxSpecStates bounds the states of one spec.
const maxSpecStates = 1 << 16

// automaton is a spec as a lazily built transition table. It runs the embedded engine once for each
// state and combination of inputs, and caches the result.
type automaton struct {
	engine  *tau.Embedded
	in, out []uint64 // The engine reuses these buffers at every step.
	// words holds the engine's snapshot of each state. State 0 is the initial state.
	words [][]uint64
	index map[string]uint16
	// bits is the number of the spec's input bits, or more than maxNarrow if an input is a number.
	// A spec with at most maxNarrow bits caches its transitions in the array narrow, and any other
	// in the map wide.
	bits   int
	narrow [][]uint32
	wide   map[wideRow]uint32
	// steps lists the distinct results of stepping the spec. The transition caches hold indexes
	// into it, and 0 means not computed yet.
	steps []specStep
	seen  map[specStep]uint32
	// outputs lists the distinct outputs of the kernel, so that a cached step needs only an index.
	outputs []contract.KernelOutputs
	known   map[contract.KernelOutputs]uint32
}

// specStep is the result of a step: the outputs and the next state. The outputs are contract.Bits,
// or an index into automaton.outputs for the kernel.
type specStep struct {
	out  uint32
	next uint16
	// keepsBurned is set if the kernel's step handled its has_burned flag correctly: a burn sets
	// the flag, and nothing clears it.
	keepsBurned bool
}

// wideRow is the cache key for a spec with numeric inputs: a state and the inputs. No spec reads
// more than four numbers.
type wideRow struct {
	state uint16
	in    [4]uint64
}

// maxNarrow is the most input bits for which transitions are cached in an array. It is the input
// width of the liveness monitor (spec 05).
const maxNarrow = 13

func newAutomaton(e *tau.Embedded) (*automaton, error) {
	info := e.Info()
	a := &automaton{
		engine: e,
		in:     make([]uint64, len(info.Inputs)),
		out:    make([]uint64, len(info.Outputs)),
		index:  map[string]uint16{},
		bits:   len(info.Inputs),
		wide:   map[wideRow]uint32{},
		steps:  make([]specStep, 1),
		seen:   map[specStep]uint32{},
		known:  map[contract.KernelOutputs]uint32{},
	}
	for _, s := range info.Inputs {
		if s.Bits > 0 {
			a.bits = maxNarrow + 1
		}
	}
	_, err := a.intern(e.Snapshot())
	return a, err
}

// intern returns the ID of the state with this snapshot, and assigns one if the state is new.
func (a *automaton) intern(words []uint64) (uint16, error) {
	k := fmt.Sprint(words)
	if id, ok := a.index[k]; ok {
		return id, nil
	}
	if len(a.words) == maxSpecStates {
		return 0, fmt.Errorf("%w: spec %s has more than %d states",
			ErrTooLarge, a.engine.Info().SpecName, maxSpecStates)
	}
	id := uint16(len(a.words))
	a.index[k] = id
	a.words = append(a.words, words)
	a.narrow = append(a.narrow, nil)
	return id, nil
}

// at returns the cache slot for the transition from a state on the given input bits.
func (a *automaton) at(state uint16, row uint32) *uint32 {
	if a.narrow[state] == nil {
		a.narrow[state] = make([]uint32, 1<<a.bits)
	}
	return &a.narrow[state][row]
}

// step returns the spec's outputs and next state for the inputs in. It calls ask on a cache miss.
func (a *automaton) step(state uint16, in []uint64, ask func() (specStep, error)) (specStep, error) {
	if a.bits > maxNarrow {
		k := wideRow{state: state}
		copy(k.in[:], in)
		place := a.wide[k]
		s, err := a.cached(&place, ask)
		a.wide[k] = place
		return s, err
	}
	return a.cached(a.at(state, rowOf(in)), ask)
}

// cached returns the result in a table slot, calling ask if the slot is empty.
func (a *automaton) cached(place *uint32, ask func() (specStep, error)) (specStep, error) {
	if *place != 0 {
		return a.steps[*place], nil
	}
	s, err := ask()
	if err != nil {
		return s, err
	}
	at, ok := a.seen[s]
	if !ok {
		at = uint32(len(a.steps))
		a.steps = append(a.steps, s)
		a.seen[s] = at
	}
	*place = at
	return s, nil
}

// run restores the engine to the saved state words, and steps it with the inputs in a.in. It
// returns the next saved state.
func (a *automaton) run(words []uint64) ([]uint64, error) {
	if err := a.engine.Restore(words); err != nil {
		return nil, err
	}
	if err := a.engine.Step(context.Background(), a.in, a.out); err != nil {
		return nil, err
	}
	return a.engine.Snapshot(), nil
}

// internOutputs returns the index of the kernel's outputs in a.outputs, and adds them if they are
// new.
func (a *automaton) internOutputs(out contract.KernelOutputs) uint32 {
	at, ok := a.known[out]
	if !ok {
		at = uint32(len(a.outputs))
		a.outputs = append(a.outputs, out)
		a.known[out] = at
	}
	return at
}

// rowOf packs a list of input bits into a number. The first bit is the lowest.
func rowOf(in []uint64) (row uint32) {
	for i, v := range in {
		row |= uint32(v&1) << i
	}
	return row
}
