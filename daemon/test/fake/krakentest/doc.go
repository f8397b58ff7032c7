// Package krakentest is a fake server that implements Kraken's documented spot REST API, for the
// methods that package kraken uses.
//
// It checks signatures and nonces, and keeps balances and an order book. It fills
// immediate-or-cancel orders against the book. Stop orders rest and lock their coins until the book
// reaches their trigger. It honours deadlines, and enforces rate limits. The account can hold coins
// and orders of other clients, the lists can lag, and any call can be made to fail in any way.
// [Rules] holds what the exchange may change while a client trades.
//
// It was written from the exchange's documentation. It is not the exchange.
//
// Begin reading at [New].
package krakentest
