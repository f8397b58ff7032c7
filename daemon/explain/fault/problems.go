package fault

import "github.com/taudaemon/taudaemon/daemon/core/reason"

// These are the codes of the problems that package reason does not have.
const (
	RestrictedLocation Code = "RestrictedLocation"
	MarketNotListed    Code = "MarketNotListed"
	MarketDelisted     Code = "MarketDelisted"
	VenueUnavailable   Code = "VenueUnavailable"
	VenueSlow          Code = "VenueSlow"
	TooManyOpenOrders  Code = "TooManyOpenOrders"
	ExitBelowFloor     Code = "ExitBelowFloor"
	ExitPending        Code = "ExitPending"
	NodeUnavailable    Code = "NodeUnavailable"
	AllowanceTooLow    Code = "AllowanceTooLow"
	GasBalanceLow      Code = "GasBalanceLow"
	GasTooExpensive    Code = "GasTooExpensive"
	SaleWouldRevert    Code = "SaleWouldRevert"
	PoolBelowMarket    Code = "PoolBelowMarket"
	PoolAboveMarket    Code = "PoolAboveMarket"
	EditHeld           Code = "EditHeld"
	SuspendedOnHost    Code = "SuspendedOnHost"
	StrategyDown       Code = "StrategyDown"
	SecretUnusable     Code = "SecretUnusable"
	NoCandles          Code = "NoCandles"
	CandlesLate        Code = "CandlesLate"
	SourceDown         Code = "SourceDown"
	DiskLow            Code = "DiskLow"
	ArchiveFailing     Code = "ArchiveFailing"
	NotNotifying       Code = "NotNotifying"
	SignalRefused      Code = "SignalRefused"
	NotListening       Code = "NotListening"

	// Only a notification has these two. A status shows them in its row of the exchange stop.
	NoExchangeStop  Code = "NoExchangeStop"
	StopUnconfirmed Code = "StopUnconfirmed"
)

// checkSources is the remedy for too few prices. The network is no suspect if the sources respond, but disagree.
const checkSources = "if this lasts, check those price sources and their entries in spec.oracle"

// withoutAccount returns the codes, and all that fails while the daemon can't use its account at the venue.
func withoutAccount(codes ...Code) []Code {
	return append(codes, reason.OrderUnresolved, ExitPending, reason.BalancesUnknown, reason.PreflightNotPassed,
		reason.Reconciling)
}

// problems has the rows of Report.Problems. daemon/internal/report/problem_list.go detects them.
var problems = map[Code]Row{
	// The exchange.
	reason.AnotherAccount: {
		Consequence: cannotSell,
		Cause:       "its API key belongs to another account than the position",
		Remedy:      "put the right API key back, or use flatten --keep-coins if that account is lost",
		Ends:        ByUser,
		Block:       Pause,
		Explains:    withoutAccount(reason.SellNotPermitted, VenueUnavailable, reason.Quarantined),
		Notify:      AtOnce,
		Help:        "See [Replace an exchange key](../kubernetes/agents.md#replace-an-exchange-key).",
	},
	reason.SellNotPermitted: {
		Consequence: cannotTrade,
		Cause:       "the exchange refuses its requests",
		Remedy:      "check the API key and its permissions, or create a new key for this agent alone",
		Ends:        ByUser,
		Explains:    withoutAccount(SecretUnusable, VenueUnavailable),
		Help:        "See [Replace an exchange key](../kubernetes/agents.md#replace-an-exchange-key).",
	},
	RestrictedLocation: {
		Consequence: cannotTrade,
		Cause:       "the exchange does not serve the country of this IP address",
		Remedy:      "use an exchange that serves your country, and manage any open position manually",
		Ends:        ByUser,
		Explains:    withoutAccount(reason.SellNotPermitted, VenueUnavailable, reason.StalePrices, NoCandles),
		Outage:      Lookalike,
		Help:        "The API key is not the cause.",
	},
	MarketNotListed: {
		Consequence: Consequence{Clause: "the agent can't trade", StopsHeartbeat: true},
		Cause:       "an exchange does not list its market",
		Remedy:      "change the price sources or the market in the manifest",
		Ends:        ByUser,
		Explains: []Code{
			VenueUnavailable, reason.MarketClosed, reason.StalePrices, NoCandles, reason.BalancesUnknown,
			reason.PreflightNotPassed, reason.Reconciling,
		},
		Outage: Lookalike,
		Help: "See [A market that an exchange does not " +
			"list](../trading/prices.md#a-market-that-an-exchange-does-not-list).",
	},
	MarketDelisted: {
		Consequence: cannotSell,
		Cause:       "the exchange no longer lists the market",
		Remedy: "if the exchange has removed the market for good, end the trade with flatten --keep-coins, " +
			"and sell or withdraw the coins yourself",
		Explains: withoutAccount(reason.SellNotPermitted, VenueUnavailable, reason.MarketClosed, reason.StalePrices,
			NoCandles),
		Notify: AtOnce,
		Outage: Lookalike,
		Help: "The agent carries on if the market returns. If [ending the " +
			"position](../trading/daily.md#end-a-position-without-a-sale) keeps waiting, first [resolve the stop " +
			"order](../trading/daily.md#resolve-an-order).",
	},
	VenueUnavailable: {
		Consequence: cannotTrade,
		Cause:       "the exchange is unavailable",
		Remedy:      "if this lasts, check the exchange's status page and your network",
		// The exchange is often a price source, and the source of the candles.
		Explains: withoutAccount(VenueSlow, ExitBelowFloor, reason.MarketClosed, reason.StalePrices, NoCandles),
		Notify:   AtOnce,
		Outage:   Symptom,
		Help:     "The exchange may also be limiting the rate of requests. The agent keeps retrying any sale.",
	},
	VenueSlow: {
		Consequence: Consequence{Clause: "sales are late or may fail, and buys may be skipped", Endangers: true},
		Cause:       "the exchange is slow",
		Remedy:      "if this lasts, check the exchange's status page and your network",
		// A sale that keeps failing is still listed, because slowness alone prevents none.
		Explains:  []Code{reason.OrderUnresolved, reason.BalancesUnknown},
		Tolerated: true,
		Notify:    AtOnce,
		Outage:    Symptom,
		Help: "The status shows [how slow it is](../trading/stops.md#when-the-exchange-is-slow). If responses take " +
			"more than 10 seconds and you must sell, use the exchange's app.",
	},
	TooManyOpenOrders: {
		Consequence: buysNothing,
		Cause:       "the account has more open orders than the daemon can read",
		Remedy:      "cancel some of your other orders, or give the agent an account of its own",
		Ends:        ByUser,
		Explains:    []Code{reason.PreflightNotPassed, reason.Reconciling},
		Notify:      AtOnce,
		Help: "On Kraken, the daemon reads about 4,000 orders in all markets together, whose list " +
			"fills the 2 MiB of a response. The agent still guards and sells a position.",
	},

	// The chain.
	NodeUnavailable: {
		Consequence: cannotTrade,
		Cause:       "the chain's node does not serve its requests, or is out of date",
		Remedy:      "if this lasts, check your provider's status and your quota, or set another rpcURL",
		Explains:    withoutAccount(reason.StalePrices), // The pool may be a price source.
		Notify:      AtOnce,
		Outage:      Symptom,
		Help:        "Status 429 means that your provider's quota is used up.",
	},
	reason.CoinsMissing: {
		Consequence: cannotSell,
		Cause:       "coins of the position have left the wallet",
		Remedy: "return the coins, or end the trade with flatten --keep-coins. If you did not move them, " +
			"the wallet's key is stolen",
		Ends:      ByUser,
		Explains:  []Code{ExitPending},
		Notify:    AtOnce,
		OwnDetail: true,
		Help: "In that case, move what is left to a new wallet. On a sale, the code means that the account lacked " +
			"some of the position's coins, so the agent sold only what was available.",
	},
	AllowanceTooLow: {
		Consequence: cannotSwap,
		Cause:       "the wallet allows the router to spend too little",
		Remedy:      "raise the allowance with taud allowance",
		Ends:        ByUser,
		Explains:    []Code{ExitPending, reason.PreflightNotPassed},
		Notify:      AtOnce,
		OwnDetail:   true,
		Help:        "See [Allow the router to spend](../trading/uniswap.md#allow-the-router-to-spend).",
	},
	GasBalanceLow: {
		Consequence: cannotSwap,
		Cause:       "the wallet can't pay the gas",
		Remedy:      "send the wallet more of the chain's own coin, such as ETH",
		Ends:        ByUser,
		Explains:    []Code{ExitPending, reason.PreflightNotPassed},
		Notify:      AtOnce,
		OwnDetail:   true,
		Help:        "The status shows how much the next swap needs.",
	},
	GasTooExpensive: {
		Consequence: cannotTrade,
		Cause:       "gas costs more than your limit",
		Remedy:      "raise spec.venue.uniswapV2.maxGasPriceGwei, or wait for cheaper gas",
		Explains:    []Code{ExitPending, reason.PreflightNotPassed},
		Notify:      AtOnce,
		OwnDetail:   true,
	},
	SaleWouldRevert: {
		Consequence: cannotSell,
		Cause:       "the token or the pool refuses a sale of the position",
		Remedy: "look the token up in a block explorer, because it may be paused, may have blocked the wallet, " +
			"or may charge a fee on transfers",
		Explains:  []Code{ExitPending, PoolBelowMarket},
		Notify:    AtOnce,
		OwnDetail: true,
	},
	PoolBelowMarket: {
		Consequence: cannotSell,
		Cause:       "the pool pays far less than the price sources show",
		Remedy:      "check the price sources. To accept the pool's price, swap the tokens with a wallet app",
		Explains:    []Code{ExitPending},
		Notify:      AtOnce,
		OwnDetail:   true,
		Help:        "The limit is the sources' price minus `risk.emergencySlippageBps`.",
	},
	PoolAboveMarket: {
		Consequence: Consequence{Clause: "the stops and the loss limits may misjudge the position"},
		Cause:       "the pool pays far more than the price sources show",
		Remedy:      "check the price sources, and whether the quote token has lost its peg",
		Notify:      AtOnce,
		OwnDetail:   true,
		Help: "The limit is the sources' price plus `risk.emergencySlippageBps`. The agent [can still " +
			"sell](../trading/uniswap.md#when-the-pool-and-your-sources-differ).",
	},

	// An order. The notifier has its own timer for a sale, so that no other fault hides its failure.
	ExitBelowFloor: {
		Consequence: notSold,
		Cause:       "the exchange bids far less than the other price sources show",
		Remedy:      "to accept that bid, sell manually at the exchange",
		Explains:    []Code{ExitPending, BidBelowFloor},
		Notify:      Never,
		Help: "The command `flatten` sells at [up to 15 % below the sources' " +
			"price](../trading/stops.md#at-what-price).",
	},
	reason.OrderUnresolved: {
		Consequence: cannotTrade,
		Cause:       "its last order is not confirmed",
		Remedy:      "if this lasts, look the order up at the exchange or in a block explorer",
		Block:       Trade,
		Explains:    []Code{ExitPending},
		Outage:      SideEffect,
		Help: "The daemon keeps asking, because a wrong guess could buy or sell twice. If the order's status never " +
			"comes, [tell the agent how it ended](../trading/daily.md#resolve-an-order).",
	},
	ExitPending: {
		Consequence: notSold,
		Cause:       "the agent's tries to sell all of it have failed so far, or are not confirmed",
		Remedy:      `the agent keeps trying. To see what holds up the sale, run the command "why"`,
		Explains:    []Code{BidBelowFloor},
		Notify:      Never,
	},
	NoExchangeStop: {
		Consequence: Consequence{Clause: "only the daemon guards the position"},
		Cause:       "the exchange has no working stop order for it",
		Remedy:      "keep the daemon running, and see the status for the cause",
		Help:        "On a sale, the code means that the agent sold because the exchange rejected its stop order.",
	},
	StopUnconfirmed: {
		Consequence: Consequence{Clause: "the position may have no stop order"},
		Cause:       "the exchange does not confirm that the order is still in place",
		Remedy:      "see the status for the cause, and look the order up at the exchange",
		Outage:      Symptom,
	},

	// Prices and signals.
	reason.StalePrices: {
		Consequence:  Consequence{Clause: "the agent has no price to trade on", Endangers: true, StopsHeartbeat: true},
		Cause:        "too few sources agree on a fresh price",
		Remedy:       checkSources,
		Explains:     []Code{SourceDown},
		Tolerated:    true,
		Notify:       AtOnce,
		Outage:       Symptom,
		NamesSources: true,
		Help: "If all sources fail, check DNS and the outbound network. If one source fails often, add another. A " +
			"position is sold if this [lasts too long](../trading/prices.md#outages), which `trades` shows as " +
			"`stale prices`.",
	},
	SourceDown: {
		Consequence:  Consequence{Clause: "the agent relies on fewer price sources than you have listed"},
		Cause:        "a source keeps failing or disagreeing",
		Remedy:       "repair that source, or replace it in spec.oracle",
		Outage:       SideEffect,
		NamesSources: true,
		Help: "The problem begins after six hours, or after five minutes if the source refuses the agent. " +
			"The next " +
			"[failure of a source](../trading/prices.md#when-a-source-fails) may sell a position.",
	},
	StrategyDown: {
		Consequence: noSignals,
		Cause:       "its strategy gives no valid response",
		Remedy:      "check the strategy and its log",
		Notify:      AtOnce,
		Outage:      SideEffect,
		Help: "Stops still work. The log is in the output of `taud run`, or in `kubectl tau logs NAME " +
			"--strategy`. A strategy's container must [serve HTTP](protocol.md). The agent [repeats the failed " +
			"request](protocol.md#slow-and-failing-strategies).",
	},
	NoCandles: {
		Consequence: noSignals,
		Cause:       "its strategy gets no candles from the exchange",
		Remedy:      "check the network and spec.strategy.candles",
		Explains:    []Code{CandlesLate},
		Notify:      AtOnce,
		Outage:      Symptom,
	},
	CandlesLate: {
		Consequence: buysNothing,
		Cause:       "the exchange delivers its candles too late",
		Remedy: "if this lasts, name another exchange in spec.strategy.candles, or use a longer " +
			"spec.tick.interval",
		Notify: AtOnce,
		Help: "Two candles in a row arrived more than one interval after their close, or before the candle of " +
			"an entry in `strategy.series`. The strategy still gets them, and its exits still sell.",
	},
	SignalRefused: {
		Consequence: Consequence{Clause: "the last webhook had no effect"},
		Cause:       "the agent could not accept its signal",
		Remedy:      "correct the sender's message, and send it again",
		Notify:      AtOnce,
		Help: "The token was right, so the usual cause is [an invalid " +
			"body](../strategies/webhooks.md#a-refused-signal).",
	},

	// The daemon's own setup.
	EditHeld: {
		Consequence: Consequence{Clause: "the agent only guards its position"},
		Cause:       "your edit of its manifest can't be applied",
		Remedy:      "correct the manifest, and restart the daemon",
		Ends:        ByUser,
		Explains:    []Code{reason.ReduceOnly},
	},
	SuspendedOnHost: {
		Consequence: Consequence{Clause: "the agent only guards its position"},
		Cause:       "spec.suspend is true",
		Remedy:      "to trade again, remove spec.suspend from the manifest, and restart the daemon",
		Ends:        ByUser,
		Explains:    []Code{reason.ReduceOnly},
	},
	SecretUnusable: {
		Consequence: Consequence{Clause: "the agent may stop buying, and may not start again"},
		Cause:       "a Secret is missing or invalid",
		Remedy:      "correct that Secret before the daemon restarts",
		Ends:        ByUser,
		Explains:    []Code{reason.ReduceOnly},
		Help:        "Until then, the daemon uses the last API key that it has read.",
	},
	reason.EngineUnavailable: {
		Consequence: Consequence{Clause: "the agent misses buys"}, // A binary that keeps failing runs at times.
		Cause:       "the Tau binary does not work",
		Remedy:      "if this lasts, correct the cause of that failure. The daemon keeps trying to start the binary",
	},
	DiskLow: {
		Consequence: buysNothing,
		Cause:       "the ledger's disk is nearly full or does not respond",
		Remedy:      "free some space, enlarge the volume, or check the disk",
		Help: "See [Keep the volume from filling " +
			"up](../kubernetes/recovery.md#keep-the-volume-from-filling-up).",
	},
	ArchiveFailing: {
		Consequence:  buysNothing,
		Cause:        "it can't copy its ledger to the archive",
		Remedy:       "check the object store and the archive's Secret",
		SameAs:       reason.NotArchived,
		Outage:       SideEffect,
		HoldsUpgrade: true,
		Help: "The agent can still sell. See [Archive the " +
			"ledger](../kubernetes/recovery.md#archive-the-ledger).",
	},
	NotNotifying: {
		Consequence: Consequence{Clause: "you may miss notifications"},
		Cause:       "the agent's requests to a receiver or to the heartbeat's URL fail",
		Remedy:      "check spec.notifications and its Secrets, unless the cause is a used-up quota",
		Outage:      SideEffect,
		Help: "The agent still trades. The status names each [failing " +
			"receiver](../trading/notifications.md#when-a-receiver-fails).",
	},
	NotListening: {
		Consequence: Consequence{Clause: "the agent's dashboard or its webhooks don't work"},
		Cause:       "the daemon can't open one of its ports",
		Remedy:      "free that port, or choose another",
		Help:        "Usually another process has that port. The agent still trades.",
	},
}
