package strategy

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file holds the message with which the inbox tells a sender what the next tick will do.

// hasEarlierLong reports whether the long of an earlier tick may still buy.
func (n *Next) hasEarlierLong() bool { return n.Waiting || n.Requested }

// predict returns what the next tick will do. p is the newest proposal, and all is what it amounts
// to together with the others in the queue.
func (n *Next) predict(p *core.Proposal, all *core.Folded) string {
	if n.Starting {
		return fmt.Sprintf("the agent is starting, and decides on this signal at tick %d or the next one", n.Tick)
	}
	var does string
	switch {
	case all.Want == core.Flat:
		does = n.predictFlat(p)
	case n.Buying && p.Want == core.Long:
		does = "or a later one buys only if the open order of the earlier long ends without a fill. " +
			"The earlier long is not tried again"
	case n.Held:
		does = n.predictForPosition(p, all)
	case all.Want == core.Long:
		does = n.predictLong(all)
	case n.hasEarlierLong():
		does = "leaves the earlier long in force" + n.levelsAfter(&all.Keeps)
	case n.Selling:
		does = "changes nothing, because the position is being sold"
	case p.HasLevels():
		does = "changes nothing, because there is no position or long for a stop or a target"
	default:
		does = "changes nothing, because the proposal is keep"
	}
	if p.KeepShare > 0 && !n.Held {
		does += ". It " + n.PartialExit(p.KeepShare, p.Stop)
	}
	return fmt.Sprintf("tick %d %s", n.Tick, does)
}

func (n *Next) predictFlat(p *core.Proposal) string {
	overrides := ""
	if p.Want != core.Flat {
		overrides = ", because a flat since the last tick overrides a " + string(p.Want)
	}
	switch {
	case n.Held:
		return "sells the position" + overrides
	case n.hasEarlierLong():
		return "withdraws the earlier long" + overrides
	case n.Selling:
		return "buys nothing, and the position is being sold" + overrides
	case p.Want == core.Flat:
		return "buys nothing, and the position is already flat"
	}
	return "buys nothing" + overrides
}

func (n *Next) predictForPosition(p *core.Proposal, all *core.Folded) string {
	levels := n.levelsAfter(&all.Proposal)
	switch {
	case p.Below > 0:
		return "denies the long if the position is still held, because a long can't wait for a price then"
	case all.KeepShare > 0:
		return n.PartialExit(all.KeepShare, all.Stop) + levels
	case all.Want == core.Long:
		return "buys nothing, unless the position was sold before this signal arrived" + levels
	case all.HasLevels():
		return "updates the position's exit prices" + levels
	}
	return "changes nothing, because the proposal is keep" + levels
}

func (n *Next) predictLong(all *core.Folded) string {
	levels := describeLevels(&all.Proposal)
	buys := "buys"
	if n.NeedsApproval {
		buys = "asks the owner to approve the buy"
	}
	const life = ". If an outage delays the buy, the signal waits for up to 5 minutes"
	switch {
	case n.Requested && !n.Waiting && all.Below == 0:
		return "lets this long take over the open request for approval, which can make that buy smaller but " +
			"never larger" + n.levelsAfter(&all.Proposal)
	case all.Below > 0:
		text := fmt.Sprintf("or a later one %s once the ask is at or below %s. No order rests at the exchange",
			buys, all.Below)
		if n.Blocked != "" {
			text += ". Buying is blocked at the moment, because " + n.Blocked
		}
		return text + levels
	case n.Selling:
		return "or a later one " + buys + " once the last position is sold, unless a cooldown or another limit " +
			"blocks it. The signal waits for that sale for up to 5 minutes" + levels
	case n.Blocked != "":
		return buys + " only if this has ended by then: " + n.Blocked + life + levels
	}
	return buys + ", unless something blocks it by then" + life + levels
}

// levelsAfter describes the stop and target that apply once p has added its own to those in force.
func (n *Next) levelsAfter(p *core.Proposal) string {
	levels := core.Proposal{Stop: n.Stop, Target: n.Target}
	levels.AddLevels(p)
	return describeLevels(&levels)
}

// describeLevels returns a sentence to append to a message, or "" if p has no stop and no target.
func describeLevels(p *core.Proposal) string {
	switch {
	case p.Stop > 0 && p.Target > 0:
		return fmt.Sprintf(". The strategy's stop will be %s, and its target %s", p.Stop, p.Target)
	case p.Stop > 0:
		return fmt.Sprintf(". The strategy's stop will be %s", p.Stop)
	case p.Target > 0:
		return fmt.Sprintf(". The strategy's target will be %s", p.Target)
	}
	return ""
}
