package fault

import "github.com/taudaemon/taudaemon/daemon/core/reason"

// These repeat core.Codes, because the operator must not link core. DiskLow is also a problem.
const (
	PriceMove              Code = "PriceMove"
	ClockSkew              Code = "ClockSkew"
	ClockStep              Code = "ClockStep"
	VenueUnreachable       Code = "VenueUnreachable"
	BidBelowFloor          Code = "BidBelowFloor"
	OracleStale            Code = "OracleStale"
	GuardError             Code = "GuardError"
	NoVerdict              Code = "NoVerdict"
	EngineDisagreement     Code = "EngineDisagreement"
	WitnessDisagreement    Code = "WitnessDisagreement"
	InvariantBroken        Code = "InvariantBroken"
	PreTradeDenied         Code = "PreTradeDenied"
	Stalled                Code = "Stalled"
	OrderRejected          Code = "OrderRejected"
	StopRejected           Code = "StopRejected"
	OrderAmbiguous         Code = "OrderAmbiguous"
	ChainReorganized       Code = "ChainReorganized"
	ResolutionContradicted Code = "ResolutionContradicted"
	SlippageExceeded       Code = "SlippageExceeded"
	SettlementMismatch     Code = "SettlementMismatch"
	ReplayAlert            Code = "ReplayAlert"
	PositionMismatch       Code = "PositionMismatch"
	BalanceLow             Code = "BalanceLow"
	PositionGone           Code = "PositionGone"
	LedgerDamaged          Code = "LedgerDamaged"
	RiskHalted             Code = "RiskHalted"
	TickOverrun            Code = "TickOverrun"
)

// Meaning returns the cause of an anomaly or a quarantine, or "" for an unknown code.
func Meaning(code string) string { return OfAnomaly(code).Cause }

// OfAnomaly is [Of] for the reason of a quarantine, which a status may show under another name. See
// v1alpha1.FaultReason.
func OfAnomaly(code string) Row {
	if Code(code) == reason.MaxDrawdown {
		return Of(RiskHalted)
	}
	return Of(code)
}

// QuarantineWait returns a clause that names what an automatic quarantine needs before it can count
// clean ticks, or "" if it lacks nothing. hasBlock reports whether the agent has a block with a code.
func QuarantineWait(hasBlock func(code string) bool) string {
	for _, need := range []struct {
		block Code
		what  string
	}{
		{reason.StalePrices, "enough price sources agree"},
		{reason.BalancesUnknown, "the account's balances are known"},
		{reason.OrderUnresolved, "the last order has a final status"},
		{reason.Reconciling, "every earlier order has a final status"},
		{reason.EngineStarting, "the Tau binary runs"},
		{reason.EngineUnavailable, "the Tau binary runs"},
	} {
		if hasBlock(string(need.block)) {
			return "the quarantine ends by itself, but not before " + need.what
		}
	}
	return ""
}

// warnings has the rows of the minor faults that a tick can find. Package explain describes one
// occurrence, with its figures.
var warnings = map[Code]Row{
	TickOverrun: {
		Consequence: Consequence{Clause: "a buy may have been skipped"},
		Cause:       "a tick missed its deadline",
		Remedy:      "if this recurs, give the daemon more CPU, or raise tick.deadline",
		Notify:      Never,
	},
	PriceMove: {
		Consequence: buysNothing,
		Cause:       "the price moved too far in one tick",
		Remedy:      "compare your price sources. If the move was real, buying resumes by itself",
		Help:        "The limit is `oracle.maxMoveBps`.",
	},
	ClockSkew: {
		Consequence: buysNothing,
		Cause:       "this machine's clock seems to be wrong",
		Remedy:      "synchronize the machine's clock with NTP",
		Outage:      Symptom,
	},
	ClockStep: {
		Consequence: buysNothing,
		Cause:       "this machine's clock jumped",
		Remedy:      "if this recurs, synchronize the machine's clock with NTP",
		Notify:      Never,
	},
	VenueUnreachable: {
		Consequence:  buysNothing,
		Cause:        "the account's balances are unknown",
		Remedy:       "if this lasts, check the exchange's status page and your network",
		SameAs:       reason.BalancesUnknown,
		PreventsSale: true,
		Outage:       Symptom,
	},
	BidBelowFloor: {
		Consequence: buysNothing,
		Cause:       "the exchange's bid is far below the market",
		Remedy:      "if this lasts, compare the exchange with your other price sources",
	},
}

// anomalies has the rows of the serious faults that a tick can find, which begin a quarantine.
var anomalies = map[Code]Row{
	OracleStale: {
		Consequence: quarantined,
		Cause:       "too few price sources agreed",
		Remedy:      checkSources,
		SameAs:      reason.StalePrices,
		Outage:      Symptom,
		Persists:    true,
		Help: "This is only a warning, unless the agent holds a position while [prices are " +
			"missing](troubleshooting.md#prices-are-missing) for too long.",
	},
	GuardError: {
		Consequence: quarantined,
		Cause:       "a safety check could not be computed",
		Remedy:      "check that no price or amount exceeds 9.2 billion",
		Persists:    true,
	},
	NoVerdict: {
		Consequence: quarantined,
		Cause:       "the Tau specs returned no decision",
		Remedy:      "if this lasts, correct the cause of that failure. The daemon keeps trying to start Tau",
		Persists:    true,
		Help: "The daemon [restarts a failed binary](../trust/tau-binary.md#when-the-binary-is-slow-or-fails) by " +
			"itself.",
	},
	EngineDisagreement: {
		Consequence: quarantined,
		Cause:       "two engines that run the Tau specs disagreed",
		Remedy:      "check the Tau binary's version, and please report this",
	},
	WitnessDisagreement: {
		Consequence: quarantined,
		Cause:       "a spec contradicts the daemon's own check",
		Remedy: "if you have edited the specs, look for the mistake with why --specs. Otherwise please report " +
			"this as a bug",
	},
	InvariantBroken: {
		Consequence: quarantined,
		Cause:       "the specs broke a safety rule",
		Remedy: "if you have edited the specs, look for the mistake with why --specs. Otherwise please report " +
			"this as a bug",
	},
	PreTradeDenied: {
		Consequence: quarantined,
		Cause:       "a buy failed the last safety check before its order",
		Remedy: "if you have edited the specs, look for the mistake with why --specs. Otherwise please report " +
			"this as a bug",
	},
	Stalled: {
		Consequence: Consequence{Clause: "the agent stops buying and keeps trying to sell"},
		Cause:       "selling the position took too long",
		Remedy:      `to see what has held up the sale, run the command "why"`,
		Help: "The limit is [a pending sale](troubleshooting.md#the-agent-does-not-sell) that lasts four " +
			"ticks in a row. " +
			"A tick does not count if the daemon chose to wait, for example to let the exchange stop sell. This " +
			"code is not [the state Stalled](#stalled-agents).",
	},
	OrderRejected: {
		Consequence: quarantined,
		Cause:       "an order was not accepted, or its request was lost",
		Remedy:      "read the venue's error with ledger show --kind outcome",
	},
	StopRejected: {
		Consequence: quarantined,
		Cause:       "the exchange rejected the stop order",
		Remedy:      "read the exchange's error with ledger show --kind outcome",
	},
	OrderAmbiguous: {
		Consequence: quarantined,
		Cause:       "an order's status is unknown",
		Remedy:      "if this lasts, look the order up at the exchange or in a block explorer",
		SameAs:      reason.OrderUnresolved,
		Persists:    true,
		Help: "If the exchange never reports the order's status, [tell the agent what " +
			"happened](../trading/daily.md#resolve-an-order).",
	},
	ChainReorganized: {
		Consequence: quarantined,
		Cause:       "the chain has changed a trade after it was booked, so the agent's books may be wrong",
		Remedy: "compare the position with your wallet, and sell any coins that have returned, because they " +
			"have no stop",
		Explains: []Code{reason.CoinsMissing},
	},
	ResolutionContradicted: {
		Consequence: quarantined,
		Cause:       "the exchange contradicts an order result that was entered manually",
		Remedy:      "compare the position with your account at the exchange",
	},
	SlippageExceeded: {
		Consequence: quarantined,
		Cause:       "an order was filled beyond its limit",
		Remedy:      "check the exchange's order history",
		Help:        "In a backtest, the cause is a price that jumped by more than 10 % before the fill.",
	},
	SettlementMismatch: {
		Consequence: quarantined,
		Cause:       "the exchange's report of a trade does not match the order",
		Remedy:      "check the exchange's order history",
		Help:        "In a backtest, the cause is a price that jumped by more than 10 % before the fill.",
	},
	ReplayAlert: {
		Consequence: quarantined,
		Cause:       "the exchange reported the same order twice",
		Remedy:      "check the exchange's order history",
	},
	PositionMismatch: {
		Consequence: quarantined,
		Cause:       "an order was not filled in time",
		Remedy:      "if this recurs, lengthen tick.interval or raise economics.slippageBpsLimit",
		Help:        "The Tau specs and the ledger then disagree on whether the agent holds a position.",
	},
	BalanceLow: {
		Consequence:  quarantined,
		Cause:        "the account holds less than the agent bought",
		Remedy:       "check whether the coins were withdrawn, or are in another order",
		SameAs:       reason.CoinsMissing,
		PreventsSale: true,
		Help: "The agent sells them if they come back. If you moved the coins on purpose, or if their market stays " +
			"closed, [remove them from the agent's position](../trading/daily.md#write-off-missing-coins).",
	},
	PositionGone: {
		Consequence: buysNothing,
		Cause:       "the coins of the position could not be sold",
		Remedy:      "check whether the coins were withdrawn, or their market was closed",
		SameAs:      reason.CoinsMissing,
		Help: "If you moved the coins on purpose, or if their market stays closed, [remove them from the agent's " +
			"position](../trading/daily.md#write-off-missing-coins).",
	},
	LedgerDamaged: {
		Consequence: quarantined,
		Cause:       "the ledger is corrupted on disk",
		Remedy:      "check the disk, and restore the ledger from a backup",
		Help:        "See [Backup and recovery](../kubernetes/recovery.md).",
	},
	RiskHalted: {
		Consequence: quarantined,
		Cause:       "the drawdown limit is reached",
		Remedy:      "review the trades",
		Help: "The limit is `risk.maxDrawdownBps`, and a status shows this code as `MaxDrawdown`. The money that " +
			"the agent has at its release counts as the new peak.",
	},
}
