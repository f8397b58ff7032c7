package explain

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// reasons holds the message of every reason code. A message is shown with the code's arguments in
// place of each {name}: see values.lookup. It is a clause, or a label: see exits.
var reasons = map[reason.Code]string{
	reason.PositionOpen:        "a position is held",
	reason.OrderUnresolved:     "an earlier order is unresolved",
	reason.Quarantined:         "{quarantine}",
	reason.StalePrices:         "stale prices",
	reason.AnomalyDetected:     "an anomaly was detected at this tick",
	reason.FailureEcho:         "failure echo",
	reason.OutsideTradingHours: "it is {hours}",
	reason.Flatten:             "flatten",
	reason.LeaseAtRisk:         "the daemon is late in renewing its Lease, the Kubernetes lock that lets it trade",
	reason.Reconciling:         "the agent is checking the exchange for unrecorded orders ({orders})",
	reason.Cooldown:            "the cooldown after the last sale has {cooldown} left",
	reason.RiskLimit:           "{risk}",
	reason.ReduceOnly:          "a change to the agent is not in force yet",
	reason.EditWaits:           "an edit waits for this trade to end",
	reason.SellNotPermitted:    "the exchange rejected a test sell, so a real one would fail too",
	reason.NotArchived:         "the archive can't be written",
	reason.SpecsNotProven:      "the specs are not proven",
	reason.EngineUnavailable:   "the Tau binary is not running",
	reason.PreflightNotPassed:  "the preflight has not passed",
	reason.KillSwitch:          "the RiskPolicy's kill switch is engaged",
	reason.Paused:              "the agent is paused",
	reason.OrderUnrecorded:     "the exchange has a TauDaemon order that this agent had not recorded",
	reason.AnotherAccount:      "the API key belongs to another account than the position",
	reason.PolicyViolated:      "the agent's settings violate the RiskPolicy",
	reason.PolicyRequired:      "a RiskPolicy is required, and the namespace has none",
	reason.PolicyUnreadable:    "the RiskPolicy can't be read",
	reason.NotWanted:           "the strategy did not ask for a buy",
	reason.AwaitingApproval:    "the buy waits for approval",
	reason.MaxTradesPerDay:     "the daily number of trades (risk.maxTradesPerDay) is used up until 00:00 UTC",
	reason.OwnerRule:           "a rule of the owner",
	reason.PriceTooSmall:       "the price is too small for 9 decimals to keep an order within the slippage limit",
	reason.SpreadTooWide:       "the spread alone would breach the stop or the drawdown limit",
	reason.Warning:             "a warning blocks this tick's buy",
	reason.LevelReached:        "the price is already beyond the strategy's stop or target",
	reason.StopTooWide: "the exchange accepts a stop order at most {widest stop} below the price, and " +
		"{stop limit} puts it lower",
	reason.StopTooSmall:        "the exchange stop that {stop limit} sets would be below the exchange's minimum order",
	reason.BalancesUnknown:     "the balances are unknown ({account error})",
	reason.MarketClosed:        "the market is not open ({market status})",
	reason.InsufficientCapital: "the agent's equity of {equity} can't pay for a buy",
	reason.BelowMinimum:        "a buy of {size} is below the exchange's minimum{minimum}",
	reason.InsufficientFunds:   "the account's balance of {balance} can't pay for a buy",
	reason.BurnPending:         "a burn is pending",
	reason.NonceSet:            "its last order has only just ended",
	reason.BuyAndSell:          "the same tick also sells",
	reason.OrderTooLarge:       "the order exceeds the position limit",

	reason.MaxHoldingTime:  "held too long",
	reason.MaxPositionSize: "position too large",
	reason.MaxDailyLoss:    "the daily loss limit has too little left for a buy",
	reason.MaxTotalLoss:    "the total loss limit is reached",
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
	reason.CoinsMissing:  "coins were missing",
	reason.SellRefused:   "the exchange has refused the sell repeatedly, so the exchange stop is kept",
	reason.PositionTooSmall: "the position is below the exchange's minimum order, so the exchange stop is " +
		"kept; flatten --keep-coins ends the position without a sale",
	reason.SoldByHand: "sold manually",
	reason.LeftToStop: "the exchange stop is about to sell",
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
	reason.StoppedOut:        "a stop sold the last position, and the strategy has given no new buy signal since",
	reason.AwaitingPrice:     "the buy signal waits for its price",
	reason.LongExpired:       "the buy signal has expired",
	reason.NotFilled:         "three buy orders in a row did not fill",
	reason.LongWithdrawn:     "the strategy has withdrawn its buy signal",
	reason.NewerLong:         "a newer buy signal has replaced it",
	reason.FellThroughStop:   "the price fell to the buy signal's own stop price",
	reason.ApprovalDenied:    "the owner denied the buy",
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
	reason.OutsidePriceBand: "a {side} at {price} is outside the price band around {reference}, so it is " +
		"booked at {limit}",
}

// wording is the text of one anomaly code.
type wording struct {
	// message describes one occurrence, and has arguments like the message of a reason.
	message string
	// meaning describes the code in general.
	meaning string
}

// anomalies holds the wording of every anomaly code. A meaning completes "because ...".
var anomalies = map[core.Code]wording{
	core.OracleStale: {
		"{count} of {total} price sources are fresh and agree, but the agent needs {threshold}",
		"too few price sources agreed",
	},
	core.PriceMove: {
		"the price moved {measured%} in one tick, from {reference} to {price}, and the limit is {threshold%}",
		"the price moved too far in one tick",
	},
	core.ClockSkew: {
		"{reason} from ours by up to {measured s}, and the limit is {threshold s} ({count} of {total} clocks)",
		"this machine's clock seems to be wrong",
	},
	core.GuardError: {
		"a safety check could not be computed ({reason} in {name})",
		"a safety check could not be computed",
	},
	core.NoVerdict: {"the Tau specs returned no decision ({detail})", "the Tau specs returned no decision"},
	core.EngineDisagreement: {
		"two engines that run the Tau specs disagreed ({detail})",
		"two engines that run the Tau specs disagreed",
	},
	core.WitnessDisagreement: {"{reason}", "a spec contradicts the daemon's own check"},
	core.InvariantBroken:     {"{reason}", "the specs broke a safety rule"},
	core.Stalled: {
		"the sale of the position is overdue",
		"selling the position took too long",
	},
	core.PreTradeDenied: {
		"the specs asked for a buy that failed the check {code}",
		"a buy failed the last safety check before its order",
	},
	core.OrderRejected: {"a {side} of {qty} was rejected ({detail})", "the exchange did not accept an order"},
	core.OrderAmbiguous: {
		"the status of a {side} of {qty} is unknown ({detail})",
		"an order's status is unknown",
	},
	core.ResolutionContradicted: {
		"the exchange contradicts an order result that was entered manually ({detail})",
		"the exchange contradicts an order result that was entered manually",
	},
	core.SlippageExceeded: {
		"a {side} was filled at {price}, beyond its limit of {limit}",
		"an order was filled beyond its limit",
	},
	core.SettlementMismatch: {"{reason}", "the exchange's report of a trade does not match the order"},
	core.ReplayAlert:        {"{reason}", "the exchange reported the same order twice"},
	core.PositionMismatch:   {"{reason}", "an order was not filled in time"},
	core.StopRejected: {
		"the exchange rejected the stop order for {qty} at {price} ({detail})",
		"the exchange rejected the stop order",
	},
	core.BalanceLow: {
		"the account holds {free}, but the position is {qty}",
		"the account holds less than the agent bought",
	},
	core.PositionGone: {
		"the position can't be sold ({detail})",
		"the coins of the position could not be sold",
	},
	core.VenueUnreachable: {
		"the balances are unknown ({detail})",
		"the account's balances are unknown",
	},
	core.ClockStep:   {"the clock jumped ({detail})", "this machine's clock jumped"},
	core.TickOverrun: {"a tick missed its deadline ({detail})", "a tick missed its deadline"},
	core.DiskLow: {
		"the ledger's disk is nearly full ({detail})",
		"the ledger's disk is nearly full",
	},
	core.BidBelowFloor: {
		"the exchange's bid of {price} is ignored, as the market is at {reference} " +
			"and the lowest accepted bid is {limit}",
		"the exchange's bid is far below the market",
	},
	core.LedgerDamaged: {
		"the ledger is corrupted on disk ({detail})",
		"the ledger is corrupted on disk",
	},
	core.RiskHalted: {
		"equity has fallen {measured%} from its peak, and the drawdown limit is {threshold%}",
		"the drawdown limit is reached",
	},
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
	reason.LedgerLost:      "the ledger's volume was lost",
	reason.RealizedProfit:  "the trade made a profit",
}
