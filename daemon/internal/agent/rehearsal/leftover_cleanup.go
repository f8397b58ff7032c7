package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

// Leftovers is the warning about an Unfinished rehearsal.
const Leftovers = "a rehearsal did not finish, and may have left coins or a stop that no agent guards; " +
	"to clean up, run taud check --venue --trade while the agent is flat and stopped"

// Unfinished reports whether a rehearsal in the state folder may have left coins or an order.
func Unfinished(dir string) bool {
	_, err := os.Stat(JournalIn(dir))
	return !errors.Is(err, fs.ErrNotExist)
}

// resume cleans up after an earlier process.
func (r *run) resume(ctx context.Context) error {
	text, err := os.ReadFile(JournalIn(r.Dir))
	if err == nil {
		err = stored.Unmarshal(text, &r.journal)
	}
	if err == nil && (len(r.Orders) == 0 || r.Account != r.Key) {
		err = errors.New("it has no order of this key and market")
	}
	if err != nil {
		return fmt.Errorf("the journal of an earlier rehearsal can't be used (%w); at the exchange, settle the "+
			"orders whose IDs begin with %s, and delete %s", err, venue.RehearsalPrefix, JournalIn(r.Dir))
	}
	r.Print(fmt.Sprintf("An earlier rehearsal ended after recording %s. Up to %s may be left.",
		r.last(), r.coins(r.Orders[0].Qty)))
	if !r.Confirm("Cancel its stop, and sell what it bought?") {
		return ErrDeclined
	}
	// The earlier process may have misread the last status, so it is read again.
	r.resumed = true
	r.open()
	// Until the order or its change has expired it may be in flight, and "not found" would mean
	// nothing.
	expires := time.UnixMilli(max(r.last().Expires, r.last().Next.Expires))
	time.Sleep(min(max(time.Until(expires), 0), orderLife) + venue.MaxSkew)
	return fmt.Errorf("this run only cleaned up, so the rehearsal has yet to pass\n%s", r.cleanUp(ctx))
}

// cleanUp cancels and sells what it can, even after ctx has ended. It returns what is left.
func (r *run) cleanUp(ctx context.Context) string {
	ctx = context.WithoutCancel(ctx)
	r.OnStep("clean up")
	r.Print("Cleaning up. This can take a few minutes.")
	problem := r.flatten(ctx)
	left, err := r.finish(ctx)
	if err == nil {
		return left
	}
	lines := []string{"CHECK THE ACCOUNT: coins or an order may be left, and no daemon guards them"}
	for _, o := range r.Orders {
		lines = append(lines, fmt.Sprintf("%s for %s is %s, with %s known to be filled",
			&o, r.coins(o.Qty), inWords(o.Result), r.coins(o.Booked.Qty)))
	}
	unsaved := errors.Join(r.save(), r.saveTrade(r.Dir, "it did not finish, so it may have had more fills"))
	return strings.Join(append(lines, errors.Join(problem, err, unsaved).Error(),
		r.remedy()+" and then delete "+JournalIn(r.Dir)), "\n")
}

// remedy returns what to do about the leftovers. A partial fill of so small a trade leaves too little to sell.
func (r *run) remedy() string {
	coins, _ := r.books()
	if r.last().Result == core.Rejected && coins > 0 && !r.Before.Lot.MeetsMinimum(coins, r.Bid) {
		return r.coins(coins) + " is below the market's minimum, so another run can't sell it; " +
			"keep it or convert it at the exchange,"
	}
	return "run this command again, or cancel and sell at the exchange"
}

// endLast waits for the last order's final status, and cancels it first if it is a stop. It then
// waits for the exchange's order lists and balance to catch up.
func (r *run) endLast(ctx context.Context) error {
	o := r.last()
	end := r.executor.Poll
	want := core.Filled
	if o.Trigger > 0 {
		end = r.cancel
		want = core.Cancelled
		o.Abandon = true
		o.Successor = core.Action{}
	}
	if err := r.await(ctx, end, want); !o.Result.Final() {
		return err
	}
	time.Sleep(venue.ListsLag)
	return nil
}

// flatten ends the orders, and then tries one sell.
func (r *run) flatten(ctx context.Context) error {
	for ended := map[string]bool{}; ; {
		if err := r.endLast(ctx); err != nil {
			return err
		}
		ended[r.last().ID] = true
		// If the open orders can't be read, rely on the order's final status. finish reports the
		// read error.
		open, _ := r.readOpenOrders(ctx)
		if open = r.ours(open); len(open) == 0 {
			break
		}
		// Replacing a stop does not check the open orders, so this may be an earlier stop that was
		// wrongly reported as ended.
		i := slices.IndexFunc(r.Orders, func(o order) bool { return o.ID == open[0].ID })
		listed := r.Orders[i]
		if listed.Trigger > 0 {
			r.Orders = append(slices.Delete(r.Orders, i, i+1), listed)
		}
		r.open()
		if ended[r.last().ID] {
			return fmt.Errorf("the exchange reported the end of %s, but lists it as open", &listed)
		}
	}
	a, err := r.readAccount(ctx, nil)
	if err != nil {
		return err
	}
	r.noteBalance(&a)
	if r.held() == 0 {
		return nil
	}
	r.refreshBid(ctx)
	return r.submit(ctx, r.sellAt(r.Bid), core.Filled)
}

// finish removes rehearsal.json if at most dust is left. Otherwise its error describes the coins or
// orders that may remain.
func (r *run) finish(ctx context.Context) (string, error) {
	coins, _ := r.books()
	_, err := r.readAccount(ctx, func(a *core.Account) error {
		if max(coins, r.gained(a)-r.estimatedCoins())-r.unsold >= max(r.Before.Dust(), r.coinTolerance(), 1) {
			return fmt.Errorf("the fills leave %s, and the balance has changed by %s",
				r.coins(coins), r.coins(r.gained(a)))
		}
		coins = max(coins, r.gained(a))
		return nil
	})
	if slices.ContainsFunc(r.Orders, func(o order) bool { return !o.Result.Final() }) {
		err = errors.Join(err, errors.New("an order is not known to have ended"))
	}
	if err := errors.Join(err, r.expectOpen(ctx)); err != nil {
		return "", err
	}
	left := "no order and no coins are left"
	if coins > 0 {
		left = fmt.Sprintf("no order is left, and %s stays as dust, which is too little to sell", r.coins(coins))
	}
	if err := r.saveTrade(r.Dir, ""); err != nil {
		r.warnOnce("trade", err.Error())
	}
	return left, os.Remove(JournalIn(r.Dir))
}
