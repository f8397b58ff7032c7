package rules

import (
	"fmt"
	"slices"
	"strings"
)

// This file holds the timer within(X, DURATION), which restarts at each step at which X is true.
//
// If X is an output, the timer is true from the next step on, because a step's inputs precede its
// outputs. If X is a fact, the timer is true at that step already. Otherwise a buy could pass at the
// very tick that begins the pause.

// within parses "(output, duration)" or "(fact, duration)".
func (s *scanner) within(f *fact) {
	const useOutput = ": compute the condition in an output, and name that output here"
	s.need("(")
	switch {
	case s.token == "within", s.token == "not":
		s.expected("an output or a single fact", useOutput)
	case strings.HasPrefix(s.token, "o"): // Every output begins with it, and no fact does.
		f.of = s.next()
	default:
		f.inner = new(s.fact())
		f.of = f.inner.text
	}
	if slices.Contains([]string{"'", "&", "|", "and", "or"}, s.token) {
		s.expected("an output or a single fact", useOutput)
	}
	s.need(",")
	f.text += "(" + f.of + ", " + s.token + ")"
	f.span = s.value(parseDuration)
	s.need(")")
}

// connectTimers finds what each within() watches. A watched fact that is no input is appended to
// r.facts, so that it is computed and proved like any other.
func (r *Rule) connectTimers() error {
	for i, f := range r.facts {
		if f.form != within {
			continue
		}
		watched := r.outputIndex(f.of)
		if f.inner != nil {
			watched = r.includeFact(f.inner)
		}
		if watched < 0 {
			return fmt.Errorf("%s: expected a fact or the name of an output, found %s", f.text, f.of)
		}
		r.facts[i].watched = watched
	}
	return nil
}

// includeFact returns the index of f in r.facts, and appends f if it is new.
func (r *Rule) includeFact(f *fact) int {
	if i := slices.IndexFunc(r.facts, func(g fact) bool { return g.text == f.text }); i >= 0 {
		return i
	}
	r.facts = append(r.facts, *f)
	return len(r.facts) - 1
}

// startedTimers returns the bit mask of the within() facts that restart at a step with the facts in
// and the outputs out.
func (r *Rule) startedTimers(in uint8, out uint32) (started uint8) {
	for i := range r.facts {
		f := &r.facts[i]
		values := out
		if f.inner != nil {
			values = uint32(in)
		}
		if f.form == within && has(values, f.watched) {
			started |= 1 << i
		}
	}
	return started
}

// QuarantineNote returns advice for a rule with a pause that the start of a quarantine may begin, or
// "". Its author probably wants to wait after the quarantine, which may well outlast the pause.
func (r *Rule) QuarantineNote() string {
	var pauses, readsStart bool
	for i := range r.facts {
		f := &r.facts[i]
		if f.form == inQuarantine {
			return ""
		}
		pauses = pauses || f.form == within
		readsStart = readsStart || f.form == event && f.kind == Quarantined
	}
	if !pauses || !readsStart {
		return ""
	}
	return "a pause after quarantined begins with the quarantine; to wait after its end, use in_quarantine"
}
