// Package streamtest simulates the public prices of Kraken, Binance, Coinbase and Bitstamp, for
// tests: the WebSocket stream, and the HTTP ticker that oracle.exchanges falls back to.
//
// A [Server] is an http.Handler for one market of one exchange. It works on loopback, and under
// testing/synctest over connections in memory. It was written from the exchanges' documentation.
//
// Begin reading at [New].
package streamtest
