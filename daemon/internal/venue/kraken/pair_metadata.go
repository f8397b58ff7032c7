package kraken

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

const (
	// pairAge is how long the description of an online pair is used, assetsAge that of its assets, and
	// clockAge a reading of the clock. These calls are public, and all agents behind one IP address
	// share about one such call a second.
	pairAge   = 5 * time.Minute
	assetsAge = time.Hour
	clockAge  = 10 * time.Minute
	// maintenanceAge is the same for the announced maintenance.
	maintenanceAge = 5 * time.Minute
)

// RequestsPerMinute returns how many public calls the ticks and probes make, besides those for the bid.
func RequestsPerMinute(interval time.Duration) (requests float64) {
	for _, age := range []time.Duration{pairAge, assetsAge, maintenanceAge, max(clockAge, interval)} {
		requests += float64(time.Minute) / float64(age)
	}
	return requests
}

// due reports whether a public call that last succeeded at t must be repeated. It is due once per
// period, at a per-agent offset (config.Phase).
func (d *driver) due(t time.Time, period time.Duration) bool {
	start := d.begun.Add(-d.config.Phase.Of(period))
	return t.IsZero() || t.Sub(start)/period != d.client.now().Sub(start)/period
}

// online is the status of a pair that accepts every order.
const online = "online"

// closedToSells are the statuses in which no immediate-or-cancel sell fills, and no stop order is accepted. In
// limit_only such a sell is accepted, but Kraken's article on its trading modes says that nothing is matched.
var closedToSells = []string{"cancel_only", "post_only", "limit_only", "maintenance", core.Delisted}

// assetName matches the name of an asset.
var assetName = regexp.MustCompile(`^[\w.-]{1,32}$`)

// Market implements spot.Driver.
func (d *driver) Market() spot.Market {
	m := spot.Market{
		NoSells:       d.rejectsSells(),
		SelfTradeBuy:  "cancel-newest",
		SelfTradeSell: "cancel-oldest",
		TakerRate:     d.takerRate,
		Maintenance:   d.nextMaintenance(),
	}
	if p := d.pair; p != nil {
		m.Lot = p.lot()
		m.Tick = p.tick
		if p.Status != online {
			m.Status = p.Status
		}
	}
	return m
}

// Refresh implements spot.Driver. If the clock cannot be read, the earlier reading or our own applies.
func (d *driver) Refresh(ctx context.Context, why spot.RefreshReason) error {
	switch why {
	case spot.ForProbe:
		if d.pair != nil && d.checkRateLimit() == nil {
			d.refreshPair(ctx)
			d.refreshMaintenance(ctx)
		}
		return nil
	case spot.BeforeNotFound:
		if !d.clock.at.IsZero() {
			_ = d.readClock(ctx)
		} else if err := d.fetchClock(ctx); err != nil { // Without any reading, the order would block every sale.
			return err
		}
	case spot.AfterRejection:
		ctx, cancel := context.WithTimeout(ctx, optionalTimeout)
		defer cancel()
		d.assetsAt = time.Time{}
		if err := d.fetchPair(ctx); err != nil {
			return err
		}
		_ = d.readClock(ctx)
	case spot.BeforeSwap:
		ctx, cancel := venue.WithOptionalTimeout(ctx, optionalTimeout)
		defer cancel()
		if d.checkRateLimit() == nil && d.fetchPair(ctx) == nil && !d.exchangeClosed {
			d.checkSystemStatus(ctx)
		}
		if d.checkRateLimit() == nil && d.clock.at.IsZero() {
			_ = d.readClock(ctx)
		}
	}
	err := d.learnPair(ctx)
	beforeOrder := why == spot.BeforeBuy || why == spot.BeforeSell
	if err == nil && beforeOrder && d.clock.at.IsZero() && !d.tooSlowForClock() {
		_ = d.readClock(ctx)
	}
	return err
}

// learnPair fetches the pair's description, unless that has succeeded before.
func (d *driver) learnPair(ctx context.Context) error {
	if d.pair != nil {
		return nil
	}
	err := d.fetchPair(ctx)
	if err != nil {
		f, failed := errors.AsType[*failure](err)
		d.client.access.NoteNoMarket(&spot.Error{
			Text: err.Error(), Unlisted: failed && f.unlisted, TimedOut: failed && f.timedOut,
		})
	}
	return err
}

// refreshPair refetches the pair's description if it is old, or if the pair is not online. It uses
// a short timeout, because the cached description is still usable. But a sale that waits for the market to
// open must learn of that at a slow exchange too.
func (d *driver) refreshPair(ctx context.Context) {
	restricted := d.pair.Status != online && !d.within(d.pairAt, balanceAge)
	switch {
	case restricted && d.rejectsSells() != "" && venue.SeriesOf(ctx) != nil:
		_ = d.fetchPair(ctx)
	case restricted || d.due(d.pairAt, pairAge):
		ctx, cancel := context.WithTimeout(ctx, optionalTimeout)
		defer cancel()
		_ = d.fetchPair(ctx)
	}
}

// fetchPair fetches the pair's canonical name, assets, precision, minimums and status. After an
// error, the earlier description stays in use.
func (d *driver) fetchPair(ctx context.Context) error {
	d.pairAt = time.Time{}
	var pairs map[string]pair
	f := d.paused(d.client.public(ctx, "AssetPairs", url.Values{"pair": {d.config.Pair}}, &pairs))
	switch {
	case (f != nil && f.unlisted || f == nil && len(pairs) == 0) && d.delist(ctx):
		d.pairAt = d.client.now()
		return nil
	case f != nil:
		return fmt.Errorf("pair %s: %w", d.config.Pair, f)
	case len(pairs) != 1:
		return fmt.Errorf("pair %s: expected one description, found %d", d.config.Pair, len(pairs))
	}
	for name, p := range pairs {
		if err := p.parse(); err != nil {
			return fmt.Errorf("pair %s: %w", d.config.Pair, err)
		}
		p.name = name
		p.askedAs = d.config.Pair
		if !d.within(d.assetsAt, assetsAge) {
			d.fetchAssets(ctx, p.Base, p.Quote)
		}
		if decimals, ok := d.assets[p.Base].Decimals.Count(); ok && decimals < fixed.Digits {
			p.baseUnit = step(decimals)
			p.lotStep = max(p.lotStep, p.baseUnit)
		}
		d.pair = &p
		d.pairAt = d.client.now()
	}
	if d.exchangeClosed {
		d.checkSystemStatus(ctx)
	}
	return nil
}

// parse checks what trading needs of the description, and derives the steps and the status.
func (p *pair) parse() error {
	p.tick, _ = p.TickSize.Exact() // either member will do
	if decimals, ok := p.PairDecimals.Count(); ok {
		p.tick = max(p.tick, step(decimals))
	}
	lotDecimals, hasLot := p.LotDecimals.Count()
	p.lotStep = step(lotDecimals)
	multiplier, _ := p.LotMultiplier.Count()
	hasAssets := assetName.MatchString(p.Base) && assetName.MatchString(p.Quote) && p.Base != p.Quote
	hasSteps := hasLot && p.tick > 0 && multiplier <= 1
	if !hasAssets || !hasSteps {
		return errors.New("expected two assets, decimals from 0 and a lot multiplier of 1, found something else")
	}
	p.Status = cmp.Or(p.Status, online)
	if !venue.Quotable(p.Status) {
		p.Status = "restricted"
	}
	return nil
}

// fetchAssets fetches the short names and the decimals of assets, and returns the canonical name if
// the exchange describes exactly one. Trading does not need them, so an error only keeps the
// earlier ones.
func (d *driver) fetchAssets(ctx context.Context, names ...string) (only string) {
	ctx, cancel := context.WithTimeout(ctx, optionalTimeout)
	defer cancel()
	var assets map[string]asset
	if d.paused(d.client.public(ctx, "Assets", url.Values{"asset": {strings.Join(names, ",")}}, &assets)) != nil ||
		len(assets) != len(names) {
		return ""
	}
	for name, a := range assets {
		d.assets[name] = a
		only = name
	}
	if len(names) > 1 {
		d.assetsAt = d.client.now()
		only = ""
	}
	return only
}

// delist notes that the exchange does not list the pair. The balances must still be reported, so
// that the user can write a position off. A process that never saw the pair looks its assets up by
// their names in the manifest. delist reports whether the assets are known.
func (d *driver) delist(ctx context.Context) bool {
	if base, quote, ok := strings.Cut(d.config.Market, "/"); ok && d.pair == nil {
		p := pair{name: d.config.Pair, AlternateName: d.config.Pair, tick: 1, lotStep: 1}
		p.Base = d.fetchAssets(ctx, base)
		p.Quote = d.fetchAssets(ctx, quote)
		if p.Base != "" && p.Quote != "" {
			d.pair = &p
		}
	}
	if d.pair != nil {
		d.pair.Status = core.Delisted
	}
	return d.pair != nil
}

// findFeeInCoins corrects the totals of a buy if the exchange took its fee in coins. The flag fciq
// is only a preference, and the order's totals are in quote units either way. So it checks whether
// the base balance rose by about a fee less than was bought. The quote balance is no evidence,
// because the account's other agents change it too.
func (d *driver) findFeeInCoins(ctx context.Context, before core.Account, t *core.Booked) {
	timeout := optionalTimeout
	if d.client.shared() {
		timeout += counterDecay
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var after core.Account
	if d.checkRateLimit() != nil || d.readBalances(ctx, afterOrder, &after) != nil {
		return
	}
	var m spot.Sums
	lack := m.Sub(t.Qty, m.Sub(after.Base, before.Base))
	if lack < max(d.pair.baseUnit, 1) || lack >= t.Qty { // the balance is rounded, or it lags
		return
	}
	most := m.Keep(fixed.MulDiv(lack, t.Notional, t.Qty, fixed.Ceil))
	least := m.Keep(fixed.MulDiv(m.Sub(lack, d.pair.baseUnit), t.Notional, t.Qty, fixed.Floor))
	if m.Err == nil && t.Fee/2 < most && least/2 < t.Fee {
		t.Fee = 0
		t.BaseFee = lack
	}
}

// namesOf returns the names of the balances that orders in an asset can spend. Kraken Rewards holds
// coins under the asset's short name with ".F". Staked coins (.S, .M, .B) cannot be sold. short is
// used if the asset's description is unknown.
func (d *driver) namesOf(name, short string) []string {
	return slices.Compact([]string{name, name + ".F", cmp.Or(d.assets[name].AlternateName, short, name) + ".F"})
}

// readBalances fills in the balances.
func (d *driver) readBalances(ctx context.Context, keep reserve, a *core.Account) (err error) {
	var all balances
	if f := d.paused(d.client.private(ctx, keep, "BalanceEx", nil, &all)); f != nil {
		return fmt.Errorf("balances: %w", f)
	}
	base, quote, _ := strings.Cut(d.pair.WebSocketName, "/")
	a.Base, a.Held, err = all.split(d.namesOf(d.pair.Base, base)...)
	if err != nil {
		return fmt.Errorf("balance of the base asset: %w", err)
	}
	a.Quote, _, err = all.split(d.namesOf(d.pair.Quote, quote)...)
	if err != nil {
		return fmt.Errorf("balance of the quote asset: %w", err)
	}
	return nil
}
