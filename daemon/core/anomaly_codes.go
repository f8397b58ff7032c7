package core

import (
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Code identifies a kind of anomaly.
type Code string

// These codes identify the kinds of anomaly. Each constant is named after its value, which appears
// in records and metrics. "Always Manual" means that only the user can end the resulting
// quarantine. "A warning" means that it starts none: see Code.Warning.
const (
	// OracleStale: the prices have no quorum, and the position may not be kept: see price_outage.go.
	OracleStale Code = "OracleStale"
	// PriceMove: the median moved further in a tick than the limit allows. A warning.
	PriceMove Code = "PriceMove"
	// ClockSkew: our clock differs from the venue's, or from those of most price sources. A
	// warning.
	ClockSkew Code = "ClockSkew"
	// GuardError: a guard or the signal could not be computed.
	GuardError Code = "GuardError"
	// NoVerdict: the engine did not return outputs for all specs.
	NoVerdict Code = "NoVerdict"
	// EngineDisagreement: two engines returned different outputs. Always Manual.
	EngineDisagreement Code = "EngineDisagreement"
	// WitnessDisagreement: a cross-check spec contradicts its guard. Always Manual.
	WitnessDisagreement Code = "WitnessDisagreement"
	// InvariantBroken: the kernel broke an invariant, or held through a required exit. Always
	// Manual.
	InvariantBroken Code = "InvariantBroken"
	// Stalled: a position was held for too long without progress, or with an exit pending. Ticks
	// that wait only for startup reconciliation, or for the venue while a stop rests, do not count.
	Stalled Code = "Stalled"
	// PreTradeDenied: the pre-trade check denied the kernel's buy.
	PreTradeDenied Code = "PreTradeDenied"
	// OrderRejected: the venue rejected an order for a lasting reason, or three buys of one signal
	// did not reach it.
	OrderRejected Code = "OrderRejected"
	// OrderAmbiguous: an order's status is still unknown after its expiry plus the maximum price
	// age.
	OrderAmbiguous Code = "OrderAmbiguous"
	// ResolutionContradicted: the venue reports another outcome than the user stated. Always
	// Manual.
	ResolutionContradicted Code = "ResolutionContradicted"
	// ChainReorganized: a reorganisation has undone or changed a booked transaction. Always Manual.
	ChainReorganized Code = "ChainReorganized"
	// StopRejected: the venue rejected the exchange stop. Always Manual.
	StopRejected Code = "StopRejected"
	// SlippageExceeded: an order was filled at a price worse than its limit.
	SlippageExceeded Code = "SlippageExceeded"
	// SettlementMismatch: a fill does not match its order.
	SettlementMismatch Code = "SettlementMismatch"
	// ReplayAlert: one of our order IDs or nonces was reused, or fills were reported twice.
	ReplayAlert Code = "ReplayAlert"
	// PositionMismatch: the kernel's holding bit contradicts the position, and no order is
	// unresolved.
	PositionMismatch Code = "PositionMismatch"
	// BalanceLow: the account holds less than the position.
	BalanceLow Code = "BalanceLow"
	// PositionGone: an exit is pending, and all or part of the position is still missing from the
	// account, or its market stays closed. Always Manual.
	PositionGone Code = "PositionGone"
	// VenueUnreachable: the venue's balances are unknown. A warning.
	VenueUnreachable Code = "VenueUnreachable"
	// ClockStep: the wall clock jumped relative to the monotonic clock. A warning.
	ClockStep Code = "ClockStep"
	// TickOverrun: a tick took longer than its deadline. A warning.
	TickOverrun Code = "TickOverrun"
	// DiskLow: free space on the ledger's disk is below the warning or stop threshold. A warning.
	DiskLow Code = "DiskLow"
	// BidBelowFloor warns that the venue's bid is so far below the market that it is ignored.
	BidBelowFloor Code = "BidBelowFloor"
	// LedgerDamaged: the scrubber found corruption in a sealed segment. Always Manual.
	LedgerDamaged Code = "LedgerDamaged"
	// RiskHalted: the drawdown limit is breached. Always Manual.
	RiskHalted Code = "RiskHalted"
)

// Codes returns all anomaly codes.
func Codes() []Code {
	return []Code{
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
func (c Code) Warning() bool {
	switch c {
	case PriceMove, ClockSkew, ClockStep, DiskLow, TickOverrun, VenueUnreachable, BidBelowFloor:
		return true
	}
	return false
}

// Anomaly is a fault that was detected during a tick or in an order's outcome.
type Anomaly struct {
	Code Code `json:"code"`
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
