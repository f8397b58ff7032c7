package core

// Code identifies a kind of anomaly.
type Code string

// Anomaly codes. Each constant is named after its value, which records and metrics contain.
const (
	// OracleStale: there is no quorum of fresh sources. It is raised only once State.EverFresh is
	// set.
	OracleStale Code = "OracleStale"
	// PriceMove: the median moved further in a tick than the limit allows.
	PriceMove Code = "PriceMove"
	// ClockSkew: our clock differs from the venue's, or from those of most price sources.
	ClockSkew Code = "ClockSkew"
	// GuardError: a guard or the signal could not be computed.
	GuardError Code = "GuardError"
	// NoVerdict: the engine did not return outputs for all specs.
	NoVerdict Code = "NoVerdict"
	// EngineDisagreement: two engines returned different outputs. Always Manual.
	EngineDisagreement Code = "EngineDisagreement"
	// WitnessDisagreement: a cross-check spec contradicts its guard. Always Manual.
	WitnessDisagreement Code = "WitnessDisagreement"
	// InvariantBroken: the kernel broke an invariant, or held through a required exit. Always Manual.
	InvariantBroken Code = "InvariantBroken"
	// Stalled: a position was held for too long without progress, or with an exit pending.
	Stalled Code = "Stalled"
	// ShieldRefused: the pre-trade check denied the kernel's buy.
	ShieldRefused Code = "ShieldRefused"
	// OrderRefused: the venue rejected an order.
	OrderRefused Code = "OrderRefused"
	// OrderAmbiguous: an order's status is unknown. Always Manual.
	OrderAmbiguous Code = "OrderAmbiguous"
	// SlippageExceeded: an order was filled at a price worse than its limit.
	SlippageExceeded Code = "SlippageExceeded"
	// SettlementMismatch: a fill does not match its order.
	SettlementMismatch Code = "SettlementMismatch"
	// ReplayAlert: one of our order IDs or nonces was reused, or fills were reported twice.
	ReplayAlert Code = "ReplayAlert"
	// BeliefDiffers: the kernel's holding bit contradicts the position, and no order is unresolved.
	BeliefDiffers Code = "BeliefDiffers"
	// BalanceLow: the account holds less than the position.
	BalanceLow Code = "BalanceLow"
	// PositionGone: an exit is pending, and all or part of the position is still missing from the
	// account. Always Manual.
	PositionGone Code = "PositionGone"
	// VenueUnreachable: the venue's balances could not be read.
	VenueUnreachable Code = "VenueUnreachable"
	// ClockStep: the wall clock jumped relative to the monotonic clock.
	ClockStep Code = "ClockStep"
	// TickOverrun: a tick took longer than its deadline.
	TickOverrun Code = "TickOverrun"
	// LeaseThin: the Lease is about to expire.
	LeaseThin Code = "LeaseThin"
	// DiskLow: free space on the ledger's disk is below the warning or stop threshold.
	DiskLow Code = "DiskLow"
	// LedgerDamaged: the scrubber found corruption in a sealed segment. Always Manual.
	LedgerDamaged Code = "LedgerDamaged"
	// RiskHalted: the drawdown limit is breached. Always Manual.
	RiskHalted Code = "RiskHalted"
)

// Codes returns all anomaly codes.
func Codes() []Code {
	return []Code{
		OracleStale, PriceMove, ClockSkew, GuardError, NoVerdict, EngineDisagreement, WitnessDisagreement, InvariantBroken, Stalled,
		ShieldRefused, OrderRefused, OrderAmbiguous, SlippageExceeded, SettlementMismatch, ReplayAlert, BeliefDiffers, BalanceLow,
		PositionGone, VenueUnreachable, ClockStep, TickOverrun, LeaseThin, DiskLow, LedgerDamaged, RiskHalted,
	}
}

// Meaning returns a short description of the code, or the code itself if it is unknown.
func (c Code) Meaning() string {
	meaning := map[Code]string{
		OracleStale:         "too few price sources agree",
		PriceMove:           "the price moved too far in one tick",
		ClockSkew:           "the clock differs from other clocks",
		GuardError:          "a guard could not be computed",
		NoVerdict:           "the specs gave no answer",
		EngineDisagreement:  "two engines gave different answers",
		WitnessDisagreement: "a guard and its cross-check differ",
		InvariantBroken:     "the kernel broke an invariant",
		Stalled:             "a position could not be sold for many ticks",
		ShieldRefused:       "the last check refused a buy",
		OrderRefused:        "the venue refused an order",
		OrderAmbiguous:      "the venue did not say what became of an order",
		SlippageExceeded:    "an order was filled beyond its limit",
		SettlementMismatch:  "a fill does not fit its order",
		ReplayAlert:         "the venue saw an order of ours twice",
		BeliefDiffers:       "an order was filled late or not at all",
		BalanceLow:          "the account holds less than the agent bought",
		PositionGone:        "the account lacks coins that must be sold",
		VenueUnreachable:    "the venue did not say what the account has",
		ClockStep:           "the clock was set",
		TickOverrun:         "a tick took too long",
		LeaseThin:           "the API server answers late",
		DiskLow:             "the ledger's disk is nearly full",
		LedgerDamaged:       "the ledger was changed on the disk",
		RiskHalted:          "the drawdown limit is reached",
	}[c]
	if meaning == "" {
		return string(c)
	}
	return meaning
}

// Anomaly is a fault that was detected during a tick or in an order's outcome.
type Anomaly struct {
	Code Code `json:"code"`
	// Detail is a human-readable account of what was expected and what was found.
	Detail string `json:"detail,omitempty"`
}
