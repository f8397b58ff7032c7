package controls

import (
	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
)

// cause is one change of the baseline tick, with its effect.
type cause struct {
	name string
	// parts lists the inputs that the cause changes or relies on, separated by spaces. Causes that
	// share one are not combined.
	parts string
	// blocks is the reason why nothing is bought, and exits the reason why a position is sold.
	// Without a code, the cause must not have that effect.
	blocks, exits reason.Code
	traits        traits
	set           func(w *world)
}

// traits qualify the effect of a cause.
type traits uint8

const (
	flatOnly traits = 1 << iota // the cause arises only without a position
	heldOnly                    // the cause arises only with a position
	watched                     // its exit begins between ticks, after two readings
	atOnce                      // its exit begins between ticks, after one reading
	unpriced                    // a reading between ticks has no quorum
	delays                      // a sell has to wait
	waits                       // a request for approval may stay open
	halts                       // the loop runs no tick
)

// causes are applied in this order.
var causes = []cause{
	// The two amounts. They cut or deny a buy, and never sell.
	{
		name: "a buy that fits the day's amount exactly", parts: "total",
		set: func(w *world) {
			w.amounts(1000*one, 2000*one, 0)
			w.lost(1000*one-worstCase, 0)
		},
	},
	{
		name: "a buy that fits the total exactly", parts: "total",
		set: func(w *world) { w.amounts(1000*one, 2000*one, 2000*one-worstCase) },
	},
	{
		name: "a buy that just does not fit", parts: "total size account", traits: flatOnly,
		set: func(w *world) {
			w.amounts(worstCase-tiny, 150*one, 0)
			w.want.buyQty = qty - tiny
		},
	},
	{
		name: "half of the day's amount is left", parts: "total size account", traits: flatOnly,
		set: func(w *world) {
			w.cutToOne(2*roomForOne, 0)
			w.lost(roomForOne, 0)
		},
	},
	{
		name: "less than half of the day's amount is left", parts: "total", blocks: reason.MaxDailyLoss,
		set: func(w *world) {
			w.amounts(2*roomForOne, 150*one, 0)
			w.lost(roomForOne+tiny, dayMS-1)
		},
	},
	{
		name: "half of a day's amount is left of the total", parts: "total size account", traits: flatOnly,
		set: func(w *world) { w.cutToOne(2*roomForOne, 150*one-roomForOne) },
	},
	{
		name: "less is left of the total, after a burn", parts: "total", blocks: reason.MaxTotalLoss,
		set: func(w *world) {
			w.amounts(2*roomForOne, 150*one, 150*one-roomForOne+tiny)
			w.s.Burned = 100 * one
			w.s.RealizedPnL += 100 * one
		},
	},
	{
		name: "fees and gas are reserved", parts: "total size account", traits: flatOnly,
		set: func(w *world) {
			w.cutToOne(26_627_940_009*tiny, 0)
			w.p.Costs = guard.Costs{FeeBpsBuy: 100, FeeBpsSell: 100, SlippageBps: 100, Gas: one}
		},
	},
	{
		name: "no stop from the first fill", parts: "total size account stop", traits: flatOnly,
		set: func(w *world) {
			w.cutToOne(101_010_100_009*tiny, 0)
			w.p.Risk.Stops.LossBps = 0
			w.p.Risk.TrailingStartBps = 1
		},
	},
	{
		name: "a loss, and a restart with more capital", parts: "total", blocks: reason.MaxDailyLoss,
		set: func(w *world) {
			w.amounts(worstCase, 150*one, 0)
			w.lost(worstCase, 0)
			w.s.Losses = core.ApplyBoot(w.s, &core.Boot{Params: core.Params{Capital: 2 * equity}}).Losses
		},
	},
	{
		name: "a loss of 24 hours ago, by a clock that is a minute off", parts: "total account",
		set: func(w *world) {
			w.lostYesterday(false)
			w.o.Account.Server = now + 60_000
			w.o.Account.Asked = now
			w.o.Account.Received = now
		},
	},
	{
		name: "that loss, by a clock that the venue contradicts", parts: "day total account",
		blocks: reason.MaxDailyLoss,
		set: func(w *world) {
			w.lostYesterday(true)
			w.o.Account.Server = now + 60_001
			w.o.Account.Asked = now
			w.o.Account.Received = now
		},
	},
	{
		name: "that loss, by a clock that the sources contradict", parts: "day total prices account",
		blocks: reason.MaxDailyLoss,
		set: func(w *world) {
			w.lostYesterday(true)
			w.o.Quotes[0].Server = now + 60_001
		},
	},
	{
		name: "that loss, in an outage", parts: "total prices", traits: heldOnly | unpriced,
		set: func(w *world) {
			w.lostYesterday(true)
			w.outage(9000)
		},
	},
	{
		name: "that loss, with unknown balances", parts: "total account", blocks: reason.BalancesUnknown,
		set: func(w *world) {
			w.lostYesterday(true)
			w.o.Account.Err = "no response"
		},
	},
	{
		name: "an edit while holding, at the buy's stop", parts: "stop",
		exits: reason.StopLoss, traits: heldOnly | watched,
		set: func(w *world) { w.editWhileHolding(125*one, 98*one) },
	},
	{
		name: "an edit while holding, above the buy's stop", parts: "stop", traits: heldOnly,
		set: func(w *world) { w.editWhileHolding(125*one-cent, 97_992_160_000*tiny) },
	},
	{
		name: "a share of the equity", parts: "total size account", traits: flatOnly,
		set: func(w *world) {
			w.p.TradeQty = 0
			w.p.TradeShareBps = 101
			w.want.buyQty = one
		},
	},

	// Equity and capital.
	{
		name: "yesterday's loss", parts: "day",
		set: func(w *world) { w.dayStart(today-1, 15_000*one, equity, equity) },
	},
	{
		name: "drawdown", parts: "peak", blocks: reason.MaxDrawdown, exits: reason.MaxDrawdown, traits: watched,
		set: func(w *world) { w.s.Peak = 20_000 * one },
	},
	{
		name: "a wider drawdown limit", parts: "peak",
		set: func(w *world) {
			w.s.Peak = 20_000 * one
			w.p.Risk.MaxDrawdownBps = 5001
		},
	},
	{
		name: "a new peak", parts: "peak",
		set: func(w *world) { w.s.Peak = 9_000 * one },
	},
	{
		name: "no equity", parts: "day peak total", blocks: reason.NoEquity, exits: reason.NoEquity, traits: watched,
		set: func(w *world) { w.worth(0) },
	},
	{
		name: "too little cash", parts: "day peak total size", blocks: reason.InsufficientCapital, traits: flatOnly,
		set: func(w *world) { w.worth(202*one - tiny) },
	},

	// Stops and exit levels.
	{
		name: "stop-loss", parts: "stop", exits: reason.StopLoss, traits: heldOnly | watched,
		set: func(w *world) { w.s.Position.Entry = 125 * one },
	},
	{
		name: "trailing stop", parts: "stop", exits: reason.TrailingStop, traits: heldOnly | watched,
		set: func(w *world) {
			w.s.Position.High = 200 * one
			w.p.Risk.TrailingStartBps = 6001
		},
	},
	{
		name: "a trailing stop that has not started", parts: "stop", traits: heldOnly,
		set: func(w *world) {
			w.s.Position.High = 200 * one
			w.p.Risk.TrailingStartBps = 6002
		},
	},
	{
		name: "take-profit", parts: "stop", exits: reason.TakeProfit, traits: heldOnly | watched,
		set: func(w *world) { w.s.Position.Entry = 80 * one },
	},
	{
		name: "a new high, short of the take-profit", parts: "stop", traits: heldOnly,
		set: func(w *world) {
			w.s.Position.Entry = 80*one + cent
			w.s.Position.High = 90 * one
		},
	},
	{
		name: "take-profit by age", parts: "stop", exits: reason.TakeProfit, traits: heldOnly,
		set: func(w *world) {
			w.s.Position.Entry = 99 * one
			w.p.Risk.ProfitByAge = []guard.AgedProfit{{Ticks: 9, Bps: 100}}
		},
	},
	{
		name: "no stops", parts: "stop", traits: heldOnly,
		set: func(w *world) {
			w.s.Position.Entry = 300 * one
			w.p.Risk.Stops = guard.StopLimits{}
		},
	},
	{
		name:   "the strategy's stop, which it tries to lower",
		parts:  "level signal",
		exits:  reason.StopLoss,
		traits: heldOnly | watched,
		set: func(w *world) {
			w.s.Strategy.Stop = price
			w.o.Proposal.Stop = 90 * one
		},
	},
	{
		name: "the strategy's target", parts: "level", exits: reason.TakeProfit, traits: heldOnly | watched,
		set: func(w *world) { w.s.Strategy.Target = price },
	},
	{
		name: "holding time", parts: "age", exits: reason.MaxHoldingTime, traits: heldOnly,
		set: func(w *world) { w.p.Risk.MaxPositionTicks = 9 },
	},
	{
		name:   "position limit",
		parts:  "size",
		blocks: reason.OrderTooLarge,
		exits:  reason.MaxPositionSize,
		traits: watched,
		set:    func(w *world) { w.p.Risk.MaxPositionQty = qty - tiny },
	},
	{
		name: "trade limit", parts: "trades", blocks: reason.MaxTradesPerDay,
		set: func(w *world) { w.s.Trades.Count = 3 },
	},
	{
		name: "yesterday's trades", parts: "trades", traits: flatOnly,
		set: func(w *world) {
			w.s.Trades = core.Trades{Day: today - 1, Count: 3}
			w.want.trades = 0
		},
	},
	{
		name: "no trade limit", parts: "trades", traits: flatOnly,
		set: func(w *world) {
			w.s.Trades.Count = 3
			w.p.Risk.MaxTradesPerDay = 0
		},
	},

	// The mark price and the floor of a sell's limit. While the mark stays at 100, every other
	// cause must keep its effect.
	{
		name: "the venue bids below the market", parts: "prices", traits: heldOnly,
		set: func(w *world) {
			w.quote(101*one, 101*one)
			w.o.Account.Bid = price
		},
	},
	{
		name: "the venue bids above the market", parts: "prices", traits: heldOnly,
		set: func(w *world) { w.o.Account.Bid = 101 * one },
	},
	{
		name: "a pool bids below the market", parts: "prices", traits: heldOnly,
		set: func(w *world) {
			w.p.Pool = true
			w.o.Account.Bid = 99 * one
		},
	},
	{
		name: "a bid below the crash floor", parts: "prices", traits: heldOnly,
		set: func(w *world) { w.o.Account.Bid = crashFloor - tiny },
	},
	{
		name: "a bid below the floor of the stop price", parts: "prices day peak total stop policy", traits: heldOnly,
		set: func(w *world) { w.o.Account.Bid = 98*one - cent },
	},
	{
		name: "a bid at that floor", parts: "prices day peak total stop policy level",
		exits: reason.StopLoss, traits: heldOnly | watched,
		set: func(w *world) {
			w.o.Account.Bid = 98 * one
			w.want.equity = 9_996 * one
		},
	},
	{
		name:   "a stop-loss that the bid confirms",
		parts:  "prices stop",
		exits:  reason.StopLoss,
		traits: heldOnly | watched | atOnce,
		set: func(w *world) {
			w.s.Position.Entry = 125 * one
			w.o.Account.Bid = price
		},
	},

	// Stale prices, and the grace of a position.
	{
		name: "a price that is too old", parts: "prices",
		blocks: reason.StalePrices, exits: reason.StalePrices, traits: unpriced,
		set: func(w *world) { w.o.Quotes[0].Published = now - 5001 },
	},
	{
		name: "an outage within the grace", parts: "prices", blocks: reason.StalePrices, traits: unpriced,
		set: func(w *world) { w.outage(9000) },
	},
	{
		name:   "an outage beyond the grace",
		parts:  "prices",
		blocks: reason.StalePrices,
		exits:  reason.StalePrices,
		traits: unpriced,
		set:    func(w *world) { w.outage(9001) },
	},
	{
		name: "sources at their tolerance", parts: "prices",
		set: func(w *world) { w.quote(price-50*cent, price+50*cent) },
	},
	{
		name:   "sources that disagree",
		parts:  "prices",
		blocks: reason.StalePrices,
		exits:  reason.StalePrices,
		traits: unpriced,
		set:    func(w *world) { w.quote(price-51*cent, price+51*cent) },
	},
	{
		name: "a quorum of one", parts: "prices",
		set: func(w *world) {
			w.p.Freshness.MinQuorum = 1
			w.o.Quotes[0].Err = "down"
		},
	},
	{
		name: "a price jump", parts: "prices", blocks: reason.Warning,
		set: func(w *world) {
			w.s.LastPrice = 99 * one
			w.p.MaxMoveBps = 101
		},
	},
	{
		name: "a spread wider than the stop", parts: "prices stop", blocks: reason.SpreadTooWide, traits: flatOnly,
		set: func(w *world) {
			w.o.Quotes[0].Ask = price + 10*cent
			w.o.Quotes[1].Ask = price + 10*cent
			w.p.Risk.Stops.LossBps = 5
		},
	},
	{
		name: "a price too small", parts: "prices", blocks: reason.PriceTooSmall, traits: flatOnly,
		set: func(w *world) { w.quote(399*tiny, 399*tiny) },
	},

	// The account and the venue.
	{
		name: "market closed", parts: "account", blocks: reason.MarketClosed,
		set: func(w *world) { w.o.Account.MarketStatus = "halt" },
	},
	{
		name: "balances unknown", parts: "account", blocks: reason.BalancesUnknown,
		set: func(w *world) { w.o.Account.Err = "no response" },
	},
	{
		name: "the venue's clock differs", parts: "account", blocks: reason.Warning,
		set: func(w *world) {
			w.p.Freshness.MaxSkewMS = 1000
			w.o.Account.Server = now + 1001
			w.o.Account.Asked = now
			w.o.Account.Received = now
		},
	},
	{
		name: "too little balance", parts: "account", blocks: reason.InsufficientFunds,
		set: func(w *world) { w.o.Account.Quote = 202*one - tiny },
	},
	{
		name: "below the minimum", parts: "account", blocks: reason.BelowMinimum, traits: flatOnly,
		set: func(w *world) { w.o.Account.Lot.MinNotional = 200*one + tiny },
	},
	{
		name: "an exchange stop too wide", parts: "account", blocks: reason.StopTooWide, traits: flatOnly,
		set: func(w *world) {
			w.p.StopStepBps = 100
			w.o.Account.StopBandBps = 50
		},
	},
	{
		name: "an exchange stop too small", parts: "account", blocks: reason.StopTooSmall, traits: flatOnly,
		set: func(w *world) {
			w.p.StopStepBps = 100
			w.o.Account.Lot.MinNotional = 200 * one
		},
	},

	// The RiskPolicy.
	{
		name: "kill switch Pause, and an old Off", parts: "switch", blocks: reason.KillSwitch,
		set: func(w *world) {
			w.killSwitch("Pause", 2)
			w.killSwitch(core.KillSwitchOff, 1)
		},
	},
	{
		name:   "kill switch Flatten",
		parts:  "switch",
		blocks: reason.KillSwitch,
		exits:  reason.KillSwitch,
		traits: watched | atOnce,
		set:    func(w *world) { w.killSwitch(core.KillSwitchFlatten, 1) },
	},
	{
		name: "kill switch Flatten, then Off", parts: "switch",
		set: func(w *world) {
			w.killSwitch(core.KillSwitchFlatten, 1)
			w.killSwitch(core.KillSwitchOff, 1)
		},
	},
	{
		name: "a policy is required", parts: "policy", blocks: reason.PolicyRequired,
		set: func(w *world) { w.s.Policy.Verdict = core.PolicyRequired },
	},
	{
		name: "the policy moved", parts: "policy", blocks: reason.PolicyViolated,
		set: func(w *world) { w.s.Policy.Verdict = core.PolicyViolated },
	},
	{
		name: "the policy moved its stop", parts: "policy stop", exits: reason.StopLoss, traits: heldOnly | watched,
		set: func(w *world) {
			w.s.Policy.Verdict = core.PolicyViolated
			w.s.Policy.Limits.StopLossBps = new(int32(1999))
		},
	},
	{
		name: "the agent left the policy", parts: "policy",
		blocks: reason.PolicyViolated, exits: reason.PolicyViolated, traits: watched | atOnce,
		set: func(w *world) {
			w.s.Policy.Verdict = core.PolicyViolated
			w.s.Config = "edited"
		},
	},

	// The four control commands.
	{
		name: "pause", parts: "command", blocks: reason.Paused,
		set: func(w *world) { w.command(core.Command{Control: controlcmd.Pause}) },
	},
	{
		name: "the daemon's own pause", parts: "command", blocks: reason.OrderUnrecorded,
		set: func(w *world) { w.command(core.Command{Unrecorded: true, OrderID: core.OrderIDMark}) },
	},
	{
		name: "the pause after a manual sale", parts: "command", blocks: reason.ManualSale,
		set: func(w *world) {
			w.command(core.Command{Control: controlcmd.Pause})
			w.s.Latch.ManualSale = true
		},
	},
	{
		name: "the pause after a split", parts: "command", blocks: reason.CoinSplit,
		set: func(w *world) { w.command(core.Command{Split: true}) },
	},
	{
		name: "flatten", parts: "command", blocks: reason.Flatten, exits: reason.Flatten,
		set: func(w *world) { w.command(core.Command{Control: controlcmd.Flatten}) },
	},
	{
		name: "halt", parts: "command", traits: halts,
		set: func(w *world) { w.command(core.Command{Control: controlcmd.Halt, Halt: "by the user"}) },
	},
	{
		name: "a pause after the daemon's own halt", parts: "command", traits: halts,
		set: func(w *world) {
			w.command(core.Command{Unrecorded: true, Halt: "by itself"}, core.Command{Control: controlcmd.Pause})
		},
	},
	{
		name: "pause, halt and resume", parts: "command",
		set: func(w *world) {
			w.command(core.Command{Control: controlcmd.Pause},
				core.Command{Control: controlcmd.Halt, Halt: "by the user"},
				core.Command{Control: controlcmd.Resume, Incidents: "m2"})
		},
	},

	// What the loop reports.
	{
		name: "policy unreadable", parts: "blocks", blocks: reason.PolicyUnreadable,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.PolicyUnreadable}} },
	},
	{
		name: "reduce-only", parts: "blocks", blocks: reason.ReduceOnly,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.ReduceOnly}} },
	},
	{
		name: "sell not permitted", parts: "blocks", blocks: reason.SellNotPermitted,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.SellNotPermitted}} },
	},
	{
		name: "another account's key", parts: "blocks", blocks: reason.AnotherAccount,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.AnotherAccount}} },
	},
	{
		name: "an edit waits", parts: "blocks", blocks: reason.EditWaits,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.EditWaits}} },
	},
	{
		name: "a change is pending", parts: "blocks", blocks: reason.ChangePending,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.ChangePending}} },
	},
	{
		name: "resource unreadable", parts: "blocks", blocks: reason.ResourceUnreadable,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.ResourceUnreadable}} },
	},
	{
		name: "announced maintenance", parts: "blocks", blocks: reason.VenueMaintenance,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.VenueMaintenance}} },
	},
	{
		name: "not archived", parts: "blocks", blocks: reason.NotArchived,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.NotArchived}} },
	},
	{
		name: "unproven specs", parts: "blocks", blocks: reason.SpecsNotProven,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.SpecsNotProven}} },
	},
	{
		name: "starting engine", parts: "blocks", blocks: reason.EngineStarting,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.EngineStarting}} },
	},
	{
		name: "no engine", parts: "blocks", blocks: reason.EngineUnavailable,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.EngineUnavailable}} },
	},
	{
		name: "no preflight", parts: "blocks", blocks: reason.PreflightNotPassed,
		set: func(w *world) { w.o.Blocks = []core.Block{{Code: reason.PreflightNotPassed}} },
	},
	{
		name: "outside trading hours", parts: "hours", blocks: reason.OutsideTradingHours,
		set: func(w *world) { w.o.Closed = "closed" },
	},
	{
		name: "a thin Lease", parts: "lease", blocks: reason.LeaseAtRisk,
		set: func(w *world) { w.o.Lease = core.LeaseMarginThin },
	},
	{
		name: "a lost Lease", parts: "lease", blocks: reason.LeaseAtRisk, traits: delays,
		set: func(w *world) { w.o.Lease = core.LeaseLost },
	},
	{
		name: "a warning", parts: "events", blocks: reason.Warning,
		set: func(w *world) { w.o.Events = []core.Anomaly{{Code: core.DiskLow}} },
	},
	{
		name: "an anomaly", parts: "events", blocks: reason.AnomalyDetected, exits: reason.FailureEcho,
		set: func(w *world) { w.o.Events = []core.Anomaly{{Code: core.ReplayAlert}} },
	},

	// State carried over from earlier ticks.
	{
		name:   "quarantine, and the release of another",
		parts:  "health",
		blocks: reason.Quarantined,
		exits:  reason.FailureEcho,
		set: func(w *world) {
			w.s.Quarantine = core.Quarantine{Active: true, Incident: "q2"}
			w.o.Resume = "q1"
		},
	},
	{
		name: "a released quarantine", parts: "health",
		set: func(w *world) {
			w.s.Quarantine = core.Quarantine{Active: true, Incident: "q2"}
			w.o.Resume = "q2"
		},
	},
	{
		name: "the failure echo", parts: "health", exits: reason.FailureEcho, traits: heldOnly,
		set: func(w *world) { w.s.Echo.Left = 1 },
	},
	{
		name: "startup reconciliation", parts: "orders", blocks: reason.Reconciling, traits: delays,
		set: func(w *world) { w.o.Reconciling = "order" },
	},
	{
		name: "an unresolved order", parts: "orders", blocks: reason.OrderUnresolved, traits: delays,
		set: func(w *world) { w.s.Open = &core.Intent{Action: core.Action{Side: core.Burn}} },
	},
	{
		name: "an exit that is left to the exchange stop", parts: "orders",
		exits: reason.StopLoss, traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) { w.exitUnderStop(4999, price, 98*one, false) },
	},
	{
		name: "an exchange stop that has not filled in time", parts: "orders",
		exits: reason.StopLoss, traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) { w.exitUnderStop(5000, price, 98*one, true) },
	},
	{
		name: "a gap through the exchange stop's limit", parts: "orders",
		exits: reason.StopLoss, traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) { w.exitUnderStop(0, 102*one, price+tiny, true) },
	},
	{
		name: "an exit more than a step above the exchange stop", parts: "orders",
		exits: reason.StopLoss, traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) { w.exitUnderStop(0, 99*one-tiny, 97*one, true) },
	},
	{
		name: "an exchange stop that becomes the sale", parts: "orders",
		exits: reason.StopLoss, traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) { w.exitByChange(core.StopWorking, true) },
	},
	{
		name: "an unconfirmed stop that the venue repeats", parts: "orders",
		exits: reason.StopLoss, traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) { w.exitByChange(core.StopPendingNew, false) },
	},
	{
		name: "an unconfirmed stop at a venue without changes", parts: "orders",
		exits: reason.StopLoss, traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) {
			w.exitUnderStop(0, 90*one, 88*one, true)
			w.s.Open.Stop.State = core.StopPendingNew
		},
	},
	{
		name: "a sale that is about to fill", parts: "orders",
		exits: reason.StopLoss, traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) { w.restingSale(2999, price) },
	},
	{
		name: "a sale that rests although the bid meets its limit", parts: "orders",
		exits: reason.StopLoss, traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) {
			w.restingSale(3000, price)
			w.want.swaps = true
		},
	},
	{
		name: "a sale that has missed", parts: "orders",
		exits: reason.StopLoss, traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) {
			w.restingSale(0, price+tiny)
			w.want.swaps = true
			w.want.changes = true
		},
	},
	{
		name: "a sell that the venue keeps refusing", parts: "orders", exits: reason.StopLoss,
		traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) {
			w.exitUnderStop(0, 90*one, 88*one, false)
			w.s.Refusals = core.Refusals{Count: 2, MS: w.o.MS}
		},
	},
	{
		name: "a position below the venue's minimum", parts: "orders", exits: reason.StopLoss,
		traits: heldOnly | watched | atOnce | delays,
		set: func(w *world) {
			w.exitUnderStop(0, 90*one, 88*one, false)
			w.s.Refusals = core.Refusals{TooSmall: true, MS: w.o.MS}
		},
	},
	{
		name: "a pending burn", parts: "orders", blocks: reason.BurnPending, traits: flatOnly,
		set: func(w *world) {
			w.s.BurnArmed = true
			w.s.TradePnL = one
		},
	},
	{
		name: "the nonce", parts: "orders", blocks: reason.NonceSet, traits: flatOnly,
		set: func(w *world) { w.s.Kernel.Nonce = true },
	},
	{
		name: "cooldown", parts: "cooldown", blocks: reason.Cooldown,
		set: func(w *world) { w.s.Cooldown.Left = 1 },
	},

	// The user's rules. A rule either blocks buys or exits, so two causes cover all rules.
	{
		name: "a rule blocks", parts: "rules", blocks: reason.OwnerRule,
		set: func(w *world) { w.p.OwnerRules = blockingRule() },
	},
	{
		name: "a rule exits", parts: "rules", blocks: reason.OwnerRule, exits: reason.OwnerRule,
		set: func(w *world) { w.p.OwnerRules = exitRule() },
	},

	// The signal.
	{
		name: "keep", parts: "signal", blocks: reason.NotWanted,
		set: func(w *world) { w.o.Proposal.Want = core.Keep },
	},
	{
		name: "flat", parts: "signal", blocks: reason.NotWanted, exits: reason.StrategyFlat,
		set: func(w *world) { w.o.Proposal.Want = core.Flat },
	},
	{
		name:   "a pushed flat, then a pushed long",
		parts:  "signal",
		blocks: reason.NotWanted,
		exits:  reason.StrategyFlat,
		set: func(w *world) {
			w.o.Proposal = nil
			w.o.Pushed = []core.Proposal{{Want: core.Flat, ID: "a"}, {Want: core.Long, ID: "b"}}
		},
	},
	{
		name: "no response", parts: "signal", blocks: reason.NotWanted,
		set: func(w *world) {
			w.p.Strategy.SilentTicks = 2
			w.o.Proposal = &core.Proposal{Missing: "timeout"}
		},
	},
	{
		// An outage would excuse it.
		name: "no response for too long", parts: "signal prices", blocks: reason.NotWanted, exits: reason.StrategyFlat,
		set: func(w *world) {
			w.p.Strategy.SilentTicks = 1
			w.o.Proposal = &core.Proposal{Missing: "timeout"}
		},
	},
	{
		name: "long on a stale candle", parts: "signal", blocks: reason.StaleCandle,
		set: func(w *world) { w.o.Candles = &core.Candles{Stale: true} },
	},
	{
		name: "still long after a stop", parts: "signal", blocks: reason.StoppedOut, traits: flatOnly,
		set: func(w *world) { w.s.Strategy.Stopped = true },
	},
	{
		name: "long at its own stop", parts: "signal prices", blocks: reason.LevelReached, traits: flatOnly,
		set: func(w *world) { w.o.Proposal.Stop = price },
	},
	{
		name: "long at its own target", parts: "signal prices", blocks: reason.LevelReached, traits: flatOnly,
		set: func(w *world) { w.o.Proposal.Target = price },
	},
	{
		name: "the built-in signal", parts: "signal", traits: flatOnly,
		set: func(w *world) { w.builtIn(signal.Params{}) },
	},
	{
		name: "the built-in signal at a high price", parts: "signal prices", blocks: reason.NotWanted, traits: flatOnly,
		set: func(w *world) { w.builtIn(signal.Params{BandBps: 1}) },
	},
	{
		name: "the built-in signal without a trend", parts: "signal", blocks: reason.NotWanted, traits: flatOnly,
		set: func(w *world) { w.builtIn(signal.Params{TrendWindow: 1}) },
	},
	{
		name: "the built-in signal without volume", parts: "signal", blocks: reason.NotWanted, traits: flatOnly,
		set: func(w *world) { w.builtIn(signal.Params{MinVolume: tiny}) },
	},

	// Manual approval. An approved request replaces the signal.
	{
		name: "approval is required", parts: "size", blocks: reason.AwaitingApproval, traits: waits,
		set: func(w *world) {
			w.p.Approval = approval
			w.o.RequestID = opened.ID
		},
	},
	{
		name:   "another request is approved",
		parts:  "signal size",
		blocks: reason.AwaitingApproval,
		traits: flatOnly | waits,
		set:    func(w *world) { w.approve("another", price) },
	},
	{
		name: "approved at the edge of the band, and keep", parts: "signal size", traits: flatOnly,
		set: func(w *world) {
			w.approve("asked", 98*one+4*cent)
			w.o.Proposal.Want = core.Keep
		},
	},
	{
		name: "approved for less", parts: "signal size account", traits: flatOnly,
		set: func(w *world) {
			w.want.buyQty = one
			w.approve("asked", price)
		},
	},
	{
		name:   "approved at a lower ask",
		parts:  "signal size",
		blocks: reason.AwaitingApproval,
		traits: flatOnly | waits,
		set:    func(w *world) { w.approve("asked", 98*one+3*cent) },
	},
	{
		name:   "approved at a higher ask",
		parts:  "signal size",
		blocks: reason.AwaitingApproval,
		traits: flatOnly | waits,
		set:    func(w *world) { w.approve("asked", 102*one+5*cent) },
	},
	{
		name: "approved too late", parts: "signal size", blocks: reason.AwaitingApproval, traits: flatOnly,
		set: func(w *world) {
			w.p.Approval = approval
			w.s.Request = &core.BuyRequest{ID: "asked", Qty: qty, Ask: price, Expires: now, Approved: true}
		},
	},
	{
		name: "approved before a restart", parts: "signal size", blocks: reason.AwaitingApproval, traits: flatOnly,
		set: func(w *world) {
			w.approve("asked", price)
			w.s.Request = core.ApplyBoot(w.s, &core.Boot{Params: w.p}).Request
		},
	},
	{
		name: "approved, then flat", parts: "signal size", blocks: reason.AwaitingApproval, traits: flatOnly,
		set: func(w *world) {
			w.approve("asked", price)
			w.o.Proposal.Want = core.Flat
		},
	},
}
