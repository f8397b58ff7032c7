package fault

import "github.com/taudaemon/taudaemon/daemon/core/reason"

// blocks has the rows of Report.Blocks. Package explain replaces some causes by a text with figures.
var blocks = map[Code]Row{
	// Pauses.
	reason.Quarantined: {
		Consequence: buysNothing,
		Cause:       "it is quarantined after a fault",
		Remedy:      "it buys again by itself once the fault is over",
		AllClear:    "The quarantine has ended.",
		Block:       Pause,
		Explains:    []Code{reason.AnomalyDetected, reason.FailureEcho, reason.RiskLimit},
		Notify:      AtOnce,
		Help:        "[Quarantines](#quarantines) lists the faults. Some quarantines last until you release the agent.",
	},
	reason.Paused: {
		Consequence: buysNothing,
		Cause:       "the agent is paused",
		Remedy:      "resume the agent when you want it to buy again",
		Command:     "resume",
		AllClear:    "The pause has ended.",
		Ends:        ByUser,
		Block:       Pause,
		Notify:      AtOnce,
	},
	reason.Flatten: {
		Consequence: buysNothing,
		Cause:       "the agent was told to end its position and pause",
		Remedy:      "resume the agent when you want it to buy again",
		Command:     "resume",
		AllClear:    "The pause has ended.",
		Ends:        ByUser,
		Block:       Pause,
		SameAs:      reason.Paused,
		Notify:      AtOnce,
		Help: "This is also the reason of the sale. With `onStop: Flatten`, the agent also sells when it is " +
			"suspended or deleted.",
	},
	reason.OrderUnrecorded: {
		Consequence: buysNothing,
		Cause:       "the exchange has a TauDaemon order that this agent had not recorded",
		Remedy: "stop any second copy of this agent. If that order is open, cancel it unless the status shows it " +
			"as the stop order. Then resume the agent",
		Command: "resume",
		Ends:    ByUser,
		Block:   Pause,
		Notify:  AtOnce,
		Help: "The data folder is an old copy or a new one, or another daemon has traded this market. See [When " +
			"the ledger lacks an order](../trading/stops.md#when-the-ledger-lacks-an-order).",
	},
	reason.ManualSale: {
		Consequence: buysNothing,
		Cause: "you cancelled the stop order and sold coins at the exchange. If those were your own " +
			"coins, nothing guards the rest. The agent has booked that sale as its own",
		Remedy:  "check the account's coins, then resume the agent",
		Command: "resume",
		Ends:    ByUser,
		Block:   Pause,
		Notify:  AtOnce,
		Help:    "See [If you sell in the exchange's app](../trading/exchanges.md#if-you-sell-in-the-exchanges-app).",
	},
	reason.CoinSplit: {
		Consequence: buysNothing,
		Cause: "the exchange seems to have split the coin, because the balance has grown as the price has fallen. " +
			"The agent has ended its position without a sale, and nothing guards those coins",
		Remedy:  "sell or keep the coins, adjust the prices and quantities in the manifest, then resume the agent",
		Command: "resume",
		Ends:    ByUser,
		Block:   Pause,
		Notify:  AtOnce,
		Help:    "See [If the exchange splits the coin](../trading/exchanges.md#if-the-exchange-splits-the-coin).",
	},
	reason.KillSwitch: {
		Consequence: Consequence{Clause: "the agent buys nothing, and may have to sell its position"},
		Cause:       "the RiskPolicy's kill switch is engaged",
		Remedy:      "only the owner of the RiskPolicy can switch it off",
		AllClear:    "The kill switch is off again.",
		Ends:        ByUser,
		Block:       Pause,
		Notify:      AtOnce,
		Help:        "See [the risk policy](../kubernetes/risk-policy.md).",
	},
	reason.PolicyViolated: {
		Consequence: buysNothing,
		Cause:       "the agent's settings violate the RiskPolicy",
		Remedy:      "correct the setting that status.policy names",
		Ends:        ByUser,
		Block:       Pause,
		Notify:      AtOnce,
		Help: "The [risk policy](../kubernetes/risk-policy.md) can also require a sale, or make " +
			"the agent Stalled.",
	},
	reason.PolicyRequired: {
		Consequence: buysNothing,
		Cause:       "a RiskPolicy is required, and the namespace has none",
		Remedy:      "create a RiskPolicy in the namespace",
		Ends:        ByUser,
		Block:       Pause,
		Notify:      AtOnce,
	},
	reason.PolicyUnreadable: {
		Consequence: buysNothing,
		Cause:       "the RiskPolicy can't be read",
		Remedy:      "check the daemon's access to the Kubernetes API server, or on a host the policy's file",
		Block:       Pause,
		Notify:      AtOnce,
		Outage:      SideEffect,
	},

	// Faults.
	reason.AnomalyDetected: {
		Consequence: buysNothing,
		Cause:       "the last tick found a serious fault",
		Remedy:      `to see that fault, run the command "why"`,
		Notify:      Never,
		Help:        "[Quarantines](#quarantines) lists the serious faults.",
	},
	reason.FailureEcho: {
		Consequence: buysNothing,
		Cause:       "the agent waits briefly after a recent fault",
		Remedy:      "the wait ends by itself",
		Ends:        ByItself,
		Notify:      Never,
		Help: "The agent also sells its position, which `trades` shows as `precaution after a " +
			"fault` or `failure echo`.",
	},
	reason.Warning: {
		Consequence: buysNothing,
		Cause:       "the last tick found a minor fault",
		Remedy:      `if this lasts, run the command "why" to see that fault`,
		Help:        "[Warnings](#warnings) lists the minor faults.",
	},
	reason.LeaseAtRisk: {
		Consequence: buysNothing,
		Cause:       "the daemon is late in renewing its Lease, the Kubernetes lock that lets it trade",
		Remedy:      "if this lasts, check the daemon's access to the Kubernetes API server",
		Outage:      SideEffect,
		Help:        "The agent can sell only until the Lease expires.",
	},
	reason.Reconciling: {
		Consequence: buysNothing,
		Cause:       "the agent is checking the exchange for unrecorded orders",
		Remedy:      "if this lasts more than two minutes, check the network and the exchange",
		Outage:      Symptom,
		Help:        "A sale may have to wait too, because a wrong guess could buy or sell twice.",
	},
	reason.ReduceOnly: {
		Consequence: buysNothing,
		Cause:       "an edit, an upgrade, a suspension or a deletion is pending",
		Remedy:      "buying resumes once an edit or an upgrade is applied",
		Help: "The code also appears if your own specs have failed their proof, or the agent's setup has a fault. " +
			"The agent can still sell.",
	},
	reason.ChangePending: {
		Consequence: buysNothing,
		Cause:       "the agent waits for the operator to pass on a change to its resource",
		Remedy:      "if this lasts, check that the operator is running",
		Help:        "That change is a deletion, a suspension, an edit or a command. The agent can still sell.",
	},
	reason.ResourceUnreadable: {
		Consequence: buysNothing,
		Cause:       "the daemon can't read its own TauDaemon, which it must check before each buy",
		Remedy:      "if this lasts, check the daemon's access to the Kubernetes API server",
		Help:        "An operator before version 0.8.0 does not grant that access. The agent can still sell.",
	},
	reason.NotArchived: {
		Consequence: buysNothing,
		Cause:       "the archive can't be written",
		Remedy:      "check the object store and the archive's Secret",
		Outage:      SideEffect,
	},
	reason.SpecsNotProven: {
		Consequence: buysNothing,
		Cause:       "the specs are not proven",
		Remedy:      "wait for the safety proof of your edited Tau specs, or correct them if it has failed",
		Help:        "See [the safety proof](../trust/own-specs.md#your-specs-go-live-only-when-proven).",
	},
	reason.EngineStarting: {
		Consequence: buysNothing,
		Cause:       "the Tau binary is starting",
		Remedy:      "buying begins once the binary is ready",
		Ends:        ByItself,
		Notify:      Never,
		Help:        "That usually takes less than 30 seconds.",
	},
	reason.PreflightNotPassed: {
		Consequence: buysNothing,
		Cause:       "the account checks have not passed yet",
		Remedy:      "correct what the checks have found. The daemon repeats them until they pass",
		Outage:      SideEffect,
		Help: "A Live agent [checks its key, fees and order size](../trading/live.md#5-pass-the-preflight) at the " +
			"exchange before it buys. `status` shows which check failed.",
	},
	reason.BalancesUnknown: {
		Consequence: buysNothing,
		Cause:       "the balances are unknown",
		Remedy:      "if this lasts, find the cause with taud check --venue",
		Outage:      Symptom,
	},
	reason.MarketClosed: {
		Consequence: buysNothing,
		Cause:       "the market is not open",
		Remedy:      "buying resumes when the exchange opens the market",
		Outage:      Symptom,
	},
	reason.VenueMaintenance: {
		Consequence: buysNothing,
		Cause:       "the exchange has announced maintenance",
		Remedy:      "buying resumes when the maintenance is due to end",
		Ends:        ByItself,
		Notify:      Never,
		Help:        "See [Announced maintenance](../trading/exchanges.md#announced-maintenance).",
	},
	reason.BuyAndSell: {
		Consequence: buysNothing,
		Cause:       "the specs ask for a buy and a sale at the same tick",
		Remedy:      "correct the specs",
		Ends:        ByUser,
	},

	// Limits. One that blocks a buy does its job, so no remedy advises raising it.
	reason.OutsideTradingHours: {
		Consequence: buysNothing,
		Cause:       "it is outside the trading hours",
		Remedy:      "buying resumes with the trading hours",
		Ends:        ByItself,
		Notify:      Never,
		Help:        "With `onStop: Flatten`, the agent also sells when its trading hours end.",
	},
	reason.RiskLimit: {
		Consequence: buysNothing,
		Cause:       "a risk limit is breached",
		Remedy:      "review the limit and what breached it",
	},
	reason.MaxDailyLoss: {
		Consequence: buysNothing,
		Cause:       "the daily loss limit has too little left for a buy",
		Remedy:      "buying resumes by itself, because each loss counts for only 24 hours",
		AllClear:    "The daily loss limit allows buys again.",
		Ends:        ByItself,
		Help:        "See [the loss limits](../trading/limits.md).",
	},
	reason.MaxTotalLoss: {
		Consequence: buysNothing,
		Cause:       "the total loss limit is reached",
		Remedy: "review the trades. This limit never resets, so only an edit of risk.maxTotalLoss " +
			"allows buys again",
		AllClear: "The total loss limit allows buys again.",
		Ends:     ByUser,
		Explains: []Code{reason.MaxDailyLoss, reason.MaxTradesPerDay},
		Notify:   AtOnce,
	},
	reason.MaxTradesPerDay: {
		Consequence: buysNothing,
		Cause:       "the daily number of trades (risk.maxTradesPerDay) is used up until 00:00 UTC",
		Remedy:      "buying resumes by itself",
		AllClear:    "The daily number of trades allows buys again.",
		Ends:        ByItself,
	},
	reason.OwnerRule: {
		Consequence: buysNothing,
		Cause:       "one of your rules forbids buys",
		Remedy:      "buying resumes when the rule ends",
		Ends:        ByItself,
		Outage:      SideEffect,
		Help:        "One of [your rules](../trading/rules.md) can also require a sale.",
	},
	reason.SpreadTooWide: {
		Consequence: buysNothing,
		Cause:       "the spread alone would breach the stop or the drawdown limit",
		Remedy:      "buying resumes once the spread fits your stop and risk.maxDrawdownBps",
		Ends:        ByItself,
	},

	// The size of a buy.
	reason.StopTooWide: {
		Consequence: buysNothing,
		Cause:       "the exchange accepts no stop order that far below the price",
		Remedy:      "set a tighter stop",
		Ends:        ByUser,
	},
	reason.StopTooSmall: {
		Consequence: buysNothing,
		Cause:       "the exchange stop would be below the exchange's minimum order",
		Remedy:      "buy more at a time (economics.tradeQuantity or tradeShareBps)",
		Ends:        ByUser,
		Help:        "The `size` that the strategy proposes can also make a buy too small.",
	},
	reason.PriceTooSmall: {
		Consequence: buysNothing,
		Cause:       "the coin's price is so low that rounding it to 9 decimals would exceed the slippage limit",
		Remedy:      "trade another market",
		Ends:        ByUser,
	},
	reason.InsufficientCapital: {
		Consequence: buysNothing,
		Cause:       "the agent's equity can't pay for a buy",
		Remedy:      "buy less at a time (economics.tradeQuantity or tradeShareBps)",
		Ends:        ByUser,
		Help: "The agent's money is `economics.capital` plus its gains and minus its losses, so a deposit at the " +
			"exchange does not increase it.",
	},
	reason.InsufficientFunds: {
		Consequence: buysNothing,
		Cause:       "the account's balance can't pay for a buy",
		Remedy:      "fund the account, or buy less at a time (economics.tradeQuantity or tradeShareBps)",
		Ends:        ByUser,
	},
	reason.BelowMinimum: {
		Consequence: buysNothing,
		Cause:       "a buy would be below the exchange's minimum order",
		Remedy:      "buy more at a time (economics.tradeQuantity or tradeShareBps)",
		Ends:        ByUser,
		Help:        "The `size` that the strategy proposes can also make a buy too small.",
	},
	reason.OrderTooLarge: {
		Consequence: buysNothing,
		Cause:       "the order exceeds the position limit",
		Remedy:      "buy less at a time (economics.tradeQuantity or tradeShareBps)",
		Ends:        ByUser,
		Help: "The limit is `risk.maxPositionQuantity`. The code also appears if the buy could lose more than the " +
			"loss limits allow.",
	},

	// The ordinary course of a trade.
	reason.PositionOpen: {
		Consequence: buysNothing,
		Cause:       "a position is held",
		Remedy:      "buying resumes after the sale",
		Block:       Trade,
		Ends:        ByItself,
		Help:        "An agent never adds to a position.",
	},
	reason.Cooldown: {
		Consequence: buysNothing,
		Cause:       "the cooldown after the last sale has not ended",
		Remedy:      "buying resumes by itself",
		Block:       Trade,
		Ends:        ByItself,
		Help:        "The setting is `risk.cooldown`.",
	},
	reason.EditWaits: {
		Consequence: buysNothing,
		Cause:       "an edit waits for this trade to end",
		Remedy:      "the agent applies the edit before the next buy",
		Block:       Trade,
		Ends:        ByItself,
	},
	reason.NotWanted: {
		Consequence: buysNothing,
		Cause:       "the Tau specs asked for a buy without a signal from the strategy",
		Remedy:      "correct the specs, which must buy only on a signal",
		Block:       Trade,
		Ends:        ByUser,
	},
	reason.AwaitingApproval: {
		Consequence: buysNothing,
		Cause:       "the buy waits for approval",
		Remedy:      "run approve with the ID of the request",
		Block:       Trade,
		Ends:        ByUser,
		Help:        "See [Approve each buy](../trading/daily.md#approve-each-buy).",
	},
	reason.AwaitingPrice: {
		Consequence: buysNothing,
		Cause:       "the buy is approved, and waits for the price to return to the approved range",
		Remedy:      "the approval lapses if the price does not return in time",
		Block:       Trade,
		Ends:        ByItself,
		Help: "A signal that [waits for a lower price](../strategies/python.md#wait-for-a-price) has this code " +
			"too.",
	},
	reason.ApprovalDenied: {
		Consequence: buysNothing,
		Cause:       "the owner denied the buy",
		Remedy:      "that wait ends by itself",
		Block:       Trade,
		Ends:        ByItself,
	},
	reason.StoppedOut: {
		Consequence: buysNothing,
		Cause: "after a stop-loss, the strategy must stop asking to buy at least once before the agent " +
			"buys again",
		Remedy: `if your strategy always asks to buy, make it respond "flat" (no position) once after a sale`,
		Block:  Trade,
		Help: "The response `keep` works too. A webhook or an AI client only has to send a new `long`, and the " +
			"built-in signal is not held back.",
	},
	reason.LevelReached: {
		Consequence: buysNothing,
		Cause:       "the price is already beyond the strategy's stop or target",
		Remedy:      "buying resumes with the strategy's next stop and target",
		Block:       Trade,
		Ends:        ByItself,
	},
	reason.BurnPending: {
		Consequence: buysNothing,
		Cause:       "a burn is pending",
		Remedy:      "buying resumes after the burn",
		Block:       Trade,
		Ends:        ByItself,
	},
	reason.NonceSet: {
		Consequence: buysNothing,
		Cause:       "its last order has only just ended",
		Remedy:      "buying resumes by itself",
		Block:       Trade,
		Ends:        ByItself,
	},
}
