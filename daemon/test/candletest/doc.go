// Package candletest serves candles as Binance, Bitstamp, Coinbase and Kraken do, with their limits
// and quirks.
//
// Begin reading at [Exchange].
//
// # Sources
//
// The candles agree with the four exchanges' API references, and with responses in other projects'
// tests. None of this material is in the repository, so no test repeats the comparison, and no
// exchange was reached.
package candletest
