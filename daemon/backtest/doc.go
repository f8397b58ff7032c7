// Package backtest runs recorded market data through the daemon's own loop. Configuration, core,
// specs and ledger are those of a live agent, with the embedded engine. The data drives a virtual
// clock, and the paper venue fills the orders. The result is a normal ledger that verifies and
// replays.
//
// # The data
//
// Package candle reads the files, and [NewData] makes a recording of them. A trade becomes known at
// its time. A candle becomes known at its end. Ticks see its close. Orders fill at its open, which
// is known when the candle begins.
//
// # The run
//
// Ticks are tick.interval apart, from the moment when the first row becomes known to that of the
// last row. A tick sees the newest known row, with that row's time as publish time. So the price
// goes stale in a gap, and past oracle.maxAge the quorum is lost, as it would be live. A tick's
// volume is that of all rows since the tick before.
//
// An order arrives after the configured latency. It is filled at the first price after that, never
// at the price that it was decided on. See feed.market for the exact rule.
//
// A quarantine that needs manual release ends the run, or is released after a configured time.
//
// # Search
//
// [Search] runs many configurations, each over the in-sample part of a recording and over its
// out-of-sample folds. Nothing is recorded. The results equal those of single runs.
//
// # Guarantees
//
// Equal data, configuration and binary give equal record bytes, however fast the machine is. There
// is no look-ahead: no record depends on a price that was not known at its tick.
//
// The configuration's sources are not used. The recording stands for oracle.minQuorum equal
// sources, so there is a quorum whenever the recording is fresh. The summary notes that this proves
// nothing about a quorum.
//
// # Limitations
//
// The paper venue fills every order in full, with the configured slippage. The data does not show
// the market's depth, the queue, or our own market impact. A result is a bound on what the rules
// do, not a forecast of live returns.
package backtest
