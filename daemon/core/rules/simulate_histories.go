package rules

import (
	"math/bits"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file simulates a rule on generated histories, through Journal.Tick as an agent does. The
// prover's model can only show that something never happens. Showing that it can happen takes a
// simulation.

// maxTicks bounds the ticks that are evaluated to answer one question about a rule.
const maxTicks = 50_000

// trial is one simulated run of an agent that has only the rule under test.
type trial struct {
	*subject
	budget  *int // the ticks left to evaluate
	journal Journal
	now     Now
	blocked bool // the latest tick blocked buys
	// skipsDays lets skip pass midnights. It may be set only if no fact tells a new day from a tick.
	skipsDays bool
}

func (s *subject) newTrial(ms, phase int64, budget *int) trial {
	return trial{subject: s, budget: budget, now: Now{MS: ms/s.TickMS*s.TickMS + phase}}
}

// evaluate runs the tick at now.MS, and reports whether the rule fires.
func (t *trial) evaluate() bool {
	t.now.Offsets = []int16{t.offsetAt(t.now.MS)}
	verdicts := t.journal.Tick([]Rule{*t.Rule}, &t.now)
	t.blocked = len(verdicts) > 0
	return t.blocked && !verdicts[0].Blind
}

// runUntil advances the clock tick by tick and calls tick, at least once, until the time reaches
// end. It stops early if tick returns true, and reports whether it did. It skips ticks that would
// repeat the previous one, so tick must be deterministic.
func (t *trial) runUntil(end int64, tick func() bool) bool {
	for *t.budget > 0 {
		*t.budget--
		before := t.journal
		t.now.MS += t.TickMS
		if tick() {
			return true
		}
		if t.now.MS >= end {
			break
		}
		t.skip(&before, end)
	}
	return false
}

// skip fast-forwards to the last tick before end, or before a fact can change. It does so only if
// the latest tick changed nothing in the journal, compared with before, except to extend pauses.
func (t *trial) skip(before *Journal, end int64) {
	j := &t.journal
	if len(before.Runs) == 0 || before.Unseen > 0 || before.Day != j.Day || before.Runs[0].Bits != j.Runs[0].Bits {
		return
	}
	run := &j.Runs[0]
	expiring := run.Until
	for i, until := range run.Until {
		switch until - before.Runs[0].Until[i] {
		case 0:
		case t.TickMS:
			expiring[i] = 0
		default:
			return
		}
	}
	offset := t.now.Offsets[0]
	r := runner{Rule: t.Rule, journal: j, now: t.now, offset: int64(offset) * minuteMS, done: len(j.Events)}
	change := min(r.nextChange(t.now.MS, &expiring), end)
	if t.skipsDays {
		change = r.nextFactChange(t.now.MS, end, &expiring)
	}
	ticks := (change - 1 - t.now.MS) / t.TickMS
	for t.offsetAt(t.now.MS+ticks*t.TickMS) != offset {
		ticks /= 2
	}
	t.now.MS += ticks * t.TickMS
	j.Day += midnights(j.MS, t.now.MS)
	run.Day = j.Day
	j.MS = t.now.MS
	for i := range run.Until {
		if run.Until[i] != expiring[i] {
			run.Until[i] += ticks * t.TickMS
		}
	}
}

// spreads returns test values for the spread: one for each possible set of results of the rule's
// spread comparisons.
func (s *subject) spreads() []int64 {
	if all := s.samples(&fact{form: spread, op: "<"}); len(all) > 0 {
		return all
	}
	return []int64{0}
}

// answer is the result of a search that may be incomplete.
type answer uint8

const (
	undecided answer = iota
	yes
	no
)

// idleEnds answers whether the rule ever allows a buy to an idle agent: one that is flat, and has
// no event in any window. The rule's spec has the given state, and each of its pauses has just
// begun. "Ever" is within a year from the end of the longest pause. The answer holds for shorter
// pauses too if pausesOnlyBlock.
//
// An idle agent has no gain and no loss, so only the spread and the price are open. Each tick takes
// the spread that blocks least, and leaves the price unknown, for which the rule assumes what blocks
// least. That is the best choice if the rule remembers nothing but one pause.
func (s *subject) idleEnds(state uint16, phase int64, budget *int) answer {
	t := s.newTrial(referenceMS, phase, budget)
	t.now.DayLoss.Known = true
	t.journal.Tick(nil, &t.now)
	run := Run{Key: s.key, Bits: state, Day: t.journal.Day}
	pauses := 0
	for i := range s.facts {
		if f := &s.facts[i]; f.form == within {
			run.Until[i] = t.now.MS + f.span
			pauses++
		}
	}
	t.journal.Runs = []Run{run}
	spreads := s.spreads()
	end := max(slices.Max(run.Until[:]), t.now.MS) + yearMS
	allowed := t.runUntil(end, func() bool {
		before := t
		for i, v := range spreads {
			next := before
			next.now.Spread = Level{fixed.Value(v), true}
			next.evaluate()
			if !next.blocked {
				return true
			}
			if i == 0 || next.burden() < t.burden() {
				t = next
			}
		}
		return false
	})
	hasChoice := len(spreads) > 1 || s.ReadsPrice()
	isBest := !hasChoice || pauses <= 1 && len(s.program.Info().State) == 0
	switch {
	case allowed:
		return yes
	case isBest && t.now.MS >= end:
		return no
	}
	return undecided
}

// burden scores how restrictive the rule's state is. Pauses that end later score higher, and the
// number of set state bits breaks ties.
func (t *trial) burden() int64 {
	run := &t.journal.Runs[0]
	total := int64(bits.OnesCount16(run.Bits))
	for _, until := range run.Until {
		total += until * (maxBits + 1)
	}
	return total
}

// pausesOnlyBlock reports whether, in these states, the only effect of a running pause is that the
// rule fires. If so, it is enough to test pauses that have just begun. A hand-written Tau rule may
// give a pause other effects.
func (s *subject) pausesOnlyBlock(states []uint16) bool {
	m := s.newMachine()
	for i := range s.facts {
		for in := 0; s.facts[i].form == within && in < 1<<len(s.facts); in++ {
			for _, state := range states {
				next, out := m.step(state, uint8(in))
				pausedNext, pausedOut := m.step(state, uint8(in)|1<<i)
				if next != pausedNext || s.startedTimers(0, out^pausedOut) != 0 || has(out&^pausedOut, s.fire) {
					return false
				}
			}
		}
	}
	return true
}
