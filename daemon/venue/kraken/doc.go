// Package kraken trades on the Kraken spot market through its documented REST API.
//
// # Guarantees
//
// An order is one signed AddOrder, and is sent once. It is an immediate-or-cancel limit order under
// our client order ID (cl_ord_id), with its fee in quote (fciq). The exchange rejects it after a
// deadline that is no later than Order.Expires. Quantities are rounded down to the pair's
// precision. A buy's limit is rounded down too, and a sell's up.
//
// An order counts as rejected only if the exchange states definitively that it did nothing (see
// errors.go). Any other failure after the request may have been sent is ambiguous. Only queries are
// retried, never orders.
//
// Once the exchange has closed an order, its fills come from the exchange's totals for quantity,
// cost and fee. A fill has the average price. The rounding remainder goes into its fee, so that the
// booked cash matches the exchange's exactly.
//
// An order that the exchange does not list may still be in flight, and the exchange's lists may
// lag. So it counts as not found only 10 s after its deadline, by the exchange's own clock.
//
// A nonce is the Unix time in milliseconds, and strictly increasing. So nonces survive a restart,
// unless the clock is set back by more than the restart takes. Then the exchange rejects every
// request (EAPI:Invalid nonce) until the clock has caught up, which stops buying and is reported.
// The API key must not be shared with another client.
//
// The credentials are read from their files at every signed request, so a rotation takes effect
// immediately. While the files cannot be read, the last good ones are used. They are sent only to
// the hosts that their owner allows, by default api.kraken.com (see package credential). No error
// quotes the exchange's response.
//
// # Limitations
//
// The exchange requires client order IDs to be unique among open orders only. It would execute a
// closed order's ID again. Only the ledger prevents that, by ensuring that every intent is
// submitted once. The exchange cannot burn, so a burn is Rejected. The dead man's switch cancels
// every order of the account, not only ours. The exchange accepts deadlines of 2 to 60 s, and an
// order that expires sooner is not sent. The exchange rate-limits calls, so balances are read at
// most every 4 s unless an order was sent since.
//
// The package was tested against a local server that implements the documented protocol
// (krakentest), never against the exchange.
package kraken
