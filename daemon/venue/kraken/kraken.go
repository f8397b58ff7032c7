package kraken

import (
	"context"
	"fmt"
	"net/url"
	"regexp"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

const (
	// balanceAge is how long balances are cached, unless an order was submitted. The exchange's
	// lowest tier may read them every 3 s.
	balanceAge = 4 * time.Second
	// limitedPause is how long queries are suspended after a rate-limit error. Orders are not
	// delayed.
	limitedPause = 10 * time.Second
	// missingPause is the delay before querying again for an order that the exchange did not list.
	// A query costs up to 3 of the lowest tier's 15 calls, and the budget refills by only one call
	// every 3 s.
	missingPause = 5 * time.Second
	// minLead and maxLead bound an order's deadline from now. The exchange accepts 2 to 60 s;
	// the margin covers network latency.
	minLead = 2500 * time.Millisecond
	maxLead = 55 * time.Second
	// listsLag is how long a new order may be missing in the exchange's lists.
	listsLag = 10 * time.Second
	// idLength is the length of a client order ID: 32 hex digits, the exchange's short form of a
	// UUID.
	idLength = 32
	// remembered is how many client order IDs are kept.
	remembered = 64
)

// pollDelays are the delays before each poll of an accepted order. An immediate-or-cancel order
// closes immediately, but is listed as closed a moment later.
var pollDelays = []time.Duration{0, 100 * time.Millisecond, 400 * time.Millisecond}

// Venue trades one pair. It is not safe for concurrent use.
type Venue struct {
	config config.KrakenVenue
	client *client
	begun  time.Time

	pair        *pair // the exchange's metadata; nil until fetched
	account     core.Account
	accountAt   time.Time // when it was read; zero when it must be read again
	pausedUntil time.Time
	stop        openStop
	listing     *listing             // of OrdersSince, while it is incomplete
	earlier     *listing             // the orders of the day of the first buy under max-daily-buys
	sent        []string             // the last client order IDs
	retryAt     map[string]time.Time // when to query again for an order that the exchange did not list
}

var (
	_ venue.Venue       = (*Venue)(nil)
	_ venue.StopOrders  = (*Venue)(nil)
	_ venue.OrderLister = (*Venue)(nil)
)

// New reads the credentials and makes no request. An error names a credential's file and never
// shows its content. Nonces and deadlines come from now, the wall clock.
func New(c config.KrakenVenue, now func() time.Time) (*Venue, error) {
	client, err := newClient(c.URL, c.KeyFile, c.SecretFile, now)
	if err != nil {
		return nil, err
	}
	return &Venue{config: c, client: client, begun: now(), retryAt: map[string]time.Time{}}, nil
}

// Name implements venue.Venue.
func (*Venue) Name() string { return "kraken" }

// Account implements venue.Venue. It returns the balances that no open order holds, except for our
// stop, and the exchange's clock.
func (v *Venue) Account(ctx context.Context) core.Account {
	if err := v.checkRateLimit(); err != nil {
		return core.Account{Err: err.Error()}
	}
	now, maxAge := v.client.now(), balanceAge
	if v.stop.locked > 0 {
		maxAge = stopAge
	}
	if v.within(v.accountAt, maxAge) {
		return v.withStop(v.account)
	}
	a, err := v.read(ctx)
	if err != nil {
		v.accountAt = time.Time{}
		return core.Account{Err: err.Error()}
	}
	v.account, v.accountAt = a, now
	return v.withStop(a)
}

// within reports whether t is set, and less than d in the past.
func (v *Venue) within(t time.Time, d time.Duration) bool {
	age := v.client.now().Sub(t)
	return !t.IsZero() && 0 <= age && age < d
}

func (v *Venue) read(ctx context.Context) (a core.Account, err error) {
	if err := v.learnPair(ctx); err != nil {
		return a, err
	}
	a.Lot = v.pair.lot()
	a.Asked = v.client.now().UnixMilli()
	if a.Server, err = v.serverTime(ctx); err != nil {
		return a, err
	}
	a.Received = v.client.now().UnixMilli()
	var balances map[string]balance
	if f := v.paused(v.client.private(ctx, "BalanceEx", nil, &balances)); f != nil {
		return a, fmt.Errorf("balances: %w", f)
	}
	if a.Base, a.Held, err = balances[v.pair.Base].split(); err != nil {
		return a, fmt.Errorf("balance of the base asset: %w", err)
	}
	if a.Quote, _, err = balances[v.pair.Quote].split(); err != nil {
		return a, fmt.Errorf("balance of the quote asset: %w", err)
	}
	return a, nil
}

// paused starts the rate-limit pause if f is a rate-limit error. It returns f.
func (v *Venue) paused(f *failure) *failure {
	if f != nil && f.limited {
		v.pausedUntil = v.client.now().Add(limitedPause)
	}
	return f
}

// checkRateLimit returns an error during the rate-limit pause.
func (v *Venue) checkRateLimit() error {
	if v.client.now().Before(v.pausedUntil) {
		return fmt.Errorf("rate limited: no requests until %s", v.pausedUntil.UTC().Format(time.TimeOnly))
	}
	return nil
}

// serverTime returns the exchange's clock in Unix milliseconds. Its resolution is one second.
func (v *Venue) serverTime(ctx context.Context) (int64, error) {
	var t serverTime
	if f := v.paused(v.client.public(ctx, "Time", nil, &t)); f != nil {
		return 0, fmt.Errorf("time: %w", f)
	}
	const farthest = 1 << 40 // 34,000 years
	if t.UnixTime <= 0 || t.UnixTime > farthest {
		return 0, fmt.Errorf("time: expected Unix seconds, found %d", t.UnixTime)
	}
	return t.UnixTime * 1000, nil
}

// asset matches an asset's name.
var asset = regexp.MustCompile(`^[\w.-]{1,32}$`)

// learnPair fetches the pair's metadata, unless that has succeeded before.
func (v *Venue) learnPair(ctx context.Context) error {
	if v.pair != nil {
		return nil
	}
	return v.fetchPair(ctx)
}

// fetchPair fetches the pair's canonical name, assets, precision and status. After an error, the
// earlier metadata stays in use.
func (v *Venue) fetchPair(ctx context.Context) error {
	var pairs map[string]pair
	if f := v.paused(v.client.public(ctx, "AssetPairs", url.Values{"pair": {v.config.Pair}}, &pairs)); f != nil {
		return fmt.Errorf("pair %s: %w", v.config.Pair, f)
	}
	if len(pairs) != 1 {
		return fmt.Errorf("pair %s: expected one description, found %d", v.config.Pair, len(pairs))
	}
	for name, p := range pairs {
		if !asset.MatchString(p.Base) || !asset.MatchString(p.Quote) || p.Base == p.Quote || p.LotDecimals < 0 || p.PairDecimals < 0 ||
			p.LotMultiplier > 1 {
			return fmt.Errorf("pair %s: expected two assets, decimals from 0 and a lot multiplier of 1, found something else", v.config.Pair)
		}
		p.name, p.LotDecimals, p.PairDecimals = name, min(p.LotDecimals, fixed.Digits), min(p.PairDecimals, fixed.Digits)
		if p.tick, _ = p.TickSize.exact(); p.tick < step(p.PairDecimals) { // tick_size is optional
			p.tick = step(p.PairDecimals)
		}
		v.pair = &p
	}
	return nil
}

// remember keeps the ID of an order that is about to be sent.
func (v *Venue) remember(id string) {
	if len(v.sent) == remembered {
		v.sent = v.sent[1:]
	}
	v.sent = append(v.sent, id)
}
