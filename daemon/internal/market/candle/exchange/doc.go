// Package exchange reads candles from the public APIs of Binance, Bitstamp, Coinbase and Kraken.
//
// A [Feed] follows a market for a running agent, and [Download] writes its past to a file. Both use
// one [Client], so a strategy sees the same candles live and in a backtest.
//
// No exchange marks the candle that is still forming, and a response may be minutes old. So a
// candle counts as closed only once a later one exists, never by the clock. It is delivered once,
// and later revisions are ignored. Intervals without a row are not filled in.
//
// Start reading at [Client].
package exchange
