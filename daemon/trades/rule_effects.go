package trades

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

// This file holds the rule by which backtests, reports and metrics count what an owner's rules did.

// RuleEffect is what one of the owner's rules did.
type RuleEffect struct {
	Name string `json:"name"`
	// Exit is true if the rule sells, and does not only block buys.
	Exit bool `json:"exit"`
	// BlockedBuys counts the buy signals that the rule blocked. A signal counts once, however long
	// it lasts: see [RuleCounter.Signal]. It counts for each rule that blocked it, but not at a
	// tick at which a cooldown, a quarantine or a limit would have blocked it anyway.
	BlockedBuys int `json:"blocked_buys"`
	// Sales counts the positions that were sold because of the rule.
	Sales int `json:"sales"`
	// Activations counts how often the rule began to forbid buys, with or without a signal.
	// ActiveMS is for how long it did, in milliseconds. A pause that begins and ends between two
	// ticks is in neither.
	Activations int   `json:"activations"`
	ActiveMS    int64 `json:"active_ms"`
	// Active is true if the rule forbade buys at the last tick.
	Active bool `json:"-"`
}

// RuleCounter counts the effects of an owner's rules. The zero value has seen nothing. Give it
// every tick and every outcome, in order.
type RuleCounter struct {
	rules  []countedRule
	lastMS int64
	signal uint64
	asking bool // the signal lasts
	sold   bool // the position's sale is counted
}

type countedRule struct {
	RuleEffect
	verdict rules.Verdict // at the last tick, if Active
	blocked uint64        // the last signal in BlockedBuys
}

// List adds rules to the effects, so that they appear even if they do nothing.
func (c *RuleCounter) List(all []rules.Rule) {
	for i := range all {
		c.rule(all[i].Name).Exit = all[i].Exit
	}
}

func (c *RuleCounter) rule(name string) *countedRule {
	for i := range c.rules {
		if c.rules[i].Name == name {
			return &c.rules[i]
		}
	}
	c.rules = append(c.rules, countedRule{RuleEffect: RuleEffect{Name: name}})
	return &c.rules[len(c.rules)-1]
}

// Effects returns a copy of the counts, in the order in which the rules were listed.
func (c *RuleCounter) Effects() (all []RuleEffect) {
	for i := range c.rules {
		all = append(all, c.rules[i].RuleEffect)
	}
	return all
}

// Signal returns the number of the latest buy signal, counted from 1. A signal lasts until the
// strategy stops asking to buy, or a buy is ordered. Each pushed long is a signal of its own.
func (c *RuleCounter) Signal() uint64 { return c.signal }

// Tick counts a tick. d may have been read from a record.
func (c *RuleCounter) Tick(o *core.Observation, d *core.Decision) {
	f := &d.Facts
	c.followSignal(o, d)
	for i := range f.Rules { // retention may have deleted the record that lists the rule
		r := c.rule(f.Rules[i].Name)
		r.Exit = r.Exit || f.Rules[i].Exit
	}
	for i := range c.rules {
		r := &c.rules[i]
		r.follow(f.Rules, min(c.lastMS, o.MS), o.MS)
		if r.Active && d.Blocked == reason.OwnerRule && f.WantsEntry() && r.blocked != c.signal {
			r.blocked = c.signal
			r.BlockedBuys++
		}
	}
	c.lastMS = o.MS
}

// followSignal notes where a buy signal begins and ends. A tick without a price or without a
// response says nothing about that, or else each gap would make a new signal.
func (c *RuleCounter) followSignal(o *core.Observation, d *core.Decision) {
	f := &d.Facts
	asks := c.asking
	switch {
	case f.Long != nil && f.IsNew(f.Long):
		c.asking = false
		asks = true
	case f.WantsEntry(), f.Long.Live():
		asks = true
	case f.Want == "": // the built-in signal
		asks = asks && !f.Fresh.OK
	case o.Proposal != nil && o.Proposal.Missing == "":
		asks = o.Proposal.Want == core.Long
	}
	if asks && !c.asking {
		c.signal++
	}
	c.asking = asks && (d.Action == nil || d.Action.Side != core.Buy)
}

// follow adds the time between two ticks, given as Unix milliseconds. verdicts are those of the
// later tick.
func (r *countedRule) follow(verdicts []rules.Verdict, fromMS, toMS int64) {
	var now rules.Verdict
	at := slices.IndexFunc(verdicts, func(v rules.Verdict) bool { return v.Name == r.Name })
	if at >= 0 {
		now = verdicts[at]
	}
	begins := at >= 0 && (!r.Active || now.Since > max(r.verdict.Since, fromMS))
	if r.Active {
		end := toMS
		if until := r.verdict.Until; until != 0 && (at < 0 || begins) {
			end = min(max(until, fromMS), toMS)
		}
		r.ActiveMS += end - fromMS
		fromMS = end
	}
	if begins {
		r.Activations++
		if fromMS != 0 && now.Since != 0 { // a sale between the ticks may have begun a pause
			r.ActiveMS += max(toMS-max(now.Since, fromMS), 0)
		}
	}
	r.Active = at >= 0
	r.verdict = now
}

// Outcome counts an outcome of an order. A position counts once, however many orders its sale
// takes.
func (c *RuleCounter) Outcome(order *core.Action, out *core.Outcome) {
	switch {
	case len(out.Fills) == 0:
	case out.Side == core.Buy:
		c.sold = false
	case order.Reason == reason.OwnerRule && !c.sold:
		c.sold = true
		c.rule(order.Rule).Sales++
	}
}

// AddEffects returns the sum of two lists, in which rules of one name are one. It changes neither
// list.
func AddEffects(sum, more []RuleEffect) []RuleEffect {
	sum = slices.Clone(sum)
	for _, e := range more {
		at := slices.IndexFunc(sum, func(had RuleEffect) bool { return had.Name == e.Name })
		if at < 0 {
			sum = append(sum, e)
			continue
		}
		had := &sum[at]
		had.Exit = had.Exit || e.Exit
		had.BlockedBuys += e.BlockedBuys
		had.Sales += e.Sales
		had.Activations += e.Activations
		had.ActiveMS += e.ActiveMS
	}
	return sum
}
