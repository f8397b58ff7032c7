package spot

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// OpenOrders implements venue.StopOrders.
func (v *Venue) OpenOrders(ctx context.Context) ([]venue.OpenOrder, error) {
	return v.openOrders(ctx, Ordinary)
}

func (v *Venue) openOrders(ctx context.Context, need Need) (all []venue.OpenOrder, err error) {
	defer v.tap.List("OpenOrders", &err)()
	if err := v.checkKey(ctx); err != nil {
		return nil, err
	}
	open, err := v.driver.Open(ctx, need)
	for _, r := range open {
		o := venue.OpenOrder{ID: cmp.Or(r.ID, r.Ref), Stop: r.isStop() && IsAgentID(r.ID)}
		if r.Side == core.Buy {
			o.Stop = false
			o.BuyLimit, _ = r.Limit.Down() // 0 if it can't be read
		}
		all = append(all, o)
	}
	return all, err
}

// isStop reports whether the order has a type that our stop can have.
func (r *OrderReport) isStop() bool { return r.Type == StopLimit || r.Type == RestingLimit }

// since returns each order with a client order ID once.
func (v *Venue) since(ctx context.Context, ms int64, need Need) ([]OrderReport, error) {
	if err := v.checkKey(ctx); err != nil {
		return nil, err
	}
	all, err := v.driver.Since(ctx, ms, need)
	seen := map[string]bool{"": true}
	return slices.DeleteFunc(all, func(r OrderReport) bool {
		omit := seen[r.ID]
		seen[r.ID] = true
		return omit
	}), err
}

// OrdersSince implements venue.OrderLister.
func (v *Venue) OrdersSince(ctx context.Context, ms int64) (_ []venue.Listed, err error) {
	defer v.tap.List("OrdersSince", &err)()
	return v.listed(ctx, ms, Ordinary)
}

// OrdersWithHistory implements venue.HistoryLister.
func (v *Venue) OrdersWithHistory(ctx context.Context, ms int64) ([]venue.Listed, error) {
	return v.listed(ctx, ms, History)
}

func (v *Venue) listed(ctx context.Context, ms int64, need Need) (all []venue.Listed, _ error) {
	reports, err := v.since(ctx, ms, need)
	for _, r := range reports {
		var s Sums
		o := venue.Listed{ID: r.ID, MS: r.MS, State: venue.StateOf(r.State == Open, s.Keep(r.Executed.Exact()))}
		o.Side = r.Side
		o.Qty = s.Keep(r.Qty.Exact())
		o.Limit = s.Keep(r.Limit.Down())
		o.Selling = r.Type == RestingLimit && r.State == Open
		switch {
		case r.Type == StopLimit:
			o.Trigger = s.Keep(r.Trigger.Down())
		case o.Selling:
			o.Trigger = o.Limit
		}
		o.Agent = s.Err == nil && IsAgentID(r.ID) && (r.isStop() || r.Type == Limit)
		o.Execution = r.execution(o.Limit)
		all = append(all, o)
	}
	return all, err
}

// execution returns the order's fills. If their cost is missing, they are valued at limit, which is their worst price.
func (r *OrderReport) execution(limit fixed.Value) venue.Execution {
	x := venue.Execution{MS: r.endedAt(), Side: r.Side}
	x.Qty, _ = r.Executed.Exact() // 0 if it can't be read
	if x.Cash, _ = r.Cost.Down(); x.Cash <= 0 {
		x.Cash, _ = x.Qty.Mul(limit, fixed.Floor) // 0 on an overflow
	}
	return x
}

// plainRef matches an exchange's order ID that may be recorded. It is too short for a credential.
var plainRef = regexp.MustCompile(`^[A-Za-z0-9-]{1,24}$`)

// staleness bounds how old the balances and the stop's status may have been at a tick.
const staleness = 2 * time.Minute

// TradesSince implements venue.SaleLister.
func (v *Venue) TradesSince(ctx context.Context, c core.Covered) ([]venue.Trade, error) {
	return v.tradesSince(ctx, c, v.driver.Ended)
}

// tradesSince is TradesSince with ended in place of Driver.Ended.
func (v *Venue) tradesSince(
	ctx context.Context, c core.Covered, ended func(context.Context, int64) ([]OrderReport, error),
) (trades []venue.Trade, _ error) {
	if err := v.checkKey(ctx); err != nil {
		return nil, err
	}
	reports, err := ended(ctx, c.MS-staleness.Milliseconds())
	if err != nil {
		return nil, err
	}
	since := c.MS + v.driver.ServerTime().Sub(v.clock.Wall()).Milliseconds()
	// If the stop had ended before that tick, the tick had cached responses, which hid later sales.
	since = min(since, cmp.Or(c.UnlockedMS, since))
	slices.SortFunc(reports, func(a, b OrderReport) int {
		return cmp.Or(cmp.Compare(a.endedAt(), b.endedAt()), cmp.Compare(a.Ref, b.Ref))
	})
	for _, r := range slices.CompactFunc(reports, func(a, b OrderReport) bool { return a.Ref == b.Ref }) {
		ours := c.Stop != "" && r.ID == c.Stop
		if r.State != Closed || !ours && (IsAgentID(r.ID) || r.endedAt() < since) {
			continue
		}
		qty, err := r.Executed.Exact()
		if err != nil || qty < 0 || !plainRef.MatchString(r.Ref) {
			return nil, fmt.Errorf("expected an order's ID and executed quantity, found %s", r.Executed.Words())
		}
		t := venue.Trade{ID: r.Ref, Side: r.Side, Qty: qty, EndMS: r.endedAt()}
		t.Sale = func(ctx context.Context) (core.Sale, error) { return v.saleOf(ctx, &r, qty) }
		if ours {
			t.ID = c.Stop
		}
		if qty > 0 {
			trades = append(trades, t)
		}
	}
	return trades, nil
}

// endedAt returns when a closed order ended, or when it was placed if that is unknown.
func (r *OrderReport) endedAt() int64 { return max(r.MS, r.EndMS) }

// saleOf returns the fills of an ended sell as one.
func (v *Venue) saleOf(ctx context.Context, r *OrderReport, executed fixed.Value) (core.Sale, error) {
	total, err := r.Totals(ctx, executed)
	if err == nil && total.Notional == 0 && executed >= v.driver.Market().Lot.MinQty {
		err = errNoCost
	}
	if err != nil {
		return core.Sale{}, fmt.Errorf("order %s: %w", r.Ref, err)
	}
	fill, err := nextFill(venue.Order{Action: core.Action{Side: core.Sell}}, total, 0)
	return core.Sale{MS: r.MS, EndMS: r.EndMS, Fill: fill}, err
}

// spend counts a buy against the limits of the key's owner, or returns why it is denied.
func (v *Venue) spend(ctx context.Context, o venue.Order) error {
	return v.spender.Spend(v.spendLimit, v.clock.Wall(), o.ID, o.Qty, o.Limit,
		func(ms int64) (buys []credential.Buy, err error) {
			reports, err := v.since(ctx, ms, Flat)
			for _, r := range reports {
				cost, err := r.Cost.Down()
				if err != nil {
					cost = fixed.Max // an unknown cost denies buys
				}
				if r.Side != core.Sell {
					buys = append(buys, credential.Buy{ID: r.ID, Cost: cost})
				}
			}
			return buys, err
		})
}
