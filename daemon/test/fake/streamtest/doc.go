// Package streamtest simulates the public prices of Kraken, Binance, Coinbase and Bitstamp, for
// tests: the WebSocket stream, and the HTTP ticker that oracle.exchanges falls back to.
//
// A [Server] is an http.Handler for one market of one exchange. It works on loopback, and under
// testing/synctest over connections in memory. It was written from the exchanges' documentation.
//
// Begin reading at [New].
//
// # Sources
//
// ccxt 4.5.92 works as a client of these streams, once Bitstamp's channel is renamed. Our parsers
// read cryptofeed's samples, where our Coinbase book equals 100 of 107 tickers, and seven recorded
// messages of Kraken, of which none is an update. None of this material is in the repository, so no
// test repeats the comparison, and no exchange was reached.
//
// No source confirms that Binance sends a one-second candle without trades, or that Kraken accepts
// a ping each second and a renewed subscription every 8 s. If they do not, the price source is
// polled.
package streamtest
