package engine

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// Remember enables memoization of spec steps by state and inputs. It is meant for backtests, which
// repeat the same few steps for hundreds of thousands of ticks. Specs that read numbers or run in
// another process are not memoized.
func (s *Set) Remember() {
	for i, e := range s.engines {
		if _, embedded := e.(*tau.Embedded); embedded && readsOnlyBits(e.Info()) {
			s.caches[i] = &stepCache{states: map[string]*specState{}}
			s.caches[i].setState(e.Snapshot())
		} else if embedded && len(e.Info().State) == 0 {
			s.repeats[i] = &repeat{}
		}
	}
}

func readsOnlyBits(info tau.Info) bool {
	for _, in := range info.Inputs {
		if in.Bits > 0 {
			return false
		}
	}
	return len(info.Inputs) <= 64
}

// stepCache caches the steps of one spec, by state and inputs.
type stepCache struct {
	at     *specState
	states map[string]*specState // states holds the spec's known states, keyed by their snapshots.
}

// specState is one state of a spec, with the cached results of the steps from it.
type specState struct {
	// words is the state's snapshot. It must not be modified, because records share it.
	words   []uint64
	results map[uint64]result
	// The most recently used cache entry is kept here. Most steps repeat it, and then need no map
	// lookup.
	lastRow uint64
	last    result
}

// result is what a step returns: a spec's outputs and its next state.
type result struct {
	bits   contract.Bits          // bits holds the outputs if the spec is not the kernel.
	kernel contract.KernelOutputs // kernel holds the outputs if the spec is the kernel.
	next   *specState
}

// setState makes the state with the snapshot words current. It keeps a reference to words.
func (t *stepCache) setState(words []uint64) {
	key := fmt.Sprint(words)
	t.at = t.states[key]
	if t.at == nil {
		t.at = &specState{words: words, results: map[uint64]result{}}
		t.states[key] = t.at
	}
}

// cachedStep returns the result of spec i for a row of inputs, calling step on a cache miss.
func (s *Set) cachedStep(i int, row uint64, step func() (result, error)) (result, error) {
	t := s.caches[i]
	from := t.at
	a := from.last
	known := from.last.next != nil && from.lastRow == row
	if !known {
		a, known = from.results[row]
	}
	if !known {
		err := s.engines[i].Restore(from.words)
		if err == nil {
			a, err = step()
		}
		if err != nil {
			return a, err
		}
		t.setState(s.engines[i].Snapshot())
		a.next = t.at
		from.results[row] = a
	}
	from.lastRow = row
	from.last = a
	t.at = a.next
	s.stepped[i] = true
	return a, nil
}

// rowOf packs a list of input bits into a number. The first bit is the lowest.
func rowOf(in []uint64) (row uint64) {
	for i, v := range in {
		row |= v << (i & 63) // The mask lets the compiler omit its check of the shift count.
	}
	return row
}

// repeat caches the last inputs and outputs of a stateless spec with numeric inputs.
type repeat struct {
	in  []uint64
	out contract.Bits
}

// stateless runs one step of a spec, or returns the cached outputs if the spec has no state and its
// inputs are unchanged.
func (s *Set) stateless(id contract.ID, in []uint64) (contract.Bits, error) {
	r := s.repeats[id]
	if r != nil && slices.Equal(r.in, in) {
		return r.out, nil
	}
	out, err := s.monitor(id, in)
	if r != nil && err == nil {
		*r = repeat{append(r.in[:0], in...), out}
	}
	return out, err
}
