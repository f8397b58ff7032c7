package core

import (
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// AnomalyCode identifies a kind of anomaly.
type AnomalyCode string

// These codes identify the kinds of anomaly. Each constant is named after its value, which appears
// in records and metrics. "Always Manual" means that only the user can end the resulting
// quarantine. "A warning" means that it starts none: see AnomalyCode.Warning.
const (
	// OracleStale: the prices have no quorum, and the position may not be kept: see price_outage.go.
	OracleStale AnomalyCode = "OracleStale"
	// PriceMove: the median moved further in a tick than the limit allows. A warning.
	PriceMove AnomalyCode = "PriceMove"
	// ClockSkew: our clock differs from the venue's, or from those of most price sources. A
	// warning.
	ClockSkew AnomalyCode = "ClockSkew"
	// GuardError: a guard or the signal could not be computed.
	GuardError AnomalyCode = "GuardError"
	// NoVerdict: the engine did not return outputs for all specs.
	NoVerdict AnomalyCode = "NoVerdict"
	// EngineDisagreement: two engines returned different outputs. Always Manual.
	EngineDisagreement AnomalyCode = "EngineDisagreement"
	// WitnessDisagreement: a cross-check spec contradicts its guard. Always Manual.
	WitnessDisagreement AnomalyCode = "WitnessDisagreement"
	// InvariantBroken: the kernel broke an invariant, or held through a required exit. Always
	// Manual.
	InvariantBroken AnomalyCode = "InvariantBroken"
	// Stalled: a position was held for too long without progress, or with an exit pending. Ticks
	// that only wait do not count: see exit_stall.go.
	Stalled AnomalyCode = "Stalled"
	// PreTradeDenied: the pre-trade check denied the kernel's buy.
	PreTradeDenied AnomalyCode = "PreTradeDenied"
	// OrderRejected: the venue rejected an order for a lasting reason, or three buys of one signal
	// did not reach it.
	OrderRejected AnomalyCode = "OrderRejected"
	// OrderAmbiguous: an order's status is still unknown after its expiry plus the maximum price
	// age.
	OrderAmbiguous AnomalyCode = "OrderAmbiguous"
	// ResolutionContradicted: the venue reports another outcome than the user stated. Always
	// Manual.
	ResolutionContradicted AnomalyCode = "ResolutionContradicted"
	// ChainReorganized: a reorganisation has undone or changed a booked transaction. Always Manual.
	ChainReorganized AnomalyCode = "ChainReorganized"
	// StopRejected: the venue rejected the exchange stop. Always Manual.
	StopRejected AnomalyCode = "StopRejected"
	// SlippageExceeded: an order was filled at a price worse than its limit.
	SlippageExceeded AnomalyCode = "SlippageExceeded"
	// SettlementMismatch: a fill does not match its order.
	SettlementMismatch AnomalyCode = "SettlementMismatch"
	// ReplayAlert: one of our order IDs or nonces was reused, or fills were reported twice.
	ReplayAlert AnomalyCode = "ReplayAlert"
	// PositionMismatch: the kernel's holding bit contradicts the position, and no order is
	// unresolved.
	PositionMismatch AnomalyCode = "PositionMismatch"
	// BalanceLow: the account holds less than the position.
	BalanceLow AnomalyCode = "BalanceLow"
	// PositionGone: an exit is pending, and all or part of the position is still missing from the
	// account, or its market stays closed. Always Manual.
	PositionGone AnomalyCode = "PositionGone"
	// VenueUnreachable: the venue's balances are unknown. A warning.
	VenueUnreachable AnomalyCode = "VenueUnreachable"
	// ClockStep: the wall clock jumped relative to the monotonic clock. A warning.
	ClockStep AnomalyCode = "ClockStep"
	// TickOverrun: a tick took longer than its deadline. A warning.
	TickOverrun AnomalyCode = "TickOverrun"
	// DiskLow: free space on the ledger's disk is below the warning or stop threshold. A warning.
	DiskLow AnomalyCode = "DiskLow"
	// BidBelowFloor warns that the venue's bid is so far below the market that it is ignored.
	BidBelowFloor AnomalyCode = "BidBelowFloor"
	// LedgerDamaged: the scrubber found corruption in a sealed segment. Always Manual.
	LedgerDamaged AnomalyCode = "LedgerDamaged"
	// RiskHalted: the drawdown limit is breached. Always Manual.
	RiskHalted AnomalyCode = "RiskHalted"
)

// Codes returns all anomaly codes.
func Codes() []AnomalyCode {
	return []AnomalyCode{
		OracleStale, PriceMove, ClockSkew, GuardError, NoVerdict, EngineDisagreement, WitnessDisagreement,
		InvariantBroken, Stalled, PreTradeDenied, OrderRejected, OrderAmbiguous,
		ResolutionContradicted, ChainReorganized, StopRejected, SlippageExceeded, SettlementMismatch, ReplayAlert,
		PositionMismatch, BalanceLow,
		PositionGone, VenueUnreachable, ClockStep, TickOverrun, DiskLow, BidBelowFloor, LedgerDamaged, RiskHalted,
	}
}

// Warning reports whether the code is only a warning: the position can still be guarded, and the
// books can be trusted. A warning sets no failure echo, sells nothing and starts no quarantine. All
// but TickOverrun block the tick's buy.
func (c AnomalyCode) Warning() bool {
	switch c {
	case PriceMove, ClockSkew, ClockStep, DiskLow, TickOverrun, VenueUnreachable, BidBelowFloor:
		return true
	}
	return false
}

// Anomaly is a fault that was detected during a tick or in an order's outcome.
type Anomaly struct {
	Code AnomalyCode `json:"code"`
	// Reason is the anomaly's cause, if its code can have several.
	Reason reason.Code `json:"why,omitempty"`
	// Args holds what was expected and what was found.
	Args Args `json:"args,omitzero"`
	// Detail is text that was an input to core, such as a venue's error. Core copies it, and never
	// writes or interprets it.
	Detail string `json:"detail,omitempty"`
}

// Args are the values that an anomaly's message shows, such as prices and quantities.
// The messages in package explain show which of them each code uses.
type Args struct {
	// Name identifies a spec, its outputs, or the value that could not be computed.
	Name string `json:"name,omitempty"`
	// Exit is the required exit that the kernel ignored.
	Exit reason.Code `json:"exit,omitempty"`
	// Side and Qty describe an order or the position. Found is the quantity that the venue reports.
	Side  Side        `json:"side,omitempty"`
	Qty   fixed.Value `json:"qty,omitzero"`
	Found fixed.Value `json:"found,omitzero"`
	// Held is the part of the account's balance that other open orders reserve.
	Held fixed.Value `json:"held,omitzero"`
	// Price is the offending price. Reference is the price it was compared with, and Limit is the
	// bound that it crossed.
	Price     fixed.Value `json:"px,omitzero"`
	Reference fixed.Value `json:"ref,omitzero"`
	Limit     fixed.Value `json:"limit,omitzero"`
	// Count is how many price sources or clocks the anomaly is about, out of Total.
	Count int `json:"count,omitzero"`
	Total int `json:"total,omitzero"`
	// Measured is a value in basis points or milliseconds. Threshold is the configured bound on it,
	// or on Count.
	Measured  int64 `json:"measured,omitzero"`
	Threshold int64 `json:"threshold,omitzero"`
}

// overflow returns the anomaly for a value that could not be computed. name identifies the value.
func overflow(name string) Anomaly {
	return Anomaly{Code: GuardError, Reason: reason.Overflow, Args: Args{Name: name}}
}
