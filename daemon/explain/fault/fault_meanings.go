// Package fault puts the code of an anomaly or a quarantine into words. It is separate from package
// explain because the operator needs these words too, and must not link core.
package fault

// Meaning returns a clause that completes "because ...", or "" for an unknown code.
func Meaning(code string) string {
	if code == "MaxDrawdown" { // see v1alpha1.FaultReason
		code = "RiskHalted"
	}
	return meanings[code]
}

// meanings has an entry for each of core.Codes.
var meanings = map[string]string{
	"OracleStale":            "too few price sources agreed",
	"PriceMove":              "the price moved too far in one tick",
	"ClockSkew":              "this machine's clock seems to be wrong",
	"GuardError":             "a safety check could not be computed",
	"NoVerdict":              "the Tau specs returned no decision",
	"EngineDisagreement":     "two engines that run the Tau specs disagreed",
	"WitnessDisagreement":    "a spec contradicts the daemon's own check",
	"InvariantBroken":        "the specs broke a safety rule",
	"Stalled":                "selling the position took too long",
	"PreTradeDenied":         "a buy failed the last safety check before its order",
	"OrderRejected":          "the exchange did not accept an order",
	"OrderAmbiguous":         "an order's status is unknown",
	"ChainReorganized":       "the chain has changed a trade after it was booked, so the agent's books may be wrong",
	"ResolutionContradicted": "the exchange contradicts an order result that was entered manually",
	"SlippageExceeded":       "an order was filled beyond its limit",
	"SettlementMismatch":     "the exchange's report of a trade does not match the order",
	"ReplayAlert":            "the exchange reported the same order twice",
	"PositionMismatch":       "an order was not filled in time",
	"StopRejected":           "the exchange rejected the stop order",
	"BalanceLow":             "the account holds less than the agent bought",
	"PositionGone":           "the coins of the position could not be sold",
	"VenueUnreachable":       "the account's balances are unknown",
	"ClockStep":              "this machine's clock jumped",
	"TickOverrun":            "a tick missed its deadline",
	"DiskLow":                "the ledger's disk is nearly full",
	"BidBelowFloor":          "the exchange's bid is far below the market",
	"LedgerDamaged":          "the ledger is corrupted on disk",
	"RiskHalted":             "the drawdown limit is reached",
}
