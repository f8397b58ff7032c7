package venuetest

import "time"

// What real exchanges do, from their users' bug reports. Inject gets no order for these, unless
// the comment mentions one. The effect lasts beyond Heal, unless the comment states otherwise.
const (
	// FailedBalanceRead: the next request for the balances fails, once.
	FailedBalanceRead Fault = "failed balance read"
	// FailedClockRead: every request for the venue's time fails until Heal.
	FailedClockRead Fault = "failed clock read"
	// Throttled: the next request for the balances is answered with a rate limit of at most 10 s.
	Throttled Fault = "throttled"
	// ThrottledAfterCancel: after the next cancel, every read of the balances, the clock or the
	// market is answered with a rate limit, until Heal. Orders are not.
	ThrottledAfterCancel Fault = "throttled after the cancel"
	// EarnBalance: the venue lists the balances under the names of a rewards program, from which
	// they can still be traded.
	EarnBalance Fault = "earn balance"
	// RoundedBalance: the venue keeps the base balance to fewer decimals than it fills. It gets a
	// buy, and fills a part of it that has more decimals than the balance.
	RoundedBalance Fault = "rounded balance"
	// FeeInCoins: the fee of every buy is taken from the coins that it bought.
	FeeInCoins Fault = "fee in coins"
	// HigherFee: the venue takes twice the configured fee.
	HigherFee Fault = "higher fee"
	// HugeBalance: the venue reports 9,300,000,000 more of the base asset, which is beyond
	// fixed.Max. Books does not count them.
	HugeBalance Fault = "huge balance"
	// EmptyAccount: the venue lists no asset at all until Heal.
	EmptyAccount Fault = "empty account"
	// RaisedMinimum gets a sell. The minimum order size is above its quantity until Heal, and the
	// rejection has a wording that is not documented.
	RaisedMinimum Fault = "raised minimum"
	// CoarserTick: prices must be multiples of 0.35 % of the first price, such as 7 at 2000.
	CoarserTick Fault = "coarser tick"
	// MarketClosed: the market's status allows only cancels until Heal.
	MarketClosed Fault = "market closed"
	// Delisted: the venue knows the market no more until Heal.
	Delisted Fault = "delisted"
	// ClockAhead and ClockBehind: the venue's clock jumps by Skew.
	ClockAhead  Fault = "clock ahead"
	ClockBehind Fault = "clock behind"
	// UnknownError gets an order. The venue does not execute it, and responds with an undocumented
	// error in its usual form, whose message is UnknownWords.
	UnknownError Fault = "unknown error"
	// SharedKey: another program uses the same key once, and moves the nonce as far as it can. On
	// an exchange, it counts in nanoseconds.
	SharedKey Fault = "shared key"
)

const (
	// Skew is longer than an order lives.
	Skew = 30 * time.Second
	// UnknownWords is the message of UnknownError.
	UnknownWords = "Desk is closed"
)
