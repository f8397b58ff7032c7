package explain

import (
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// UnrecordedLoss returns what trades that the ledger lacks add to the loss limits, such as "a loss of 28.50 USD in
// all, and of 12 USD in the last 24 hours".
func (u Units) UnrecordedLoss(t core.UnrecordedTrades) string {
	return "a loss of " + u.Money(t.Lost().String()) + " in all, and of " + u.Money(t.LostInDay.String()) +
		" in the last 24 hours"
}

// describeUnrecorded words the block OrderUnrecorded.
func (u Units) describeUnrecorded(b *Block, s *core.State) {
	money := func(v fixed.Value) string { return u.Money(v.String()) }
	if id := s.Latch.Unrecorded; strings.HasPrefix(id, core.FromBlock) {
		b.Message = "the wallet has sent a transaction that this agent had not recorded, in " + id + " or later"
		b.Remedy = "stop any second copy of this agent. Sell or keep any coins that the status does not show as " +
			"the position. Then resume the agent"
	} else {
		b.Message += ", with the client order ID " + id
	}
	t := s.UnrecordedLosses.Found
	switch {
	case t.PnL < 0:
		b.Message += ". The unrecorded trades have lost " + money(-t.PnL)
	case t.PnL > 0:
		b.Message += ". The unrecorded trades have gained " + money(t.PnL)
	}
	if t.Partial { // A report may cut the message, so the most important sentences come first.
		b.Message += ". Not all trades could be read, so a loss may be missing"
	}
	if t.Unsold > 0 {
		b.Message += ". The agent does not guard the unsold " + u.Quantity(t.Unsold.String())
	}
	if t.LostInDay != t.Lost() {
		b.Message += ". The loss of the last 24 hours is " + money(t.LostInDay)
	}
	if t.HasLoss() {
		b.Remedy += ", which counts the loss against both loss limits (add --new-budget to ignore the loss)"
	}
}
