package kraken

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

const (
	// standardRate is the taker fee of the lowest tier, 80 bps.
	standardRate = fixed.One / 125
)

// pollDelays are the delays before each poll of an accepted order. An immediate-or-cancel order
// closes immediately, but is listed as closed a moment later.
var pollDelays = []time.Duration{0, 100 * time.Millisecond, 400 * time.Millisecond}

// Venue trades one pair. It is not safe for concurrent use.
type Venue struct {
	*spot.Venue
	driver *driver
}

// driver implements spot.Driver. It is unexported, so that no caller can bypass the spending limits
// that spot.Venue enforces.
type driver struct {
	config config.ExchangeVenue
	client *client
	begun  time.Time

	pair       *pair            // the exchange's description; nil until fetched
	pairAt     time.Time        // when it was fetched; zero when it must be fetched again
	assets     map[string]asset // by canonical name
	assetsAt   time.Time
	clock      reading // for deadlines
	lastClock  reading // the latest, however slow
	account    core.Account
	accountAt  time.Time // when it was read; zero when it must be read again
	accountErr string    // why the last read failed, or ""
	// balancesHeld is the result of BalancesHeld.
	balancesHeld    bool
	searchErr       string    // the same for the last search of an order
	pausedUntil     time.Time // the end of the pause after any rate limit but the ticker's
	keyLimitedUntil time.Time // the same after a rate limit of the key
	bidPausedUntil  time.Time // the same after a rate limit of the ticker
	exchangeClosed  bool      // see system_status.go
	lookedForStop   bool      // see findRestingStop
	lateSell        string    // the last immediate sell that a query has shown as still open
	missed          missedOrder
	bought          lastBuy
	takerRate       fixed.Value
	open            openList
	listing         *listing  // of Since, while it is incomplete
	listedAt        time.Time // when the last one was complete

	windows   []venue.Maintenance // by their start: see announced_maintenance.go
	windowsAt time.Time           // when they were read
}

// New reads the credentials and makes no request. It fails if a credential is unreadable or
// invalid, or may not be sent to the URL. The error names a credential's file and never shows its
// content.
func New(c config.ExchangeVenue, clock venue.Clock) (*Venue, error) {
	client, err := newClient(c.URL, c.KeyFile, c.SecretFile, clock)
	if err != nil {
		return nil, err
	}
	d := &driver{config: c, client: client, begun: client.now(), assets: map[string]asset{}, takerRate: standardRate}
	timing := spot.Timing{MinLife: minLead, MaxLife: maxLead, StopAge: stopAge}
	return &Venue{Venue: spot.New(d, timing, c.SpendLimit(), clock), driver: d}, nil
}

// Warm implements venue.Warmer.
func (d *driver) Warm() { d.client.http.Warm(d.config.URL) }

// Latency implements venue.LatencyReporter.
func (d *driver) Latency() httpx.Latency { return d.client.http.Latency() }

// Name implements spot.Driver.
func (*driver) Name() string { return "kraken" }

// rejectsSells returns why no sell could follow the cancel of a stop now, or "". That sell needs
// the stop's final status, which can't be read while the key is rate limited.
func (d *driver) rejectsSells() string {
	switch {
	case d.client.now().Before(d.keyLimitedUntil):
		return "the key is rate limited"
	case d.pair != nil && slices.Contains(closedToSells, d.pair.Status):
		return "the market's status is " + d.pair.Status
	}
	return ""
}

// Balances implements spot.Driver.
func (d *driver) Balances(ctx context.Context, stopRests bool) core.Account {
	d.balancesHeld = false
	if err := d.checkRateLimit(); err != nil {
		return core.Account{Err: err.Error()}
	}
	now := d.client.now()
	if d.bought.outdates(&d.account, d.accountAt, now) {
		d.accountAt = time.Time{}
		d.client.outdate()
	}
	maxAge := balanceAge
	if stopRests {
		maxAge = stopAge
	}
	cached := d.within(d.accountAt, oldestBalances)
	keep := ordinary
	if cached || d.accountErr != "" {
		keep = repeated
	}
	if cached && !stopRests {
		keep = beforePreflight
	}
	room := d.client.mayRead(keep)
	if !room && d.pair != nil && d.pair.Status != online { // an exit waits for the market to reopen
		d.refreshPair(ctx)
	}
	switch {
	case d.within(d.accountAt, maxAge) || cached && !room:
		return d.account
	case !room:
		d.balancesHeld = d.accountErr == ""
		return core.Account{Err: cmp.Or(d.accountErr, "balances: "+errNoRoom.Error())}
	}
	a, err := d.read(ctx)
	if err != nil {
		d.accountErr = err.Error()
		d.accountAt = time.Time{}
		return core.Account{Err: err.Error()}
	}
	d.accountErr = ""
	d.account = a
	d.accountAt = now
	return a
}

// lastBuy is what the latest buy has filled, and until when the balances may lack it.
type lastBuy struct {
	qty      fixed.Value
	lagUntil time.Time
}

// outdates reports whether balances read at readAt lack the buy's coins, and the tolerated lag is
// over. They must be read again, or the loop would conclude that coins are missing, and sell.
func (b *lastBuy) outdates(a *core.Account, readAt, now time.Time) bool {
	return readAt.Before(b.lagUntil) && !now.Before(b.lagUntil) && venue.AddBalances(a.Base, a.Held) < b.qty
}

// within reports whether t is set, and less than age in the past.
func (d *driver) within(t time.Time, age time.Duration) bool {
	return venue.Within(d.client.now(), t, age)
}

// read returns the account. Only the balances are essential. If Kraken's clock can't be read, it is
// reported as unknown. If the pair's description can't be refreshed, the cached one applies.
func (d *driver) read(ctx context.Context) (a core.Account, err error) {
	if err := d.learnPair(ctx); err != nil {
		return a, err
	}
	defer d.client.needing(routine)()
	err = d.readBalances(ctx, ordinary, &a)
	if d.checkRateLimit() == nil { // an exit needs these even if the balances are unknown
		d.reportClock(ctx, &a)
		d.refreshPair(ctx)
	}
	a.Lot = d.pair.lot()
	a.BaseUnit = d.pair.baseUnit
	a.MarketStatus = d.Market().Status
	return a, err
}

// paused starts the rate-limit pause if f is a rate-limit error. It returns f.
func (d *driver) paused(f *failure) *failure {
	if f != nil && f.limited {
		now := d.client.now()
		pause := limitedPause
		if named := f.until.Sub(d.ServerTime()); named <= longestPause {
			pause = max(pause, named)
		}
		d.pausedUntil = now.Add(pause)
		if f.private {
			d.keyLimitedUntil = d.pausedUntil
		}
	}
	return f
}

// checkRateLimit returns an error during the rate-limit pause.
func (d *driver) checkRateLimit() error {
	if left := d.pausedUntil.Sub(d.client.now()); left > 0 {
		return fmt.Errorf("rate limited: no requests until %s",
			d.client.machine.Wall().Add(left).UTC().Format(time.TimeOnly))
	}
	return nil
}

// BalancesHeld implements venue.BalanceThrottler.
func (d *driver) BalancesHeld() bool { return d.balancesHeld }
