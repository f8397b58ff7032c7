package explain

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// reasons holds the message of every reason code, unless that is the cause in the catalog of package
// fault. A message is shown with the code's arguments in place of each {name}: see values.lookup. It
// is a clause, or a label: see exits.
var reasons = map[reason.Code]string{
	reason.OrderUnresolved:     "an earlier order is unresolved",
	reason.Quarantined:         "{quarantine}",
	reason.StalePrices:         "stale prices",
	reason.FailureEcho:         "failure echo",
	reason.OutsideTradingHours: "it is {hours}",
	reason.Flatten:             "flatten",
	reason.Reconciling:         "the agent is checking the exchange for unrecorded orders ({orders})",
	reason.Cooldown:            "the cooldown after the last sale has {cooldown} left",
	reason.RiskLimit:           "{risk}",
	reason.SellNotPermitted:    "the exchange rejected a test sell, so a real one would fail too",
	reason.OwnerRule:           "a rule of the owner",
	reason.StopTooWide: "the exchange accepts a stop order at most {widest stop} below the price, and " +
		"{stop limit} puts it lower",
	reason.StopTooSmall:        "the exchange stop that {stop limit} sets would be below the exchange's minimum order",
	reason.BalancesUnknown:     "the balances are unknown ({account error})",
	reason.MarketClosed:        "the market is not open ({market status})",
	reason.InsufficientCapital: "the agent's equity of {equity} can't pay for a buy",
	reason.BelowMinimum:        "a buy of {size} is below the exchange's minimum{minimum}",
	reason.InsufficientFunds:   "the account's balance of {balance} can't pay for a buy",

	reason.MaxHoldingTime:  "held too long",
	reason.MaxPositionSize: "position too large",
	reason.NoEquity:        "equity is 0 or less",
	reason.MaxDrawdown:     "drawdown limit",
	reason.StopLoss:        "stop-loss",
	reason.TrailingStop:    "trailing stop",
	reason.TakeProfit:      "take-profit",

	reason.Kernel:         "kernel",
	reason.ScaleOut:       "scale-out",
	reason.Reduce:         "reduced by you",
	reason.StrategyFlat:   "strategy",
	reason.PriceTarget:    "target",
	reason.KernelTimeout:  "timeout",
	reason.VerdictMissing: "no verdict",
	reason.KernelFault:    "broken invariant",
	reason.KernelFlat:     "late fill",
	reason.NoExchangeStop: "exchange stop rejected",
	reason.LedgerFailed:   "ledger failure",
	reason.Recovered:      "recovered sell",
	reason.LateBuy:        "late buy",
	reason.LedgerLost:     "lost volume",
	reason.RealizedProfit: "realized profit",

	reason.NoPosition:   "there is no position",
	reason.LeaseLost:    "the Lease is lost",
	reason.StopKept:     "the Lease is about to expire, so the exchange stop is kept",
	reason.BidTooLow:    "the exchange bids too far below the market price, so the stop order is kept",
	reason.PartTooSmall: "the part is below the exchange's minimum order",
	reason.RestTooSmall: "the rest would be too small to sell at its stop",
	reason.StopNotReplaceable: "the exchange would accept no stop for the rest that far below the price, so " +
		"raise your stop first",
	reason.PartNeedsGas:  "each order costs gas, and the buy has reserved gas for only one sale",
	reason.TooManyParts:  "this position has used all 16 tries to sell a part",
	reason.SellsRejected: "the exchange rejects sells now, so the exchange stop is kept",
	reason.NoBid:         "paper trading has no current price, so the sale waits for one",
	reason.CoinsMissing:  "coins were missing",
	reason.SellRefused:   "the exchange has refused the sell repeatedly, so the exchange stop is kept",
	reason.PositionTooSmall: "the position is below the exchange's minimum order, so the exchange stop is " +
		"kept; flatten --keep-coins ends the position without a sale",
	reason.SoldByHand: "sold manually",
	reason.LeftToStop: "the order that rests at the exchange is left to sell",
	reason.NothingToBurn: "the burn was cancelled, because no share to burn is set or the trade left no " +
		"profit",

	reason.NoFreshSource:  "no fresh source",
	reason.QuorumTooSmall: "quorum too small",
	reason.VenueDisagrees: "the exchange's own bid contradicts the price sources",
	reason.SourceFailed:   "{detail}",
	reason.NoPrice:        "no price",
	reason.CrossedBook:    "its book is crossed, with the ask below the bid",
	reason.BookTooWide:    "its book is too wide to show a price",
	reason.PriceTooOld:    "its price is {measured s} old, and the limit is {threshold s}",
	reason.ResponseTooLate: "it responded too late, {measured s} after the tick began, and the limit is " +
		"{threshold s}",
	reason.PriceFromFuture:   "its price is dated {measured s} ahead of our clock, and the limit is {threshold s}",
	reason.SourceClockSkew:   "its clock is {skew} ours, and the limit is {threshold s}",
	reason.MajorityClockSkew: "the clocks of most sources differ",
	reason.VenueClockSkew:    "the exchange's clock differs",
	reason.BelowMinProfit:    "the profit is not above the minimum",
	reason.Overflow:          "arithmetic overflow",

	reason.StrategySilent:    "the strategy missed too many responses in a row",
	reason.FlatStillInEffect: "the last signal that it received was to sell",
	reason.AwaitingPrice:     "the buy signal waits for its price",
	reason.LongExpired:       "the buy signal has expired",
	reason.NotFilled:         "three buy orders in a row did not fill",
	reason.PriceRoseTooFar:   "its first buy order did not fill, and the price has since risen by more than 1 %",
	reason.LongWithdrawn:     "the strategy has withdrawn its buy signal",
	reason.NewerLong:         "a newer buy signal has replaced it",
	reason.FellThroughStop:   "the price fell to the buy signal's own stop price",
	reason.SoldSinceLong:     "the signal arrived before the last position's sale began",
	reason.ApprovalLapsed:    "its request for approval has lapsed",
	reason.AgentStopped:      "the agent was told to stop buying",
	reason.LedgerRestored:    "the ledger may have lost its last records",
	reason.StrategyChanged:   "the agent has another kind of strategy now",
	reason.StaleCandle:       "the candle closed too long ago for an entry, so the next candle is the next chance",
	reason.DuplicateProposal: "proposal {proposal} is a duplicate",

	reason.GuardPassedSpecFailed: "spec {name} returned 0 where the daemon computed 1",
	reason.GuardFailedSpecPassed: "spec {name} returned 1 where the daemon computed 0",
	reason.InvariantViolated:     "spec 04 reports violations of {name}",
	reason.ExitIgnored:           "the specs kept a position although {exit}",
	reason.KernelHolding:         "the agent should hold a position now, but it holds none",
	reason.KernelNotHolding:      "the agent should hold nothing now, but it still holds {qty}",
	reason.Overfilled:            "a {side} of {qty} was filled with {found}",
	reason.DuplicateOrder:        "the exchange had already seen a {side} of {qty} ({detail})",
	reason.DuplicateFill: "a {side} with {qty} remaining was filled with {found}, so the exchange reported " +
		"a fill twice",
	reason.RequestLost: "the request for a {side} of {qty} was lost, and the exchange shows no trace of it ({detail})",
	reason.OutsidePriceBand: "a {side} at {price} is outside the price band around {reference}, so it is " +
		"booked at {limit}",
}

// anomalies describes one occurrence of every anomaly code, with arguments like the message of a
// reason. Package fault describes the codes in general.
var anomalies = map[core.AnomalyCode]string{
	core.OracleStale: "{count} of {total} price sources were fresh and agreed, but the agent needs {threshold}",
	core.PriceMove: "the price moved {measured%} in one tick, from {reference} to {price}, " +
		"and the limit is {threshold%}",
	core.ClockSkew: "{reason} from ours by up to {measured s}, and the limit is {threshold s} " +
		"({count} of {total} clocks)",
	core.GuardError:          "a safety check could not be computed ({reason} in {name})",
	core.NoVerdict:           "the Tau specs returned no decision ({detail})",
	core.EngineDisagreement:  "two engines that run the Tau specs disagreed ({detail})",
	core.WitnessDisagreement: "{reason}",
	core.InvariantBroken:     "{reason}",
	core.Stalled:             "the sale of the position is overdue",
	core.PreTradeDenied:      "the specs asked for a buy that failed the check {code}",
	core.OrderRejected:       "a {side} of {qty} was rejected ({detail})",
	core.OrderAmbiguous:      "the status of a {side} of {qty} was unknown ({detail})",
	core.ChainReorganized: "the chain has changed a trade after it was booked, so the agent's books may be wrong " +
		"({detail})",
	core.ResolutionContradicted: "the exchange contradicts an order result that was entered manually ({detail})",
	core.SlippageExceeded:       "a {side} was filled at {price}, beyond its limit of {limit}",
	core.SettlementMismatch:     "{reason}",
	core.ReplayAlert:            "{reason}",
	core.PositionMismatch:       "{reason}",
	core.StopRejected:           "the exchange rejected the stop order for {qty} at {price} ({detail})",
	core.BalanceLow:             "the account held {free}, but the position was {qty}",
	core.PositionGone:           "the position can't be sold ({detail})",
	core.VenueUnreachable:       "the balances are unknown ({detail})",
	core.ClockStep:              "the clock jumped ({detail})",
	core.TickOverrun:            "a tick missed its deadline ({detail})",
	core.DiskLow:                "the ledger's disk is nearly full or does not respond ({detail})",
	core.BidBelowFloor: "the exchange's bid of {price} is ignored, as the market is at {reference} " +
		"and the lowest accepted bid is {limit}",
	core.LedgerDamaged: "the ledger is corrupted on disk ({detail})",
	core.RiskHalted:    "equity fell {measured%} from its peak, and the drawdown limit is {threshold%}",
}

// exits holds a clause to follow "because" for each exit reason whose usual message is only a short
// label.
var exits = map[reason.Code]string{
	reason.StalePrices:     "the prices are stale",
	reason.FailureEcho:     "the agent sells as a precaution after a fault",
	reason.Flatten:         "the agent was told to sell everything",
	reason.OwnerRule:       "one of your rules fired",
	reason.MaxHoldingTime:  "the position reached its maximum holding time",
	reason.MaxPositionSize: "the position is too large",
	reason.NoEquity:        "nothing is left of economics.capital",
	reason.MaxDrawdown:     "the drawdown limit is reached",
	reason.StopLoss:        "the stop-loss was hit",
	reason.TrailingStop:    "the trailing stop was hit",
	reason.TakeProfit:      "the take-profit was reached",
	reason.Kernel:          "the Tau specs decided to sell",
	reason.ScaleOut:        "the strategy asked to sell a part",
	reason.Reduce:          "you asked to sell a part",
	reason.StrategyFlat:    "the strategy asked to sell",
	reason.PriceTarget:     "the price target was reached",
	reason.KernelTimeout:   "the position reached the built-in limit on holding time",
	reason.VerdictMissing:  "the Tau specs returned no decision",
	reason.KernelFault:     "the specs broke a safety rule",
	reason.KernelFlat:      "the buy was filled too late",
	reason.NoExchangeStop:  "the exchange did not accept its stop order",
	reason.LedgerFailed:    "the ledger can't be written",
	reason.CoinsMissing:    "coins of the position were missing from the account",
	reason.SoldByHand:      "it was sold manually",
	reason.Recovered:       "the exchange reports this sale, which was missing from the agent's ledger",
	reason.LateBuy:         "the exchange executed a buy that the agent had given up as lost",
	reason.LedgerLost:      "the ledger's volume was lost",
	reason.RealizedProfit:  "the trade made a profit",
}
