// Package solver inverts the profit guard: it finds the break-even price, the largest trade size
// that passes, and the cost of a round trip.
//
// The results are exact. They match guard.Profit and guard.BuyCost, including rounding, both fees,
// slippage and gas. [BreakEven] returns the lowest median at which the guard holds: it fails 1e-9
// below. [Size] returns the largest quantity at which it holds. [RoundTrip] returns the configured
// costs as a share of the notional, excluding gas, for users to compare with their profit target.
//
// [Affordable] sizes a buy. The other results are informational and never decide a trade. The
// package uses no clock, I/O or floating point.
//
// Begin reading at [BreakEven].
package solver
