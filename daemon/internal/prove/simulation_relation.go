package prove

import (
	"fmt"
	"math/rand/v2"
)

// stepFunc is the transition function of a component, such as a spec with a counter. It returns the
// next state, and the output bits that the rest of the system can observe.
type stepFunc[S comparable] func(from S, input int) (to S, visible uint32, err error)

// relation is a simulation relation between two versions of a tick counter. The search explores a
// version with a lower limit, to keep the state graph small. The relation says which real states
// each explored state stands for.
type relation[S comparable] struct {
	actual, explored machine[S]
	// related[i][j] is set if the explored state j stands for the real state i.
	related [][]bool
}

// machine is the complete transition table of a component.
type machine[S comparable] struct {
	states  table[S]
	next    [][]uint32 // next holds the possible next states, for each state and input.
	visible []uint32   // visible holds the observable output, for each state and input.
}

// maxComponent is the most states that one tick counter, with its spec, may have.
const maxComponent = 1 << 13

func (m *machine[S]) explore(inputs int, first S, step stepFunc[S], stays func(from, to S) bool) error {
	m.states = newTable[S]()
	m.states.intern(first)
	for at := 0; at < len(m.states.all); at++ {
		if at > maxComponent {
			return fmt.Errorf("%w: a counter has more than %d states", ErrTooLarge, maxComponent)
		}
		for input := range inputs {
			from := m.states.all[at]
			to, visible, err := step(from, input)
			if err != nil {
				return err
			}
			next := []uint32{m.states.intern(to)}
			if stays != nil && stays(from, to) {
				next = append(next, uint32(at))
			}
			m.next = append(m.next, next)
			m.visible = append(m.visible, visible)
		}
	}
	return nil
}

// simulate computes the largest simulation relation: for every input, two related states have the
// same observable output, and related successors. Where stays returns true, the explored version,
// whose tick limit is lower, may also remain in its state. The result is nil if the initial states
// are not related.
func simulate[S comparable](
	inputs int, first S, stays func(from, to S) bool, actual, explored stepFunc[S],
) (*relation[S], error) {
	r := &relation[S]{}
	if err := r.actual.explore(inputs, first, actual, nil); err != nil {
		return nil, err
	}
	if err := r.explored.explore(inputs, first, explored, stays); err != nil {
		return nil, err
	}
	for range r.actual.states.all {
		row := make([]bool, len(r.explored.states.all))
		for i := range row {
			row[i] = true
		}
		r.related = append(r.related, row)
	}
	for changed := true; changed; {
		changed = false
		for a, row := range r.related {
			for b, on := range row {
				if on && !r.follows(inputs, a, b) {
					row[b] = false
					changed = true
				}
			}
		}
	}
	if !r.related[0][0] {
		return nil, nil
	}
	return r, nil
}

func (r *relation[S]) follows(inputs, a, b int) bool {
	for input := range inputs {
		i := a*inputs + input
		j := b*inputs + input
		if r.actual.visible[i] != r.explored.visible[j] {
			return false
		}
		found := false
		for _, to := range r.explored.next[j] {
			found = found || r.related[r.actual.next[i][0]][to]
		}
		if !found {
			return false
		}
	}
	return true
}

// has reports whether the explored state represents the real one.
func (r *relation[S]) has(actual, explored S) bool {
	a, ok := r.actual.states.ids[actual]
	b, known := r.explored.states.ids[explored]
	return ok && known && r.related[a][b]
}

// draw returns a random real state that the explored one represents.
func (r *relation[S]) draw(explored S, rng *rand.Rand) S {
	b, ok := r.explored.states.ids[explored]
	if !ok {
		return explored
	}
	first := rng.IntN(len(r.related))
	for i := range r.related {
		if from := (first + i) % len(r.related); r.related[from][b] {
			return r.actual.states.all[from]
		}
	}
	return explored
}
