// Package proposal gets each tick's proposal from the user's strategy. It keeps the strategy's
// bars, builds its requests, and drains the inbox of a strategy that pushes. It decides nothing:
// core judges every proposal.
//
// Start reading at [Collector.Ask], which returns by its deadline. Collector.askLive decides when a
// strategy is asked about a live candle again, and [Health] says whether a strategy is starting or
// down.
//
// # Limitations
//
// The extra ticks after a fault or a late response count towards strategy.every, so the next
// sampled bar comes that many ticks early.
package proposal
