// Package binancetest is a fake of Binance's spot REST API. It checks signatures, timestamps, rate
// limits and filters, keeps balances, fills orders and triggers stops. It shares no code with
// package binance. docs/internals/guarantee-tests.md lists what it was compared with.
//
// Begin reading at [New].
package binancetest
