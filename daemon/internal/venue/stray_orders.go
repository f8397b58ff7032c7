package venue

import (
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// Marked reports whether the order was placed by an agent or a rehearsal. The orders of the owner
// and of other programs have neither mark.
func (o *OpenOrder) Marked() bool {
	return strings.HasPrefix(o.ID, core.OrderIDMark) || strings.HasPrefix(o.ID, RehearsalPrefix)
}

// CheckNoStray returns an error if one of a market's open orders is marked, and is not own, which
// may be nil. Such an order guards a position that the ledger lacks, or would sell this agent's coins.
func CheckNoStray(open []OpenOrder, own *core.Intent) error {
	for _, o := range open {
		switch {
		case !o.Marked(), own != nil && o.ID == own.ID:
		case strings.HasPrefix(o.ID, RehearsalPrefix):
			return fmt.Errorf("a rehearsal has left the order %.32q open in this market; to clean up, run "+
				"taud check --venue --trade again where it ran", o.ID)
		default:
			return fmt.Errorf("an agent's order %.32q is open in this market, and this ledger did not place it. "+
				"Restore the ledger that did, or cancel the order at the exchange, and sell or keep its coins", o.ID)
		}
	}
	return nil
}
