package explain

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// NoBurnShare explains the kernel's burn event to the user of an agent that burns nothing.
const NoBurnShare = "the specs signalled a burn event, but no share to burn is set, so nothing is burned. " +
	"A manifest sets that share with economics.burnShareBps"

// MentionsBurns reports whether the user of an agent is told about burns. That is so if the agent
// has a share to burn, or paper trades the built-in signal as the original daemon's file does.
// Most other agents trade on an exchange, where nothing can be burned.
func MentionsBurns(b *core.Boot) bool {
	return b.Params.BurnShareBps > 0 || b.Params.Strategy.Kind == "" && b.Mode == "paper"
}

// Burn returns sentences that say whether a winning trade burns, and if not, why. after is the last
// state before the tick that follows t. Burn returns "" unless such a trade ended in that time.
func (u Units) Burn(b *core.Boot, t *core.Tick, after *core.State) string {
	held := t.Position > 0 || after.StoppedOut.Reason != ""
	won := held && after.Position.Qty == 0 && after.TradePnL > 0
	if !won || !MentionsBurns(b) {
		return ""
	}
	made := "the trade made " + u.money(after.TradePnL)
	switch {
	case !after.BurnArmed:
		return Sentences(made, "nothing is burned, because "+whyNoBurn(t, after))
	case b.Params.BurnShareBps == 0:
		return Sentences(made, NoBurnShare)
	}
	return Sentences(made, "a burn of "+Percent(b.Params.BurnShareBps)+" of that profit follows")
}

// whyNoBurn returns why the exit of a winning trade armed no burn.
func whyNoBurn(t *core.Tick, after *core.State) string {
	switch {
	case after.StoppedOut.Reason != "":
		return "the sale began between two ticks, and only a sale that begins at a tick can burn"
	case t.Exit == reason.KernelTimeout:
		return "the holding time ended before the price reached its target"
	case t.Exit == reason.StalePrices, t.Exit == reason.FailureEcho:
		return "a fault forced the sale"
	case after.Kernel.Sell && !t.Facts.Profit.OK: // The facts are those of the exit's first tick.
		return "the profit at the worst allowed price was not above economics.minProfit"
	}
	return "the sale did not follow from a burn event of the specs"
}
