package fencing

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// maxStates bounds an exploration: more states would not fit into memory.
const maxStates = 30_000_000

// machine is a model that can be explored.
type machine[S comparable] interface {
	// next calls to for each state that follows s, with the step that leads there.
	next(s S, to func(S, step))
	// wrong says what is wrong with s, or returns "" if nothing is.
	wrong(s S) string
	// show describes s in a line of a trace.
	show(s S) string
}

// step names what leads from one state to the next. "%d" in the name stands for the number.
type step struct {
	name   string
	number int
}

func (s step) String() string { return strings.ReplaceAll(s.name, "%d", strconv.Itoa(s.number)) }

// timePasses is the step that a trace counts instead of repeating.
var timePasses = step{name: "time passes"}

// result is what an exploration found.
type result struct {
	// wrong says what is wrong with the last state of trace. It is empty if no state is wrong.
	wrong  string
	trace  []string
	states int
	depth  int
	// complete is true if every reachable state was visited.
	complete bool
}

// explore visits all states that m can reach from first, nearest states first. It ends at the first
// wrong state, so the trace to that state is a shortest one.
func explore[S comparable](m machine[S], first S) result {
	index := map[S]uint32{first: 0}
	states := []S{first}
	from := []uint32{0}
	r := result{complete: true}
	nextLevel := 1
	for i := 0; i < len(states); i++ {
		if i == nextLevel {
			r.depth++
			nextLevel = len(states)
		}
		r.wrong = m.wrong(states[i])
		if r.wrong != "" {
			r.trace = trace(m, states, from, uint32(i))
			break
		}
		if len(states) > maxStates {
			r.complete = false
			break
		}
		m.next(states[i], func(s S, _ step) {
			if _, known := index[s]; !known {
				index[s] = uint32(len(states))
				states = append(states, s)
				from = append(from, uint32(i))
			}
		})
	}
	r.states = len(states)
	return r
}

// trace returns a line for each step to state i. The predecessor of state j is from[j].
func trace[S comparable](m machine[S], states []S, from []uint32, i uint32) (lines []string) {
	var steps []step
	var reached []S
	for ; i != 0; i = from[i] {
		var taken *step
		m.next(states[from[i]], func(s S, by step) {
			if s == states[i] && taken == nil {
				taken = &by
			}
		})
		steps = append(steps, *taken)
		reached = append(reached, states[i])
	}
	slices.Reverse(steps)
	slices.Reverse(reached)
	for k := 0; k < len(steps); k++ {
		name := steps[k].String()
		begun := k
		for steps[k] == timePasses && k+1 < len(steps) && steps[k+1] == timePasses {
			k++
		}
		if steps[k] == timePasses {
			name = fmt.Sprintf("%s: %d", name, k-begun+1)
		}
		lines = append(lines, strings.TrimRight(fmt.Sprintf("%-70s %s", name, m.show(reached[k])), " "))
	}
	return lines
}

func (r result) String() string {
	if r.wrong == "" {
		return fmt.Sprintf("nothing wrong in %d states, %d steps deep (all states: %t)", r.states, r.depth, r.complete)
	}
	return fmt.Sprintf("%s, after %d steps (%d states):\n    %s",
		r.wrong, len(r.trace), r.states, strings.Join(r.trace, "\n    "))
}
