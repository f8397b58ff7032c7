package venue

import (
	"context"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Inspector is a venue that reports facts for the preflight. It only reports them: package
// preflight judges them, together with the clock, the minimums and the balances of Account.
type Inspector interface {
	// Inspect trades nothing and changes nothing at the venue. probe is the buy that the agent would
	// submit now, and the venue validates it without executing it. Its Qty is 0 if there is no such
	// buy. Inspect is called after a successful Account. It makes each request at most once, and
	// none while the venue is backing off from a rate limit.
	Inspect(ctx context.Context, probe Order) Facts
}

// StopValidator is a venue that can validate an exchange stop before the account has its coins.
type StopValidator interface {
	// ValidateStop returns why the venue would reject the stop, or "". It places no order, and is
	// called after Inspect.
	ValidateStop(ctx context.Context, stop Order) Fact[string]
}

// SellValidator is a venue that can tell whether its key may still sell.
type SellValidator interface {
	// ValidateSell returns why the key or the account may not sell, or "". It places no order. The
	// sell's size and price and the balance do not count, and a closed market gives no result.
	ValidateSell(ctx context.Context, sell Order) Fact[string]
}

// ExitReader is a venue that can try the reads that an exit depends on.
type ExitReader interface {
	// TryExitReads makes each read that a sell, the query of its status and the reconciliation after a
	// restart need, unless Account or Inspect has made it. It is called after those, with the same
	// probe, which the venue has never executed. The error names the first read that failed.
	TryExitReads(ctx context.Context, probe Order) error
}

// Identifier is a venue that can tell which account its key belongs to.
type Identifier interface {
	// AccountID returns what Facts.AccountID would be, with one private request.
	AccountID(ctx context.Context) string
}

// Fact is something that a venue may know. The zero value means that the venue cannot tell, and
// that a retry will not help.
type Fact[T any] struct {
	Value T
	// Known is set if Value is valid.
	Known bool
	// Err is why the request for the fact failed, so that it is asked for again. It contains no
	// credentials.
	Err string
	// Held is true if that failure is ErrHeld.
	Held bool
}

// Known returns a fact with that value.
func Known[T any](value T) Fact[T] { return Fact[T]{Value: value, Known: true} }

// ErrHeld is the error of a request that an adapter has not sent because of its own pacing.
var ErrHeld = errors.New("waiting, to stay within the exchange's rate limit")

// BalanceThrottler is a venue that may hold back its request for the balances.
type BalanceThrottler interface {
	// BalancesHeld reports whether the last Account has failed with ErrHeld.
	BalancesHeld() bool
}

// Failed returns a fact whose request failed.
func Failed[T any](err error) Fact[T] {
	return Fact[T]{Err: err.Error(), Held: errors.Is(err, ErrHeld)}
}

// Facts is the result of Inspect.
type Facts struct {
	// AccountID is the same for all keys of an account, and differs for a subaccount; "" if unknown.
	AccountID string
	// Rights are the permissions that trading, the exchange stop and reconciliation need. A wallet
	// has none.
	Rights []Right
	// MayWithdraw is whether the key can move funds out of the account.
	MayWithdraw Fact[bool]
	// KeyExpires is when the key, or its permission to trade, expires; zero if never or unknown.
	KeyExpires time.Time
	// NeedsAllowlist is set if the exchange may disable the key because it has no IP allowlist.
	NeedsAllowlist bool
	// Market is the market's status.
	Market Fact[MarketStatus]
	// Ask is the best ask of the order book. A pool has none.
	Ask Fact[fixed.Value]
	// Fee is the account's taker fee in this market.
	Fee Fact[Fee]
	// OpenOrders holds the account's open orders in this market, as StopOrders.OpenOrders returns
	// them.
	OpenOrders Fact[[]OpenOrder]
	// Rejection is why the venue would reject the probe, or "" if it would accept it.
	Rejection Fact[string]
	// Denial is set if the probe order exceeds the spending limits that the key's owner has set.
	Denial error
	// Reserves are what a round trip uses up besides the quote balance.
	Reserves []Reserve
	// Chain is nil at an exchange, and if the wallet could not be read.
	Chain *ChainFacts
}

// Right is a permission of an API key.
type Right struct {
	// Name is the permission as the exchange's website names it.
	Name    string
	Granted Fact[bool]
}

// MarketStatus is the status of a market.
type MarketStatus struct {
	// Open is set if the market accepts the agent's buys.
	Open bool
	// Status is the venue's term, such as "online" or "cancel_only".
	Status string
}

// Fee holds the fee of a buy and of a sell as fractions of the notional: 0.008 is 80 bps.
type Fee struct {
	Buy, Sell fixed.Value
	// Asset pays the fees while the account has enough of it, such as BNB; "" for none.
	Asset string
}

// Reserve is an amount that a round trip needs, such as gas or a token allowance.
type Reserve struct {
	// Name is a short noun phrase, such as "gas balance".
	Name string
	Have Fact[fixed.Value]
	Need fixed.Value
	// Remedy is how the user raises the amount, as an imperative clause.
	Remedy string
}
