package explain

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// ShareHeld formats a share to hold, such as "50 % of what it bought".
func ShareHeld(hold fixed.Value) string { return amount(100*hold) + " % of what it bought" }

// PredictPartialExit describes what a tick will do with a share to hold. The tick is the clause's subject.
func PredictPartialExit(part core.PartialExit) string {
	switch {
	case part.Denied != "":
		return "sells nothing, because " + Reason(part.Denied)
	case part.Qty == 0:
		return "sells no part, because the agent holds no more than that share, or is selling everything"
	}
	return "sells " + amount(part.Qty) + ", so that the agent holds " + ShareHeld(part.KeepShare)
}

// PartialExitDenied says in a clause that a part is not sold, and why.
func PartialExitDenied(why reason.Code) string { return "no part is sold, because " + Reason(why) }
