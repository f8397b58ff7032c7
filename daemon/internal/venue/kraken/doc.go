// Package kraken trades on the Kraken spot market through its documented REST API.
//
// Start reading at [New].
//
// # Guarantees
//
// It is a driver of package spot, which has the order logic and its guarantees. An order is one
// signed AddOrder with cl_ord_id and deadline, and with its fee in quote (fciq). A stop is a
// stop-loss-limit order on the last trade. It triggers at once if the market is below the trigger
// already, and then rests as a limit order while the bid is below its limit.
//
// A stop is moved with AmendOrder, which the exchange documents as atomic. An amend can't change an
// order's type, so the stop sells by getting the sale's limit and a trigger above the market. If
// that is rejected, a lower limit is tried alone, because the stop may have triggered already.
//
// Self-trade prevention lets an exit through: a sell or a stop that meets a resting buy of the same
// account cancels that buy. A buy that meets a resting sell is cancelled itself. No other order of
// the account is ever cancelled.
//
// The pair's description is fetched again every 5 minutes, after every rejection, and before a stop
// is cancelled. The status of the whole exchange is read then too (see system_status.go). The
// estimate of the exchange's clock is a lower bound (see server_time.go). Announced maintenance is
// read every 5 minutes (see announced_maintenance.go).
//
// However often it is called, a process keeps its private calls within the lowest tier's rate
// limit, and leaves room for an exit (see rate_limit.go). Several markets can share a key (see
// shared_api_key.go).
//
// A key that the exchange calls invalid is sent at most ten times in ten minutes, because more could
// lock out every key at the IP address (see rejected_key.go).
//
// A nonce is the Unix time in milliseconds, and strictly increasing. If another program or a wrong
// clock has moved the key's nonce ahead, the count moves to a larger scale (see
// request_signing.go).
//
// The credentials are read from their files at every signed request, so a rotation takes effect
// immediately. While the files cannot be read, the last good ones are used. They are sent only to
// the hosts that their owner allows, by default api.kraken.com (see package credential). An error
// of the exchange is quoted only if it is too short to hold a key (see venue.Quotable).
//
// # Errors
//
//   - An order is rejected by an error that is known to be definitive: insufficient funds, a
//     minimum, a rate limit, a temporary lockout, a bad argument or signature, or a cancel-only
//     market. So is any error of the categories EAPI, EAuth, EAccount, EQuery and ETrade, except
//     for a used nonce.
//   - An order was never submitted if no connection could be made.
//   - An order is ambiguous after a timeout, a reset, any HTTP status but 200, a body that is no
//     JSON, EService:Unavailable, EService:Timeout, "EService:Deadline elapsed", or any other
//     unknown error.
//   - A used nonce makes an order ambiguous too, because the rejection may be that of a copy. The
//     order is looked up by its ID, whereas a query is repeated at once. A duplicate client order
//     ID is ambiguous, and raises ReplayAlert, unless the request was the copy of a stop.
//   - "EOrder:No amendable parameters" confirms an amend, because the order has those terms.
//   - If the clock or a new description of the pair can't be read, the last reading applies.
//
// After a rate limit error, a lockout or HTTP 429, queries back off for 10 s, or until the time
// that EService:Throttled names if that is within 5 minutes. The stop is not cancelled meanwhile,
// because its final status could not be read. It is kept as it is while the pair is cancel_only or
// post_only. The bid is a public call, so a rate limit on it pauses only the bid.
//
// # Fees
//
// Kraken may take a fee in coins although the order asks for the quote currency. The driver books
// that if the order has the flag fcib, or if the balances before and after a buy show it.
//
// # Limitations
//
// Kraken does not document whether an amended trigger above the market triggers at once, or whether
// a triggered stop can be amended. If the exchange rejects the amend, or the sale rests although
// the bid meets its limit, the stop is cancelled and a plain sell follows. An amend is assumed not
// to count towards the limit on calls.
//
// The exchange accepts deadlines of 2 to 60 s. To leave a margin, an order that expires within
// 3.5 s is not sent.
//
// Balances are cached for 4 s unless an order was sent since. While a stop order rests, they and
// its status are cached for 8 s, but an urgent query and a cancel read the status. Near the rate
// limit, balances are cached for up to 30 s.
//
// The package was tested against a local server that implements the documented protocol
// (krakentest), never against the exchange.
//
// Kraken's separate limit on orders is not modelled, and a restart can exceed the limit on calls,
// unless the count is kept (see rate_limit_persistence.go). A move that needs a cancel waits
// until there is room for an exit too, so with short ticks it may be a few ticks late. On a shared
// key, the balances and the status of a resting stop can be 40 s old.
//
// Kraken documents a filter cl_ord_id for QueryOrders, but not that it finds an order without its txid.
// So an order whose txid is unknown is searched in both lists, which costs three calls.
//
// At a slow exchange, reading the pair's description after a rejection can occupy the open
// connection, so that the next order must wait for a new one.
package kraken
