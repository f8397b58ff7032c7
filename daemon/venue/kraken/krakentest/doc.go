// Package krakentest is a fake server that implements Kraken's documented spot REST API, for the
// methods that package kraken uses.
//
// It checks signatures and nonces, and keeps balances and an order book. It fills
// immediate-or-cancel orders against the book. It honours deadlines and the dead man's switch, and
// enforces rate limits. Any call can be made to fail in any way.
//
// It was written from the exchange's documentation. It is not the exchange.
package krakentest
