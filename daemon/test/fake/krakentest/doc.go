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
//
// # Sources
//
// Our requests and this fake's responses agree with Kraken's OpenAPI description
// (krakenfx/api-specs at 729f278), and with responses that ccxt recorded. Two things differ: an
// order's reason may be null, and errors are one list, not two. GetApiKeyInfo is not described, so
// a key's rights may be unknown. The stop orders also agree with Kraken's article "Stop loss
// orders", another client's recording, and freqtrade's issue 4163. ccxt 4.5.92 signs requests as
// our client does. None of this material is in the repository, so no test repeats the comparison,
// and the exchange itself was never reached.
//
// AmendOrder follows the same description, and the errors in krakenfx/kraken-api-sdk. Neither says whether
// an amend may move a trigger past the market, whether a triggered stop can be amended, which prices a
// query then shows, or whether an amend counts as a call. Rules.Amends has each possible behaviour.
//
// The cursors, the announced maintenance and a key's valid_until follow Kraken's reference of
// 2026-11-13. [Address] has the lockout that its guide to errors describes.
//
// github.com/dc-deal/FiniexTestingIDE reports on real orders from autumn 2026. A waiting stop order
// to buy locks its money, and a closed order shows its fee at once. Closed orders can be looked up
// by the client's ID, a second order with the same ID is refused, and a query for an unknown order
// gives an empty result. A new order could not be found after 0.38 s, but could after 0.64 s.
//
// github.com/KrisRz/TradePulse.AI reports on eight real orders of 2026-11-14. Kraken accepts a
// deadline that ends in .000Z, so the daemon sends that form, and taud check --venue tries it. A
// deadline in the past gives "Invalid arguments:deadline", and a test sell passes without the
// coins. Both lists of orders can be filtered by cl_ord_id. A key's permissions have the five names
// that we expect, and the lowest taker fee is 0.8 %.
//
// Issue 5004 of github.com/nautechsystems/nautilus_trader reports that the query for an account's
// fees sometimes gets an internal error. The agent then can't check the manifest's fee, but still
// buys.
package krakentest
