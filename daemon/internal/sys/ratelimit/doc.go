// Package ratelimit recognizes how each exchange says "too many requests". Price sources, candles
// and venues all ask it. How long to wait is up to them.
//
//	all       HTTP 429, which is all that Coinbase uses
//	Binance   HTTP 418 for a banned address, and the codes -1003 and -1015
//	Bitstamp  the response codes 400.002, 400.067 and 400.068, with any status
//	Kraken    an entry of "error", with status 200
//
// A name is always our own text, never the server's.
//
// Start reading at [Name].
package ratelimit
