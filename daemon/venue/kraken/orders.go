package kraken

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// Do implements venue.Venue. It submits the order once, then polls its status.
func (v *Venue) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	var form url.Values
	err := v.learnPair(ctx)
	if err == nil {
		form, err = v.form(o)
	}
	if err != nil {
		return venue.OrderStatus{Result: core.Rejected, Reason: "not sent: " + err.Error()}
	}
	if v.remember(o.ID) {
		return v.Query(ctx, o)
	}
	v.accountAt = time.Time{}
	var p placed
	if f := v.paused(v.client.private(ctx, "AddOrder", form, &p)); f != nil {
		if o.Side == core.Sell && f.rejected && f.tooSmall {
			return v.writeOffDust(ctx, o, f)
		}
		return f.answer()
	}
	if len(p.TxIDs) != 1 || p.TxIDs[0] == "" {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: fmt.Sprintf("expected one exchange order ID (txid), found %d",
			len(p.TxIDs))}
	}
	return v.look(ctx, o, p.TxIDs[0])
}

// writeOffDust handles a sell that the exchange rejected as too small. The coins are written off as
// dust only if the pair's metadata agrees. leave fetches the metadata again, because the minimum
// may change.
func (v *Venue) writeOffDust(ctx context.Context, o venue.Order, f *failure) venue.OrderStatus {
	v.pair = nil
	if err := v.learnPair(ctx); err != nil {
		return f.answer()
	}
	if why := v.pair.tooSmall(o.Qty, o.Reference); why != "" {
		return venue.OrderStatus{Result: core.Dust, Reason: fmt.Sprintf("%s is left as dust: %s", o.Qty, why)}
	}
	return f.answer()
}

// form returns the order as AddOrder parameters. An error means that it must not be submitted.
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
	qty, err := floorTo(o.Qty, v.pair.LotDecimals)
	if err != nil || qty == 0 {
		return nil, fmt.Errorf("expected a quantity of at least %s, found %s", step(v.pair.LotDecimals), o.Qty)
	}
	limit, err := round(o.Limit, v.pair.PairDecimals)
	if o.Side == core.Sell && limit == 0 && err == nil {
		limit = step(v.pair.PairDecimals) // any price will do, and the exchange rejects a limit of 0
	}
	if err != nil || limit == 0 {
		return nil, fmt.Errorf("expected a limit of at least %s, found %s", step(v.pair.PairDecimals), o.Limit)
	}
	if why := v.pair.tooSmall(qty, limit); o.Side == core.Buy && why != "" {
		return nil, fmt.Errorf("expected a larger economics.tradeQuantity, found %s: %s", o.Qty, why)
	}
	deadline, err := v.deadline(o.Expires)
	if err != nil {
		return nil, err
	}
	return url.Values{
		"pair": {v.pair.name}, "type": {string(o.Side)}, "ordertype": {"limit"}, "timeinforce": {"IOC"}, "oflags": {"fciq"},
		"volume": {qty.String()}, "price": {limit.String()}, "cl_ord_id": {o.ID}, "deadline": {deadline},
	}, nil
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

// look polls an accepted order until it is closed, at most once for each entry of looks. After
// that, Query takes over.
func (v *Venue) look(ctx context.Context, o venue.Order, txid string) venue.OrderStatus {
	last := venue.OrderStatus{Result: core.Pending, Reason: "accepted; its status is not known yet"}
	for _, pause := range pollDelays {
		select {
		case <-ctx.Done():
			return last
		case <-time.After(pause):
		}
		var found map[string]order
		if f := v.client.private(ctx, "QueryOrders", url.Values{"txid": {txid}}, &found); f != nil {
			continue
		}
		x, ok := found[txid]
		if !ok || len(found) != 1 {
			continue
		}
		if x.ClientID != "" && normal(x.ClientID) != o.ID {
			return venue.OrderStatus{Result: core.Ambiguous, Reason: "the exchange has the order under another client order ID"}
		}
		if last = settle(o, &x, v.pair.LotDecimals); last.Result != core.Pending {
			return last
		}
	}
	return last
}

// Query implements venue.Venue. It lists open orders first, so that an order that closes between
// the two calls is found among the closed ones. During a rate-limit pause the order stays pending.
func (v *Venue) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	unknown := func(f *failure) venue.OrderStatus {
		a := venue.OrderStatus{Result: core.Ambiguous, Reason: "the order status query failed: " + f.text, Replay: f.replay}
		if v.paused(f).limited {
			a.Result = core.Pending
		}
		return a
	}
	if err := v.checkRateLimit(); err != nil {
		return venue.OrderStatus{Result: core.Pending, Reason: err.Error()}
	}
	if at := v.retryAt[o.ID]; v.client.now().Before(at) {
		return venue.OrderStatus{Result: core.Pending, Reason: "the exchange did not list the order; retrying at " + at.UTC().Format(time.TimeOnly)}
	}
	delete(v.retryAt, o.ID)
	if err := v.learnPair(ctx); err != nil {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: "the order status query failed: " + err.Error()}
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
		return v.absent(ctx, o)
	case 1:
		for _, x := range found {
			return settle(o, &x, v.pair.LotDecimals)
		}
	}
	return venue.OrderStatus{Result: core.Ambiguous, Reason: fmt.Sprintf("the exchange has %d orders under our ID", len(found)), Replay: true}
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
		v.retryAt[o.ID] = v.client.now().Add(min(left, missingPause))
		return venue.OrderStatus{Result: core.Pending, Reason: fmt.Sprintf("the exchange does not list the order, which is "+
			"inconclusive for another %v",
			left.Round(time.Second))}
	}
	return venue.OrderStatus{Result: core.NotFound, Reason: "the exchange has no such order"}
}

// Cancel implements venue.Venue. It cancels the order, then queries its status regardless of the
// response.
func (v *Venue) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	v.accountAt = time.Time{}
	var c cancelled
	f := v.paused(v.client.private(ctx, "CancelOrder", url.Values{"cl_ord_id": {o.ID}}, &c))
	if f == nil {
		delete(v.retryAt, o.ID) // the exchange has it
	}
	a := v.Query(ctx, o)
	if f != nil && !f.gone && !a.Result.Final() {
		a.Reason = "cancel: " + f.text + "; " + a.Reason
	}
	return a
}

// maxPages bounds how many pages of closed orders are read. A page has 50 orders.
const maxPages = 40

// OrdersSince implements venue.OrderLister. It omits orders without a client order ID: they are not
// ours.
func (v *Venue) OrdersSince(ctx context.Context, ms int64) ([]string, error) {
	if err := v.checkRateLimit(); err != nil {
		return nil, err
	}
	var ids []string
	note := func(list map[string]order) error {
		for _, x := range list {
			if x.ClientID == "" {
				continue
			}
			opened, err := x.OpenTime.down()
			if err != nil {
				return fmt.Errorf("an order's opentm: %w", err)
			}
			if int64(opened/(fixed.One/1000)) >= ms {
				ids = append(ids, normal(x.ClientID))
			}
		}
		return nil
	}
	var open openOrders
	if f := v.paused(v.client.private(ctx, "OpenOrders", nil, &open)); f != nil {
		return nil, fmt.Errorf("open orders: %w", f)
	}
	if err := note(open.Open); err != nil {
		return nil, err
	}
	start := strconv.FormatInt(max(ms/1000-1, 0), 10) // the exchange's start is exclusive
	for page, seen := 0, int64(0); ; page++ {
		if page == maxPages {
			return nil, fmt.Errorf("closed orders: expected at most %d since %s, found more", seen, start)
		}
		var closed closedOrders
		form := url.Values{"start": {start}, "closetime": {"open"}, "ofs": {strconv.FormatInt(seen, 10)}}
		if f := v.paused(v.client.private(ctx, "ClosedOrders", form, &closed)); f != nil {
			return nil, fmt.Errorf("closed orders: %w", f)
		}
		if err := note(closed.Closed); err != nil {
			return nil, err
		}
		if seen += int64(len(closed.Closed)); len(closed.Closed) == 0 || seen >= closed.Count {
			return ids, nil
		}
	}
}
