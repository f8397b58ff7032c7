// Package stream reads the best bid and ask from the WebSocket feeds of Kraken, Binance, Coinbase
// and Bitstamp. One [Client] serves all four. An exchange is a row in protocols: a subscription and
// a parser.
//
// A quote is dated by the exchange's own clock, never by its arrival, so a feed that lags shows its
// age. On a quiet market a heartbeat refreshes the last price. It counts only if it has a time and
// depends on the subscription, because a connection can outlive its subscription:
//
//	Kraken    the pong to our ping, while the subscription sends tickers or heartbeats
//	Binance   the market's one-second candle
//	Coinbase  the market's heartbeat
//	Bitstamp  none: it responds to a heartbeat without any subscription
//
// Heartbeats alone date a price for at most 10 s, and keep a connection for 30 s. A price that is
// crossed, late or out of order is withdrawn, and no heartbeat brings it back. A malformed or
// oversized message ends the connection, and so does a change of Coinbase's book that is out of
// order.
//
// Start reading at [Client].
package stream
