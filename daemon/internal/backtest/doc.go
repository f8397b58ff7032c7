// Package backtest runs recorded market data through the daemon's own loop. Configuration, core,
// specs and ledger are those of a live agent, with the embedded engine. A separate simulator would
// drift from the code that trades. The data drives a virtual clock, and the paper venue fills the
// orders. The result is a normal ledger that verifies and replays.
//
// Start reading at [Run]. The type omitter decides which ticks a run omits, and runLedger repeats a
// ledger.
//
// # The data
//
// Package candle reads the files, and [NewData] makes a recording of them. Quality problems in the
// data become warnings, which stand next to the return and mark the trades that they touch.
//
// # A run on candles
//
// Each candle is one tick, which comes when the next candle opens. So a gap is a closed market, and
// tick.interval and oracle.maxAge have no effect. Every strategy sees prices up to the close, and
// orders fill at the next open. Between two ticks, the loop's own stop check sees the first price
// of the candle's range that breaches a limit. See candleFeed for the exact rules.
//
// # A run on trades
//
// Ticks are tick.interval apart, from the first trade to the last. A tick sees the newest trade,
// with its time as publish time. So the price goes stale in a gap, and past oracle.maxAge the
// quorum is lost, as it would be live. A tick's volume is that of all trades since the tick before.
// An order arrives after the configured latency, and is filled at the first trade after that.
//
// A quarantine that needs manual release ends the run, or is released after a configured time.
// The first invalid or missing response of a strategy is an error.
//
// # A run on a ledger
//
// [ReadLedger] makes a recording of an agent's ticks. The loop begins with the recorded state, and
// gets each source's quote or error, the commands, the restarts and the stop checks at their
// recorded times: see runLedger. The paper venue fills the orders as it does for a Paper agent, and
// a quarantine ends no run. [Comparison] lists the trades that differ from the recorded ones, and
// its notes name what the ledger could not supply. The ledger is only read.
//
// # Search
//
// [Search] runs many configurations, each over the in-sample part of a recording and over its
// out-of-sample folds. Nothing is recorded. The results equal those of single runs. A search probes
// its first candidate, and those that it recommends, for look-ahead bias: see [Tried].
//
// # Guarantees
//
// Equal data, configuration and binary give equal record bytes, however fast the machine is. There
// is no look-ahead: no tick depends on a price that was not known at its time. A step within a
// candle depends on that candle's range, and so does the extra tick that sells when the trading
// hours end there.
//
// The configuration's sources are not used. A price file stands for oracle.minQuorum equal
// sources, so there is a quorum whenever the recording is fresh. The summary notes that this proves
// nothing about a quorum.
//
// # Limitations
//
// The paper venue fills every order in full, with the configured slippage. The data does not show
// the market's depth, the queue, or our own market impact. A result is not a forecast of live
// returns.
package backtest
