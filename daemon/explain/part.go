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

// Waiting describes in a clause a long that waits for the price below, until a Unix time in milliseconds.
func (u Units) Waiting(below string, expires int64) string {
	return "waiting to buy at or below " + u.Price(below) + ", until " + minute(expires)
}

// WaitEnded says in a clause why a long no longer waits for its price.
func (u Units) WaitEnded(t *core.Tick) string {
	w := t.Facts.Waiting
	return "no longer waiting to buy at or below " + u.price(w.Below) + ", because " + u.InTick(w.Ended, t)
}
