package execution

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file finds the sales that core.Params.SaleAdoption books. The venue's list may lag or fail.
// So neither a short total balance nor a rejected order is an anomaly until a list is
// venue.ListsLag newer than the shortfall, or salePatience has passed. After a late status, only
// the patience counts. Orders are still tried meanwhile.

const (
	salePatience = 2 * time.Minute
	// Once the patience is over, the pause between two lists doubles.
	firstListPause = 2 * time.Second
	maxListPause   = 30 * time.Second
)

// saleWatch is the search for sales that explain a shortfall. Times are those of Clock.Boot.
type saleWatch struct {
	// gone is the shortfall of the total balance, in base units.
	gone fixed.Value
	// since is when coins were first gone, and changed is when their quantity last changed.
	since, changed time.Duration
	// listAt is the earliest time of the next list, and pause the time between two lists.
	listAt, pause time.Duration
	// conclusive is true once a list was late enough to show every sale.
	conclusive bool
}

// awaitsSale reports whether a manual sale may yet explain a new shortfall.
func (e *Executor) awaitsSale() bool {
	return e.sales.gone > 0 && !e.sales.conclusive && e.Clock.Boot() < e.sales.since+salePatience
}

// BookSales books the owner's sales of the position, given a tick's balances. An error means that a record
// could not be written.
func (e *Executor) BookSales(ctx context.Context, a *core.Account) error {
	if _, err := e.bookSplit(a); err != nil { //nolint:contextcheck // a cancel has its own deadline
		return err
	}
	u := venue.Routine
	if e.State.Open == nil { // The tick itself may sell.
		u = e.urgency(e.State.Selling(e.Params))
	}
	if _, err := e.checkSaleAfterCancel(ctx, a, u); err != nil {
		return err
	}
	// A slow list outlasts the tick's deadline. Without coins to sell, it can delay no exit.
	if e.VenueLatency().Response > 0 && e.State.TooLittle(a.Base, e.State.LastPrice) {
		ctx = context.WithoutCancel(ctx)
	}
	return e.bookShortfall(ctx, a)
}

// bookShortfall books the listed sales that explain a shortfall in the account, which may be nil.
func (e *Executor) bookShortfall(ctx context.Context, a *core.Account) error {
	v, lists := e.Venue.(venue.SaleLister)
	if !lists || a == nil || a.Err != "" || e.Reconciling() != "" || e.StopAwaitsRoom() {
		return nil
	}
	w := &e.sales
	now := e.Clock.Boot()
	if w.gone == 0 {
		w.since = now
	}
	if gone := e.State.Gone(a); gone != w.gone {
		*w = saleWatch{gone: gone, since: w.since, changed: now, pause: firstListPause}
	}
	if w.gone == 0 || now < w.listAt {
		return nil
	}
	ctx, cancel := e.SeriesIfSlow(ctx, min(salesTimeout, e.orderTimeout()))
	defer cancel()
	sales, err := e.findSales(ctx, v)
	took := e.Clock.Boot() - now
	w.listAt = e.Clock.Boot() + max(w.pause, took) // Slow lists must not starve the stop checks.
	if !e.awaitsSale() {
		w.pause = min(2*w.pause, maxListPause)
	}
	if err != nil {
		e.Log.Info("the manual sales could not be listed; retrying", "error", oneLine(err.Error()))
		w.listAt += 10 * min(took, salesTimeout) // nor must a list that hangs
		return nil
	}
	w.listAt = max(w.listAt, w.changed+venue.ListsLag)
	w.conclusive = now >= w.changed+venue.ListsLag && !e.State.Covered.StatusesAreLate()
	if w.conclusive && len(sales) == 0 && e.cancelled.found == nil {
		if sale := e.conversion(ctx, a); sale != nil {
			sales = append(sales, sale)
		}
	}
	for _, sale := range sales {
		if sale.Qty > e.State.Position.Qty { // an earlier sale has paid its fee in coins
			break
		}
		if err := e.bookSale(sale); err != nil {
			return err
		}
	}
	w.gone = e.State.Gone(a)
	return nil
}

// bookLateFill books a late fill of the cancelled stop. It needs no shortfall, because coins that the owner
// has bought since can hide one. It reports whether it has booked a fill.
func (e *Executor) bookLateFill() (bool, error) {
	v, lists := e.Venue.(venue.SaleLister)
	if !lists || e.State.Open != nil {
		return false, nil
	}
	id, sale := v.TakeLateFill()
	if sale.Qty == 0 || id != e.State.Covered.Stop { // A list may have shown it first.
		return false, nil
	}
	adoption := e.Params.SaleAdoption(e.State, id, sale, min(sale.Qty, e.State.Position.Qty))
	if adoption == nil {
		return false, nil
	}
	return true, e.bookSale(adoption)
}

func (e *Executor) bookSale(sale *core.Adoption) error {
	if err := e.Command(&core.Command{Adopt: sale}); err != nil {
		return err
	}
	return e.recordStatus(e.State.Open, statusOfSale(sale.ManualSale), queried)
}

// findSales returns the parts of the listed sells that took the position's coins, and are not booked.
func (e *Executor) findSales(ctx context.Context, v venue.SaleLister) (sales []*core.Adoption, _ error) {
	trades, err := v.TradesSince(ctx, e.State.Covered)
	if err != nil {
		return nil, err
	}
	// If the owner has fewer coins than the position, a sale after a cancel leaves a shortfall too.
	if completes, err := e.completesSaleAfterCancel(ctx, trades); err != nil || completes {
		return nil, err
	}
	for i, qty := range positionsShares(e.State, trades, e.sales.gone) {
		if qty == 0 {
			continue
		}
		sale, err := trades[i].Sale(ctx)
		if err != nil {
			return nil, err
		}
		adoption := e.Params.SaleAdoption(e.State, trades[i].ID, sale, qty)
		if adoption == nil {
			return nil, fmt.Errorf("expected a valid fill of order %s, found %+v", trades[i].ID, sale.Fill)
		}
		sales = append(sales, adoption)
	}
	return sales, nil
}

// completesSaleAfterCancel reports whether the trades complete a sale after a cancel, which then books them. They
// begin at the last tick that found the position covered, and so may lack an earlier part of that sale. Booking
// their shortfall then would book the last part in two records.
func (e *Executor) completesSaleAfterCancel(ctx context.Context, trades []venue.Trade) (_ bool, err error) {
	held := e.State.HeldAtCancel()
	mayLackAPart := e.State.Position.Cancel.Booked > 0 || soldIn(trades) < held-held/10
	if _, wanted := e.SaleCheckAt(); wanted && mayLackAPart && e.fellSinceCancel(e.State.Position.Qty-e.sales.gone) {
		if trades, err = e.tradesSinceCancel(ctx); err != nil {
			return false, err
		}
	}
	return e.matchSales(trades), nil
}

// soldIn returns the quantity of the sells among the trades.
func soldIn(trades []venue.Trade) (sold fixed.Value) {
	for _, t := range trades {
		if t.Side == core.Sell {
			sold = venue.AddBalances(sold, t.Qty)
		}
	}
	return sold
}

// positionsShares returns how much of each trade to book against the position. It returns nil unless
// the sells explain the shortfall gone.
func positionsShares(s *core.State, trades []venue.Trade, gone fixed.Value) []fixed.Value {
	c := s.Covered
	shares := make([]fixed.Value, len(trades))
	// Our own stop has sold our coins, whatever else the account had.
	if i := slices.IndexFunc(trades, func(t venue.Trade) bool { return t.ID == c.Stop }); i >= 0 {
		shares[i] = min(trades[i].Qty, s.Position.Qty)
		return shares
	}
	var sold fixed.Value
	for i, t := range trades {
		if t.Side != core.Sell {
			c.Surplus = venue.AddBalances(c.Surplus, t.Qty)
			continue
		}
		owners := min(t.Qty, c.Surplus)
		booked := min(t.Qty-owners, c.Booked)
		c.Surplus -= owners
		c.Booked -= booked
		if t.EndMS >= c.UnlockedMS { // until then, our stop locked the position
			shares[i] = min(t.Qty-owners-booked, max(gone-sold, 0))
			sold = venue.AddBalances(sold, t.Qty-owners-booked)
		}
	}
	if !s.TooLittle(max(sold-gone, gone-sold), s.LastPrice) {
		return nil
	}
	return shares
}

func statusOfSale(s core.Sale) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Filled, Fills: []core.Fill{s.Fill}, Estimated: s.Estimated}
}
