package execution

import (
	"context"
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for a failed ledger write: at most one more order is submitted, the
// fallback exit. It needs no new record, because its ID and terms were recorded with the last
// outcome. It sells at most the position, limited to the emergency slippage below the last fresh
// price in the ledger. It is tried once, so it fails if the market has fallen further. See
// core.FallbackExit for its terms.
//
// The exit is submitted only while the Lease is held and every earlier order is resolved. An open
// order is cancelled first. Uniswap cannot cancel, so there a pending order blocks the exit. An
// exchange stop that is still open is kept in place of the exit. See
// ExitWithoutLedger for the steps.
//
// If the price then passes that stop's limit, LowerStopWithoutLedger changes it into a sale. That needs no
// record either: the order's ID is in the ledger, and a change can't sell twice. Only if the exchange ends
// the stop instead of changing it does the fallback exit follow, at the present price. A stop that someone
// else has ended is followed by no order, because the owner may have sold.
//
// The daemon halts in every case. The next process reconciles the exit with the venue before it
// submits any other order.
//
// No exit is submitted if the daemon has received an operator or manual halt, or if the ledger
// fails during startup or on the final records of a shutdown.

// fallbackOrder returns the fallback exit as an order to the venue.
func fallbackOrder(exit *core.FallbackExit, qty fixed.Value, expires int64) venue.Order {
	o := venue.Order{ID: exit.ID, Action: exit.Action()}
	o.Qty = qty
	o.Expires = expires
	return o
}

// ExitWithoutLedger submits the fallback exit if a position is open, no other order can be live and
// no halt was ordered. It commits nothing. It returns a description of what it did, or "" if there
// was nothing to do.
func (e *Executor) ExitWithoutLedger(halted bool) string {
	if !e.Exposed() {
		return ""
	}
	if halted {
		return e.positionKeptMessage("a halt was ordered")
	}
	if e.Margin() <= 0 {
		return e.positionKeptMessage("the Lease is lost")
	}
	// No status is published between slow requests, because that would read the failed ledger.
	queryCtx, cancel := e.beginSeries(context.Background(), e.readTimeout(), venue.Series{})
	defer cancel()
	if open := e.State.Open; open != nil && e.Reconciling() == "" {
		id := open.ID
		if why := e.cancelWithoutLedger(queryCtx, open); why != "" && e.State.Protected() {
			return fmt.Sprintf("the position of %s is kept under its exchange stop %s at %s (%s)",
				e.State.Position.Qty, id, open.Trigger, why)
		} else if why != "" {
			return e.positionKeptMessage("order " + id + " may be live: " + why)
		}
		e.startup.resolved(id, e.State.Fallback)
	}
	if orders := e.Reconciling(); orders != "" {
		return e.positionKeptMessage("startup reconciliation is still waiting for " + orders)
	}
	exit := e.State.Fallback
	if e.State.Position.Qty == 0 {
		return "the venue's report leaves no position"
	}
	if exit == nil {
		return e.positionKeptMessage("no exit was authorized")
	}
	accountCtx, cancel := e.Clock.WithTimeout(queryCtx, e.readTimeout()) // The exit can do without slow balances.
	defer cancel()
	account := e.Venue.Account(accountCtx)
	return e.submitFallback(exit, account.Sellable(min(exit.Qty, e.State.Position.Qty), exit.Reference))
}

// MayLowerStop reports whether the open order is a stop that LowerStopWithoutLedger could change.
func (e *Executor) MayLowerStop() bool {
	return e.isExchange() && e.State.Stop() != nil && e.Reconciling() == ""
}

// LowerStopWithoutLedger runs an execution step in memory, if that sells below the limit of the exchange stop.
// o holds the readings. It commits nothing, and returns a description of what it did, or "".
func (e *Executor) LowerStopWithoutLedger(o core.StepObservation) string {
	const ended = "the stop order has ended, and no other order is submitted"
	if !e.stopMayBeOpen() {
		return ended
	}
	o.Lease = e.Lease()
	o.Expires = e.Expires(e.stepLife())
	next, step := core.Execute(e.Params, *e.State, &o)
	lowers := step.Change == nil || step.Change.Limit < e.State.Open.Limit
	if step.Cancel == "" || next.Exit == "" || !lowers || e.Margin() <= 0 {
		return ""
	}
	*e.State = next
	e.LoweredStop = step.Cancel
	status := e.requestCancel()
	why := e.applyWithoutLedger(e.State.Open, status)
	switch exit := e.State.Fallback; {
	case why != "":
		return "the stop order is still open: " + why
	case exit == nil:
		return "the stop order has sold the position"
	case status.External || status.Result == core.NotFound:
		return ended
	default:
		return e.submitFallback(exit, min(exit.Qty, e.State.Position.Qty))
	}
}

// stopMayBeOpen applies the status of the exchange stop in memory, and reports whether that is not final.
func (e *Executor) stopMayBeOpen() bool {
	ctx, cancel := e.beginSeries(context.Background(), e.readTimeout(), venue.Series{})
	defer cancel()
	return e.applyWithoutLedger(e.State.Open, e.queryOpen(ctx, false)) != ""
}

// submitFallback submits the exit with its own deadline, and returns a description of the result. The
// exit has only one try, so it always lives long enough for a slow exchange.
func (e *Executor) submitFallback(exit *core.FallbackExit, qty fixed.Value) string {
	if e.Margin() <= 0 {
		return e.positionKeptMessage("the Lease expired before it was submitted")
	}
	ctx, cancel := e.beginSeries(context.Background(), e.orderTimeout(), venue.Series{})
	defer cancel()
	order := fallbackOrder(exit, qty, e.Expires(e.longestLife(e.fallbackLife())))
	status := e.Venue.Do(ctx, order)
	next, err := e.completeOutcome(&core.Outcome{Intent: exit.Seq, ID: exit.ID, Side: core.Sell}, order, status)
	if err == nil { // a non-final status is an error, and leaves the position unchanged
		*e.State = *next
	}
	e.OnOutcome(order, &core.Outcome{ID: exit.ID, Side: core.Sell, Result: status.Result})
	return fmt.Sprintf("the fallback exit %s of %s was submitted: %s %s; "+
		"the venue's report leaves a position of %s, which is recorded when the ledger is reopened",
		exit.ID, qty, status.Result, status.Reason, e.State.Position.Qty)
}

func (e *Executor) positionKeptMessage(why string) string {
	return fmt.Sprintf("the position of %s is kept, unguarded: the fallback exit was not submitted: %s",
		e.State.Position.Qty, why)
}

// cancelWithoutLedger cancels an open order and applies its outcome in memory only. It returns why
// the order is still unresolved, or "". An exchange stop is only queried.
func (e *Executor) cancelWithoutLedger(ctx context.Context, open *core.Intent) (why string) {
	if open.Trigger > 0 {
		return e.applyWithoutLedger(open, e.queryOpen(ctx, true))
	}
	return e.applyWithoutLedger(open, e.Venue.Cancel(ctx, venue.OrderOf(open)))
}

// applyWithoutLedger applies a status of the open order in memory only. It returns why the order is
// still unresolved, or "".
func (e *Executor) applyWithoutLedger(open *core.Intent, status venue.OrderStatus) (why string) {
	status, changed := e.interpret(open, status, queried)
	if status.Kept && status.Result == core.Ambiguous {
		status.Result = core.Pending
	}
	if !status.Result.Final() || !changed {
		why = strings.TrimSpace(fmt.Sprintf("%s %s", status.Result, status.Reason))
	}
	if stopWorks := open.Trigger > 0 && status.Result == core.Pending; why != "" && !stopWorks {
		return why
	}
	next, err := e.completeOutcome(&core.Outcome{Intent: open.Seq, ID: open.ID, Side: open.Side},
		venue.OrderOf(open), status)
	if err != nil {
		return err.Error()
	}
	*e.State = *next
	return why
}
