package explain

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// results holds the wording of each order status.
var results = map[core.Result]string{
	core.Filled:    "was filled",
	core.Partial:   "was filled in part, and the rest was cancelled",
	core.Rejected:  "was rejected",
	core.Cancelled: "ended unfilled",
	core.Dust:      "is below the exchange's minimum, so the coins stay in the account",
	core.NotFound:  "was not found",
	core.Pending:   "is pending", // it may be open, or not listed yet
	core.Ambiguous: "has an unknown status",
}

// AsSale returns the outcome of an exchange stop that has been changed into the sale as that of a
// plain sell, because that is what the order has become. It returns any other outcome as it is.
// wasSale is true if an earlier record has made that change.
func AsSale(o *core.Outcome, wasSale bool) *core.Outcome {
	if !o.Stop || !wasSale && !o.BeginsSale() {
		return o
	}
	sale := *o
	sale.Stop = false
	return &sale
}

// Outcome explains the status of an order, and its new fills, in whole sentences. Pass the outcome
// through [AsSale] first.
func (u Units) Outcome(o *core.Outcome) string {
	order := "the " + string(o.Side)
	if o.Stop {
		order = "the exchange stop"
	}
	switch {
	case o.Manual:
		return u.describeOutcome("your own sell at the exchange", o)
	case o.TooSmall && len(o.Fills) == 0:
		return Sentences(Reason(reason.PositionTooSmall))
	case o.RecoversTerms() && len(o.Fills) == 0 && o.BeginsSale():
		limit := u.price(o.Changed.Limit)
		return Sentences("the exchange stop has become a sell at "+limit+" or more", unrecordedChange)
	case o.RecoversTerms() && len(o.Fills) == 0:
		return Sentences("the exchange stop has moved to "+u.price(o.Changed.Trigger), unrecordedChange)
	case o.Edited > 0 && len(o.Fills) == 0:
		return Sentences("the exchange stop was edited, but not by this agent", "its trigger is "+u.price(o.Edited))
	case o.External && o.Result == core.Cancelled:
		return Sentences(WithDetail(order+" was cancelled, but not by this agent", o.Reason))
	case o.Stop && o.Changed != nil && o.Result == core.Pending && len(o.Fills) == 0:
		return Sentences("the exchange stop was moved to " + u.price(o.Changed.Trigger))
	}
	return u.describeOutcome(order, o)
}

const unrecordedChange = "that change was missing from the agent's ledger"

// Unfilled explains the outcome of a buy that ended without a fill, or of a burn that failed, and returns
// "" for any other. The text says "the last buy", so it can be shown until the next one.
func Unfilled(o *core.Outcome) string {
	if !unfilled(o) && !o.BurnFailed() {
		return ""
	}
	return Units{}.describeOutcome("the last "+string(o.Side), o)
}

func unfilled(o *core.Outcome) bool { return o.Side == core.Buy && o.Result == core.Cancelled }

func (u Units) describeOutcome(order string, o *core.Outcome) string {
	quantity, value := Filled(o)
	var more string
	switch price, err := value.Div(quantity, fixed.Floor); {
	case err == nil && o.Side == core.Buy:
		more = "bought " + u.quantity(quantity) + " at " + u.price(price)
	case err == nil && o.Side == core.Sell:
		more = "sold " + u.quantity(quantity) + " at " + u.price(price)
	case o.FoundNoOffer():
		more = "no offer met its limit price in time"
	}
	return Sentences(WithDetail(order+" "+cmp.Or(results[o.Result], string(o.Result)), o.Reason), more)
}
