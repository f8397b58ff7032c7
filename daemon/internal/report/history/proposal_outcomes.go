package history

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Outcome is what the agent did with a pushed proposal.
type Outcome string

// The outcomes of a proposal.
const (
	// Ordered means that the agent recorded an order, which may or may not fill.
	Ordered Outcome = "ordered"
	// LevelsSet means that only the proposal's stop and target count, for the position or for an
	// earlier long.
	LevelsSet Outcome = "levels_set"
	// Denied means that a long or a share to hold had no effect. It is not retried.
	Denied Outcome = "denied"
	// AwaitingApproval means that a long waits for the owner. It becomes Ordered or Denied.
	AwaitingApproval Outcome = "awaiting_approval"
	// AwaitingPrice means that a long waits for the ask to fall to its price.
	AwaitingPrice Outcome = "awaiting_price"
	// Delayed means that a long waits for the end of an outage or a sale, or for another try.
	Delayed Outcome = "delayed"
	// ExitPending means that a flat or a share to hold is in effect, but that its sell is not ordered yet.
	ExitPending Outcome = "exit_pending"
	// NoChange means that there was nothing to do.
	NoChange Outcome = "no_change"
	// Superseded means that another proposal decided the tick, or that the ID was used before.
	Superseded Outcome = "superseded"
)

// Levels are a stop and a target price. Each is 0 if there is none.
type Levels struct {
	Stop   fixed.Value `json:"stop,omitzero"`
	Target fixed.Value `json:"target,omitzero"`
}

// Proposal is a pushed proposal, with the latest decision on it.
type Proposal struct {
	ID   string    `json:"id"`
	Want core.Want `json:"want"`
	// Levels, Below and Hold are the proposal's own terms, or 0.
	Levels
	Below fixed.Value `json:"below,omitzero"`
	Hold  fixed.Value `json:"hold,omitzero"`
	// StopIgnored is true if a higher stop of the strategy was in force.
	StopIgnored bool `json:"stopIgnored,omitempty"`
	// Narrowed is true if the long took over a request for approval that has a lower size or amount.
	Narrowed bool `json:"narrowed,omitempty"`
	Decision
}

// Decision is what the agent has done with a proposal so far.
type Decision struct {
	Outcome Outcome `json:"outcome"`
	// Tick is the latest tick when the outcome was set. For a buy, that tick has the order.
	Tick uint64 `json:"tick"`
	// Reason is a code of package reason. Message is a clause with the cause of the outcome. Both may be empty.
	Reason  reason.Code `json:"reason,omitempty"`
	Message string      `json:"message,omitempty"`
	// Reduced is a clause that says why a buy is smaller than the long asked for, or "".
	Reduced string `json:"reduced,omitempty"`
	// Sale sums up the sells for a flat or a share. Continues is true until that sale is over.
	Sale      *Order `json:"sale,omitempty"`
	Continues bool   `json:"continues,omitempty"`
}

func proposalOf(p *core.Proposal) Proposal {
	return Proposal{ID: p.ID, Want: p.Want, Levels: Levels{p.Stop, p.Target}, Below: p.Below, Hold: p.KeepShare}
}

// proposalsOf returns the proposals that were pushed to t, with what that tick did with each.
func proposalsOf(t *core.Tick, units explain.Units) (all []Proposal) {
	long := t.Facts.Long.Terms()
	stop := t.Stop
	if t.Facts.Long.Live() { // The position that is being sold may have a higher stop.
		stop = long.Stop
	}
	for i := range t.Obs.Pushed {
		pushed := &t.Obs.Pushed[i]
		p := proposalOf(pushed)
		p.StopIgnored = t.Counts(i) && p.Stop > 0 && p.Stop < stop
		p.Narrowed = p.ID == long.ID && (long.Size != pushed.Size || long.Amount != pushed.Amount)
		p.Decision = decisionOn(t, i, p.StopIgnored)
		p.Tick = t.Tick
		p.Message = cmp.Or(p.Message, units.InTick(p.Reason, t))
		all = append(all, p)
	}
	return all
}

// decisionOn returns what t did with its pushed proposal at index i. If that proposal is the pending long,
// followLong replaces the result.
func decisionOn(t *core.Tick, i int, stopIgnored bool) Decision {
	p := &t.Obs.Pushed[i]
	part := &t.Facts.PartialExit
	exposed := t.Position > 0 || t.Obs.Unresolved != nil
	takesLevels := p.HasLevels() && (exposed || p.Want == core.Keep && t.Facts.Long.Live())
	switch {
	case p.KeepShare > 0 && p.KeepShare == part.KeepShare && part.Denied != "":
		return Decision{Outcome: Denied, Reason: part.Denied}
	case p.KeepShare > 0 && p.KeepShare == part.KeepShare:
		return Decision{Outcome: ExitPending}
	case part.KeepShare > 0 && p.KeepShare > part.KeepShare && part.Denied == "":
		return Decision{Outcome: NoChange, Message: "another proposal has asked to hold a lower share"}
	case p.Below > 0 && exposed:
		return Decision{Outcome: Denied, Reason: reason.PositionOpen}
	case !t.Counts(i):
		return Decision{Outcome: Superseded, Message: whySuperseded(t, i)}
	case p.Want == core.Flat && exposed:
		return Decision{Outcome: ExitPending, Reason: t.Denied}
	case p.Want == core.Flat && t.Facts.Long != nil && t.Facts.Long.Ended == reason.LongWithdrawn:
		return Decision{Outcome: NoChange, Message: "no position was held. It withdrew the earlier long"}
	case p.Want == core.Long && t.Act != nil && t.Act.Side == core.Buy:
		return Decision{Outcome: Ordered}
	case p.Want == core.Keep && t.Act != nil && t.Act.Side == core.Buy && p.HasLevels():
		return Decision{Outcome: LevelsSet}
	case takesLevels && (p.Target > 0 || !stopIgnored):
		return Decision{Outcome: LevelsSet}
	case p.Want == core.Long && exposed:
		return Decision{Outcome: Denied, Reason: reason.PositionOpen}
	case p.Want == core.Long:
		return Decision{Outcome: Denied, Reason: cmp.Or(t.Facts.WantWhy, t.FirstBlock(), reason.Kernel)}
	case !exposed && !takesLevels:
		return Decision{Outcome: NoChange, Message: "no position was held"}
	case p.KeepShare > 0:
		return Decision{Outcome: NoChange, Message: "no more than that share was held"}
	}
	return Decision{Outcome: NoChange}
}

// whySuperseded returns a clause that says why the pushed proposal at index i does not count at t.
func whySuperseded(t *core.Tick, i int) string {
	counted := slices.IndexFunc(t.Obs.Pushed, func(p core.Proposal) bool { return p.ID == t.Facts.Counted })
	switch {
	case counted >= 0 && t.Obs.Pushed[counted].Want == core.Flat:
		return "a flat that arrived before the same tick took priority"
	case counted > i:
		return "a newer proposal replaced it before its tick"
	}
	return "its id was used before"
}
