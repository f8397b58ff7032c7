package contract

import "math/bits"

// The types below hold the inputs of the specs other than the kernel. Each has a method Append,
// which appends the values to dst in the order of the spec's contract.

// ProfitInputs are the inputs of spec 01, the profit cross-check, in units of 1e-9.
type ProfitInputs struct{ Profit, Minimum int64 }

// Append appends the values to dst.
func (i ProfitInputs) Append(dst []uint64) []uint64 {
	return append(dst, uint64(i.Profit), uint64(i.Minimum))
}

// FreshnessInputs are the inputs of spec 02, the freshness cross-check: source counts, and ages in
// milliseconds.
type FreshnessInputs struct{ Quorum, MinQuorum, AgeMS, MaxAgeMS uint64 }

// Append appends the values to dst.
func (i FreshnessInputs) Append(dst []uint64) []uint64 {
	return append(dst, i.Quorum, i.MinQuorum, i.AgeMS, i.MaxAgeMS)
}

// EchoInputs are the inputs of spec 03, the cross-check of the failure echo.
type EchoInputs struct {
	// AnomalyNow is set if an anomaly was detected in this tick, before the kernel runs.
	AnomalyNow bool
	// AnomalyLate is set if the previous tick detected an anomaly after its kernel ran.
	AnomalyLate bool
	// HoldTicks is how long the echo lasts, 2 to 63 ticks.
	HoldTicks uint64
}

// Append appends the values to dst.
func (i EchoInputs) Append(dst []uint64) []uint64 {
	return appendNumber(appendBits(dst, i.AnomalyNow, i.AnomalyLate), i.HoldTicks, holdBits)
}

// InvariantInputs are the inputs of spec 04, the invariant monitor: the kernel's raw outputs and
// some of its inputs.
type InvariantInputs struct {
	Buy, Sell, State, Nonce, Profit, Burn bool
	Fresh, ProfitGuard, FailureEcho       bool
	LongHold, HoldExpired                 bool
}

// Append appends the values to dst.
func (i InvariantInputs) Append(dst []uint64) []uint64 {
	return appendBits(dst, i.Buy, i.Sell, i.State, i.Nonce, i.Profit, i.Burn, i.Fresh, i.ProfitGuard, i.FailureEcho,
		i.LongHold, i.HoldExpired)
}

// LivenessInputs are the inputs of spec 05, the liveness monitor.
type LivenessInputs struct {
	// Held is set if a position is held.
	Held bool
	// Progress is the kernel's output that signals that a trade is advancing toward its exit.
	Progress bool
	// ExitPending is set while a sell is being retried until the position is flat.
	ExitPending bool
	// LimitTicks is the number of ticks without progress that make a stall, 1 to 1023.
	LimitTicks uint64
}

// Append appends the values to dst.
func (i LivenessInputs) Append(dst []uint64) []uint64 {
	return appendNumber(appendBits(dst, i.Held, i.Progress, i.ExitPending), i.LimitTicks, limitBits)
}

// CooldownInputs are the inputs of spec 06, the cooldown cross-check.
type CooldownInputs struct {
	// Sold is set if the kernel sold in the previous tick.
	Sold bool
	// Ticks is the length of the cooldown after a sell, 0 to 1023.
	Ticks uint64
}

// Append appends the values to dst.
func (i CooldownInputs) Append(dst []uint64) []uint64 {
	return appendNumber(appendBits(dst, i.Sold), i.Ticks, limitBits)
}

// EntryInputs are the inputs of spec 07, which derives the kernel's conditions for buying.
type EntryInputs struct {
	Fresh, VolumeHigh, Holding, TrendUp, BelowBand bool
	CooldownOK, RiskOK, Quarantined, OpenIntent    bool
}

// Append appends the values to dst.
func (i EntryInputs) Append(dst []uint64) []uint64 {
	return appendBits(dst, i.Fresh, i.VolumeHigh, i.Holding, i.TrendUp, i.BelowBand, i.CooldownOK, i.RiskOK,
		i.Quarantined, i.OpenIntent)
}

// ExitInputs are the inputs of spec 08, which derives the kernel's conditions for selling.
type ExitInputs struct {
	Holding, AboveTarget, RiskBreached, EntryPrice, ProfitOK bool
	Fresh, Position, FailureEcho, Quarantined                bool
}

// Append appends the values to dst.
func (i ExitInputs) Append(dst []uint64) []uint64 {
	return appendBits(dst, i.Holding, i.AboveTarget, i.RiskBreached, i.EntryPrice, i.ProfitOK, i.Fresh, i.Position,
		i.FailureEcho, i.Quarantined)
}

func appendBits(dst []uint64, on ...bool) []uint64 {
	for _, b := range on {
		dst = append(dst, bit(b))
	}
	return dst
}

// appendNumber appends n as width bits, least significant first. It saturates if n does not fit.
func appendNumber(dst []uint64, n uint64, width int) []uint64 {
	if bits.Len64(n) > width {
		n = 1<<width - 1
	}
	for i := range width {
		dst = append(dst, n>>i&1)
	}
	return dst
}
