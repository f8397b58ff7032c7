package execution

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file finds the sales that core.Params.SaleAfterCancel books.
//
// The cancelled stop is placed again, and after such a sale it would sell the owner's coins. So the balance is
// watched as closely as the venue allows, and read again before each order. The orders are listed only once
// the balance has fallen far enough. No exit waits for a list that lags. A new stop waits for a list that the rate
// limit holds back, for at most venue.ListsLag. A sell waits for such a list only if the balances show that the
// coins have turned into cash, and for at most sellWait.
//
// A look that the rate limit has prevented, or whose list has failed, is no evidence: see inconclusive_look.go.
//
// A stop that rests can't be made to wait. So it is placed only once the rate limit has room to go on watching, or
// after roomWait. Until then, only a sell spends calls on a look.
//
// Once the sale is found, no order is submitted. The new stop is cancelled, and the sale is booked.

const (
	// watchTime is how long the balance is watched. It leaves time for late lists.
	watchTime = core.SaleWindowMS*time.Millisecond + salePatience
	// longLookPause is the time from a look to the next if the balances were unknown, or if an order follows. An
	// order empties the venue's cache, so the next look would otherwise spend a call at once.
	longLookPause = 3 * time.Second
	// lookTimeout bounds a request that may delay an exit, unless the exchange is known to respond slowly.
	lookTimeout = time.Second
	// sellWait is how long a sell may wait for a list. Kraken's rate limit makes room for one within 6.1 s.
	sellWait = 7 * time.Second
	// roomWait is how long a new stop may wait for room in the rate limit.
	roomWait = 15 * time.Second
	// lastChancePause is the least time between two sells that get a venue.LastChance. The further tries of an
	// exit wait for nothing, and need the calls for their statuses.
	lastChancePause = time.Minute
)

// saleWatcher is a venue that can show such a sale.
type saleWatcher interface {
	venue.SaleLister
	venue.BalanceWatcher
	venue.FillReporter
}

// watcher returns the venue, or nil if it can't show such a sale.
func (e *Executor) watcher() saleWatcher {
	v, _ := e.Venue.(saleWatcher)
	return v
}

// cancelWatch is the search for a sale after a cancel. Times are those of Clock.Boot.
type cancelWatch struct {
	// cancel is the state's as of the last look. since is when this process learned of the latest cancel.
	cancel core.StopCancel
	since  time.Duration
	// over is true once no sale can count any more.
	over bool
	// surplus is the highest balance beyond the position that a look has seen, and account the last balances.
	surplus fixed.Value
	account core.Account
	// listHeld is true while the list waits for the rate limit, as it first did at firstHeld.
	listHeld  bool
	firstHeld time.Duration
	// lacksRoom is true while looks are left out, so that the rate limit recovers for the new stop.
	lacksRoom bool
	// If a look shows that coins have turned into cash, the lists follow each other quickly
	// until expectedUntil. Until urgentUntil, they may use an exit's share of the rate limit. A mere withdrawal
	// causes neither.
	expectedUntil, urgentUntil time.Duration
	// cashRose is true if the balance has fallen far enough, and the cash has risen with it.
	cashRose bool
	// lastChanceAt is when the latest sell got a venue.LastChance, or 0.
	lastChanceAt time.Duration
	// fallListed is true once a list has been read since the balance last changed.
	fallListed bool
	doubt      doubt
	// lookAt is the time of the next look. After a request that hung, none is made before mayAskAt.
	lookAt, mayAskAt time.Duration
	// listAt is the time of the next list for the same balance, and pause the time between two of them.
	listAt, pause time.Duration
	// listed is the list of listsSaleSince, until it has been searched.
	listed []venue.Trade
	// found has the position's sells from foundAt until they are booked. For a conversion, it is empty but not nil.
	found   []venue.Trade
	foundAt time.Duration
}

// SaleCheckAt returns when CheckSaleAfterCancel is due, by Clock.Boot, and whether it is wanted.
func (e *Executor) SaleCheckAt() (at time.Duration, wanted bool) {
	c := e.State.Position.Cancel
	w := &e.cancelled
	return w.lookAt, c.MS != 0 && e.watcher() != nil && (!w.over || c != w.cancel)
}

// booksSaleAfterCancel reports whether the position's sale has been found, and is not booked yet.
func (e *Executor) booksSaleAfterCancel() bool {
	return e.cancelled.found != nil && e.cancelled.cancel.MS == e.State.Position.Cancel.MS
}

// stopAwaitsList reports whether a new stop must wait, because the position may have been sold.
func (e *Executor) stopAwaitsList() bool {
	_, wanted := e.SaleCheckAt()
	w := &e.cancelled
	return wanted && w.listHeld && e.State.Open == nil && e.Clock.Boot() < w.firstHeld+venue.ListsLag
}

// StopAwaitsRoom reports whether a new stop must wait, because a sale could not be seen before that stop fills.
func (e *Executor) StopAwaitsRoom() bool {
	_, wanted := e.SaleCheckAt()
	w := &e.cancelled
	return wanted && w.lacksRoom && e.State.Open == nil && e.Clock.Boot() < w.since+roomWait
}

// noteRoom decides whether the new stop waits for the rate limit. Only a look that the stop may follow ends the
// wait, because any other would use up the room. There is no wait unless a sell would still get its own look.
func (e *Executor) noteRoom(u venue.Urgency) {
	w := &e.cancelled
	mayWait := e.State.Open == nil && e.urgency(true) == venue.LastChance &&
		!e.State.TooLittle(w.surplus, e.State.LastPrice)
	w.lacksRoom = mayWait && (w.lacksRoom && u == venue.Routine || !e.watcher().HasRoomToWatch())
}

// SellAwaitsList reports whether a sell must wait, because the position has probably been sold.
func (e *Executor) SellAwaitsList() bool {
	w := &e.cancelled
	if e.ordersAwaitLook() {
		return true
	}
	if !w.listHeld || !w.cashRose || e.State.Open != nil {
		return false
	}
	_, wanted := e.SaleCheckAt()
	return wanted && w.lastChanceAt != 0 && e.Clock.Boot() < w.lastChanceAt+sellWait
}

// urgency returns the urgency of a look that an order may follow. sells is true if that is known to be a sell.
func (e *Executor) urgency(sells bool) venue.Urgency {
	last := e.cancelled.lastChanceAt
	if !sells || last != 0 && e.Clock.Boot() < last+lastChancePause {
		return venue.Urgent
	}
	return venue.LastChance
}

// CheckSaleAfterCancel looks for the sale, and reports whether it has booked one. An error means that a record
// could not be written.
func (e *Executor) CheckSaleAfterCancel(ctx context.Context) (booked bool, _ error) {
	return e.checkSaleAfterCancel(ctx, nil, venue.Routine)
}

// checkSaleAfterCancel is CheckSaleAfterCancel for a caller that has just read the balances a, or nil.
// u is venue.Routine unless an order may follow at once.
func (e *Executor) checkSaleAfterCancel(ctx context.Context, a *core.Account, u venue.Urgency) (bool, error) {
	if _, wanted := e.SaleCheckAt(); !wanted {
		return false, nil
	}
	w := &e.cancelled
	w.follow(e.State.Position.Cancel, e.Clock.Boot())
	defer func() { w.lookAt = max(w.lookAt, w.mayAskAt, e.Clock.Boot()+e.watcher().WatchPause()) }()
	if e.ordersHeld || !e.MayEndOrder() || e.AnotherAccount() {
		return false, nil
	}
	if w.listed != nil {
		e.matchSales(w.listed)
		w.listed = nil
	}
	previousChance := w.lastChanceAt
	if u == venue.LastChance {
		w.lastChanceAt = e.Clock.Boot()
		if v, ok := e.Venue.(venue.BalanceThrottler); ok && v.BalancesHeld() || w.doubt.lasts {
			a = nil
		}
	}
	e.noteRoom(u)
	looks := w.found == nil && !e.StopAwaitsRoom() && (a == nil || a.Err == "")
	var known bool
	if begun := e.Clock.Boot(); looks && begun >= w.mayAskAt {
		known = e.lookForSale(ctx, a, u)
		// Slow requests must not starve the stop checks.
		took := e.Clock.Boot() - begun
		w.lookAt = e.Clock.Boot() + 3*took
		if (u != venue.Routine || !known) && !w.listHeld {
			w.lookAt += longLookPause
		}
		if !known {
			w.mayAskAt = e.Clock.Boot() + 10*took
		}
	}
	e.noteLook(u, known)
	if e.ordersAwaitLook() && !w.listHeld { // The sell has not had its chance yet.
		w.lastChanceAt = previousChance
	}
	if w.found == nil {
		return false, nil
	}
	w.lookAt = e.Clock.Boot() + firstListPause
	if ended, _, err := e.EndOrder(); err != nil || !ended { //nolint:contextcheck // a cancel has its own deadline
		return false, err
	}
	return e.bookFoundSale(ctx)
}

// follow takes the state's description of the cancel.
func (w *cancelWatch) follow(c core.StopCancel, now time.Duration) {
	if c.MS != w.cancel.MS {
		*w = cancelWatch{listed: w.listed}
	}
	if c.LastMS != w.cancel.LastMS {
		w.since = now
	}
	w.over = w.over && c == w.cancel
	w.cancel = c
	w.surplus = max(w.surplus, c.Surplus)
}

// lookForSale reads the balance, and the list if that is due. It reports whether the venue has responded.
func (e *Executor) lookForSale(ctx context.Context, a *core.Account, u venue.Urgency) (known bool) {
	beforeOrder := u != venue.Routine
	listTimeout := salesTimeout
	if beforeOrder {
		listTimeout = lookTimeout
	}
	w := &e.cancelled
	switch {
	case (w.listHeld || e.Clock.Boot() < w.urgentUntil) && !beforeOrder: // The list needs the calls more.
		a = &w.account
	case a == nil || !e.VenueLatency().Slow:
		ctx, cancel := e.SeriesIfSlow(ctx, min(lookTimeout, e.readTimeout()))
		defer cancel()
		a = new(e.watcher().WatchBalances(ctx, u))
	}
	if a.Err != "" {
		return false
	}

	now := e.Clock.Boot()
	total := max(a.Total(), 0)
	w.surplus = max(w.surplus, total-e.State.Position.Qty)
	fell := e.fellSinceCancel(total)
	if before := max(w.account.Total(), 0); total != before {
		if fell && total < before && a.Quote > w.account.Quote {
			w.expectedUntil = now + salePatience
			w.urgentUntil = now + venue.ListsLag + 2*firstListPause
		}
		w.cashRose = fell && a.Quote > w.account.Quote
		w.fallListed = false
		w.listAt = now
		w.pause = firstListPause
	}
	w.account = *a
	switch {
	case e.State.TooLittle(w.surplus, e.State.LastPrice): // A sale then leaves a shortfall: see manual_sales.go.
		w.over = true
		return true
	case !fell:
		w.listHeld = false
	case now < w.listAt && !beforeOrder:
		return true
	default:
		ctx, cancel := e.SeriesIfSlow(ctx, min(listTimeout, e.readTimeout()))
		defer cancel()
		trades, err := e.tradesSinceCancel(ctx)
		w.listHeld = errors.Is(err, venue.ErrHeld)
		if w.listHeld {
			w.firstHeld = cmp.Or(w.firstHeld, now)
			return false
		}
		w.listAt = e.Clock.Boot() + w.pause
		w.pause = min(2*w.pause, maxListPause)
		if err != nil {
			return false
		}
		w.fallListed = true
		if now < w.expectedUntil {
			w.pause = firstListPause
		}
		if len(trades) == 0 && e.conversion(ctx, a) != nil {
			w.found = []venue.Trade{}
		}
		e.matchSales(trades)
	}
	w.over = w.found == nil && (now >= w.since+watchTime || a.Server >= w.cancel.LastMS+watchTime.Milliseconds())
	return true
}

// fellSinceCancel reports whether a total balance is at least one order below its high since the cancel.
func (e *Executor) fellSinceCancel(total fixed.Value) bool {
	return !e.State.TooLittle(e.cancelled.surplus-(total-e.State.Position.Qty), e.State.LastPrice)
}

// tradesSinceCancel lists the owner's trades since the last tick before the cancel.
func (e *Executor) tradesSinceCancel(ctx context.Context) ([]venue.Trade, error) {
	w := &e.cancelled
	v := e.watcher()
	ms := w.cancel.MS
	if before := w.cancel.Before; before.Known { // That tick's balances may have been cached, or have lagged.
		ms = min(ms, before.MS-2*venue.ListsLag.Milliseconds())
	}
	since := core.Covered{MS: ms, UnlockedMS: ms}
	switch {
	case e.SellAwaitsList():
		return v.UrgentTradesSince(ctx, since, venue.LastChance)
	case e.Clock.Boot() < w.urgentUntil || e.State.Open == nil: // Without a stop, a sell needs no call before it.
		return v.UrgentTradesSince(ctx, since, venue.Urgent)
	}
	return v.TradesSince(ctx, since)
}

// listsSaleSince reports whether the venue lists manual sells of at least qty since a cancel at its Unix time ms.
// Call it only if the balance has fallen by that much. The list is kept for the search that follows the cancel's
// record, because an exit may be due, and the rate limit may then have no room for a second list.
func (e *Executor) listsSaleSince(ctx context.Context, ms int64, qty fixed.Value) bool {
	v, watches := e.Venue.(saleWatcher)
	if !watches || ms == 0 {
		return false
	}
	trades, _ := v.UrgentTradesSince(ctx, core.Covered{MS: ms, UnlockedMS: ms}, venue.Urgent) // An error lists none.
	if soldIn(trades) < qty {
		return false
	}
	e.cancelled.listed = trades
	return true
}

// matchSales takes a list of trades that the balance has confirmed. It reports whether it has a sale of the
// position: the first sells since the cancel, up to the position's quantity.
func (e *Executor) matchSales(trades []venue.Trade) bool {
	w := &e.cancelled
	if _, wanted := e.SaleCheckAt(); !wanted || e.State.TooLittle(w.surplus, e.State.LastPrice) {
		return false
	}
	c := e.State.Position.Cancel
	var sells []venue.Trade
	for _, t := range trades {
		counts := t.Side == core.Sell && t.ID != e.State.Covered.Stop && c.Counts(t.EndMS)
		if counts && soldIn(sells) < e.State.HeldAtCancel() {
			sells = append(sells, t)
		}
	}
	if !e.State.TooLittle(soldIn(sells)-c.Booked, e.State.LastPrice) {
		w.found = sells
		w.foundAt = e.Clock.Boot()
	}
	return w.found != nil
}

// bookFoundSale books the sells that were found, and reports whether it has. No order may be open. If the venue
// does not show their cost within salePatience, its bid stands in for their price until CorrectCost
// learns it.
func (e *Executor) bookFoundSale(ctx context.Context) (bool, error) {
	w := &e.cancelled
	if !e.booksSaleAfterCancel() { // The stop has filled before its cancel.
		return false, nil
	}
	ctx, cancel := e.SeriesIfSlow(ctx, min(salesTimeout, e.orderTimeout()))
	defer cancel()
	var sales []core.Sale
	for i, t := range w.found {
		sale, err := t.Sale(ctx)
		if err != nil && e.Clock.Boot() < w.foundAt+salePatience {
			e.listAgain(ctx, i)
			return false, nil // The next look tries again.
		}
		if err != nil {
			logging.Warn(e.Log, "a manual sale is booked at the current price, because the exchange does not show "+
				"its own", "id", t.ID, "error", oneLine(err.Error()))
			sale = e.estimateSale(ctx, t)
		}
		sales = append(sales, sale)
	}
	var adoption *core.Adoption
	if len(sales) > 0 {
		adoption = e.Params.SaleAfterCancel(e.State, w.found[len(w.found)-1].ID, sales)
	} else {
		adoption = e.conversion(ctx, &w.account) // The stop's own fills may have explained the balances since.
	}
	w.found = nil
	if adoption == nil {
		return false, nil
	}
	return true, e.bookSale(adoption)
}

// estimateSale returns the sell at the venue's bid, with the account's fee.
func (e *Executor) estimateSale(ctx context.Context, t venue.Trade) core.Sale {
	f := core.Fill{Qty: t.Qty, Price: cmp.Or(e.Bid(ctx), e.State.LastPrice)}
	worth, _ := f.Qty.Mul(f.Price, fixed.Floor) // Booking the fill reports an overflow.
	f.Fee, _ = worth.Mul(e.watcher().TakerRate(), fixed.Ceil)
	return core.Sale{MS: t.EndMS, EndMS: t.EndMS, Estimated: true, Fill: f}
}

// listAgain replaces the found sell i by its entry in a new list, which may have its cost by now.
func (e *Executor) listAgain(ctx context.Context, i int) {
	w := &e.cancelled
	trades, _ := e.tradesSinceCancel(ctx) // The next look lists again.
	for _, t := range trades {
		if t.ID == w.found[i].ID {
			w.found[i] = t
		}
	}
}
