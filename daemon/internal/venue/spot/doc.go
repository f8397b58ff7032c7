// Package spot holds the order logic for every exchange with an order book. A Driver translates
// between it and one exchange, and never decides a core.Result. Mistaking a timeout for a rejection
// can execute an order twice, so that judgement is written and tested once, for all exchanges.
//
// Start reading at [Driver] and [Venue.Do]. The file of each function below states the whole rule:
//
//   - What the exchange must confirm before a stop is cancelled: [Venue.Cancel].
//   - A response that is only partly understood: Venue.settle.
//   - When the balances stand in for a late status: Venue.statusAfterCancel.
//   - When a changed API key is used: [Venue.CheckKeys].
//
// # Guarantees
//
// An order is one request, and is sent once, under our client order ID. It is an
// immediate-or-cancel limit order, or with a trigger a good-till-cancelled stop-limit sell. The
// exchange rejects it after a deadline on its own clock, which in real time is no later than
// Order.Expires. A quantity is only ever lowered, and a limit only ever tightened (see
// market_rules.go).
//
// An order counts as rejected only if it was not sent, or if the exchange states that it did
// nothing. An order that the exchange does not list counts as not found only venue.ListsLag after
// its deadline. The market's rules decide whether a sell is dust; the wording of a rejection does
// not.
//
// Fills come from the exchange's totals. Of an order's description, only the executed quantity and
// its cost are essential. A fee that stays unknown is estimated (fills_and_fees.go), and the open
// orders stand in for an undocumented status (interpret_order_status.go).
//
// A stop is cancelled only as venue.StopOrders describes (cancel_order.go). Its rejection is final
// only once stops have been rejected for venue.ListsLag. For that long after a stop has ended, a
// sell that lacks its coins counts as unfilled. After our own cancel that holds for venue.FreeLag,
// and a stop that lacks its coins meanwhile does not count towards a final rejection. The
// exchange's rejection of a buy is always transient (submit_order.go). A stop that is edited in the
// exchange's app keeps its IDs, so its terms are compared too (edited_stop_detection.go). If the
// status of a cancelled stop is late, the balances may stand in for it (late_stop_status.go). They
// may for a late buy too, whose cost is then an estimate.
//
// # Unclear responses
//
//   - A sell that seems to be below a minimum is submitted. It is dust if it is rejected, and the
//     minimums are confirmed. A limit that is so low that it would make a sell too small is raised.
//   - A fill whose fee is unreadable for 30 s, or a partial sell without one, is booked with the
//     account's taker fee. The record says so, and is not corrected later.
//   - An order with an undocumented status has ended once it has been missing from the open orders,
//     and past its deadline or its cancel, for venue.ListsLag.
//   - An unlisted order counts as not found only in a response that was understood, and only if the
//     open orders and the history lack it too. A stop must be missing twice, venue.ListsLag apart,
//     and the listed orders must explain the coins on hold. A buy's coins must not have arrived.
//
// # Swapping the stop
//
// Cancelling the stop in order to move it or to sell is a swap. The position has no stop for one
// round trip on Binance, and for two on Kraken, where the stop's final status needs a request. So
// the exchange must first validate the next order:
//
//   - To move the stop, the market must be fully open, and the new stop must pass. "Insufficient
//     funds" passes, because the old stop holds the coins. Otherwise the old stop stays, and the
//     move is tried again within a minute.
//   - For an exit, a sell at the stop's limit must pass. A rejection for a minimum or the price
//     band passes too.
//   - If the stop's whole quantity is below the current minimums, a sell at the market price must
//     pass. After "insufficient funds", a second reading of the minimums must allow it. Otherwise the
//     stop stays, and the daemon reports PositionTooSmall.
//   - The stop stays if a partial exit, or the stop for the rest, is below the current minimums.
//
// A cancelled stop that is still listed as open has an unknown status for venue.ListsLag, and is
// then cancelled again. A stop with another trigger, limit or quantity is replaced, and its fills
// are booked up to the position.
//
// # Limitations
//
// Exchanges require client order IDs to be unique among open orders only. Only the ledger keeps a
// closed order's ID from being executed again. An exchange cannot burn.
//
// If the exchange takes longer than venue.FreeLag to free a cancelled stop's coins, they can count
// as taken, and are then sold once they are free.
//
// The time to open a connection counts against an order's life. If the exchange closes each
// connection after one response, and a new connection and a response together take about 19 s or
// more, a sale can fail.
//
// With late statuses, a sale waits for the status of the cancelled stop if the daemon restarts just
// after the cancel, or if the cancel gets no clear response. With other coins in the account, it
// also waits if the rate limit has left no room to read the balances since the stop was placed.
// At Kraken, that affects an exit that begins within about 8 s of a start and a buy.
// Statuses and balances may both be late, and hide that the stop has just sold a part. If the
// account had no other coins, and the owner adds some meanwhile, the sale can take that part from
// the new coins.
package spot
