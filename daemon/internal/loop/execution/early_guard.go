package execution

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file holds the rule for coins that have no order after a crash. The last process may have submitted
// its fallback exit, and only the exchange can rule that out, after more than 20 s. The coins don't wait
// for that if the balances show them all as free:
//
//   - Without other coins, the exchange executes only one of two sells. So any order may follow.
//   - With other coins, only the exchange stop may. If the fallback exit fills after all, it is booked,
//     and the stop is cancelled.
//
// The list of orders comes first, unless the ledger was written within recentLedger. So young a ledger is no
// old copy, and Kraken's rate limit has little room just after a trade.

const (
	// recentLedger is the age up to which a ledger's coins are guarded before the list of orders is read.
	recentLedger = 2 * time.Minute
	// guardFirstTime is for how long after a start the search for the fallback exit gives way to that rule.
	guardFirstTime = 3 * time.Second
)

// earlyGuardIsNext reports whether the rule has yet to read the balances. A search for the fallback exit could
// use up the rate limit first.
func (e *Executor) earlyGuardIsNext() bool {
	return e.Clock.Boot() < e.startup.guardFirstUntil && e.MayGuardEarly()
}

// MayGuardEarly reports whether an execution step may have work, although startup reconciliation has not ended.
func (e *Executor) MayGuardEarly() bool {
	s := &e.startup
	unguarded := e.Params.ChangesStop && e.State.Position.Qty > 0 && e.State.Open == nil
	compared := s.since == 0 || s.ordinary && s.recent && !s.listed && s.lacked == ""
	return unguarded && compared && e.reconciling() != "" && e.reconciling() == e.Reconciling()
}

// guardsEarly reports whether the rule allows an order now. It reads the balances, unless o has them.
func (e *Executor) guardsEarly(o *core.StepObservation) bool {
	if !e.MayGuardEarly() {
		return false
	}
	if o.Account == nil || o.Account.Err != "" {
		ctx, cancel := e.SeriesIfSlow(context.Background(), min(salesTimeout, e.readTimeout()))
		defer cancel()
		o.Account = new(e.Venue.Account(ctx))
	}
	e.startup.guardFirstUntil = 0
	a := o.Account
	qty := e.State.Position.Qty
	return a.Err == "" && !a.Assumed && a.Base >= e.State.Covered.Surplus+qty-qty/50
}

// sharesAccount reports whether the account had coins besides the position, which a second sell could take.
func (e *Executor) sharesAccount() bool { return e.State.Covered.Surplus >= e.State.Position.Qty/50 }
