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
			s.caches[i] = &stepCache{states: map[string]*specState{}, owners: map[*uint64]*specState{}}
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
	states map[string]*specState  // states holds the spec's known states, keyed by their snapshots.
	owners map[*uint64]*specState // owners holds the same states, keyed by their snapshots' addresses.
}

// specState is one state of a spec, with the cached results of the steps from it.
type specState struct {
	// words is the state's snapshot. It must not be modified, because records share it.
	words []uint64
	// results has one for each row of inputs that has occurred. They are few, so a list beats a map.
	results []*result
	rows    []uint64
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
		t.at = &specState{words: words}
		t.states[key] = t.at
		if len(words) > 0 {
			t.owners[&words[0]] = t.at
		}
	}
}

// returnTo is a fast setState for a snapshot that the cache itself has returned. It reports whether words
// is one. The engine need not follow, because a cache miss restores it.
func (t *stepCache) returnTo(words []uint64) bool {
	if len(words) == 0 || len(words) != len(t.at.words) {
		return false
	}
	if &words[0] == &t.at.words[0] {
		return true
	}
	known := t.owners[&words[0]]
	if known != nil {
		t.at = known
	}
	return known != nil
}

// recall takes the known step for a row of inputs, and returns its result. It returns nil if there is none.
func (t *stepCache) recall(row uint64) *result {
	for i, known := range t.at.rows {
		if known == row {
			a := t.at.results[i]
			t.at = a.next
			return a
		}
	}
	return nil
}

// learn runs a step of spec i that its cache lacks.
func (s *Set) learn(i int, row uint64, step func() (result, error)) (result, error) {
	t := s.caches[i]
	from := t.at
	if err := s.engines[i].Restore(from.words); err != nil {
		return result{}, err
	}
	a, err := step()
	if err != nil {
		return a, err
	}
	t.setState(s.engines[i].Snapshot())
	a.next = t.at
	from.rows = append(from.rows, row)
	from.results = append(from.results, new(a))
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
