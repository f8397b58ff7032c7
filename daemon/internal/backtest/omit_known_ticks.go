package backtest

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// This file holds what the omitter learns from the quiet ticks that run: see omit_ticks.go.

// occasion is all that a quiet tick depends on, apart from the mode of the state.
type occasion struct {
	// want is the strategy's signal. It is empty for the tick that resets the kernel after a sale.
	want core.Want
	// restriction is the result of core.State.Restriction. asked is false if that could not matter.
	restriction reason.Code
	asked       bool
	// leadIn, closed and ruled are true if the lead-in, the trading hours or a rule forbid buys.
	leadIn, closed, ruled bool
}

// noEntry returns the Risk.NoEntry that a flat agent has on this occasion.
func (c *occasion) noEntry() reason.Code {
	switch {
	case c.leadIn:
		return leadInBlock.Code
	case c.closed:
		return reason.OutsideTradingHours
	case c.restriction == "" && c.ruled:
		return reason.OwnerRule
	}
	return c.restriction
}

// knownTick is a quiet tick that has run.
type knownTick struct {
	occasion occasion
	before   core.State
	step     step
	// next is the tick that follows on the same occasion, or nil if that is not known yet. It is the tick
	// itself if the step changes nothing.
	next *knownTick
	// others are the known ticks that follow on other occasions.
	others []*knownTick

	// The books count these in place of an omitted tick's.
	obs      core.Observation
	proposal core.Proposal
	decision core.Decision
}

// step is the part of a state's mode that a quiet tick may change.
type step struct {
	words           core.Words
	kernel          contract.KernelOutputs
	cooldown        guard.Cooldown
	cooldownRest    uint64
	paused, stopped bool
	burnArmed       bool
}

func stepTo(s *core.State) step {
	return step{s.Words, s.Kernel, s.Cooldown, s.CooldownRest, s.Strategy.Paused, s.Strategy.Stopped, s.BurnArmed}
}

func (t *step) take(s *core.State) {
	s.Words = t.words
	s.Kernel = t.kernel
	s.Cooldown = t.cooldown
	s.CooldownRest = t.cooldownRest
	s.Strategy.Paused = t.paused
	s.Strategy.Stopped = t.stopped
	s.BurnArmed = t.burnArmed
}

// knownTicks finds a known tick by its occasion, its cooldown and whether a position is held. The zero value
// is not valid.
type knownTicks map[knownKey][]*knownTick

type knownKey struct {
	occasion
	cooldown uint64
	held     bool
}

// These bound the memory of a run. Each tick of a cooldown has a key, and a position with a share to hold has
// modes of its own.
const (
	maxKnownKeys   = 2048
	maxModesPerKey = 8
)

func keyOf(c occasion, s *core.State) knownKey {
	return knownKey{c, s.CooldownRest, s.Position.Qty > 0}
}

// after is find for a state to which the tick last has led. last may be nil.
func (k knownTicks) after(last *knownTick, c occasion, s *core.State) *knownTick {
	switch {
	case last == nil:
		return k.find(c, s)
	case last.occasion == c:
		if last.next == nil {
			last.next = k.find(c, s)
		}
		return last.next
	}
	for _, t := range last.others {
		if t.occasion == c {
			return t
		}
	}
	t := k.find(c, s)
	if t != nil {
		last.others = append(last.others, t)
	}
	return t
}

// find returns the tick that is known for an occasion in the mode of s, or nil.
func (k knownTicks) find(c occasion, s *core.State) *knownTick {
	for _, t := range k[keyOf(c, s)] {
		if sameMode(&t.before, s) {
			return t
		}
	}
	return nil
}

func (k knownTicks) add(t *knownTick) {
	key := keyOf(t.occasion, &t.before)
	modes, exists := k[key]
	if exists || len(k) < maxKnownKeys {
		k[key] = slices.Insert(modes[:min(len(modes), maxModesPerKey-1)], 0, t)
	}
}

// lesson is a tick that runs because it is not known yet.
type lesson struct {
	// open is true from when the tick is due until it has run.
	open     bool
	occasion occasion
	inputs   core.QuietTick
	before   core.State
}

// learn returns the tick that has run, or nil if it was not quiet, or has changed the state in any other way than
// by its step and by core.State.Elapse.
func (l *lesson) learn(p *core.Params, e *loop.TickEvent) *knownTick {
	s := e.State
	if !l.wasExpected(e) || !wasQuiet(e.Decision, s) || l.dependedOnAmounts(p, e.Decision) {
		return nil
	}
	step := stepTo(s)
	expected := l.before
	step.take(&expected)
	expected.Elapse(p, 1, &l.inputs, l.inputs.Price)
	expected.Fallback = s.Fallback // It follows the price, and only a ledger that fails needs it.
	if !sameMode(&expected, s) || !sameAmounts(&expected, s) {
		return nil
	}
	t := &knownTick{occasion: l.occasion, before: l.before, step: step, obs: *e.Obs, decision: *e.Decision}
	if got := e.Obs.Proposal; got != nil {
		t.proposal = *got
		t.obs.Proposal = &t.proposal
	}
	if sameMode(&t.before, s) {
		t.next = t
	}
	return t
}

// wasExpected reports whether the tick has observed what its occasion says, and nothing else.
func (l *lesson) wasExpected(e *loop.TickEvent) bool {
	c := &l.occasion
	o := e.Obs
	f := &e.Decision.Facts
	var want core.Want
	if o.Proposal != nil {
		want = o.Proposal.Want
	}
	var blocks []core.Block
	if c.leadIn {
		blocks = []core.Block{leadInBlock}
	}
	return want == c.want && o.Unlock == (want == "") &&
		slices.Equal(o.Blocks, blocks) &&
		(o.Closed != "") == c.closed &&
		(len(f.Rules) > 0) == c.ruled &&
		(!c.asked || f.Risk.NoEntry == c.noEntry())
}

// wasQuiet reports whether a tick was healthy, and neither made nor prepared an order. s is the state after it.
func wasQuiet(d *core.Decision, s *core.State) bool {
	f := &d.Facts
	trades := d.Action != nil || d.Cancel != "" || s.Kernel.Buy || s.Kernel.Sell
	prepares := f.Long != nil || f.PartialExit != core.PartialExit{}
	return d.Healthy && f.Risk.OK && len(f.Warnings) == 0 && !s.Quarantine.Active && !trades && !prepares
}

// dependedOnAmounts reports whether the tick might have ended otherwise at another price, or with other cash.
func (l *lesson) dependedOnAmounts(p *core.Params, d *core.Decision) bool {
	f := &d.Facts
	switch {
	case f.WantWhy != "" && f.WantWhy != reason.StoppedOut: // A long after a stop-loss is void at any price.
		return true
	case l.before.BurnArmed && p.BurnShareBps > 0:
		return true
	case f.BeganWithPosition() || !f.WantsEntry():
		return false
	}
	// These checks come before those of the buy's size, and each alone keeps the kernel from buying.
	forbidden := d.Blocked == reason.Cooldown || d.Blocked != "" && d.Blocked == l.occasion.noEntry()
	return !forbidden
}
