package explain

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the wording for the sale of a part, and for a long that waits for its price.

// ShareHeld formats a share to hold, such as "50 % of what it bought".
func ShareHeld(hold fixed.Value) string { return amount(100*hold) + " % of what it bought" }

// PredictPart describes what a tick will do with a share to hold. The tick is the clause's subject.
func PredictPart(part core.Part) string {
	switch {
	case part.Denied != "":
		return "sells nothing, because " + Reason(part.Denied)
	case part.Qty == 0:
		return "sells no part, because the agent holds no more than that share, or is selling everything"
	}
	return "sells " + amount(part.Qty) + ", so that the agent holds " + ShareHeld(part.Hold)
}

// PartDenied says in a clause that a part is not sold, and why.
func PartDenied(why reason.Code) string { return "no part is sold, because " + Reason(why) }

// Waiting describes in a clause a long that waits until a Unix time in milliseconds. below is the price
// for which it waits, or "" if it only waits for its try.
func (u Units) Waiting(below string, expires int64) string {
	if below == "" {
		return "waiting to buy as soon as possible, until " + minute(expires)
	}
	return "waiting to buy at or below " + u.Price(below) + ", until " + minute(expires)
}

// WaitEnded says why the tick's waiting long has ended without a buy.
func (u Units) WaitEnded(t *core.Tick) string {
	w := t.Facts.Waiting
	why := u.InTick(w.Ended, t)
	if w.Below > 0 {
		return "no longer waiting to buy at or below " + u.price(w.Below) + ", because " + why
	}
	if delay := u.Delay(t); w.Ended == reason.LongExpired && delay != "" {
		why += ". Buying is blocked, because " + delay
	}
	return "dropped the signal to buy, because " + why
}

// Delay says in a clause what has kept a long from buying at t. It returns "" if nothing blocked buys.
func (u Units) Delay(t *core.Tick) string {
	switch {
	case t.Exit != "":
		return "the last position is not sold yet"
	case t.Position > 0:
		return "the last position may still be held"
	case t.Act != nil && t.Act.Side == core.Burn:
		return Reason(reason.BurnPending)
	case t.Blocked == "":
		return ""
	}
	return u.InTick(t.Facts.Decisive(t.Blocked), t)
}
