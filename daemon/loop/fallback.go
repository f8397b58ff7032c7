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

// This file says what is sent if the ledger can't be written: at most the fallback exit. This
// sell needs no new record. Its ID and terms were recorded in advance, with the last outcome.
// It sells at most the position. Its limit is the emergency slippage below the last fresh price in
// the ledger. It is tried once, so it fails if the market has fallen further. core/fallback.go has
// its terms.
//
// The exit leaves only while the Lease is held, and after the venue has said what became of every
// earlier order. An open order is cancelled first. Uniswap can't cancel, so there a pending order
// prevents the exit. exitWithoutLedger has each step.
//
// In any case the ticking ends, and the daemon reports a halt. The next process asks the venue what
// became of the exit before any other order leaves.
//
// Nothing is sent if an order to halt has reached the daemon, from the operator or a person.
// Nothing is sent either if the ledger fails at the start, or at the last records of a shutdown.

// ledgerFailed reports whether err says that the ledger could not be written. From then on no order
// that leaves can have a record before it.
func ledgerFailed(err error) bool {
	if err == nil { // the usual case, at every tick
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

// exitIfLedgerFailed sends the fallback exit if err says that the ledger failed. The returned error
// also says what became of the exit, for the halt's report. The next process asks the venue about
// it again.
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

// exitWithoutLedger sends the fallback exit, if a position is held and no other order of ours can
// be live. It returns what it did, or "" if there was nothing to do.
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
	// Questions that hang must leave the exit half of what remains of the Lease.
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

// fallbackLife returns how long the fallback exit lives. After a crash, other orders wait that
// long. So it is the tick's deadline, raised towards the 5 s that the configuration reserves for an
// order at Kraken.
func (l *Loop) fallbackLife() time.Duration {
	return min(l.orderLife(), max(l.Config.Tick.Deadline, 5*time.Second))
}

// sendFallback sends the exit with a deadline of its own, and returns what became of it.
func (l *Loop) sendFallback(exit *core.FallbackExit, qty fixed.Value) string {
	if l.Leadership.Margin() <= 0 {
		return l.kept("the Lease ran out before it left")
	}
	ctx, cancel := l.Clock.within(context.Background(), l.orderTime())
	defer cancel()
	order := fallbackOrder(exit, qty, l.expires(l.fallbackLife()))
	a := l.Venue.Do(ctx, order)
	next, err := l.complete(&core.Outcome{Intent: exit.Seq, ID: exit.ID, Side: core.Sell}, order, a)
	if err == nil { // an answer that is not final is an error, and leaves the position as it was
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

// cancelWithoutLedger cancels an open order, and takes up what became of it without a record. It
// returns why that is not known, or "".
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
