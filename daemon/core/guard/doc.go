// Package guard computes the five guards of a tick: freshness, profit, failure echo, cooldown and
// risk. Each guard is a pure function of facts and limits. It returns a value, a bit and a reason.
// No guard depends on another one.
//
// Prices are fresh if a quorum agrees. The quorum are the fresh sources whose prices lie within a
// tolerance of their median. Each source has its own maximum age. The publish time of a source that
// stopped does not advance, so its price grows old. A source without a publish time never looks
// old. While a position is held, a longer maximum age may apply.
//
// Profit is what selling the whole position now would gain. It assumes the worst price that the
// slippage limit allows, and subtracts fees, gas and the cost of the position. Rounding always goes
// against us: what we pay is rounded up, and what we get is rounded down.
//
// An overflow is an error and never a wrapped number. The caller makes it an anomaly. The package
// reads no clock: times are arguments.
package guard
