package loop

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// This file holds the rule for a failed ledger write: at most one more order is submitted, the
// fallback exit. It needs no new record, because its ID and terms were recorded with the last
// outcome. It sells at most the position, limited to the emergency slippage below the last fresh
// price in the ledger. It is tried once, so it fails if the market has fallen further. See
// core/fallback.go for its terms.
//
// The exit is submitted only while the Lease is held and every earlier order is resolved. An open
// order is cancelled first. Uniswap cannot cancel, so there a pending order blocks the exit. See
// exitWithoutLedger for the steps.
//
// The daemon halts in every case. The next process reconciles the exit with the venue before it
// submits any other order.
//
// No exit is submitted if the daemon has received an operator or manual halt, or if the ledger
// fails during startup or on the final records of a shutdown.

// ledgerFailed reports whether err is a failed ledger write, after which no order can be recorded
// before it is submitted.
func ledgerFailed(err error) bool {
	if err == nil { // fast path, taken on every tick
		return false
	}
	var halt *HaltError
	return errors.As(err, &halt) && (halt.Reason == HaltCommitFailed || halt.Reason == HaltLedgerPoisoned)
}

// fallbackOrder returns the fallback exit as an order to the venue.
func fallbackOrder(e *core.FallbackExit, qty fixed.Value, expires int64) venue.Order {
	o := venue.Order{ID: e.ID, Action: e.Action()}
	o.Qty, o.Expires = qty, expires
	return o
}

// exitIfLedgerFailed submits the fallback exit if err is a failed ledger write, and adds the result
// to the returned error for the halt report. The next process reconciles the exit with the venue.
func (l *Loop) exitIfLedgerFailed(err error) error {
	if !ledgerFailed(err) {
		return err
	}
	result := l.exitWithoutLedger()
	if result == "" {
		return err
	}
	l.Log.Error(err, "the ledger failed", "then", result)
	var halt *HaltError
	errors.As(err, &halt) // ledgerFailed found one
	return &HaltError{halt.Reason, fmt.Errorf("%w; %s", halt.Err, result)}
}

// exitWithoutLedger submits the fallback exit if a position is open and no other order can be live.
// It returns a description of what it did, or "" if there was nothing to do.
func (l *Loop) exitWithoutLedger() string {
	if !l.holds() {
		return ""
	}
	if l.requests.halt != "" || l.Leadership.Commands().Halt != "" {
		return l.kept("a halt was ordered")
	}
	if l.Leadership.Margin() <= 0 {
		return l.kept("the Lease is lost")
	}
	// Reserve half of the remaining lease time for the exit, in case the queries hang.
	queryCtx, cancel := l.Clock.within(context.Background(), min(l.orderTime(), l.Leadership.Margin()/2))
	defer cancel()
	if open := l.state.Open; open != nil && l.startup.String() == "" {
		id := open.ID
		if why := l.cancelWithoutLedger(queryCtx, open); why != "" {
			return l.kept("order " + id + " may be live: " + why)
		}
		l.startup.answered(id, l.state.Fallback)
	}
	if orders := l.startup.String(); orders != "" {
		return l.kept("the venue has not said yet what became of " + orders)
	}
	exit := l.state.Fallback
	if l.state.Position.Qty == 0 {
		return "nothing is held, by the venue's word"
	}
	if exit == nil {
		return l.kept("no exit was authorised")
	}
	qty := min(exit.Qty, l.state.Position.Qty)
	if a := l.Venue.Account(queryCtx); a.Err == "" {
		qty = min(qty, a.Base)
	}
	if qty <= 0 {
		return l.kept("the venue holds nothing to sell")
	}
	return l.sendFallback(exit, qty)
}

// fallbackLife returns the fallback exit's time to live. After a crash it blocks other orders for
// that long, so it is kept short: the tick's deadline, raised towards the 5 s that the
// configuration reserves for an order at Kraken.
func (l *Loop) fallbackLife() time.Duration {
	return min(l.orderLife(), max(l.Config.Tick.Deadline, 5*time.Second))
}

// sendFallback submits the exit with its own deadline, and returns a description of the result.
func (l *Loop) sendFallback(exit *core.FallbackExit, qty fixed.Value) string {
	if l.Leadership.Margin() <= 0 {
		return l.kept("the Lease ran out before it left")
	}
	ctx, cancel := l.Clock.within(context.Background(), l.orderTime())
	defer cancel()
	order := fallbackOrder(exit, qty, l.expires(l.fallbackLife()))
	a := l.Venue.Do(ctx, order)
	next, err := l.complete(&core.Outcome{Intent: exit.Seq, ID: exit.ID, Side: core.Sell}, order, a)
	if err == nil { // a non-final status is an error, and leaves the position unchanged
		l.state = next
	}
	if l.Server != nil {
		l.Server.Metrics().Order(string(core.Sell), string(a.Result))
	}
	return fmt.Sprintf("the fallback exit %s of %s was sent: %s %s; the position is now %s by the venue's word, and in the ledger when "+
		"it has been opened again",
		exit.ID, qty, a.Result, l.redacted(a.Reason), l.state.Position.Qty)
}

func (l *Loop) kept(why string) string {
	return fmt.Sprintf("the position of %s is kept, unguarded: the fallback exit was not sent: %s", l.state.Position.Qty, why)
}

// cancelWithoutLedger cancels an open order and applies its outcome in memory only. It returns why
// the order is still unresolved, or "".
func (l *Loop) cancelWithoutLedger(ctx context.Context, open *core.Intent) (why string) {
	a, _ := l.interpret(open, l.Venue.Cancel(ctx, venue.OrderOf(open)), asked)
	if !a.Result.Final() || a.Result == core.NotFound && l.mayStillArrive(open) {
		return fmt.Sprintf("%s %s", a.Result, a.Reason)
	}
	next, err := l.complete(&core.Outcome{Intent: open.Seq, ID: open.ID, Side: open.Side}, venue.OrderOf(open), a)
	if err != nil {
		return err.Error()
	}
	l.state = next
	return ""
}
