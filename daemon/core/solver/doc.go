// Package solver answers what the profit guard leaves open: from which price on it holds, up to
// which size, and what a round trip costs.
//
// The answers are exact. They are those of guard.Profit and guard.BuyCost with their roundings,
// both fees, slippage and gas. [BreakEven] returns the least median at which the guard holds: one
// unit of 1e-9 below it does not. [Size] returns the largest quantity at which it holds.
// [RoundTrip] returns what the configured costs take of a notional, without gas. People compare
// that with their target.
//
// Nothing here decides a trade. The package has no clock, no I/O and no float.
package solver
