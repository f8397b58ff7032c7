// Package candletest serves candles as Binance, Bitstamp, Coinbase and Kraken do, with their limits
// and quirks. docs/internals/guarantee-tests.md lists the sources for those.
//
// Begin reading at [Exchange].
package candletest
