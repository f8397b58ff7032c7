package kraken

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for several markets on one key, whose nonce and call counter they share.
//
//  1. Signed requests take turns, in the order of their arrival. A turn lapses, so a request or an
//     agent that hangs holds up the others only briefly.
//  2. One response serves every market that makes the same read, and QueryOrders names the latest
//     order of each. So the swaps of all stops cost about as many calls as one.
//  3. A market never takes a response that was requested before its last order, cancel or fill.
//  4. A routine read takes an older response, to keep the counter low.
//  5. A read that has neither a response nor room waits for one of them.
//  6. A market without a position waits for room before its preflight and its ticks.
//  7. Preflights give way to an exit, and routine reads too while it searches for a lost order. So do
//     the queries of a sell whose status is late.
//  8. While reads keep failing, they are repeated only with room to spare, or after outagePause. A
//     failed read serves no other market, so an outage would otherwise use up the calls that the
//     exits need when it ends.
//  9. Slow requests outlast their turns, and may overtake each other. Kraken then rejects the lower
//     nonce. Such a request is repeated in a new turn, unless it is an order. So for some time
//     afterwards, an order keeps its turn until its response.

// MarketsPerKey is how many markets can share a key. With more, an order would use up too much of its
// deadline while it waits for its turn.
const MarketsPerKey = 5

const (
	// routineReserve is the number of spare calls below which routine reads accept older cached
	// responses.
	routineReserve reserve = 11
	// longestAwait bounds a flat agent's wait for the rate limit, so that the agent does not look
	// hung.
	longestAwait = 20 * time.Second
	claimTime    = 5 * time.Second
	roomPoll     = 100 * time.Millisecond
	// mostRepeats is how often rule 9 repeats a request. The last repetition keeps its turn as an order does.
	mostRepeats = 2
)

// need is how much a read's caller depends on a recent response.
type need int

const (
	fresh   need = iota
	routine      // balances, or the status of a stop that no exit waits for
	flat         // no position is held, and the response rarely changes
)

// Key is what the venues of one API key share. It is safe for concurrent use.
type Key struct {
	turn     chan struct{}
	nonces   nonces
	counter  counter
	rejected rejectedKey

	mu          sync.Mutex           // guards all that follows, and is never held during I/O
	responses   map[string]response  // by method and parameters
	digest      string               // of the API key with which the responses were read
	txids       map[string]string    // the latest order, by pair
	changedAt   map[string]time.Time // for rule 3, by pair
	claimedAt   [flat + 1]time.Time  // for rule 7, by the need that gives way
	failures    int                  // for rule 8: how many reads in a row have failed
	failedAt    time.Time            // when the last of them did
	overtakenAt time.Time            // for rule 9
}

type response struct {
	asked time.Time
	body  []byte
}

// NewKey returns a Key that no venue uses yet.
func NewKey() *Key {
	return &Key{
		turn:      make(chan struct{}, 1),
		responses: map[string]response{},
		txids:     map[string]string{},
		changedAt: map[string]time.Time{},
	}
}

// Share makes the venue one of the users of k, which must all have the same clock. Call it first.
func (v *Venue) Share(k *Key) {
	v.driver.client.key = k
	v.driver.client.pair = v.driver.config.Pair
	v.driver.client.nonces = &k.nonces
	v.driver.client.counter = &k.counter
	v.driver.client.rejected = &k.rejected
}

var _ venue.Pacer = (*Venue)(nil)

// AwaitRoom implements venue.Pacer. A buy needs four calls: the open orders, its status, the
// balances and its stop's status.
func (v *Venue) AwaitRoom(ctx context.Context, preflight bool) {
	c := v.driver.client
	if !preflight && !c.shared() && !c.countFile.inherited {
		return // The reserves alone leave room for one market's own buy.
	}
	c.countFile.inherited = c.countFile.inherited && preflight
	calls := buyCost
	if preflight || v.driver.config.SpendLimit().Daily() { // the first buy also lists the day's buys
		calls = preflightCost
	}
	ctx, cancel := context.WithTimeout(ctx, longestAwait)
	defer cancel()
	for ctx.Err() == nil && !c.allows(calls, ordinary) {
		before := c.now()
		time.Sleep(roomPoll)
		if !c.now().After(before) {
			return // A clock that stands still frees no room.
		}
	}
}

func (c *client) shared() bool { return c.key != nil }

// mayRead reports whether a read is worth trying: the rate limit allows it, or a shared key may
// have it cached.
func (c *client) mayRead(keep reserve) bool { return c.shared() || c.allows(1, keep) }

// needing sets c.need, which applies to all reads until restore is called.
func (c *client) needing(n need) (restore func()) {
	before := c.need
	c.need = n
	return func() { c.need = before }
}

// withKey calls f with the lock of the shared key, if there is one.
func (c *client) withKey(f func(*Key)) {
	if c.shared() {
		c.key.mu.Lock()
		defer c.key.mu.Unlock()
		f(c.key)
	}
}

// outdate invalidates all cached responses for this market. Other markets may still use them.
func (c *client) outdate() { c.withKey(func(k *Key) { k.changedAt[c.pair] = c.now() }) }

// forgetOtherKey drops the cached responses if the API key has changed. A flat market accepts a key of
// any account, and its responses must not reach a market that holds a position.
func (c *client) forgetOtherKey() {
	digest := c.keyFile.Digest(c.url)
	c.withKey(func(k *Key) {
		if digest != "" && digest != k.digest {
			k.digest = digest
			clear(k.responses)
		}
	})
}

// claimRoom deprioritizes reads of the given need in all markets for claimTime, to save rate-limit
// capacity for an exit.
func (c *client) claimRoom(from need) { c.withKey(func(k *Key) { k.claimedAt[from] = c.now() }) }

func (c *client) givesWay() (claimed bool) {
	c.withKey(func(k *Key) { claimed = venue.Within(c.now(), k.claimedAt[c.need], claimTime) })
	return claimed
}

// mayBeOvertaken reports whether another market can explain a rejected nonce. Slow requests outlast
// their turns, so they may arrive in another order than that of their nonces.
func (c *client) mayBeOvertaken() bool {
	return c.shared() && c.http.Latency().Slow && venue.Within(c.now(), c.acceptedAt, overtakenAge)
}

// inOutage reports whether rule 8 holds reads back.
func (c *client) inOutage() (failing bool) {
	c.withKey(func(k *Key) { failing = k.failures > 1 && venue.Within(c.now(), k.failedAt, outagePause) })
	return failing
}

// noteRead counts the result of a read for rule 8. The caller holds the lock.
func (k *Key) noteRead(now time.Time, f *failure) {
	switch {
	case f == nil || f.gone || f.tooManyOpen:
		k.failures = 0
	case f.sent && !f.rejected: // A key that lacks one permission must not delay its other reads.
		k.failures++
		k.failedAt = now
	}
}

// follow adds an order to the status queries of all markets on the key, so that one response serves
// them all.
func (c *client) follow(txid string) { c.withKey(func(k *Key) { k.txids[c.pair] = txid }) }

// private calls a signed method.
func (c *client) private(ctx context.Context, keep reserve, method string, form url.Values, into any) *failure {
	if !c.shared() {
		return c.call(ctx, keep, method, form, into)
	}
	order := isOrder(method, form)
	for try := 0; ; try++ {
		turn := func() time.Duration { return c.turnFor(method, order, try) }
		f := c.privateShared(ctx, keep, method, form, into, turn)
		if f == nil || !f.overtaken {
			return f
		}
		c.withKey(func(k *Key) { k.overtakenAt = c.now() })
		if order || try == mostRepeats {
			return f
		}
	}
}

// turnFor returns how long a request has the key to itself, after it was overtaken that many times.
func (c *client) turnFor(method string, order bool, overtaken int) time.Duration {
	var overtaking bool
	c.withKey(func(k *Key) { overtaking = venue.Within(c.now(), k.overtakenAt, overtakenAge) })
	switch {
	case overtaken == mostRepeats, overtaking && order:
		return venue.SlowTimeout
	case costOf(method) == 0:
		return orderTurn
	}
	return readTurn
}

// privateShared calls a signed method once on a shared key, which it has to itself for at most turn.
func (c *client) privateShared(
	ctx context.Context, keep reserve, method string, form url.Values, into any, turn func() time.Duration,
) *failure {
	if costOf(method) == 0 {
		return c.inTurn(ctx, turn, func() *failure {
			if !form.Has("validate") {
				defer c.outdate()
			}
			return c.call(ctx, keep, method, form, into)
		})
	}
	c.lackedRoom = false
	c.forgetOtherKey()
	patience := counterDecay
	if c.need == flat {
		keep = ordinary // another market may need an exit
		// Halve the wait: two reads in a row may wait, and the agent must not look hung.
		patience = longestAwait / 2
	}
	if c.need == routine && c.givesWay() { // an exit can do without it
		patience = 0
	}
	if deadline, ok := ctx.Deadline(); ok {
		patience = min(patience, time.Until(deadline)-readTurn)
	}
	for begun := time.Now(); ; time.Sleep(roomPoll) {
		if body := c.lastResponse(method, form); body != nil {
			return decode(body, into)
		}
		f := c.inTurn(ctx, turn, func() *failure { return c.readForAll(ctx, keep, method, form, into) })
		if f == nil || !f.noRoom || time.Since(begun) >= patience {
			c.lackedRoom = f != nil && f.noRoom
			return f
		}
	}
}

// inTurn waits for exclusive use of the key, and calls send. It releases the key after longest,
// even if send still runs. longest is called again at that time, because rule 9 may have extended it.
func (c *client) inTurn(ctx context.Context, longest func() time.Duration, send func() *failure) *failure {
	turn := c.key.turn
	select {
	case turn <- struct{}{}:
	case <-ctx.Done():
		return &failure{text: "the key was busy with other markets"}
	}
	release := sync.OnceFunc(func() { <-turn })
	defer release()
	first := longest()
	defer time.AfterFunc(first, func() { time.AfterFunc(longest()-first, release) }).Stop()
	return send()
}

// lastResponse returns the body of a response that serves the read, or nil. It notes that response
// in the access log.
func (c *client) lastResponse(method string, form url.Values) (body []byte) {
	maxAge := freshAge
	switch {
	case c.need == flat:
		maxAge = flatAge
	case c.need == routine && c.allows(1, routineReserve):
		maxAge = stopAge
	case c.need == routine:
		maxAge = oldestBalances
	}
	c.withKey(func(k *Key) {
		r := k.responses[method+form.Encode()]
		if venue.Within(c.now(), r.asked, maxAge) && !r.asked.Before(k.changedAt[c.pair]) {
			body = r.body
			if showsAccess(method, form) {
				c.access.NoteShared(r.asked, method)
			}
		}
	})
	return body
}

// readForAll makes a read and caches the response for all markets, unless a usable one is cached by
// now.
func (c *client) readForAll(ctx context.Context, keep reserve, method string, form url.Values, into any) *failure {
	if body := c.lastResponse(method, form); body != nil {
		return decode(body, into)
	}
	if c.givesWay() || keep > afterCancel && c.inOutage() {
		keep = routineReserve
	}
	probe := form.Get("txid") == unknownTxID
	var txids []string
	if form.Has("txid") && !probe {
		c.follow(form.Get("txid"))
		c.withKey(func(k *Key) { txids = slices.Sorted(maps.Values(k.txids)) })
		form = url.Values{"txid": {strings.Join(txids, ",")}}
	}
	asked := c.now()
	f := c.call(ctx, keep, method, form, into)
	c.withKey(func(k *Key) {
		k.noteRead(c.now(), f)
		maps.DeleteFunc(k.responses, func(_ string, r response) bool { return asked.Sub(r.asked) > flatAge })
		switch {
		case f == nil || probe && f.gone:
			k.responses[method+form.Encode()] = response{asked, c.body}
			for _, id := range txids {
				k.responses[method+"txid="+id] = response{asked, c.body}
			}
		case f.sent && len(txids) > 1: // one unknown order may fail the query of all
			clear(k.txids)
		}
	})
	return f
}
