package fault

import "github.com/taudaemon/taudaemon/daemon/core/reason"

// signals says why a signal did not lead to a buy.
var signals = []Entry{
	{reason.LongExpired, "The buy waited until its time ran out, and is cancelled."},
	{reason.FellThroughStop, "While the buy was waiting, the price fell to its proposed stop. The buy is " +
		"cancelled."},
	{reason.StaleCandle, "The signal came too long after its candle closed, for example because the daemon has " +
		"just started, or data in `strategy.series` is late. The code also appears if the agent has sold since " +
		"the candle closed. The agent waits for the next candle."},
	{reason.DuplicateProposal, "The agent has already received a signal with this ID."},
	{reason.PriceRoseTooFar, "The signal's first buy order got nothing, and the price then rose by more than 1 %. " +
		"Send a new `long` if you want to buy at the new price."},
	{reason.NotFilled, "Three buy orders in a row got nothing. If this happens often, raise " +
		"`economics.slippageBpsLimit`."},
	{reason.LongWithdrawn, "A later signal cancelled the waiting buy."},
	{reason.NewerLong, "A later `long` replaced the waiting buy."},
	{reason.SoldSinceLong, "The signal arrived while the agent still held its last position, which was then sold. " +
		"The agent does not buy back on such an old signal. Send a new one to buy again."},
	{reason.ApprovalLapsed, "The request for approval expired, or a restart dropped it."},
	{reason.AgentStopped, "The waiting buy was cancelled because you stopped the buying. Send the signal again if " +
		"you still want the buy."},
	{reason.StrategyChanged, "The waiting buy was cancelled because you changed the kind of strategy."},
	{reason.LedgerRestored, "The waiting buy was cancelled because you restored the ledger. Send the signal again " +
		"if you still want the buy."},
}

// sales says why the agent sold or burned.
var sales = []Entry{
	{reason.StrategyFlat, "Your strategy asked to sell. `trades` shows `strategy`."},
	{reason.FlatStillInEffect, "The last signal that the agent received was to sell, and the position was still " +
		"open."},
	{reason.StrategySilent, "You have set `strategy.silentTicks`, and the strategy gave no response for that many " +
		"ticks."},
	{reason.ScaleOut, "Your strategy asked for [a partial exit](../strategies/python.md#partial-exits)."},
	{reason.Reduce, "Someone asked for a partial exit with the command `reduce`."},
	{reason.PriceTarget, "The manifest names no strategy, and [the built-in " +
		"example](../trust/specs.md#the-built-in-signal) has reached its price target. `trades` shows `target`."},
	{reason.KernelTimeout, "The built-in example sells after three ticks. `trades` shows `timeout`."},
	{reason.StopLoss, "The price reached [a stop](../trading/stops.md) that you or your strategy set. If a stop " +
		"often sells right after the buy, that stop is too tight for the market's normal movement."},
	{reason.TrailingStop, "The price fell from its peak to your trailing stop."},
	{reason.TakeProfit, "The price reached a profit target that you or your strategy set."},
	{reason.MaxDrawdown, "The agent's money has fallen from its peak by `risk.maxDrawdownBps`. `trades` shows " +
		"`drawdown limit`. For the quarantine of this name, see [RiskHalted](#riskhalted)."},
	{reason.MaxHoldingTime, "The position reached `risk.maxHoldingTime` or `risk.maxPositionTicks`. `trades` shows " +
		"`held too long`."},
	{reason.MaxPositionSize, "The position exceeds `risk.maxPositionQuantity`. `trades` shows `position too " +
		"large`."},
	{reason.NoEquity, "The agent's losses have used up its capital."},
	{reason.VerdictMissing, "The Tau specs returned no decision, so the agent sold as a precaution."},
	{reason.KernelFault, "The Tau specs broke a safety rule, so the agent sold as a precaution."},
	{reason.KernelFlat, "The buy was filled so late that the Tau specs had already given up the trade, so the " +
		"agent sold the coins again. `trades` shows `late fill`."},
	{reason.LedgerFailed, "The daemon could not write its ledger, and submitted one last order to sell the " +
		"position."},
	{reason.LedgerLost, "The ledger was lost. The agent [recovered its " +
		"position](../kubernetes/recovery.md#without-an-archive), but not the state that its Tau specs need to " +
		"continue the trade. `trades` shows `lost volume`."},
	{reason.SoldByHand, "The exchange listed [a manual sale](../trading/daily.md#sell-manually) that the ledger " +
		"lacked."},
	{reason.Recovered, "The exchange listed an order of the agent itself that the ledger lacked."},
	{reason.LateBuy, "The exchange executed a buy after the agent had given it up as lost. The agent books that buy, " +
		"and sells the whole position, because no signal wants these coins any more."},
	{reason.Kernel, "The kernel asked for the order, and no more specific reason applies. Every buy has this code " +
		"too."},
	{reason.RealizedProfit, "The order is a *burn*, which destroys the share `economics.burnShareBps` of a trade's " +
		"profit."},
	{reason.BelowMinProfit, "No burn was due, because the profit was not above the minimum."},
	{reason.NothingToBurn, "The burn was cancelled, because no share to burn is set or the trade left no profit."},
}

// delayedSales says why a sale was not submitted.
var delayedSales = []Entry{
	{reason.LeftToStop, "The price has reached the exchange stop. The daemon gives that order 5 seconds to sell, " +
		"and otherwise sells the position itself. The code also appears while the agent's own sell rests at the " +
		"exchange, and is left to fill."},
	{reason.BidTooLow, "Buyers at your exchange offer far less than the price sources show, so the agent [does not " +
		"sell to them](../trading/stops.md#at-what-price). To sell anyway, at up to 15 % below the sources' price, " +
		"run `flatten`."},
	{reason.NoBid, "A Paper agent has no current price, because no source works, or its only two sources disagree. " +
		"The sale is filled once the agent has a price again."},
	{reason.SellsRejected, "The exchange accepts no new orders now. The daemon leaves the exchange stop in place, " +
		"since it could not sell after cancelling that stop."},
	{reason.SellRefused, "The exchange has rejected the sell several times, so the daemon leaves the exchange stop " +
		"in place. It tries again once a minute, and at once if the price reaches the stop."},
	{reason.PositionTooSmall, "The position is below the exchange's minimum order. The daemon leaves the exchange " +
		"stop in place, because that order can still sell. To trade on, run `flatten --keep-coins`, which ends the " +
		"position and leaves the coins in your account."},
	{reason.StopKept, "The daemon's Lease is about to expire, so the daemon leaves the position to the exchange " +
		"stop. Check the daemon's connection to the API server."},
	{reason.LeaseLost, "The daemon's Lease has expired, so only an exchange stop can sell. Check the daemon's " +
		"connection to the API server."},
}

// partialExits says why a part of a position was not sold.
var partialExits = []Entry{
	{reason.PartTooSmall, "The quantity to sell is below the exchange's minimum order. Ask to keep less, so that " +
		"more is sold."},
	{reason.RestTooSmall, "The remaining coins would be below the exchange's minimum order at their stop price. " +
		"Ask to keep more, or sell everything."},
	{reason.StopNotReplaceable, "The remaining coins need a new exchange stop. The price has risen so far above " +
		"your stop that the exchange would reject that order. Raise your stop first, or sell everything."},
	{reason.PartNeedsGas, "On a blockchain, each order pays a network fee, called gas. The buy allowed for the gas " +
		"of only one sale, so the position can only be sold as a whole."},
	{reason.TooManyParts, "A position gets 16 tries at a partial exit, because each try removes its exchange stop " +
		"for a moment. You can still sell the whole position."},
	{reason.NoPosition, "There is nothing to sell."},
}

// prices says why a price was not used.
var prices = []Entry{
	{reason.NoFreshSource, "No source has a fresh price. Check DNS and the outbound network."},
	{reason.QuorumTooSmall, "Fewer than `oracle.minQuorum` sources agree on a fresh price."},
	{reason.VenueDisagrees, "Your exchange shows a different price from the price sources. Look for a source that " +
		"is stuck or wrong."},
	{reason.SourceFailed, "The request to one source failed. The status has the error."},
	{reason.NoPrice, "One source gave no price."},
	{reason.PriceTooOld, "One source's price is older than its `maxAge`."},
	{reason.ResponseTooLate, "One source responded too long after the tick began."},
	{reason.CrossedBook, "One source's ask is below its bid."},
	{reason.BookTooWide, "One source's ask is too far above its bid to show a price."},
	{reason.PriceFromFuture, "One source's price is dated ahead of the machine's clock."},
	{reason.SourceClockSkew, "One source's clock differs too much from the machine's."},
}

// exactCauses says which of its possible causes an anomaly had.
var exactCauses = []Entry{
	{reason.MajorityClockSkew, "[ClockSkew](#clockskew): the clocks of most price sources differ from the " +
		"machine's."},
	{reason.VenueClockSkew, "[ClockSkew](#clockskew): the exchange's clock differs from the machine's."},
	{reason.Overflow, "[GuardError](#guarderror): an amount is above the daemon's maximum of about 9.2 billion."},
	{reason.GuardPassedSpecFailed, "[WitnessDisagreement](#witnessdisagreement): the daemon's check passed, and " +
		"its spec failed."},
	{reason.GuardFailedSpecPassed, "[WitnessDisagreement](#witnessdisagreement): the daemon's check failed, and " +
		"its spec passed."},
	{reason.InvariantViolated, "[InvariantBroken](#invariantbroken): spec 04 reports a violation."},
	{reason.ExitIgnored, "[InvariantBroken](#invariantbroken): the specs kept a position that had to be sold."},
	{reason.KernelHolding, "[PositionMismatch](#positionmismatch): the specs count on a position, but the agent " +
		"holds none."},
	{reason.KernelNotHolding, "[PositionMismatch](#positionmismatch): the specs count on no position, but the " +
		"agent holds one."},
	{reason.Overfilled, "[SettlementMismatch](#settlementmismatch): a fill is larger than its order."},
	{reason.OutsidePriceBand, "[SettlementMismatch](#settlementmismatch): a fill's price is implausibly far from " +
		"the market."},
	{reason.DuplicateOrder, "[ReplayAlert](#replayalert): the exchange had already seen the order."},
	{reason.DuplicateFill, "[ReplayAlert](#replayalert): the exchange reported a fill twice."},
	{reason.RequestLost, "[OrderRejected](#orderrejected): the exchange shows no trace of the order, so its request " +
		"was lost on the way. The exchange has rejected nothing."},
}
