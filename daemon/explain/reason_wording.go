package explain

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// wording is the text of one code.
type wording struct {
	// message is shown with the code's arguments in place of each {name}: see values.lookup. It
	// is a clause, or a label: see exits.
	message string
	// meaning describes the code in general. That of a reason appears only in the reference, while
	// programs also print that of an anomaly.
	meaning string
}

// reasons holds the wording of every reason code. docs/reference/reasons.md is generated from it.
var reasons = map[reason.Code]wording{
	reason.PositionOpen: {"a position is held", "An agent holds one position at a time, and never adds to it."},
	reason.OrderUnresolved: {
		"an earlier order is unresolved",
		"The exchange has not yet said how the previous order ended. Until it does, the agent submits no other " +
			"order, not even a sell.",
	},
	reason.Quarantined: {
		"{quarantine}",
		"The agent is in quarantine after a serious fault, and buys nothing until the quarantine ends.",
	},
	reason.StalePrices: {
		"stale prices",
		"Too few price sources agree on a recent price, so the agent does not buy. If that lasts longer than " +
			"`oracle.maxAgeHeld`, the agent also sells its position.",
	},
	reason.AnomalyDetected: {
		"an anomaly was detected at this tick",
		"The daemon found a serious fault, called an anomaly, during this tick. Such a tick never buys.",
	},
	reason.FailureEcho: {
		"failure echo",
		"There was a serious fault in the last few ticks. The agent does not buy, and sells any open position.",
	},
	reason.OutsideTradingHours: {
		"it is {hours}",
		"The time is outside the trading hours that you set. With `onStop: Flatten`, the agent also sells.",
	},
	reason.Flatten: {
		"flatten",
		"The command `flatten` sells the position and blocks buys. With `onStop: Flatten`, suspending or " +
			"deleting the agent does the same.",
	},
	reason.LeaseAtRisk: {
		"the daemon is late in renewing its Lease, the Kubernetes lock that lets it trade",
		"In a cluster, the daemon must keep renewing a lock, its Lease. When a renewal is overdue, the daemon stops " +
			"buying. It can still sell until the Lease expires.",
	},
	reason.Reconciling: {
		"the venue has yet to report on orders that the ledger may lack ({orders})",
		"The daemon is asking the exchange about orders that may be missing from the ledger, and waits for the " +
			"answer. Such an order may date from just before a restart, or be a sale that you made yourself.",
	},
	reason.Cooldown: {
		"the cooldown after the last sale has {cooldown} left",
		"After each sale, the agent waits for `risk.cooldown` or `risk.cooldownTicks` before it buys again.",
	},
	reason.RiskLimit: {
		"{risk}",
		"One of the limits or stops in the next table has been reached. The message says which.",
	},
	reason.ReduceOnly: {
		"a change to the agent is not in force yet",
		"For now, the agent may sell but not buy. Either an edit of its manifest is not in force yet, or its pod is " +
			"about to be replaced, or the daemon has started despite a fault that you must correct.",
	},
	reason.EditWaits: {
		"an edit waits for this trade to end",
		"You changed the capital, the position limit or the specs during a trade. That trade keeps the old settings, " +
			"and the agent buys again only once the new ones are in force.",
	},
	reason.SellNotPermitted: {
		"the exchange rejected a test sell, so a real one would fail too",
		"While it holds a position, the daemon asks the exchange every 30 s whether it would accept a sell. The " +
			"exchange said no, so the agent does not buy until such a test passes.",
	},
	reason.NotArchived: {
		"the archive can't be written",
		"With `spec.ledger.archive`, the record of a buy must be copied to your object store before the order is " +
			"sent. That copy is failing, so the agent does not buy. It can still sell.",
	},
	reason.SpecsNotProven: {
		"the specs are not proven",
		"You gave a Live agent your own specs, and their proof is still running or has failed. The agent buys only " +
			"once they are proven. The log shows the result.",
	},
	reason.EngineUnavailable: {
		"the Tau binary is not running",
		"The agent is set to use the Tau binary, which is still starting or has failed. Meanwhile the built-in " +
			"engine runs the specs, and the agent does not buy. The status and the log show the cause.",
	},
	reason.PreflightNotPassed: {
		"the preflight has not passed",
		"Before a Live agent buys, it checks its API key, fees and balance at the exchange. This check, the " +
			"preflight, has not passed yet. The status shows what to correct.",
	},
	reason.KillSwitch: {
		"the RiskPolicy's kill switch is engaged",
		"Someone has set the kill switch of the namespace's RiskPolicy. `Pause` blocks buys, and `Flatten` also " +
			"sells the position. To lift either, run `kubectl tau kill-switch Off`.",
	},
	reason.Paused: {
		"the agent is paused",
		"Someone gave the command `pause`. The agent buys nothing until the command `resume`, but its stops and its " +
			"strategy can still sell.",
	},
	reason.OrderUnrecorded: {
		"the exchange has an agent's order that the ledger lacked",
		"The data folder is an old copy, or another daemon has traded this market on the account. The loss limits " +
			"may miss those trades, so the agent has paused itself. It still guards the position that its " +
			"ledger shows.",
	},
	reason.AnotherAccount: {
		"the API key belongs to another account than the position",
		"The key in the Secret has changed, and its account has no order of this trade. The agent sends that account " +
			"no order, so it can't sell. Its stop order stays in place on the position's account.",
	},
	reason.PolicyViolated: {
		"the agent is outside the RiskPolicy",
		"The namespace's RiskPolicy does not allow one of the agent's settings, which `status.policy` names. The " +
			"agent does not buy. If the agent was edited since the policy last allowed it, it also sells its " +
			"position.",
	},
	reason.PolicyRequired: {
		"a RiskPolicy is required, and the namespace has none",
		"The operator was installed with `requirePolicy`, so the agent does not buy until its namespace has a " +
			"RiskPolicy.",
	},
	reason.PolicyUnreadable: {
		"the RiskPolicy can't be read",
		"The daemon has not been able to read the RiskPolicy from the Kubernetes API lately. A Live agent then does " +
			"not buy, but can still sell.",
	},
	reason.NotWanted: {
		"the strategy did not ask for a buy",
		"The specs decided to buy although the strategy had not asked for it, so the daemon denied the buy. This can " +
			"happen only with specs that you have edited.",
	},
	reason.AwaitingApproval: {
		"the buy waits for approval",
		"With `risk.approval`, each buy waits for `taud approve` or `kubectl tau approve`. Sells never wait.",
	},
	reason.MaxTradesPerDay: {
		"the daily number of trades (risk.maxTradesPerDay) is used up until 00:00 UTC",
		"The agent has made as many trades today as `risk.maxTradesPerDay` allows. It can buy again from 00:00 UTC.",
	},
	reason.OwnerRule: {
		"a rule of the owner",
		"One of your own rules blocks buys, and the message names it. A rule with `then: Exit` also sells the " +
			"position.",
	},
	reason.PriceTooSmall: {
		"the price is too small for 9 decimals to keep an order within the slippage limit",
		"The daemon computes prices with 9 decimals. This coin is so cheap that rounding alone would move a buy's " +
			"price by more than `economics.slippageBpsLimit`. Raise that limit, or trade another market. Sells are " +
			"not affected.",
	},
	reason.SpreadTooWide: {
		"the spread alone would breach the stop or the drawdown limit",
		"The price for selling (the bid) is far below the price for buying (the ask). A new position would start " +
			"with a loss that already reaches its stop or the drawdown limit, so the agent does not buy.",
	},
	reason.Warning: {
		"a warning blocks this tick's buy",
		"This tick had a minor fault, one of the warnings in the first table. The agent skips the buy, but sells " +
			"nothing and is not quarantined.",
	},
	reason.LevelReached: {
		"the price is already beyond the strategy's stop or target",
		"The strategy asked for a buy with a stop or a profit target that the price has already passed. The position " +
			"would be sold at once, so the agent does not buy.",
	},
	reason.StopTooWide: {
		"the venue accepts an exchange stop at most {widest stop} below the price, and {stop limit} puts it lower",
		"The stop price is further below the price than the exchange allows for a stop order, so the agent does " +
			"not buy. Tighten the limit that the message names, or do without that order by setting " +
			"`risk.exchangeStop: false`.",
	},
	reason.StopTooSmall: {
		"the exchange stop that {stop limit} sets would be below the venue's minimum order",
		"The buy is so small that the stop order to protect it would be below the exchange's minimum order. " +
			"Configure larger buys, or tighten the limit that the message names.",
	},
	reason.BalancesUnknown: {
		"the balances are unknown ({account error})",
		"The exchange did not return the account's balances, so the agent does not buy. It keeps an open position, " +
			"and still checks its stops.",
	},
	reason.MarketClosed: {
		"the market is not open ({market status})",
		"The exchange reports that this market is not open for normal trading. The agent does not buy, but still " +
			"tries to sell when it has to.",
	},
	reason.InsufficientCapital: {
		"the agent's equity of {equity} can't pay for a buy",
		"The agent's own money, which is `economics.capital` plus its gains and less its losses, can't pay for the " +
			"buy and its fees. Other money in the account does not count.",
	},
	reason.BelowMinimum: {
		"a buy of {size} is below the venue's minimum{minimum}",
		"The buy would be smaller than the smallest order that the exchange accepts, in quantity or in value.",
	},
	reason.InsufficientFunds: {
		"the account's balance of {balance} can't pay for a buy",
		"Your account has too little money available to pay for the buy and its fees.",
	},
	reason.BurnPending: {
		"a burn is pending",
		"A share of the previous trade's profit has yet to be burned. The agent does that before it buys again.",
	},
	reason.NonceSet: {
		"its last order has only just ended",
		"The kernel, the spec that decides trades, allows one buy for each trade. After a trade has ended, the " +
			"kernel needs one more tick before it allows the next buy.",
	},
	reason.BuyAndSell: {
		"the same tick also sells",
		"The specs asked to buy and to sell at the same tick, so the daemon denied the buy. Only faulty specs do " +
			"that.",
	},
	reason.OrderTooLarge: {
		"the order exceeds the position limit",
		"The buy would be larger than `risk.maxPositionQuantity`, or could lose more than the loss limits allow.",
	},

	reason.MaxHoldingTime: {
		"held too long",
		"The position has been held for as long as `risk.maxHoldingTime` or `risk.maxPositionTicks` allows.",
	},
	reason.MaxPositionSize: {"position too large", "The position exceeds `risk.maxPositionQuantity`."},
	reason.MaxDailyLoss: {
		"the daily loss limit has too little left for a buy",
		"Too little is left of `risk.maxLossPerDay` for another buy. When a full buy no longer fits, the agent first " +
			"buys less. It stops once less than half of the limit is left, or the buy would be below the exchange's " +
			"minimum. Each loss stops counting after 24 hours.",
	},
	reason.MaxTotalLoss: {
		"the total loss limit is reached",
		"Too little is left of `risk.maxTotalLoss` for another buy. A full buy no longer fits, and what is left is " +
			"less than half of the daily limit, or too little for the exchange's minimum order. Waiting does not " +
			"renew this limit.",
	},
	reason.NoEquity: {
		"equity is 0 or less",
		"The agent's losses have used up all of its capital.",
	},
	reason.MaxDrawdown: {
		"drawdown limit",
		"The agent's money, including the value of its position, fell from its peak by `risk.maxDrawdownBps`.",
	},
	reason.StopLoss: {"stop-loss",
		"The price fell by `risk.stopLossBps` from the entry price, or to the strategy's stop."},
	reason.TrailingStop: {
		"trailing stop",
		"The price fell by `risk.trailingStopBps` from the highest price that a tick has seen since the buy.",
	},
	reason.TakeProfit: {
		"take-profit",
		"The price reached a profit target, which comes from `risk.takeProfitBps`, `risk.takeProfitAfter` or the " +
			"strategy.",
	},

	reason.Kernel: {
		"kernel",
		"The kernel, the spec that decides trades, asked for the order. Every buy has this reason. A sale has it if " +
			"no more specific reason applies.",
	},
	reason.ScaleOut: {
		"scale-out",
		"The strategy asked to sell a part of the position, by naming the share to keep in its field `hold`.",
	},
	reason.Reduce: {"reduced by you", "You sell a part of the position, with the command `reduce`."},
	reason.StrategyFlat: {
		"strategy",
		"The strategy asked to sell the whole position, or failed to answer `strategy.silentTicks` times in a row.",
	},
	reason.PriceTarget: {
		"target",
		"The price reached the profit target of the built-in example strategy.",
	},
	reason.KernelTimeout: {
		"timeout",
		"The position was held for as long as the specs allow, which is three ticks with the kernel V35.",
	},
	reason.VerdictMissing: {
		"no verdict",
		"The engine that runs the specs gave no complete result for this tick, so the agent sells to be safe.",
	},
	reason.KernelFault: {
		"broken invariant",
		"The specs made a decision that breaks one of their safety rules, so the agent sells to be safe.",
	},
	reason.KernelFlat: {
		"late fill",
		"The exchange executed a buy only after the specs had already ended that trade, so the agent sells those " +
			"coins again.",
	},
	reason.NoExchangeStop: {
		"exchange stop rejected",
		"The exchange rejected the stop order that should protect the position, so the agent sells the position.",
	},
	reason.LedgerFailed: {
		"ledger failure",
		"The daemon can't write to its ledger, for example because the disk has failed. It submits one last order, " +
			"to sell the position.",
	},
	reason.Recovered: {
		"recovered sell",
		"The exchange lists a sell order of this agent that is missing from the ledger. The daemon records the " +
			"order, and treats its sale like one by the stop-loss.",
	},
	reason.LedgerLost: {
		"lost volume",
		"The volume with the ledger was lost, and the agent continued from its last report to the operator. That " +
			"report did not have what the current specs need to continue the trade, so the agent sells.",
	},
	reason.RealizedProfit: {
		"realized profit",
		"The order is a burn, which destroys the share `economics.burnShareBps` of a trade's profit.",
	},

	reason.NoPosition: {"there is no position", "There is nothing to sell, and no profit to compute."},
	reason.LeaseLost: {
		"the Lease is lost",
		"The daemon no longer holds its Lease, the Kubernetes lock that lets it trade. It submits no order, because " +
			"another daemon may have taken over.",
	},
	reason.StopKept: {
		"the Lease is about to expire, so the exchange stop is kept",
		"To sell, the daemon must first cancel its stop order at the exchange. Its Lease, the Kubernetes lock that " +
			"lets it trade, might expire between the two steps and leave the position unprotected. So the daemon " +
			"waits, unless you run `flatten`.",
	},
	reason.BidTooLow: {
		"the venue's bid is below the floor, so the exchange stop is kept",
		"Buyers at your exchange offer far less than the other price sources show, and the daemon does not sell that " +
			"low. It leaves its stop order in place, and sells once the offers recover or the other sources fall " +
			"too. If those sources do not outnumber the ones that agree with the exchange, it sells after a minute.",
	},
	reason.PartTooSmall: {
		"the part is below the venue's minimum order",
		"The part to sell is smaller than the exchange's minimum order. Ask to keep less, so that more is sold.",
	},
	reason.RestTooSmall: {
		"the rest would be too small to sell at its stop",
		"After this partial sale, the remaining coins would be below the exchange's minimum order at their stop " +
			"price. Ask to keep more, or sell everything.",
	},
	reason.StopNotReplaceable: {
		"the exchange would accept no stop for the rest that far below the price, so raise your stop first",
		"A partial sale needs a new stop order for the remaining coins. The price has risen so far above your stop " +
			"that the exchange would reject that order. Raise your stop first, or sell everything.",
	},
	reason.PartNeedsGas: {
		"each order costs gas, and the buy has reserved gas for only one sale",
		"On a blockchain, each order pays a network fee, called gas. The buy allowed for the gas of only one sale, " +
			"so the position can only be sold as a whole.",
	},
	reason.TooManyParts: {
		"this position has used all 16 tries to sell a part",
		"A position gets 16 tries at a partial sale, because each try removes its stop order from the exchange for a " +
			"moment. You can still sell the whole position.",
	},
	reason.SellsRejected: {
		"the venue rejects sells now, so the exchange stop is kept",
		"The exchange accepts no new orders now, because of the market's status or a rate limit. The daemon leaves " +
			"its stop order in place, since it could not sell after cancelling it.",
	},
	reason.CoinsMissing: {
		"coins were missing",
		"The account lacked a part of the position, so the agent sold what was available.",
	},
	reason.SellRefused: {
		"the venue has refused the sell repeatedly, so the exchange stop is kept",
		"The exchange has refused the sell several times, so the daemon leaves its stop order in place. It tries " +
			"again once a minute, and at once if the price reaches the stop.",
	},
	reason.PositionTooSmall: {
		"the position is below the venue's minimum order, so the exchange stop is kept; " +
			"flatten --keep-coins ends the position without a sale",
		"The exchange would reject a sell of the position as too small. The daemon leaves its stop order in place, " +
			"because that order can still sell, and checks again once a minute. To trade on, end the position with " +
			"`flatten --keep-coins`, which leaves the coins in your account.",
	},
	reason.SoldByHand: {
		"sold by hand",
		"Someone sold the agent's coins directly at the exchange. The daemon records that sale at the prices that " +
			"the exchange lists.",
	},
	reason.LeftToStop: {
		"the exchange stop is about to sell",
		"The price has reached the stop order at the exchange. The daemon gives that order 5 s to sell, and " +
			"otherwise sells the position itself.",
	},
	reason.NothingToBurn: {
		"the burn was cancelled, because no share to burn is set or the trade left no profit",
		"The specs signalled a burn, but `economics.burnShareBps` is not set, or the trade ended without a profit.",
	},

	reason.NoFreshSource: {
		"no fresh source",
		"No price source has given a recent, usable price.",
	},
	reason.QuorumTooSmall: {
		"quorum too small",
		"Fewer than `oracle.minQuorum` sources agree on the price. A source agrees if its price is recent, and " +
			"within `oracle.toleranceBps` of the median.",
	},
	reason.VenueDisagrees: {
		"the venue's own bid contradicts the price sources",
		"Your exchange shows another price than the price sources, and too few sources work to outvote it. The " +
			"daemon guards the position with the exchange's bid. Look for a source that is stuck or wrong.",
	},
	reason.SourceFailed: {"{detail}", "The request to the source failed."},
	reason.NoPrice:      {"no price", "No price above 0 is known."},
	reason.CrossedBook: {
		"its book is crossed, with the ask below the bid",
		"The price source shows sellers who ask less than buyers offer, so its price is ignored. The source is " +
			"faulty, or its market is in an auction.",
	},
	reason.BookTooWide: {
		"its book is too wide to show a price",
		"The source's prices for buying and for selling are too far apart, so the source is ignored. They differ by " +
			"more than 5 %, and by more than `oracle.toleranceBps`.",
	},
	reason.PriceTooOld: {
		"its price is {measured s} old, and the limit is {threshold s}",
		"The source's price is older than its `maxAge` allows, so it is ignored.",
	},
	reason.ResponseTooLate: {
		"it responded too late, {measured s} after the tick began, and the limit is {threshold s}",
		"The source took longer to respond than its `maxAge` allows, so its price is ignored.",
	},
	reason.PriceFromFuture: {
		"its price is dated {measured s} ahead of our clock, and the limit is {threshold s}",
		"The source's price has a timestamp in the future, so it is ignored.",
	},
	reason.SourceClockSkew: {
		"its clock is {skew} ours, and the limit is {threshold s}",
		"This source's clock differs too much from the clock of the daemon's machine, so its price is ignored.",
	},
	reason.MajorityClockSkew: {
		"the clocks of most sources differ",
		"Most price sources disagree with the clock of the daemon's machine, so that clock is probably wrong.",
	},
	reason.VenueClockSkew: {
		"the venue's clock differs",
		"The exchange's clock differs from the clock of the daemon's machine, so orders would expire at the wrong " +
			"time.",
	},
	reason.BelowMinProfit: {
		"the profit is not above the minimum",
		"A sale now would make too little profit after costs to allow a burn. This does not keep a stop from selling.",
	},
	reason.Overflow: {
		"arithmetic overflow",
		"An amount is above about 9.2 billion, the largest number that the daemon can compute with.",
	},

	reason.StrategySilent: {
		"the strategy missed too many responses in a row",
		"The strategy failed to answer `strategy.silentTicks` times in a row, so the agent sells its position.",
	},
	reason.FlatStillInEffect: {
		"the last pushed target position is flat",
		"A webhook or an AI client asked earlier to sell everything. The agent keeps acting on that request until " +
			"the position is sold.",
	},
	reason.StoppedOut: {
		"a stop was hit, and the strategy has wanted long ever since",
		"A stop sold the position, and the strategy has kept answering `long` (buy) ever since. To avoid buying " +
			"straight back, the agent waits until the strategy has answered something else.",
	},
	reason.AwaitingPrice: {
		"the long waits for its price",
		"The strategy asked to buy only at or below a price, which it gave in the field `below`. The agent waits for " +
			"a tick with such a price.",
	},
	reason.LongExpired: {
		"the long has expired",
		"The signal to buy could not be carried out in time. A pushed signal waits for 5 minutes, a candle's signal " +
			"until the next candle, and a signal with a price for the time in its field `valid`. A signal also " +
			"expires if a wrong clock or a restored ledger leaves its age in doubt.",
	},
	reason.NotFilled: {
		"three buy orders in a row did not fill",
		"The agent tried three times to buy for one signal, and got nothing. If this happens often, raise " +
			"`economics.slippageBpsLimit`.",
	},
	reason.LongWithdrawn: {
		"the strategy has withdrawn the long",
		"The buy was waiting, and the strategy cancelled it by answering `flat` (hold nothing).",
	},
	reason.NewerLong: {
		"a newer long has replaced it",
		"The buy was waiting, and the strategy proposed another buy. Only the newest one counts.",
	},
	reason.FellThroughStop: {
		"the price fell to the long's own stop",
		"While the buy was waiting, the price fell to the stop that was proposed with it. The buy is cancelled, even " +
			"if the price recovers.",
	},
	reason.ApprovalDenied: {
		"the owner denied the buy",
		"You were asked to approve the waiting buy, and denied it. The buy is cancelled.",
	},
	reason.AgentStopped: {
		"the agent was told to stop buying",
		"The command `pause`, `flatten` or `halt` cancelled the waiting buy. `resume` does not bring that buy back.",
	},
	reason.LedgerRestored: {
		"the ledger may have lost its last records",
		"The ledger may have lost its last records, and one of those may have cancelled the waiting buy. To be safe, " +
			"the agent drops the buy. Propose it again if you still want it.",
	},
	reason.StrategyChanged: {
		"the agent has another kind of strategy now",
		"You switched to another kind of strategy, such as from webhooks to a program. That cancels the buy which " +
			"the old strategy left waiting.",
	},
	reason.StaleCandle: {
		"the candle closed too long ago for an entry, so the next candle is the next chance",
		"The strategy asked to buy, but on price data that is too old, so the agent waits for the next candle. With " +
			"hourly candles, a buy is allowed for an hour after the candle closes. That shrinks to 6 minutes if the " +
			"daemon started after the close, or the strategy answered late. Late data in `strategy.series` also " +
			"blocks the buy.",
	},
	reason.DuplicateProposal: {
		"proposal {proposal} is a duplicate",
		"The agent has already received a proposal with this ID, and ignores the repeat.",
	},

	reason.GuardPassedSpecFailed: {
		"spec {name} returned 0 where the daemon computed 1",
		"The daemon and a spec both compute the same safety check. The check passed in the daemon, but failed in the " +
			"spec.",
	},
	reason.GuardFailedSpecPassed: {
		"spec {name} returned 1 where the daemon computed 0",
		"The daemon and a spec both compute the same safety check. The check failed in the daemon, but passed in the " +
			"spec.",
	},
	reason.InvariantViolated: {
		"spec 04 reports violations of {name}",
		"Spec 04 checks each decision against safety rules, such as never buying and selling at once. The message " +
			"names the rules that were broken.",
	},
	reason.ExitIgnored: {
		"the specs kept a position although {exit}",
		"The position had to be sold, for example at a limit, but the specs decided to keep it. The daemon sells it " +
			"anyway.",
	},
	reason.KernelHolding: {
		"the specs expect a position, but the ledger has none",
		"The specs assume that the agent holds coins, but it holds none. A buy was denied or rejected, or the daemon " +
			"sold while it could not write to the ledger.",
	},
	reason.KernelNotHolding: {
		"the specs expect no position, but the ledger has {qty}",
		"The specs assume that the agent holds no coins, but it holds some. The exchange did not execute a sell, or " +
			"executed a buy late.",
	},
	reason.Overfilled: {
		"a {side} of {qty} was filled with {found}",
		"The exchange reports that it traded a larger quantity than the agent ordered.",
	},
	reason.DuplicateOrder: {
		"the venue had already seen a {side} of {qty} ({detail})",
		"The exchange or blockchain reports that it has received this order before.",
	},
	reason.DuplicateFill: {
		"a {side} with {qty} remaining was filled with {found}, so the venue reported a fill twice",
		"The exchange reports more trades for a partly executed order than the order had left, so it has probably " +
			"reported one twice.",
	},
	reason.OutsidePriceBand: {
		"a {side} at {price} is outside the price band around {reference}, so it is booked at {limit}",
		"The exchange reports a price that is too good to be believed. The daemon records the best price that it " +
			"finds plausible, so that a false report can't inflate the profit.",
	},
}

// anomalies holds the wording of every anomaly code. A meaning completes "because ...".
var anomalies = map[core.Code]wording{
	core.OracleStale: {
		"{count} of {total} price sources are fresh and agree, and it takes {threshold}",
		"too few price sources agreed",
	},
	core.PriceMove: {
		"the price moved {measured%} in one tick, from {reference} to {price}, and the limit is {threshold%}",
		"the price moved too far in one tick",
	},
	core.ClockSkew: {
		"{reason} from ours by up to {measured s}, and the limit is {threshold s} ({count} of {total} clocks)",
		"the local clock is skewed",
	},
	core.GuardError: {
		"a safety check could not be computed ({reason} in {name})",
		"a safety check could not be computed",
	},
	core.NoVerdict: {"the specs returned no verdict ({detail})", "the specs returned no verdict"},
	core.EngineDisagreement: {
		"two engines returned different outputs ({detail})",
		"two engines returned different outputs",
	},
	core.WitnessDisagreement: {"{reason}", "a spec contradicts the daemon's own check"},
	core.InvariantBroken:     {"{reason}", "the specs broke a safety rule"},
	core.Stalled: {
		"the sale of the position is overdue",
		"a position could not be sold for many ticks",
	},
	core.PreTradeDenied: {
		"the specs asked for a buy that failed the check {code}",
		"the pre-trade check denied a buy",
	},
	core.OrderRejected: {"a {side} of {qty} was rejected ({detail})", "the venue did not accept an order"},
	core.OrderAmbiguous: {
		"the status of a {side} of {qty} is unknown ({detail})",
		"an order's status is unknown",
	},
	core.ResolutionContradicted: {
		"the venue contradicts a manually stated outcome ({detail})",
		"the venue contradicts a manually stated outcome",
	},
	core.SlippageExceeded: {
		"a {side} was filled at {price}, beyond its limit of {limit}",
		"an order was filled beyond its limit",
	},
	core.SettlementMismatch: {"{reason}", "a fill does not match its order"},
	core.ReplayAlert:        {"{reason}", "the venue reported the same order twice"},
	core.PositionMismatch:   {"{reason}", "an order was not filled in time"},
	core.StopRejected: {
		"the venue rejected the stop for {qty} at {price} ({detail})",
		"the venue rejected the exchange stop",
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
	core.ClockStep:   {"the clock jumped ({detail})", "the wall clock jumped"},
	core.TickOverrun: {"a tick missed its deadline ({detail})", "a tick missed its deadline"},
	core.DiskLow: {
		"the ledger's disk is nearly full ({detail})",
		"the ledger's disk is nearly full",
	},
	core.BidBelowFloor: {
		"the venue's bid of {price} is ignored, as the market is at {reference} and the floor at {limit}",
		"the venue's bid is far below the market",
	},
	core.LedgerDamaged: {
		"the ledger is corrupted on disk ({detail})",
		"the ledger is corrupted on disk",
	},
	core.RiskHalted: {
		"the drawdown is {measured%}, and the limit is {threshold%}",
		"the drawdown limit is reached",
	},
}

// exits holds a clause to follow "because" for each exit reason whose usual message is only a short
// label.
var exits = map[reason.Code]string{
	reason.StalePrices:     "the prices are stale",
	reason.FailureEcho:     "there was an anomaly",
	reason.Flatten:         "the agent was told to hold no position",
	reason.OwnerRule:       "one of your rules fired",
	reason.MaxHoldingTime:  "the position was held too long",
	reason.MaxPositionSize: "the position is too large",
	reason.NoEquity:        "nothing is left of economics.capital",
	reason.MaxDrawdown:     "the drawdown limit is reached",
	reason.StopLoss:        "the stop-loss was hit",
	reason.TrailingStop:    "the trailing stop was hit",
	reason.TakeProfit:      "the take-profit was reached",
	reason.Kernel:          "the specs asked for it",
	reason.ScaleOut:        "the strategy asked to sell a part",
	reason.Reduce:          "you asked to sell a part",
	reason.StrategyFlat:    "the strategy asked to sell",
	reason.PriceTarget:     "the price target was reached",
	reason.KernelTimeout:   "the specs' holding time ran out",
	reason.VerdictMissing:  "the specs returned no verdict",
	reason.KernelFault:     "the specs broke a safety rule",
	reason.KernelFlat:      "the buy was filled too late",
	reason.NoExchangeStop:  "the venue did not accept the exchange stop",
	reason.LedgerFailed:    "the ledger can't be written",
	reason.CoinsMissing:    "coins of the position were missing from the account",
	reason.SoldByHand:      "it was sold by hand",
	reason.Recovered:       "the venue lists a sell whose record was lost",
	reason.LedgerLost:      "the ledger's volume was lost",
	reason.RealizedProfit:  "the trade made a profit",
}
