// Package paper is the in-process simulated venue for paper trading. It has no order book. It fills
// a buy at the ask and a sell at the bid of the decision, worsened by a configured slippage, and
// charges the configured fee and gas. It gives the same guarantees as real venues: an ID is
// executed once, an expired order is dropped, and a fill is reported once.
//
// A backtest gives the venue a recorded market. An order is then filled at the first price recorded
// after the order arrived. If that price is beyond the limit, the order is cancelled.
//
// A stop order rests and locks its coins until the loop reports a bid at or below its trigger. It
// is then filled like any other order, but never below its limit. While the bid is below that, it
// keeps resting, and it fills at its limit when the bid returns. One that would trigger on arrival
// is rejected. That bid is the one of the exchange that the venue stands for, because a real stop
// order knows no other. The market's bid stands in while the exchange's is unknown.
//
// Without a bid, the venue refuses orders, like an exchange that can't be reached. After a gap in
// its prices, a stop order meets the candles that it has missed: see price_gaps.go.
//
// With a latency, an order is pending until that time has passed on the venue's clock.
//
// Start reading at [Venue]. [Missed] and the type gap have the rule for a stop after a gap in the
// prices.
//
// # Fault injection
//
// A test can have shares of orders partially filled, filled in two parts, rejected, or left
// ambiguous. An ambiguous order has a lost reply, is itself lost, or arrives late.
//
// An order's outcome depends only on the seed and the order's ID, never on the sequence of calls,
// so runs are reproducible.
//
// # Limitations
//
// The balances and the stop order are rebuilt from the ledger at every boot. An order that the
// venue does not know was never executed: only this process could have executed it. Outside
// gaps of a minute or more, a stop order sees only the prices that the daemon reads. One that has
// triggered waits for its trigger again after a restart.
package paper
