package kraken

import "time"

// This file holds Kraken's times on the way to a sale. rate_limit.go has those of the call counter.

const (
	// balanceAge is how long balances are cached, unless an order was submitted. The exchange's
	// lowest tier may read them every 3 s.
	balanceAge = 4 * time.Second
	// oldestBalances is how long balances are cached while the rate limit is nearly used up.
	oldestBalances = 30 * time.Second
	// stopAge is how long a resting stop's status and the balances are cached. It is twice
	// balanceAge, so that a stop does not raise the call rate.
	stopAge = 2 * balanceAge
	// limitedPause is how long queries are suspended after a rate-limit error. Orders are not
	// delayed.
	limitedPause = 10 * time.Second
	// longestPause is the longest pause that a throttling error may name. A later end is ignored.
	longestPause = 5 * time.Minute
	// optionalTimeout bounds a request that an exit can do without.
	optionalTimeout = 2 * time.Second
	// minLead and maxLead bound an order's deadline from now. The exchange accepts 2 to 60 s;
	// the margin covers network latency, and the rounding to whole seconds.
	minLead = 3500 * time.Millisecond
	maxLead = 55 * time.Second
)

// noncePatience is how long rejected nonces count as a passing fault of the exchange: see nonces.
// Such bursts are reported to last some seconds. An exit waits this long if another program has
// used the key.
const noncePatience = 30 * time.Second

// guestPatience replaces noncePatience for a guest. It ends within the checks of a trial pod, which
// must also pass on a key that needs a higher scale.
const guestPatience = 5 * time.Second

// The times of a shared key: see shared_api_key.go.
const (
	// readTurn and orderTurn limit how long a request has the key to itself. Orders get longer,
	// because one overtaken by a higher nonce is rejected and never retried.
	readTurn  = time.Second
	orderTurn = 2 * time.Second
	// freshAge is the maximum age of a cached response for an exit, and flatAge for a preflight.
	freshAge = time.Second
	flatAge  = 2 * time.Minute
	// outagePause is longer than counterDecay, so that the counter falls during an outage.
	outagePause = 2 * counterDecay
	// overtakenAge is how long an accepted nonce shows that its scale is high enough, and how long orders
	// keep their turn after a request was overtaken. It outlasts a slow sale.
	overtakenAge = 3 * time.Minute
)
