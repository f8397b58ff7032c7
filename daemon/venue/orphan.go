package venue

import (
	"fmt"
	"strings"
)

// CheckNoOrphan returns an error if one of a market's open orders keeps a new ledger from
// beginning. That is the stop of an earlier agent or rehearsal, which could sell the coins that
// this agent buys.
//
// Without the ledger that placed it, only the form of its ID marks such a stop. Another program's
// UUID can have that form too, so the error never advises a cancel.
func CheckNoOrphan(open []OpenOrder) error {
	for _, o := range open {
		switch {
		case !o.Stop:
		case strings.HasPrefix(o.ID, RehearsalPrefix):
			return fmt.Errorf("a rehearsal has left the stop order %q in this market; to clean up, run "+
				"taud check --venue --trade again where it ran", o.ID)
		default:
			return fmt.Errorf("the open stop order %q has an agent's kind of client order ID, and this "+
				"new ledger did not place it. If this agent has had a ledger, restore it, or check its archive's "+
				"url. If another agent placed it, close that agent's position first. If another program did, "+
				"leave it, and let this agent trade another coin", o.ID)
		}
	}
	return nil
}
