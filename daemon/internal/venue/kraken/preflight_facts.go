package kraken

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// neededRights are the permissions that the agent uses, as GetApiKeyInfo and the website name them.
var neededRights = []struct{ id, name string }{
	{"query-funds", "Query Funds"},
	{"query-open-trades", "Query Open Orders & Trades"},
	{"query-closed-trades", "Query Closed Orders & Trades"},
	{"modify-trades", "Create & Modify Orders"},
	{"close-trades", "Cancel/Close Orders"},
}

// keyInfo describes a key. The response also holds the key itself, which is never decoded.
type keyInfo struct {
	Account     string   `json:"iban"`
	Permissions []string `json:"permissions"`
	// The expiry is in Unix seconds, and 0 for never. The documented schema has the first name, and
	// its example the second.
	ValidUntil        amount `json:"valid_until"`
	ExampleValidUntil amount `json:"validUntil"`
}

// AccountID implements venue.Identifier.
func (d *driver) AccountID(ctx context.Context) string {
	defer d.client.needing(flat)()
	return ask[keyInfo](ctx, d, "GetApiKeyInfo", nil).Value.Account
}

// Describe implements spot.Driver. It costs two calls of the rate limit.
func (d *driver) Describe(ctx context.Context) (f venue.Facts) {
	defer d.client.needing(flat)()
	f.Ask = spot.Fact(d.Ask(ctx)) // first, while the sources' prices are recent
	key := ask[keyInfo](ctx, d, "GetApiKeyInfo", nil)
	f.AccountID = key.Value.Account
	granted := func(id string) venue.Fact[bool] {
		return venue.Fact[bool]{
			Value: slices.Contains(key.Value.Permissions, id),
			Known: key.Known && key.Value.Permissions != nil,
			Err:   key.Err,
			Held:  key.Held,
		}
	}
	for _, right := range neededRights {
		f.Rights = append(f.Rights, venue.Right{Name: right.name, Granted: granted(right.id)})
	}
	seconds, err := strconv.ParseInt(string(cmp.Or(key.Value.ValidUntil, key.Value.ExampleValidUntil)), 10, 64)
	if err == nil && seconds > 0 {
		f.KeyExpires = time.Unix(seconds, 0)
	}
	f.MayWithdraw = granted("withdraw-funds")
	f.Market = d.marketStatus(ctx)
	d.refreshMaintenance(ctx)
	f.Fee = d.takerFee(ctx)
	d.takerRate = cmp.Or(f.Fee.Value.Buy, d.takerRate)
	return f
}

// unknownTxID has the form of the exchange's order IDs.
const unknownTxID = "OAAAAA-AAAAA-AAAAAA"

// TryExitReads implements venue.ExitReader. It costs three calls of the rate limit, or one if a start
// has just listed the closed orders.
func (d *driver) TryExitReads(ctx context.Context, probe venue.Order) error {
	if _, err := d.Bid(ctx, probe.Qty); err != nil { // it also fails during a rate limit's pause
		return err
	}
	defer d.client.needing(flat)()
	if !d.within(d.listedAt, venue.ListsLag) {
		byID := url.Values{"cl_ord_id": {probe.ID}, "without_count": {"true"}}
		if f := d.paused(d.client.private(ctx, whileFlat, "ClosedOrders", byID, new(closedOrders))); f != nil {
			return fmt.Errorf("closed orders: %w", f)
		}
	}
	byTxID := url.Values{"txid": {unknownTxID}}
	f := d.paused(d.client.private(ctx, whileFlat, "QueryOrders", byTxID, new(map[string]order)))
	// The exchange does not document its response to an unknown ID. Any error about the ID shows
	// that the query works.
	if f == nil || f.gone || f.unlisted || strings.HasPrefix(f.text, "EGeneral:Invalid arguments") {
		return nil
	}
	return fmt.Errorf("order status: %w", f)
}

// refused reports whether the exchange rejected a request for a reason that will last.
func (f *failure) refused() bool { return f.rejected && !f.limited && !f.transient && !f.replay }

// ask calls a private method. If the exchange rejects it permanently, the fact is unknown rather
// than failed.
func ask[T any](ctx context.Context, d *driver, method string, form url.Values) venue.Fact[T] {
	if err := d.checkRateLimit(); err != nil {
		return venue.Failed[T](err)
	}
	var result T
	switch f := d.paused(d.client.private(ctx, whileFlat, method, form, &result)); {
	case f == nil:
		return venue.Known(result)
	// Kraken sometimes denies TradeVolume with an internal error. An unknown fee need not block buys,
	// because a fill with a higher fee repeats the preflight.
	case f.refused(), method == "TradeVolume" && strings.HasPrefix(f.text, internalError):
		return venue.Fact[T]{}
	default:
		return venue.Failed[T](f)
	}
}

func (d *driver) marketStatus(ctx context.Context) venue.Fact[venue.MarketStatus] {
	err := d.checkRateLimit()
	if err == nil {
		err = d.fetchPair(ctx)
	}
	if err != nil {
		return venue.Failed[venue.MarketStatus](err)
	}
	return venue.Known(venue.MarketStatus{Open: d.pair.Status == online, Status: d.pair.Status})
}

// takerFee returns the account's fee tier in the pair. Every order of ours takes liquidity.
func (d *driver) takerFee(ctx context.Context) venue.Fact[venue.Fee] {
	volume := ask[struct {
		Fees map[string]struct {
			Percent amount `json:"fee"`
		} `json:"fees"`
	}](ctx, d, "TradeVolume", url.Values{"pair": {d.pair.name}})
	if !volume.Known || len(volume.Value.Fees) != 1 {
		return venue.Fact[venue.Fee]{Err: volume.Err, Held: volume.Held}
	}
	var fee venue.Fee
	for _, tier := range volume.Value.Fees { // under whichever of the pair's names
		percent, err := tier.Percent.Up()
		if err != nil {
			return venue.Failed[venue.Fee](fmt.Errorf("expected a fee in percent, found %s", tier.Percent.Words()))
		}
		fee = venue.Fee{Buy: percent / 100, Sell: percent / 100}
	}
	return venue.Known(fee)
}

// Validate implements spot.Driver. While backing off from a rate limit, it validates only an order
// that will replace a stop.
func (d *driver) Validate(ctx context.Context, t spot.Terms) *spot.Error {
	if err := d.checkRateLimit(); err != nil && t.ID != "" {
		return waiting(err)
	}
	form := d.form(t)
	form.Set("validate", "true")
	var p placed
	f := d.paused(d.client.private(ctx, whileFlat, "AddOrder", form, &p))
	if f != nil && f.transient {
		d.pairAt = time.Time{} // The market may have closed since its status was read.
	}
	if f == nil && len(p.TxIDs) > 0 {
		return &spot.Error{Text: "the exchange returned an order ID for a validation, so check the account's orders"}
	}
	return f.translate()
}
