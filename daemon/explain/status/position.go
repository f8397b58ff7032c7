package status

import (
	"cmp"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds what every screen says about the money in a position, and about its age.

// Age formats the age of a price observed at the time at, such as "5 min old". It is empty up to a
// minute.
func Age(at, now time.Time) string {
	switch age := now.Sub(at); {
	case at.IsZero():
		return "from before the daemon's start"
	case age <= time.Minute:
		return ""
	case age < 2*time.Hour:
		return fmt.Sprintf("%d min old", age/time.Minute)
	case age < 48*time.Hour:
		return fmt.Sprintf("%d h old", age/time.Hour)
	default:
		return fmt.Sprintf("%d days old", age/(24*time.Hour))
	}
}

// OldPrice returns a clause such as "at a price that is 5 min old" if the position is valued at a
// price older than a minute. Otherwise it returns "".
func OldPrice(p *v1alpha1.PositionReport, now time.Time) string {
	age := Age(p.MarkTime.Time, now)
	if Unrealized(p) == "" || age == "" {
		return ""
	}
	return "at a price that is " + age
}

// Unrealized returns the position's value less its cost, which includes the fee of the buy. It is ""
// while flat, and if either is unknown.
func Unrealized(p *v1alpha1.PositionReport) string {
	value, errValue := fixed.Parse(p.Value)
	cost, errCost := fixed.Parse(p.Cost)
	if cmp.Or(errValue, errCost) != nil {
		return ""
	}
	return (value - cost).String() // neither is negative
}

// OpenResult returns Unrealized for people, with its share of the cost, as in "-7.09 USD (-4.8 %)".
func OpenResult(u explain.Units, p *v1alpha1.PositionReport) string {
	result := Unrealized(p)
	return explain.WithDetail(u.PnL(result), explain.Change(result, p.Cost))
}

// Unguarded explains in whole sentences that coins of the position are missing. It returns "" if none are.
func Unguarded(u explain.Units, p *v1alpha1.PositionReport) string {
	if p.Missing == "" {
		return ""
	}
	return explain.Sentences(
		"the account lacks "+u.Quantity(p.Missing)+" of the position, so the agent does not guard those coins",
		"they may have been withdrawn, or be in an order of yours",
		"the agent sells any coins that become available, even if they are your own")
}

const writeOffSoon = "if the coins stay missing, the status shows within two minutes how to write them off"

// WriteOff returns a clause that tells the owner what to do about missing coins. resume is the command
// line that runs resume on the agent.
func WriteOff(q *v1alpha1.QuarantineReport, resume string) string {
	if q.Reason != string(core.PositionGone) {
		return writeOffSoon
	}
	return "to keep the coins or your order, write them off with " + resume + " --incident " + q.Incident
}

// Terms describes in whole sentences what the approval of a buy permits, and what it can lose.
func Terms(u explain.Units, r *v1alpha1.BuyRequest) string {
	terms := "that is " + u.Terms(r.Quantity, r.Price, r.WorstPrice)
	var levels, loss string
	switch {
	case r.StopPrice != "" && r.TargetPrice != "":
		levels = "its stop is " + u.Price(r.StopPrice) + ", and its target " + u.Price(r.TargetPrice)
	case r.StopPrice != "":
		levels = "its stop is " + u.Price(r.StopPrice)
	case r.TargetPrice != "":
		levels = "it has no stop, and its target is " + u.Price(r.TargetPrice)
	default:
		levels = "it has no stop"
	}
	if r.WorstLoss != "" {
		loss = "it can lose up to " + u.Money(r.WorstLoss)
	}
	if loss != "" && r.StopPrice != "" {
		loss += ", or its whole cost if the price jumps past the stop"
	}
	return explain.Sentences(terms, levels, loss)
}

// ScaleOut describes the share to hold in whole sentences. It returns "" for nil.
func ScaleOut(u explain.Units, r *v1alpha1.ScaleOutReport) string {
	if r == nil {
		return ""
	}
	hold, _ := fixed.Parse(r.Hold) // the daemon has formatted it
	progress := "the rest has been sold"
	switch {
	case r.Denied != "":
		progress = explain.PartialExitDenied(reason.Code(r.Denied))
	case r.Unsold != "":
		progress = u.Quantity(r.Unsold) + " is still to be sold"
	}
	if r.ByOwner {
		return explain.Sentences("you asked the agent to keep "+explain.ShareHeld(hold), progress)
	}
	return explain.Sentences("the strategy keeps "+explain.ShareHeld(hold), progress)
}

// WaitingLong describes a long that waits, in whole sentences. It returns "" if none waits now.
func WaitingLong(u explain.Units, r *v1alpha1.WaitingLongReport, now time.Time) string {
	if r == nil || !now.Before(r.Expires.Time) {
		return ""
	}
	var amount string
	if r.Amount != "" {
		amount = "it spends at most " + u.Money(r.Amount)
	}
	if r.Below == "" {
		return explain.Sentences(u.Waiting("", r.Expires.UnixMilli()), amount)
	}
	return explain.Sentences(u.Waiting(r.Below, r.Expires.UnixMilli()), amount,
		"the agent checks the price at each tick, and no order rests at the exchange")
}

// NextCandle returns a clause on when the strategy decides again, in the zone of closes, or "" for the zero time.
func NextCandle(closes time.Time) string {
	if closes.IsZero() {
		return ""
	}
	return "the next candle closes on " + closes.Format("2 Jan at 15:04 MST")
}
