package execution

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// This file finds the sales of core/byhand.go, once a stop of the position was cancelled
// externally.
//
//   - The owner's sales are listed after that cancel, and after each change of the balance. A list
//     may lag, so only one that is venue.ListsLag newer than the change is conclusive.
//   - Any list may raise the offered quantity. Only a conclusive one lowers it, or an adoption.
//   - If the balance has fallen, an exit and the comparison of the balance wait for that list, up
//     to salePatience. A new stop does not wait.

const (
	salePatience = 2 * venue.ListsLag
	// salesTimeout bounds the venue requests of BookSales, because they may delay an exit.
	salesTimeout = 3 * time.Second
	// The pause between requests for the owner's manual sales doubles, until the venue's list is
	// known to be complete.
	firstListPause = 4 * time.Second
	maxListPause   = 5 * time.Minute
)

// saleWatch is the state of the search for the owner's manual sales. Times are on Clock.Boot.
type saleWatch struct {
	// unlockedMS is the Unix time of the external stop cancellation that started this search.
	unlockedMS int64
	// owners is the owner's coin balance outside the position, as of the last complete list of
	// manual sales. account holds the latest known balances.
	owners  fixed.Value
	account *core.Account
	// pause is the backoff between requests for the list of manual sales. It is 0 once the list is
	// complete.
	changedAt, listAt, pause time.Duration
	// listed are the manual sales that can't be booked until the exchange stop is cancelled.
	listed map[string]core.Sale
}

func (w *saleWatch) changed(now time.Duration) {
	w.changedAt = now
	w.listAt = now
	w.pause = firstListPause
}

// dateStop adds a time to an exchange stop's outcome, if this stop or an earlier one was cancelled
// externally. If the venue gives no time for that cancel, it uses the time when the stop was
// placed.
func (e *Executor) dateStop(out *core.Outcome, status *venue.OrderStatus) {
	stop := e.State.Stop()
	_, lists := e.Venue.(venue.SaleLister)
	if stop == nil || !lists {
		return
	}
	renamed := status.Result == core.NotFound && stop.Stop.State != core.StopPendingNew // as by a cancel on Binance
	out.External = status.External || renamed
	if out.External {
		out.VenueMS = cmp.Or(status.MS, stop.Expires-stepOrderLife.Milliseconds())
	} else if e.State.ByHand.Unlocked() {
		out.VenueMS = status.MS
	}
}

// BookSales books the owner's manual sales of the position, unless the exchange stop must be
// cancelled first. It returns the balances, which it fetches if a is nil or may predate the stop's
// external cancellation. If no manual sale is possible, it just returns a.
func (e *Executor) BookSales(ctx context.Context, a *core.Account) (*core.Account, error) {
	s := e.State
	w := &e.sales
	if !s.ByHand.Possible() || !e.Resolved() {
		return a, nil
	}
	ctx, cancel := e.Clock.WithTimeout(ctx, min(salesTimeout, e.orderTimeout()))
	defer cancel()
	if w.unlockedMS != s.ByHand.UnlockedMS {
		*w = saleWatch{unlockedMS: s.ByHand.UnlockedMS, owners: s.Foreign.Qty}
		w.changed(e.Clock.Boot())
		a = nil
	}
	if a == nil {
		a = new(e.Venue.Account(ctx))
	}
	if a.Err == "" {
		if last := w.account; last == nil || last.Base != a.Base || last.Held != a.Held {
			w.changed(e.Clock.Boot())
		}
		w.account = new(*a)
	}
	open, conclusive := e.listSales(ctx)
	if s.Open == nil {
		if err := e.adoptSales(); err != nil {
			return a, err
		}
	}
	if err := e.recordOffered(open, conclusive); err != nil {
		return a, err
	}
	if conclusive {
		w.pause = 0
		w.owners = w.account.Base - s.Guarded()
	}
	return a, nil
}

// recordOffered records how much of the position is in the owner's open sell orders, or in manual
// sales that are not booked yet.
func (e *Executor) recordOffered(open fixed.Value, conclusive bool) error {
	offered := open
	for _, sale := range e.sales.listed {
		offered = venue.AddBalances(offered, sale.Qty)
	}
	offered = min(offered, e.State.Position.Qty)
	if recorded := e.State.ByHand.Offered; offered == recorded || offered < recorded && !conclusive {
		return nil
	}
	return e.Command(&core.Command{Offered: &offered})
}

// listSales asks the venue for the user's manual sells, if that is due. It returns how much of the
// position they still offer, and whether that result is final.
func (e *Executor) listSales(ctx context.Context) (open fixed.Value, conclusive bool) {
	w := &e.sales
	now := e.Clock.Boot()
	v, lists := e.Venue.(venue.SaleLister)
	if !lists {
		w.pause = 0
	}
	if w.pause == 0 || now < w.listAt {
		return 0, false
	}
	w.listAt = now + w.pause
	w.pause = min(2*w.pause, maxListPause)
	sales, err := v.SalesSince(ctx, w.unlockedMS, e.State.OwnsSale)
	if err != nil {
		e.Log.Info("the sales by hand could not be listed; retrying", "error", oneLine(err.Error()))
		return 0, false
	}
	w.listed = sales.Ended
	maps.DeleteFunc(w.listed, func(id string, sale core.Sale) bool { return e.State.SaleAdoption(id, sale) == nil })
	w.listAt = max(w.listAt, w.changedAt+venue.ListsLag)
	return sales.Open, len(w.listed) == 0 && now-w.changedAt >= venue.ListsLag && w.account != nil
}

// adoptSales books the listed sales, oldest first. No order may be open.
func (e *Executor) adoptSales() error {
	sales := e.sales.listed
	e.sales.listed = nil
	byTime := func(a, b string) int { return cmp.Or(cmp.Compare(sales[a].MS, sales[b].MS), cmp.Compare(a, b)) }
	for _, id := range slices.SortedFunc(maps.Keys(sales), byTime) {
		a := e.State.SaleAdoption(id, sales[id])
		if a == nil {
			continue
		}
		if err := e.Command(&core.Command{Adopt: a}); err != nil {
			return err
		}
		if err := e.recordStatus(e.State.Open, statusOfSale(a.ByHand), queried); err != nil {
			return err
		}
	}
	return nil
}

func statusOfSale(s core.Sale) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Filled, Fills: []core.Fill{s.Fill}}
}

// watchesSales reports whether the search for manual sales in e.sales is current: it began when the
// position's exchange stop was last cancelled externally.
func (e *Executor) watchesSales() bool {
	return e.State.ByHand.Possible() && e.sales.unlockedMS == e.State.ByHand.UnlockedMS
}

// SaleListed reports whether the venue lists a manual sale that can't be booked until the exchange
// stop is cancelled.
func (e *Executor) SaleListed() bool { return e.watchesSales() && len(e.sales.listed) > 0 }

// AwaitedSale returns a text for core.Observation.Reconciling while a sale by hand may still
// explain why the balance has fallen, and otherwise "".
func (e *Executor) AwaitedSale() string {
	w := &e.sales
	pending := e.watchesSales() && w.pause > 0 && e.Clock.Boot()-w.changedAt < salePatience
	if !pending || w.account == nil {
		return ""
	}
	if fall := e.State.Guarded() + w.owners - w.account.Base; fall <= e.State.Precision.Dust() {
		return ""
	}
	return "a possible sale by hand"
}

// SaleUnexplained reports whether coins of the position are missing from the account, although the
// venue lists no sale of them.
func (e *Executor) SaleUnexplained() bool {
	waits := e.SaleListed() || e.AwaitedSale() != ""
	return e.watchesSales() && !waits && e.State.LacksUnlocked(e.sales.account)
}
