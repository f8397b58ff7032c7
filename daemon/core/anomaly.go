package core

// Code says what kind of anomaly it is.
type Code string

// The codes of anomalies.
const (
	// OracleStale: no quorum of fresh sources, after first freshness.
	OracleStale Code = "OracleStale"
	// PriceMove: the median moved further in a tick than the limit allows.
	PriceMove Code = "PriceMove"
	// ClockSkew: our clock differs from the venue's, or from those of most sources.
	ClockSkew Code = "ClockSkew"
	// GuardError: a guard or the signal could not be computed.
	GuardError Code = "GuardError"
	// NoVerdict: the engine gave no complete answer.
	NoVerdict Code = "NoVerdict"
	// EngineDisagreement: two engines gave different answers. Always Manual.
	EngineDisagreement Code = "EngineDisagreement"
	// WitnessDisagreement: a cross-check spec derived another bit than its guard. Always Manual.
	WitnessDisagreement Code = "WitnessDisagreement"
	// InvariantBroken: the kernel broke an invariant, or held through a required exit. Always Manual.
	InvariantBroken Code = "InvariantBroken"
	// Stalled: a position was held too long without progress, or with an exit owed.
	Stalled Code = "Stalled"
	// ShieldRefused: the kernel bought, and the shield's own check said no.
	ShieldRefused Code = "ShieldRefused"
	// OrderRefused: the venue refused an order.
	OrderRefused Code = "OrderRefused"
	// OrderAmbiguous: the venue did not say what became of an order. Always Manual.
	OrderAmbiguous Code = "OrderAmbiguous"
	// SlippageExceeded: a fill was beyond its limit.
	SlippageExceeded Code = "SlippageExceeded"
	// SettlementMismatch: a fill that does not belong to what was ordered.
	SettlementMismatch Code = "SettlementMismatch"
	// ReplayAlert: an order id or nonce of ours was used before, or fills were told twice.
	ReplayAlert Code = "ReplayAlert"
	// BeliefDiffers: the kernel's holding and the position differ while no intent is open.
	BeliefDiffers Code = "BeliefDiffers"
	// BalanceLow: the venue holds less than the position.
	BalanceLow Code = "BalanceLow"
	// PositionGone: a position must be sold, and the venue still lacks it, or a part. Always Manual.
	PositionGone Code = "PositionGone"
	// VenueUnreachable: the venue's balances could not be read.
	VenueUnreachable Code = "VenueUnreachable"
	// ClockStep: the wall clock moved otherwise than the clock that counts.
	ClockStep Code = "ClockStep"
	// TickOverrun: a tick took longer than its deadline.
	TickOverrun Code = "TickOverrun"
	// LeaseThin: the Lease's margin is thin.
	LeaseThin Code = "LeaseThin"
	// DiskLow: the ledger's disk is at its warning or stop mark.
	DiskLow Code = "DiskLow"
	// LedgerDamaged: the scrubber found damage in a sealed segment. Always Manual.
	LedgerDamaged Code = "LedgerDamaged"
	// RiskHalted: the drawdown limit is breached. Always Manual.
	RiskHalted Code = "RiskHalted"
)

// Codes are all of them.
func Codes() []Code {
	return []Code{
		OracleStale, PriceMove, ClockSkew, GuardError, NoVerdict, EngineDisagreement, WitnessDisagreement, InvariantBroken, Stalled,
		ShieldRefused, OrderRefused, OrderAmbiguous, SlippageExceeded, SettlementMismatch, ReplayAlert, BeliefDiffers, BalanceLow,
		PositionGone, VenueUnreachable, ClockStep, TickOverrun, LeaseThin, DiskLow, LedgerDamaged, RiskHalted,
	}
}

// Meaning says in words what a code stands for. A code that is unknown here is returned as it is.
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

// Anomaly is something that must not be, found at a tick or by an outcome.
type Anomaly struct {
	Code Code `json:"code"`
	// Detail for people: what was expected and found.
	Detail string `json:"detail,omitempty"`
}
