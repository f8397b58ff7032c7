package rules

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file works out which of a rule's facts (inputs) can be true together. It excludes only
// impossible combinations, so the prover still covers every history with fresh prices and regular
// ticks.

const (
	weekMS = 7 * dayMS
	yearMS = 53 * weekMS
	// referenceMS is 2026-01-01. The prover assumes that a time zone's UTC offsets in that year
	// repeat every year.
	referenceMS = 20_454 * dayMS
)

// Agent holds the agent's settings that affect what can be proved about its rules.
type Agent struct {
	// TickMS is the tick interval in milliseconds. It must be positive.
	TickMS int64
	// MaxSpreadBps is the widest spread of a fresh price.
	MaxSpreadBps int64
	// Zone returns the time zone with an IANA name, or nil if there is none. It is called only for
	// a rule that names one.
	Zone func(name string) Zone
}

// Zone returns the minutes by which a time zone is ahead of UTC at a Unix time in milliseconds.
type Zone func(ms int64) int16

// subject is a rule under analysis, together with its agent's settings.
type subject struct {
	*Rule
	*Agent
	offsetAt Zone
}

func newSubject(r *Rule, a *Agent) *subject {
	s := &subject{Rule: r, Agent: a, offsetAt: func(int64) int16 { return 0 }}
	if r.zone != "" {
		s.offsetAt = a.Zone(r.zone)
	}
	return s
}

// limits returns the range of the quantity that f compares, such as the spread. why explains the
// range in an error message, and may be empty.
func (s *subject) limits(f *fact) (low, high int64, why string) {
	const one = int64(fixed.One)
	switch {
	case f.form == dayLoss:
		return math.MinInt64, one - 1, "a loss is less than 100%"
	case f.form == gain:
		return 1 - one, math.MaxInt64, "a gain is above -100%"
	case f.form == priceFall && !f.spansTwoTicks(s.TickMS):
		return 0, 0, "a fall needs two ticks in its window: lengthen the window, or shorten spec.tick.interval"
	case f.form == priceFall:
		return 0, one - 1, "a fall is at least 0% and less than 100%"
	case f.form == spread:
		return 0, s.MaxSpreadBps * one / 10_000,
			fmt.Sprintf("the spread of a usable price is 0 to %d bps", s.MaxSpreadBps)
	case f.form == count && f.kind != Quarantined:
		// Each trade needs a tick for its buy. Add one for a trade that was opened before the
		// window.
		most := ceilDiv(f.length(), s.TickMS) + 1
		return 0, most, fmt.Sprintf("the tick interval allows at most %d in that time", most)
	case f.form == sum:
		return math.MinInt64, math.MaxInt64, ""
	default:
		return 0, math.MaxInt64, "it is never negative"
	}
}

// length returns the greatest length of a window or a pause, in milliseconds.
func (f *fact) length() int64 {
	if f.span == today {
		return dayMS
	}
	return f.span
}

// sameQuantity reports whether f and g compare the same quantity with a bound.
func (f *fact) sameQuantity(g *fact) bool {
	return f.op != "" && f.form == g.form && f.of == g.of && f.span == g.span
}

// samples returns test values for the quantity that f compares: one for each possible set of
// results of the rule's comparisons on that quantity.
func (s *subject) samples(f *fact) (values []int64) {
	low, high, _ := s.limits(f)
	var seen [1 << maxFacts]bool
	for i := range s.facts {
		if !f.sameQuantity(&s.facts[i]) {
			continue
		}
		for _, step := range []fixed.Value{-1, 0, 1} {
			v := min(max(add(s.facts[i].bound, step), low), high)
			if _, in := s.compareAll(f, v); !seen[in] {
				seen[in] = true
				values = append(values, v)
			}
		}
	}
	return values
}

// compareAll returns two bit masks. mask has the facts that compare the same quantity as f, and in
// has those of them that are true if the quantity equals v.
func (s *subject) compareAll(f *fact, v int64) (mask, in uint8) {
	for i := range s.facts {
		if g := &s.facts[i]; f.sameQuantity(g) {
			mask |= 1 << i
			if g.compare(v) {
				in |= 1 << i
			}
		}
	}
	return mask, in
}

// implies reports whether f and g are counts, and g is true whenever f is.
func (f *fact) implies(g *fact) bool {
	sameEvents := f.kind&^g.kind == 0 || f.kind.outcomes()&^g.kind == 0
	inWindow := f.span == g.span || f.length() <= g.span
	return f.form == count && g.form == count && sameEvents && inWindow && f.bound >= g.bound
}

// outcomes returns which of Won and Lost can accompany a special kind of sale, and otherwise k.
func (k Kind) outcomes() Kind {
	switch k {
	case Stopped, TimedOut:
		return sold
	case Burned:
		return Won
	default:
		return k
	}
}

// offsets returns the UTC offsets that the rule's zone has in a year, in milliseconds.
func (s *subject) offsets() (all []int64) {
	for ms := int64(referenceMS); ms < referenceMS+yearMS; ms += weekMS {
		if offset := int64(s.offsetAt(ms)) * minuteMS; !slices.Contains(all, offset) {
			all = append(all, offset)
		}
	}
	return all
}

// edges returns the times of a week, in UTC, at which a between() begins or ends.
func (s *subject) edges(offset int64) (all []int64) {
	r := runner{offset: offset}
	for i := range s.facts {
		f := &s.facts[i]
		for start := int64(0); f.form == between && start < weekMS; start += f.span {
			shift := r.local(f, 0)
			all = append(all, mod(start+f.from-shift, weekMS), mod(start+f.to-shift, weekMS))
		}
	}
	return all
}

// grid returns the spacing of all times of the week at which a tick can fall: the greatest common
// divisor of the tick interval and a week.
func (s *subject) grid() int64 {
	a := s.TickMS
	for b := int64(weekMS); b != 0; {
		a, b = b, a%b
	}
	return a
}

// combinations is a set of bit masks over a rule's facts.
type combinations [1 << maxFacts]bool

// restrict keeps only the combinations whose bits in mask equal one of the allowed values.
func (c *combinations) restrict(mask uint8, allowed []uint8) {
	for in := range c {
		c[in] = c[in] && slices.Contains(allowed, uint8(in)&mask)
	}
}

// any reports whether in some combination, the bits in mask are those of want.
func (c *combinations) any(mask, want uint8) bool {
	for in, possible := range c {
		if possible && uint8(in)&mask == want {
			return true
		}
	}
	return false
}

// possible returns the combinations of facts at a step whose time is a multiple of stepMS.
func (s *subject) possible(stepMS int64, holding bool) *combinations {
	c := new(combinations)
	for in := range 1 << len(s.facts) {
		c[in] = true
	}
	var times uint8
	for i := range s.facts {
		f := &s.facts[i]
		for k := range s.facts {
			if f.implies(&s.facts[k]) {
				c.restrict(1<<i|1<<k, []uint8{0, 1 << k, 1<<i | 1<<k})
			}
		}
		if f.form == between {
			times |= 1 << i
		}
		if f.op == "" || !holding && (f.form == gain || f.form == held) {
			continue
		}
		var allowed []uint8
		for _, v := range s.samples(f) {
			_, in := s.compareAll(f, v)
			allowed = append(allowed, in)
		}
		mask, _ := s.compareAll(f, 0)
		c.restrict(mask, allowed)
	}
	if times != 0 {
		c.restrict(times, s.possibleTimes(stepMS))
	}
	return c
}

// possibleTimes returns the combinations of between() facts that occur at multiples of stepMS. They
// change only where a time range begins or ends, so it checks the first multiple from each such
// time on.
func (s *subject) possibleTimes(stepMS int64) (all []uint8) {
	for _, offset := range s.offsets() {
		r := runner{Rule: s.Rule, offset: offset}
		for _, edge := range s.edges(offset) {
			var in uint8
			for i := range s.facts {
				if s.facts[i].form != between {
					continue
				}
				if on, _ := r.value(i, &Event{MS: ceilDiv(edge, stepMS) * stepMS}); on {
					in |= 1 << i
				}
			}
			all = append(all, in)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// TicksDuring reports whether a tick can fall into a weekly period. The period begins startMS after
// midnight of a weekday in the named time zone, where 0 is Sunday. lengthMS is less than a week. As for
// between(), ticks are counted from 00:00 UTC, and one of the zone's UTC offsets is enough.
func (a *Agent) TicksDuring(zone string, weekday int, startMS, lengthMS int64) bool {
	const thursday = 4 // the first day of Unix time, and so of a week in between()
	from := mod(int64(weekday-thursday)*dayMS+startMS, weekMS)
	period := fact{form: between, span: weekMS, from: from, to: mod(from+lengthMS, weekMS), zone: zone}
	r := &Rule{}
	r.facts = []fact{period}
	r.zone = zone
	s := newSubject(r, a)
	return slices.Contains(s.possibleTimes(s.grid()), 1)
}

// impossibility describes, for an error message, a fact that is constant at all ticks, or pairs of
// facts that depend on each other. It returns "" if there are none.
func (s *subject) impossibility() string {
	c := s.possible(s.grid(), true)
	var pairs, related []string
	for i := range s.facts {
		f := &s.facts[i]
		_, _, why := s.limits(f)
		if f.form == between {
			why = "ticks are spec.tick.interval apart, counted from 00:00 UTC"
		}
		switch {
		case !c.any(1<<i, 1<<i):
			return f.text + " is never true at a tick, because " + why
		case !c.any(1<<i, 0):
			return f.text + " is true at every tick, because " + why
		}
		for k := range i {
			g := &s.facts[k]
			switch both := uint8(1<<i | 1<<k); {
			case !c.any(both, both):
				pairs = append(pairs, g.text+" and "+f.text+" are never true at the same tick")
			case !c.any(both, 0):
				related = append(related, "one of "+g.text+" and "+f.text+" is true at every tick")
			case !c.any(both, 1<<i):
				related = append(related, g.text+" is true whenever "+f.text+" is")
			case !c.any(both, 1<<k):
				related = append(related, f.text+" is true whenever "+g.text+" is")
			}
		}
	}
	return strings.Join(append(pairs, related...), "; ")
}

// ceilDiv returns a/n, rounded up. a must not be negative.
func ceilDiv(a, n int64) int64 { return (a + n - 1) / n }
