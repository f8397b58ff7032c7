package rules

import "math/bits"

// assumption is the result of a step with one choice of values for the unknown facts.
type assumption struct {
	facts  uint8
	next   uint16
	starts int // the pauses that it starts, and the state bits that it sets
	fires  bool
}

// assumeUnknown returns the values to assume for the facts that are unknown. It picks those that
// change the least, and prefers false. So "not spread < 1%" neither starts a pause nor sells while
// the spread is unknown.
func (r *runner) assumeUnknown(in, unknown uint8) uint8 {
	if unknown == 0 {
		return 0
	}
	best := r.assume(in, 0)
	for guess := uint8(0); guess != unknown && (best.starts > 0 || best.fires); {
		guess = (guess - unknown) & unknown // each subset, in ascending order
		if a := r.assume(in, guess); a.changesLessThan(best) {
			best = a
		}
	}
	return best.facts
}

func (r *runner) assume(in, guess uint8) assumption {
	next, out := r.machine.step(r.run.Bits, in|guess)
	return assumption{
		facts:  guess,
		next:   next,
		starts: bits.OnesCount16(next&^r.run.Bits) + bits.OnesCount8(r.startedTimers(in|guess, out)),
		fires:  has(out, r.fire),
	}
}

// changesLessThan reports whether a starts less than b, or differs only in not firing. A guess must
// not end a block by clearing the rule's memory.
func (a assumption) changesLessThan(b assumption) bool {
	if a.starts != b.starts {
		return a.starts < b.starts
	}
	return a.next == b.next && b.fires && !a.fires
}
