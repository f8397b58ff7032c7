package kraken

import (
	"context"
	"fmt"
	"maps"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// Do implements venue.Venue. It submits the order once, then polls its status.
func (v *Venue) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if slices.Contains(v.sent, o.ID) {
		return v.Query(ctx, o)
	}
	form, unsent := v.prepare(ctx, o)
	if form == nil {
		return unsent
	}
	v.remember(o.ID)
	v.accountAt = time.Time{}
	var p placed
	if f := v.paused(v.client.private(ctx, "AddOrder", form, &p)); f != nil {
		if o.Side == core.Sell && f.rejected && f.tooSmall {
			return v.writeOffDust(ctx, o, f)
		}
		if f.text == limitOnlyMode {
			v.pair.Status = limitOnly // the next stop order has a limit
		}
		return v.track(o, "", f.orderStatus())
	}
	if len(p.TxIDs) != 1 || p.TxIDs[0] == "" {
		return v.track(o, "", venue.OrderStatus{Result: core.Ambiguous,
			Reason: fmt.Sprintf("expected one exchange order ID (txid), found %d", len(p.TxIDs))})
	}
	delays := pollDelays
	if o.Trigger > 0 {
		delays = delays[:1] // it is meant to rest, unless the market is below its trigger already
	}
	status, shown := v.poll(ctx, o, p.TxIDs[0], delays)
	if !shown {
		status = venue.OrderStatus{Result: core.Pending, Reason: "accepted; its status is not known yet"}
	}
	return v.track(o, p.TxIDs[0], status)
}

// prepare returns the order's AddOrder parameters. If it must not be submitted, they are nil, and
// the status is the rejection.
func (v *Venue) prepare(ctx context.Context, o venue.Order) (url.Values, venue.OrderStatus) {
	unsent := func(err error, transient bool) (url.Values, venue.OrderStatus) {
		return nil, venue.OrderStatus{Result: core.Rejected, Reason: "not sent: " + err.Error(), Transient: transient}
	}
	if o.Trigger > 0 && v.pair != nil && v.pair.Status != "online" {
		_ = v.fetchPair(ctx) // the restriction may have ended; otherwise the last known status applies
	}
	if err := v.learnPair(ctx); err != nil {
		return unsent(err, true)
	}
	form, err := v.form(o)
	if err != nil {
		return unsent(err, false)
	}
	if o.Side == core.Buy {
		if err := v.spend(ctx, o); err != nil {
			return unsent(err, false)
		}
	}
	deadline, err := v.deadline(o.Expires)
	if err != nil {
		return unsent(err, true)
	}
	form.Set("deadline", deadline)
	return form, venue.OrderStatus{}
}

// writeOffDust handles a sell that the exchange rejected as too small. The coins are written off as
// dust only if the pair's metadata agrees. That is fetched again, because the minimum may change.
func (v *Venue) writeOffDust(ctx context.Context, o venue.Order, f *failure) venue.OrderStatus {
	if err := v.fetchPair(ctx); err != nil {
		return f.orderStatus()
	}
	if why := v.pair.tooSmall(o.Qty, o.Reference); why != "" {
		return venue.OrderStatus{Result: core.Dust, Reason: fmt.Sprintf("%s is left as dust: %s", o.Qty, why)}
	}
	return f.orderStatus()
}

// form returns the order as AddOrder parameters, without a deadline. An error means that it must
// not be submitted.
func (v *Venue) form(o venue.Order) (url.Values, error) {
	round := floorTo // for a buy's limit; a sell's is rounded up
	switch {
	case o.Side == core.Burn:
		return nil, fmt.Errorf("the exchange cannot burn: economics.burnShareBps must be 0")
	case o.Side == core.Sell:
		round = ceilTo
	case o.Side != core.Buy:
		return nil, fmt.Errorf("expected buy or sell, found %q", o.Side)
	}
	if len(o.ID) != idLength || strings.Trim(o.ID, "0123456789abcdef") != "" {
		return nil, fmt.Errorf("expected a client order ID of %d hex digits, found %q", idLength, o.ID)
	}
	qty, err := floorTo(o.Qty, step(v.pair.LotDecimals))
	if err != nil || qty == 0 {
		return nil, fmt.Errorf("expected a quantity of at least %s, found %s", step(v.pair.LotDecimals), o.Qty)
	}
	limit, err := round(o.Limit, v.pair.tick)
	if o.Side == core.Sell && limit == 0 && err == nil {
		limit = v.pair.tick // any price will do, and the exchange rejects a limit of 0
	}
	if err != nil || limit == 0 {
		return nil, fmt.Errorf("expected a limit of at least %s, found %s", v.pair.tick, o.Limit)
	}
	if why := v.pair.tooSmall(qty, limit); o.Side == core.Buy && why != "" {
		return nil, fmt.Errorf("expected a larger buy, found %s: %s", o.Qty, why)
	}
	form := url.Values{
		"pair": {v.pair.name}, "type": {string(o.Side)}, "ordertype": {"limit"}, "timeinforce": {"IOC"}, "oflags": {"fciq"},
		"volume": {qty.String()}, "price": {limit.String()}, "cl_ord_id": {o.ID},
	}
	if o.Trigger != 0 {
		err = v.setStop(form, o, limit)
	}
	return form, err
}

// deadline returns the time from which the exchange must reject the order. It is no later than
// expires, in Unix milliseconds. With 0 it is the latest that the exchange accepts.
func (v *Venue) deadline(expires int64) (string, error) {
	now := v.client.now()
	until := now.Add(maxLead)
	if expires != 0 && expires < until.UnixMilli() {
		until = time.UnixMilli(expires)
	}
	if lead := until.Sub(now); lead < minLead {
		return "", fmt.Errorf("it expires in %v, but the exchange needs a deadline at least %v ahead", lead.Round(time.Millisecond), minLead)
	}
	return until.UTC().Format("2006-01-02T15:04:05.000Z"), nil
}

// poll queries an order by the exchange's ID until it is closed, at most once after each delay. It
// reports whether the exchange showed the order.
func (v *Venue) poll(ctx context.Context, o venue.Order, txid string, delays []time.Duration) (last venue.OrderStatus, shown bool) {
	for _, delay := range delays {
		select {
		case <-ctx.Done():
			return last, shown
		case <-time.After(delay):
		}
		var found map[string]order
		if f := v.paused(v.client.private(ctx, "QueryOrders", url.Values{"txid": {txid}}, &found)); f != nil {
			continue
		}
		x, ok := found[txid]
		if !ok || len(found) != 1 {
			continue
		}
		if x.ClientID != "" && normal(x.ClientID) != o.ID {
			return venue.OrderStatus{Result: core.Ambiguous, Reason: "the exchange has the order under another client order ID"}, true
		}
		if last, shown = settle(o, &x, v.pair.LotDecimals), true; last.Result != core.Pending {
			break
		}
	}
	return last, shown
}

// inconclusive returns the status of an order that the exchange cannot be asked about yet. An
// immediate-or-cancel order stays pending. For a stop order that would mean that it rests.
func inconclusive(o venue.Order, why string) venue.OrderStatus {
	if o.Trigger > 0 {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: why}
	}
	return venue.OrderStatus{Result: core.Pending, Reason: why}
}

// Query implements venue.Venue. The status of a resting stop is read at most once in stopAge.
func (v *Venue) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	if v.resting(o) {
		return venue.OrderStatus{Result: core.Pending, Reason: stillOpen}
	}
	if v.stop.id == o.ID && v.stop.txid != "" && v.checkRateLimit() == nil {
		if status, shown := v.poll(ctx, o, v.stop.txid, pollDelays[:1]); shown { // one call instead of three
			return v.track(o, "", status)
		}
	}
	txid, status := v.search(ctx, o)
	return v.track(o, txid, status)
}

// search looks an order up by its client order ID, and also returns the exchange's ID if it finds
// the order. It lists open orders first, so that an order that closes between the two calls is
// found among the closed ones.
func (v *Venue) search(ctx context.Context, o venue.Order) (txid string, status venue.OrderStatus) {
	unknown := func(f *failure) (string, venue.OrderStatus) {
		why := "the order status query failed: " + f.text
		if v.paused(f).limited {
			return "", inconclusive(o, why)
		}
		return "", venue.OrderStatus{Result: core.Ambiguous, Reason: why, Replay: f.replay}
	}
	if err := v.checkRateLimit(); err != nil {
		return "", inconclusive(o, err.Error())
	}
	at := v.retryAt[o.ID]
	if v.stop.id == o.ID && v.stop.searchAt.After(at) {
		at = v.stop.searchAt
	}
	if v.client.now().Before(at) {
		return "", inconclusive(o, "the exchange did not list the order; retrying at "+at.UTC().Format(time.TimeOnly))
	}
	delete(v.retryAt, o.ID)
	if err := v.learnPair(ctx); err != nil {
		return "", venue.OrderStatus{Result: core.Ambiguous, Reason: "the order status query failed: " + err.Error()}
	}
	var open openOrders
	if f := v.client.private(ctx, "OpenOrders", url.Values{"cl_ord_id": {o.ID}}, &open); f != nil {
		return unknown(f)
	}
	var closed closedOrders
	if f := v.client.private(ctx, "ClosedOrders", url.Values{"cl_ord_id": {o.ID}, "without_count": {"true"}}, &closed); f != nil {
		return unknown(f)
	}
	found := map[string]order{}
	for _, list := range []map[string]order{open.Open, closed.Closed} { // an order in both lists is closed by now
		for txid, x := range list {
			if normal(x.ClientID) == o.ID {
				found[txid] = x
			}
		}
	}
	switch len(found) {
	case 0:
		return "", v.absent(ctx, o)
	case 1:
		for txid, x := range found {
			return txid, settle(o, &x, v.pair.LotDecimals)
		}
	}
	return "", venue.OrderStatus{Result: core.Ambiguous, Reason: fmt.Sprintf("the exchange has %d orders under our ID", len(found)), Replay: true}
}

// absent returns the status of an order that the exchange does not list. The order may still be in
// flight until its deadline has passed and the exchange's lists have had time to catch up. After
// that it is not found.
//
// An order with an unknown deadline (0) can only have been sent by an earlier process. So the time
// counts from when this process began.
func (v *Venue) absent(ctx context.Context, o venue.Order) venue.OrderStatus {
	at, from := v.client.now().UnixMilli(), v.begun.UnixMilli()
	if o.Expires != 0 {
		var err error
		if at, err = v.serverTime(ctx); err != nil {
			return venue.OrderStatus{Result: core.Ambiguous, Reason: "the exchange does not list the order, and its server time is unknown: " +
				err.Error()}
		}
		from = o.Expires
	}
	if left := time.Duration(from-at)*time.Millisecond + listsLag; left > 0 {
		pause := min(left, missingPause)
		if o.Expires == 0 { // it was most likely never sent, and startup needs the calls
			pause = left
		}
		v.retryAt[o.ID] = v.client.now().Add(pause)
		return inconclusive(o, fmt.Sprintf("the exchange does not list the order, which is inconclusive for another %v",
			left.Round(time.Second)))
	}
	return venue.OrderStatus{Result: core.NotFound, Reason: "the exchange has no such order"}
}

// Cancel implements venue.Venue. It cancels the order, then queries its status regardless of the
// response. An exit waits for the status of a stop order, so a rate-limit pause does not delay
// that.
func (v *Venue) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	v.accountAt, v.stop.restingAt = time.Time{}, time.Time{}
	var c cancelled
	f := v.paused(v.client.private(ctx, "CancelOrder", url.Values{"cl_ord_id": {o.ID}}, &c))
	delays := pollDelays[:1]
	if f == nil {
		delete(v.retryAt, o.ID) // the exchange has it
		v.stop.searchAt, delays = time.Time{}, pollDelays
	}
	var status venue.OrderStatus
	shown := false
	if v.stop.id == o.ID && v.stop.txid != "" {
		status, shown = v.poll(ctx, o, v.stop.txid, delays)
	}
	txid := ""
	if !shown {
		txid, status = v.search(ctx, o)
	}
	v.track(o, txid, status)
	v.stop.restingAt = time.Time{} // the cancel may still take effect
	if f != nil && !f.gone && !status.Result.Final() {
		status.Reason = "cancel: " + f.text + "; " + status.Reason
	}
	return status
}

// openInPair returns the account's open orders in our pair, by the exchange's ID.
func (v *Venue) openInPair(ctx context.Context) (map[string]order, error) {
	if err := v.checkRateLimit(); err != nil {
		return nil, err
	}
	if err := v.learnPair(ctx); err != nil {
		return nil, err
	}
	var open openOrders
	if f := v.paused(v.client.private(ctx, "OpenOrders", nil, &open)); f != nil {
		return nil, fmt.Errorf("open orders: %w", f)
	}
	maps.DeleteFunc(open.Open, func(_ string, x order) bool { return !v.pair.lists(&x) })
	return open.Open, nil
}

// maxPages bounds how many pages of closed orders one call reads. A page has 50 orders.
const maxPages = 40

// listing is the progress of OrdersSince.
type listing struct {
	since int64 // Unix milliseconds
	seen  int64 // closed orders read so far, of any pair
	ids   []string
	buys  []credential.Buy
}

// add notes the client order IDs of the pair's orders that were placed since l.since.
func (l *listing) add(p *pair, list map[string]order) error {
	for _, x := range list {
		if x.ClientID == "" || !p.lists(&x) {
			continue
		}
		opened, err := x.OpenTime.down()
		if err != nil {
			return fmt.Errorf("an order's opentm: %w", err)
		}
		if id := normal(x.ClientID); int64(opened/(fixed.One/1000)) >= l.since && !slices.Contains(l.ids, id) {
			l.ids = append(l.ids, id)
			if x.Descr.Side == string(core.Buy) {
				cost, err := x.Cost.down()
				if err != nil {
					cost = math.MaxInt64 // it denies buys, and must not hold up the reconciliation of an exit
				}
				l.buys = append(l.buys, credential.Buy{ID: id, Cost: cost})
			}
		}
	}
	return nil
}

// OrdersSince implements venue.OrderLister. It omits orders without a client order ID, and those of
// other pairs: they are not ours.
//
// On a shared account, the list may take more calls than the rate limit allows at once. So after an
// error, the next call for the same time resumes at the page that failed. Pages are newest first:
// an order that closes meanwhile makes others appear twice, but none is skipped.
func (v *Venue) OrdersSince(ctx context.Context, ms int64) ([]string, error) {
	l, err := v.list(ctx, ms)
	if err != nil {
		return nil, err
	}
	return l.ids, nil
}

// list implements OrdersSince.
func (v *Venue) list(ctx context.Context, ms int64) (*listing, error) {
	if v.listing == nil || v.listing.since != ms {
		open, err := v.openInPair(ctx)
		if err != nil {
			return nil, err
		}
		begun := &listing{since: ms}
		if err := begun.add(v.pair, open); err != nil {
			return nil, err
		}
		v.listing = begun
	}
	if err := v.checkRateLimit(); err != nil {
		return nil, err
	}
	l := v.listing
	start := strconv.FormatInt(max(ms/1000-1, 0), 10) // the exchange's start is exclusive
	for range maxPages {
		var closed closedOrders
		form := url.Values{"start": {start}, "closetime": {"open"}, "ofs": {strconv.FormatInt(l.seen, 10)}}
		if f := v.paused(v.client.private(ctx, "ClosedOrders", form, &closed)); f != nil {
			return nil, fmt.Errorf("closed orders: %w", f)
		}
		if err := l.add(v.pair, closed.Closed); err != nil {
			return nil, err
		}
		if l.seen += int64(len(closed.Closed)); len(closed.Closed) == 0 || l.seen >= closed.Count {
			v.listing = nil
			return l, nil
		}
	}
	return nil, fmt.Errorf("closed orders: read %d since %s, and there are more", l.seen, start)
}
