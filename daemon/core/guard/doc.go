// Package guard computes the five guards of a tick: freshness, profit, failure echo, cooldown and
// risk. Each is a pure function of facts and limits that returns a value, a bit and, if it can fail
// in several ways, a reason code. The guards are independent of each other. [Skew] and [Move] are
// two more checks, of the clock and of a jump in the price.
//
// Prices are fresh if there is a quorum: enough fresh sources whose prices are within a tolerance
// of their median. That keeps one faulty source among several from setting the price. Each source
// has its own maximum age, and a longer one may apply while a position is open. A frozen feed goes
// stale because its publish time stops advancing. That cannot be detected for a source that reports
// no publish time.
//
// Profit is the PnL of selling the whole position now, at the worst price that the slippage limit
// allows, net of fees, gas and the cost basis. Rounding is always conservative: costs are rounded
// up and proceeds are rounded down, so that rounding never makes a loss look like a profit.
//
// Overflow returns an error and never wraps around; the caller raises it as an anomaly. The package
// reads no clock: times are passed as arguments.
//
// Begin reading at [Freshness], which finds a price stale, and at [Risk], which finds a risk limit
// breached. [Stop] decides when a stop-loss, a trailing stop or a take-profit is hit.
package guard
