package paper

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// Venue is the simulated venue. Only the loop calls it, so it has no lock.
type Venue struct {
	config      Config
	base, quote fixed.Value
	bid, ask    fixed.Value // the last ones given to SetPrice; 0 before any
	// ownBid is the last one given to SetOwnBid. stopBid is the last bid that a stop order goes by.
	ownBid, stopBid fixed.Value
	orders          map[string]*order
	live            []*order // in arrival order
	ids             []string // of the last remembered orders, the oldest first
	spare           []*order // evicted orders, whose memory is reused
	gap             gap
}

// remembered is the minimum number of finished orders that the venue retains; the maximum is twice
// that. The daemon has one open at a time, so an older ID is never queried.
const remembered = 4096

// rememberedInBacktest replaces remembered in a recorded market, where a small map speeds up a search.
const rememberedInBacktest = 16

var (
	_ venue.Venue      = (*Venue)(nil)
	_ venue.StopOrders = (*Venue)(nil)
	_ venue.Simulator  = (*Venue)(nil)
)

// New returns a venue with these balances.
func New(c Config, base, quote fixed.Value) *Venue {
	if c.Now == nil {
		c.Now = func() time.Time { return time.UnixMilli(0) }
	}
	return &Venue{config: c, base: base, quote: quote, orders: map[string]*order{}}
}

// Name implements venue.Venue.
func (*Venue) Name() string { return "paper" }

// Account implements venue.Venue.
func (v *Venue) Account(context.Context) core.Account {
	v.advance()
	gap := v.Gap()
	return core.Account{Base: v.base, Quote: v.quote, SellsRejected: gap.RefusesSells(), Gap: gap}
}

// Do implements venue.Venue.
func (v *Venue) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	now := v.advance()
	if known := v.orders[o.ID]; known != nil {
		if known.Side != o.Side || known.Qty != o.Qty || known.Limit != o.Limit || known.Trigger != o.Trigger {
			return venue.OrderStatus{Result: core.Rejected, Reason: "duplicate client order id", Replay: true}
		}
		return v.Query(ctx, o)
	}
	if v.gap.noBid && o.Side != core.Burn && o.Trigger == 0 {
		v.gap.mark(core.UnwatchedOutage)
		return venue.OrderStatus{Result: core.Rejected, Transient: true}.Unsent("no source has a current price")
	}
	v.gap.sold = false
	if o.Side == core.Buy {
		v.gap.unwatched = ""
	}
	if o.Expires != 0 {
		o.Expires -= v.clockOffset(now)
	}
	f := scenario{part: fixed.BpsScale}
	if c := &v.config; c.RejectBps > 0 || c.PartialBps > 0 || c.AmbiguousBps > 0 {
		f = c.scenario(v.drawnFrom(o.ID, now))
	}
	known := v.newOrder()
	known.Order = o
	known.scenario = f
	known.result = core.Pending
	v.orders[o.ID] = known
	if !f.lost {
		switch {
		case o.Side == core.Buy:
			known.Reference = max(o.Reference, v.ask)
		case o.Side == core.Sell && o.Trigger == 0 && v.bid > 0:
			// The agent may ignore a low bid, but nobody pays more.
			known.Reference = min(o.Reference, v.bid)
		}
		known.comes = now + f.late.Milliseconds()
		v.schedule(known, now, known.comes+v.config.Latency.Milliseconds())
		v.live = append(v.live, known)
	} else {
		known.result = core.NotFound
		known.reason = "the order never arrived"
	}
	v.forget(o.ID)
	known.silent = now + f.silent.Milliseconds()
	v.advance()
	if f.ambiguous {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: "no reply"}
	}
	return v.status(known, o.Booked)
}

// status returns the state of an order, with the fills beyond booked.
func (v *Venue) status(o *order, booked core.Booked) venue.OrderStatus {
	s := o.orderStatus(booked)
	if o.Side == core.Sell && len(s.Fills) > 0 {
		s.Unwatched = v.gap.unwatched
	}
	return s
}

// drawnFrom returns the seed of an order's random outcome: its ID. In a recorded market it is the
// time, so that two backtests of one market see the same outcomes.
func (v *Venue) drawnFrom(id string, now int64) string {
	if v.config.Market == nil {
		return id
	}
	return strconv.FormatInt(now, 10)
}

// schedule determines when the next part of an order is executed, and at which price.
func (v *Venue) schedule(o *order, left, arrives int64) {
	o.due = arrives
	o.known = arrives
	if v.config.Market != nil && o.Side != core.Burn && (o.Trigger == 0 || o.triggered) {
		o.Reference, o.known = v.config.Market(left, arrives)
	}
}

// Query implements venue.Venue.
func (v *Venue) Query(_ context.Context, o venue.Order) venue.OrderStatus {
	now := v.advance()
	switch known := v.orders[o.ID]; {
	case known == nil || now < known.comes:
		return venue.OrderStatus{Result: core.NotFound, Reason: "unknown to the paper venue"}
	case now < known.silent:
		return venue.OrderStatus{Result: core.Ambiguous, Reason: "no reply"}
	default:
		return v.status(known, o.Booked)
	}
}

// Cancel implements venue.Venue. An order past its due time counts as executed and cannot be
// cancelled, even if its price is not known yet. A stop order is kept while the venue refuses sells.
func (v *Venue) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	now := v.advance()
	known := v.orders[o.ID]
	switch {
	case known == nil || known.result != core.Pending || now < max(known.comes, known.silent) || now >= known.due:
	case known.resting() && (v.gap.noBid || v.gap.sinceMS > 0) && !o.Abandon:
	default:
		if v.gap.sinceMS > 0 || v.hasMissedPrices(now) {
			v.gap.mark(core.UnwatchedGap)
		}
		v.gap.sinceMS = 0
		v.gap.request = nil
		v.end(known, "cancelled")
	}
	return v.Query(ctx, o)
}

// advance executes everything that is due, in the order in which it became due, and returns the
// current time in Unix milliseconds.
func (v *Venue) advance() (now int64) {
	now = v.config.Now().UnixMilli()
	if v.gap.request != nil {
		v.takeCandles(now)
	}
	for {
		var next *order
		for _, o := range v.live {
			if o.known <= now && (next == nil || o.known < next.known) {
				next = o
			}
		}
		if next == nil {
			return now
		}
		v.execute(next)
	}
}

// execute fills the part of an order that is due.
func (v *Venue) execute(o *order) {
	rest := o.Qty - o.filled
	switch {
	case o.triggered && o.Reference < o.Limit:
		o.rest()
		return
	case o.triggered:
	case o.Expires != 0 && o.due > o.Expires:
		v.end(o, "expired")
		return
	case o.scenario.rejected:
		v.reject(o, "rejected")
		return
	case o.Trigger != 0:
		v.acceptStop(o)
		return
	}
	qty := rest
	if o.filled == 0 {
		qty = o.scenario.first(o.Action)
	}
	fill, err := v.settle(o, qty)
	if err != nil {
		o.missedLimit = errors.Is(err, errBeyondLimit)
		// An order that is partly filled, or whose limit a backtest's price has passed, is closed
		// rather than rejected.
		if o.filled > 0 || v.config.Market != nil && o.missedLimit {
			v.end(o, err.Error())
			return
		}
		v.reject(o, err.Error())
		return
	}
	if o.Side != core.Burn {
		o.fills = append(o.fills, fill)
		o.filled += qty
	}
	switch {
	case o.Side == core.Burn || o.filled == o.Qty:
		o.result = core.Filled
		v.drop(o)
	case o.scenario.follows:
		v.schedule(o, o.known, o.known+max(v.config.Latency.Milliseconds(), 1))
	default:
		v.end(o, "the remainder was cancelled")
	}
}

// MissedLimit reports whether a recent order has ended because the price was worse than its limit.
func (v *Venue) MissedLimit(id string) bool {
	o := v.orders[id]
	return o != nil && o.missedLimit
}

// reject closes an order that has no fills.
func (v *Venue) reject(o *order, why string) {
	o.result = core.Rejected
	o.reason = why
	v.drop(o)
}

// end closes an order with the fills that it has so far.
func (v *Venue) end(o *order, why string) {
	o.result = core.Cancelled
	o.reason = why
	if o.filled > 0 {
		o.result = core.Partial
	}
	v.drop(o)
}

// newOrder returns an empty order.
func (v *Venue) newOrder() *order {
	if len(v.spare) == 0 {
		return &order{}
	}
	o := v.spare[len(v.spare)-1]
	v.spare = v.spare[:len(v.spare)-1]
	*o = order{fills: o.fills[:0]}
	return o
}

// forget evicts old orders to make room for a new one.
func (v *Venue) forget(id string) {
	v.ids = append(v.ids, id)
	least := remembered
	if v.config.Market != nil {
		least = rememberedInBacktest
	}
	if len(v.ids) <= 2*least {
		return
	}
	kept := v.ids[:0]
	for _, old := range v.ids[:least] {
		if v.orders[old].result == core.Pending {
			kept = append(kept, old)
		} else {
			v.spare = append(v.spare, v.orders[old])
			delete(v.orders, old)
		}
	}
	v.ids = append(kept, v.ids[least:]...)
}

func (v *Venue) drop(o *order) {
	for i, live := range v.live {
		if live == o {
			v.live = append(v.live[:i], v.live[i+1:]...)
			return
		}
	}
}

// settle applies qty of an order to the balances, and charges gas with the first fill.
func (v *Venue) settle(o *order, qty fixed.Value) (core.Fill, error) {
	gas := v.config.Gas
	if o.filled > 0 {
		gas = 0
	}
	var fill core.Fill
	var err error
	switch o.Side {
	case core.Burn:
		err = v.burn(qty, gas)
	case core.Buy:
		fill, err = v.trade(o.Action, qty, gas, fixed.BpsScale+v.config.SlippageBps, fixed.Ceil, v.config.FeeBpsBuy)
	case core.Sell:
		if locked := v.locked(); !o.triggered && locked > 0 && qty > v.base-locked {
			return fill, fmt.Errorf("insufficient balance: %s base, of which a stop order locks %s", v.base, locked)
		}
		a := o.Action
		factor := fixed.BpsScale - v.config.SlippageBps
		if price, err := a.Reference.MulBps(factor, fixed.Floor); o.triggered && err == nil && price < a.Limit {
			// A triggered stop never fills below its limit, so cap the slippage there.
			a.Reference = a.Limit
			factor = fixed.BpsScale
		}
		fill, err = v.trade(a, qty, gas, factor, fixed.Floor, v.config.FeeBpsSell)
	default:
		err = fmt.Errorf("expected buy, sell or burn, found %q", o.Side)
	}
	if err == nil {
		o.gas += gas
	}
	return fill, err
}

func (v *Venue) burn(amount, gas fixed.Value) error {
	if amount <= 0 {
		return fmt.Errorf("expected an amount to burn above 0, found %s", amount)
	}
	left, err := v.quote.Sub(amount)
	if err == nil {
		left, err = left.Sub(gas)
	}
	if err != nil {
		return err
	}
	if left < 0 {
		return fmt.Errorf("expected at least %s of quote and %s for gas, found %s", amount, gas, v.quote)
	}
	v.quote = left
	return nil
}

// errBeyondLimit means that a price is worse than the order allows.
var errBeyondLimit = errors.New("beyond the limit")

// trade fills qty at the reference price times factor (in basis points).
func (v *Venue) trade(
	a core.Action, qty, gas fixed.Value, factorBps int64, against fixed.Rounding, feeBps int64,
) (core.Fill, error) {
	if a.Reference <= 0 || qty <= 0 {
		return core.Fill{}, fmt.Errorf("expected a reference price and a quantity above 0, found %s and %s",
			a.Reference, qty)
	}
	price, err := a.Reference.MulBps(factorBps, against)
	if err != nil {
		return core.Fill{}, err
	}
	if a.Side == core.Buy && price > a.Limit || a.Side == core.Sell && price < a.Limit {
		return core.Fill{}, fmt.Errorf("price %s is %w %s", price, errBeyondLimit, a.Limit)
	}
	notional, err := qty.Mul(price, against)
	if err != nil {
		return core.Fill{}, err
	}
	fee, err := notional.MulBps(feeBps, fixed.Ceil)
	if err != nil {
		return core.Fill{}, err
	}
	base, quote, err := v.settled(a.Side, qty, notional, fee, gas)
	if err != nil {
		return core.Fill{}, err
	}
	if base < 0 || quote < min(v.quote, 0) { // a reduction of capital can leave the balance negative
		return core.Fill{}, fmt.Errorf("insufficient balance: %s base, %s quote", v.base, v.quote)
	}
	v.base = base
	v.quote = quote
	return core.Fill{Qty: qty, Price: price, Fee: fee}, nil
}

// settled returns the balances after a trade.
func (v *Venue) settled(side core.Side, qty, notional, fee, gas fixed.Value) (base, quote fixed.Value, err error) {
	if side == core.Sell {
		qty = -qty
		notional = -notional
	}
	if base, err = v.base.Add(qty); err != nil {
		return 0, 0, err
	}
	if quote, err = v.quote.Sub(notional); err != nil {
		return 0, 0, err
	}
	if quote, err = quote.Sub(fee); err != nil {
		return 0, 0, err
	}
	quote, err = quote.Sub(gas)
	return base, quote, err
}
