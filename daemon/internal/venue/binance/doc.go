// Package binance trades on the spot market of Binance, its demo, its testnet or Binance.US,
// through the REST API.
//
// Start reading at [New].
//
// # Guarantees
//
// It is a driver of package spot, which has the order logic and its guarantees. An order's deadline
// is its timestamp plus its recvWindow, which the exchange checks again before the matching engine
// gets the order. The filters are read every minute, and after every rejection.
//
// A sell with a trigger is a good-till-cancelled STOP_LOSS_LIMIT order. Where a filter requires it,
// its limit is raised, at most to the trigger.
//
// A stop is moved or sold with cancelReplace, in the mode STOP_ON_FAILURE and with the restriction
// ONLY_NEW. The successor has the same client order ID, and a sale is a good-till-cancelled limit
// order. The exchange checks the filters before it cancels, so a successor that fails them leaves
// the stop. Of the orders under one ID, only the newest counts. If a query finds a cancelled order
// that may have been replaced, the lists of orders decide.
//
// Self-trade prevention lets an exit through: a sell or a stop that meets a resting buy of the same
// account expires that buy. A buy that meets a resting sell expires itself. No other order of
// another client is ever cancelled. See selfTradeModes for symbols that do not allow these modes.
//
// If a stop must be cancelled instead, the symbol's status, the clock and the price band are read
// first. Then the exchange must validate the next order (order/test) and show the stop as open, or
// it is kept. Its successor is the next request after the cancel, unless the stop has filled
// further meanwhile. A test order does not reach the matching engine, so the successor can still
// fail.
//
// Fills come from the order's totals, and fees from its trades, in whichever asset they were paid.
//
// After HTTP 429 or 418 nothing is sent until Retry-After has passed, because further requests
// lead to a ban of up to three days. The last fifth of a minute's request weight is kept for exits,
// and a stop is kept if the rest would not suffice for its swap. No request is sent that is known
// to exceed the weight.
//
// The credentials are read from their files at every signed request. While the files cannot be
// read, the last good ones are used. They are sent only to the hosts that their owner allows (see
// package credential).
//
// # The client library
//
// github.com/adshao/go-binance builds the requests and decodes the responses. It retries nothing
// and keeps amounts as text. It takes timestamps from the system clock, reads responses of any
// size, and drops the HTTP status and Retry-After. So our transport signs and sends each request,
// and classifies failures. The library never sees a credential.
//
// # Errors and limits
//
// An order is rejected by a 4xx status with a code that is documented as a rejection, and by 403,
// 418, 429 and 451. It is ambiguous after a 5xx status, the codes -1006 and -1007, an undocumented
// code or a lost response. It is then queried by its client order ID. Only a stop or a change is
// ever submitted again.
//
// The code -2022 rejects a change if its cancel has failed with -2011. The code -2021 with a
// rejected new order means that the stop is cancelled and has no successor. With any other inner
// code, the change is ambiguous.
//
// A sell's limit is raised to what PERCENT_PRICE_BY_SIDE and NOTIONAL allow, and its quantity is
// lowered to the symbol's maximum. A symbol without STOP_LOSS_LIMIT orders fails the preflight,
// unless the agent needs no exchange stop. The check before a buy measures the price band from the
// current price, and Binance measures it from its average, so a stop at the band's edge may still
// be rejected.
//
// A fee in BNB is valued at BNB's bid in the quote asset, or at the account's taker rate if there
// is no such bid. A fee in coins leaves a position that is rarely a multiple of the lot size, so a
// trade leaves a remainder below one step.
//
// Without Retry-After, the pause after HTTP 429 or 418 is 10 s, and after a 429 it is at most 5
// minutes. A 403 pauses only the endpoint that was blocked. After Binance resets its testnet, the
// stop counts as not found.
//
// # Limitations
//
// A cancelReplace is not transactional. If the matching engine rejects the successor, the position
// has no order until the daemon has placed the next one. A partly filled stop can't be changed, so
// it is cancelled. The exchange does not document which order a query finds under a reused ID.
//
// RSA keys are not supported. In a fast fall, the price band may allow no limit as low as the bid.
// Sells then miss until the average price has followed, because no market order is ever sent.
// Binance.US does not document the second check of the recvWindow.
//
// The package was tested against a local server (binancetest), never against the exchange.
package binance
