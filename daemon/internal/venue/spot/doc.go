// Package spot holds the order logic for every exchange with an order book. A Driver translates
// between it and one exchange, and never decides a core.Result. Mistaking a timeout for a rejection
// can execute an order twice, so that judgement is written and tested once, for all exchanges.
//
// Start reading at [Driver] and [Venue.Do]. The file of each function below states the whole rule:
//
//   - How the stop is changed, to move it or to sell: Venue.change.
//   - When a new stop is sent again: Venue.repeatStop.
//   - What the exchange must confirm before a stop is cancelled instead: [Venue.Cancel].
//   - A response that is only partly understood: Venue.settle.
//   - When the balances stand in for a late status: Venue.statusAfterCancel.
//   - When a changed API key is used: [Venue.CheckKeys].
//
// # Guarantees
//
// A buy or a plain sell is an immediate-or-cancel limit order, and is sent once, under our client
// order ID. A stop is a good-till-cancelled stop-limit sell, and its request may be repeated under
// the same ID. The exchange rejects each request after a deadline on its own clock. For an order's
// first request, that is in real time no later than Order.Expires. A quantity is only ever lowered,
// and a limit only ever tightened (see market_rules.go).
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
// # Changing the stop
//
// One order owns the coins from the buy to the sale. To move the stop or to sell, that order gets
// new terms and keeps its client order ID (change_stop.go). A change needs the open order, so no
// copy of the request can sell twice. A failed change leaves the stop as it is, so no test order or
// status query precedes a change.
//
// An unclear change or new stop is repeated after 100 ms, for at most ten tries within 4 s. A quick
// exchange gets 1.2 s to respond to each try. The error "duplicate" proves that the stop rests. A
// stop that stays unconfirmed is repeated after later queries too (repeat_requests.go).
//
// If the account has other coins, a copy of a new stop could sell those. So fresh balances must
// show before each copy that no earlier one has sold, and no sale begins until the copies have
// expired. The stop's ID is also cancelled for three minutes after the stop has ended.
//
// Where a change replaces the order, a cancelled order under our ID may be a predecessor. It does
// not count as the end of the stop.
//
// # Swapping the stop
//
// Cancelling the stop in order to move it or to sell is a swap. It is the fallback if the exchange
// rejects a change, and if changes have been unclear for two minutes. An exit does not wait that
// long once the price has passed the stop's limit. A partial exit is always a swap, and so is the
// replacement of an edited stop.
//
// In a swap, the position has no stop for one round trip on Binance, and for two on Kraken, where
// the stop's final status needs a request. So the exchange must first validate the next order:
//
//   - To move the stop, the market must be fully open, and the new stop must pass. "Insufficient
//     funds" passes, because the old stop holds the coins. Otherwise the old stop stays, and the
//     move is tried again within a minute.
//   - For an exit, a sell at the stop's limit must pass. A rejection for a minimum or the price
//     band passes too.
//   - If the stop's whole quantity is below the current minimums, a sell at the market price must
//     pass. After "insufficient funds", a second reading of the minimums must allow it. Otherwise
//     the stop stays, and the daemon reports PositionTooSmall.
//   - The stop stays if a partial exit, or the stop for the rest, is below the current minimums.
//
// A cancelled stop that is still listed as open has an unknown status for venue.ListsLag, and is
// then cancelled again. A stop with another trigger, limit or quantity is replaced, and its fills
// are booked up to the position.
//
// # Limitations
//
// Exchanges require client order IDs to be unique among open orders only. So a repeated stop can
// sell the owner's coins if the price reaches its trigger within seconds, and the balances lag or
// the first request arrives late. For any other order, only the ledger keeps a closed order's ID
// from being executed again. An exchange cannot burn.
//
// A change overwrites an edit of the stop that no query has seen yet. If a sale misses and the
// daemon then dies, the sale rests as a limit order, which does not sell in a further fall.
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
