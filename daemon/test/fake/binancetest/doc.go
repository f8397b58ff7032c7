// Package binancetest is a fake of Binance's spot REST API. It checks signatures, timestamps, rate
// limits and filters, keeps balances, fills orders and triggers stops. It shares no code with
// package binance.
//
// Begin reading at [New].
//
// # Sources
//
// Our requests and this fake's responses agree with Binance's OpenAPI description
// (binance/binance-api-swagger at 64b327c), its docs (binance/binance-spot-api-docs at a5e0bc3),
// and ccxt's recordings. The description lacks referencePrice and most filters, which agree with
// the docs. Our signatures equal the docs' HMAC example, those of OpenSSL and ccxt for Ed25519, and
// those of @binance/spot 32.0.4 for both kinds of key, at Binance and Binance.US. None of this
// material is in the repository, so no test repeats the comparison, and the exchange itself was
// never reached.
//
// cancelReplace follows the docs at 0bdd70b. Only their page for the WebSocket API says that the new order
// may reuse the client order ID, and none says which order a query then finds. State.Replaces has each
// possible behaviour.
//
// Binance.US's description of its markets, as recorded on 2026-09-04, has the same fields as
// Binance's, and a rate limit of 6,000 units of request weight. Binance refuses to sell BTC/USDT
// with a limit price more than 20 % below the average price, and so does this fake.
package binancetest
