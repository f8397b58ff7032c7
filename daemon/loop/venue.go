package loop

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/replay"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// This file holds the complete rule for an order whose response was lost:
//
//  1. The order is recorded as Ambiguous and stays open. A manual quarantine starts.
//  2. No other order is submitted. If an exit is pending, each tick cancels an open buy or an
//     expired sell, if the venue supports that.
//  3. The order is polled at every tick, and between ticks with exponential backoff. If a Uniswap
//     node does not know a sell or a burn, the same transaction is rebroadcast; it can execute only
//     once. No other order is ever resubmitted.
//  4. The final status is booked. "Not found" is final only after the order has expired, because
//     until then it may still be in flight. The loop waits for maxVenueSkew past the expiry. A
//     venue's package may wait longer before it reports NotFound: see its doc.go.
//
// If the process dies meanwhile, the next one finds the open order in the ledger and resumes at
// step 2. It also reconciles orders that the ledger may be missing: see newStartupReconciliation.
// If the process died before step 1 and the venue now reports a status, no manual quarantine
// starts.
//
// Nothing else resolves the order, not even a manual release. If the venue never responds, the
// agent never sells, and the user must sell at the exchange.

const (
	// maxVenueSkew is the tolerated skew between the venue's clock and ours. An order that expired
	// longer ago than this can no longer execute.
	maxVenueSkew = 2 * time.Second
	// askPause is the initial delay for polling the venue between ticks. It grows by a factor of
	// 1.5 up to maxAskPause, to respect the exchanges' rate limits.
	askPause    = time.Second
	maxAskPause = 30 * time.Second
)

// startupReconciliation tracks the orders, other than the open intent, that a previous process may
// have submitted. Only the venue can resolve them.
type startupReconciliation struct {
	// fallback is the ID of a fallback exit that may have been submitted; empty if there is none.
	fallback string
	// until is the Unix time in milliseconds until which a previous process's order may still be in
	// flight.
	until int64
	// intent is the ID of a buy that a previous process left open while flat. The fallback exit
	// that its outcome authorizes may have been submitted too.
	intent string
	// since is the Unix time in milliseconds from which the ledger may be missing orders; 0 if it
	// is complete. known holds the order IDs that the ledger has since then.
	since int64
	known []string
	// why is the last error from listing the venue's orders.
	why string
}

// newStartupReconciliation determines what to reconcile at startup. A graceful shutdown leaves
// nothing, unless a buy is open: an even earlier process may have sold its fills. If a torn tail
// was truncated, the disk may have lost acknowledged writes. All orders since the last outcome are
// then listed, if the venue supports that.
func newStartupReconciliation(
	r *replay.Replayer, torn bool, v venue.Venue, boot time.Time, fallbackLife time.Duration,
) (e startupReconciliation) {
	buying := r.State.Open != nil && r.State.Open.Side == core.Buy
	if r.Stopped && !buying {
		return e
	}
	e.until = boot.Add(fallbackLife + maxVenueSkew).UnixMilli()
	if exit := r.State.Fallback; exit != nil {
		e.fallback = exit.ID
	} else if buying {
		e.intent = r.State.Open.ID
	}
	if _, lists := v.(venue.OrderLister); lists && (torn || r.TornSince) {
		e.since, e.known = r.SettledMS+1, r.OrderIDs
	}
	return e
}

// answered notes that order id has an outcome, which authorizes exit. If a previous process left
// that order open, the exit may have been submitted too and must be reconciled next.
func (e *startupReconciliation) answered(id string, exit *core.FallbackExit) {
	if id == e.intent && exit != nil {
		e.fallback, e.intent = exit.ID, ""
	}
}

// String describes the orders still being reconciled, excluding the open intent. It is empty once
// reconciliation is complete.
func (e *startupReconciliation) String() string {
	var open []string
	if e.fallback != "" {
		open = append(open, "exit "+e.fallback)
	}
	if e.since != 0 {
		open = append(open, fmt.Sprintf("orders since %d: %s", e.since, e.why))
	}
	return strings.Join(open, "; ")
}

// venueReply collects the venue's responses during one poll.
type venueReply struct {
	fallback, open *venue.OrderStatus // nil if not queried
	orders         []string
	ordersErr      error
	switchErr      error // of the dead man's switch
	account        core.Account
}

// askVenue queries every unresolved order: a fallback exit that may have been submitted, then the
// open intent, then, after a torn tail, the list of all orders. It writes no record.
func (l *Loop) askVenue(ctx context.Context) (r venueReply) {
	if l.startup.fallback != "" && l.state.Fallback != nil {
		a := l.Venue.Query(ctx, fallbackOrder(l.state.Fallback, l.state.Fallback.Qty, 0))
		r.fallback = &a
	}
	if open := l.state.Open; open != nil {
		order := venue.OrderOf(open)
		order.Resend = l.Leadership.Margin() > 0
		a := l.Venue.Query(ctx, order)
		r.open = &a
	}
	if v, lists := l.Venue.(venue.OrderLister); lists && l.startup.since != 0 {
		r.orders, r.ordersErr = v.OrdersSince(ctx, l.startup.since)
	}
	return r
}

// observeVenue fetches order statuses and balances for a tick. It also renews the dead man's switch
// while there is a position or an open order.
func (l *Loop) observeVenue(ctx context.Context) venueReply {
	r := l.askVenue(ctx)
	if v, ok := l.Venue.(venue.DeadMansSwitch); ok && l.holds() {
		r.switchErr = v.Renew(ctx)
	}
	r.account = l.Venue.Account(ctx)
	r.account.Err = l.redacted(r.account.Err)
	return r
}

// pollVenue queries unresolved orders and records any changes.
func (l *Loop) pollVenue(ctx context.Context) error {
	r := l.askVenue(ctx)
	return l.applyReply(&r)
}

// askBetweenTicks polls unresolved orders. It reports whether all are now resolved and an exit was
// waiting for that, in which case the next tick must start immediately.
func (l *Loop) askBetweenTicks(ctx context.Context) (exitWaits bool, err error) {
	known := func() bool { return l.state.Open == nil && l.startup.String() == "" }
	if known() || l.Leadership.Err() != nil {
		return false, nil
	}
	ctx, cancel := l.Clock.within(context.WithoutCancel(ctx), l.Config.Tick.Deadline)
	defer cancel()
	l.ended = l.exitIfLedgerFailed(l.pollVenue(ctx)) //nolint:contextcheck // an order has a deadline of its own
	exitWaits = known() && l.state.Position.Qty > 0 && (l.state.Exit != "" || l.last.record.Denied != "")
	return exitWaits, l.ended
}

// applyReply records the venue's responses and advances startup reconciliation.
func (l *Loop) applyReply(r *venueReply) error {
	e := &l.startup
	if r.switchErr != nil {
		l.event(core.VenueUnreachable, "the dead man's switch was not renewed: "+l.redacted(r.switchErr.Error()))
	}
	if open := l.state.Open; open != nil && r.open != nil {
		err := l.recordAnswer(open, *r.open, asked)
		e.answered(open.ID, l.state.Fallback)
		if err != nil {
			return err
		}
	}
	if r.fallback != nil {
		if err := l.applyFallbackAnswer(*r.fallback); err != nil {
			return err
		}
	}
	if exit := l.state.Fallback; exit == nil || exit.ID != e.fallback {
		e.fallback = ""
	}
	if e.since != 0 {
		l.compareOrders(r)
	}
	return nil
}

// applyFallbackAnswer records the status of a fallback exit that a previous process may have
// submitted. The order is short-lived, so only a final status is recorded. That is deferred while a
// buy is open, because the exit sold that buy's fills.
func (l *Loop) applyFallbackAnswer(a venue.OrderStatus) error {
	exit, open := l.state.Fallback, l.state.Open
	if exit == nil || open != nil && open.Side == core.Buy {
		return nil
	}
	var sold int64
	for _, f := range a.Fills {
		sold += int64(f.Qty)
	}
	switch {
	case a.Result == core.NotFound && l.Clock.Wall().UnixMilli() > l.startup.until:
		l.startup.fallback = "" // it was never submitted
	case !a.Result.Final() || a.Result == core.NotFound:
	case sold > int64(l.state.Position.Qty):
		l.event(core.SettlementMismatch,
			fmt.Sprintf("exit %s sold %s, and the ledger's fills say %s", exit.ID, fixed.Value(sold), l.state.Position.Qty))
	default:
		l.Log.Info("a fallback exit had left when the ledger failed", "id", exit.ID, "result", string(a.Result))
		err := l.record(&core.Outcome{Intent: exit.Seq, ID: exit.ID, Side: core.Sell}, fallbackOrder(exit, exit.Qty, 0), a)
		// A previous process may have received the same status, failed to record it, and submitted
		// the exit that it authorizes. So that exit is reconciled next. If the ledger fails now,
		// this process does not submit it either.
		l.startup.fallback = ""
		if next := l.state.Fallback; next != nil {
			l.startup.fallback = next.ID
		}
		return err
	}
	return nil
}

// compareOrders checks the venue's order list against the ledger. An order that the ledger lacks
// starts a manual quarantine.
func (l *Loop) compareOrders(r *venueReply) {
	e := &l.startup
	if r.ordersErr != nil {
		e.why = l.redacted(r.ordersErr.Error())
		return
	}
	for _, id := range r.orders {
		if !slices.Contains(e.known, id) {
			l.event(core.OrderAmbiguous,
				fmt.Sprintf("the venue has order %s since the last outcome, and the ledger whose torn tail was cut has not", id))
		}
	}
	e.since, e.known, e.why = 0, nil, ""
}

// call is the kind of request that a venue responded to.
type call int

const (
	ordered call = iota // submitting the order
	asked               // querying or cancelling it
)

// interpret normalizes a response about the open intent, and reports whether it has anything new to
// record. "Not found" is final only after the order's expiry, because it may still be in flight. In
// response to the submission itself, "not found" is Ambiguous and not a rejection.
func (l *Loop) interpret(open *core.Intent, a venue.OrderStatus, c call) (venue.OrderStatus, bool) {
	a.Reason = l.redacted(a.Reason)
	switch a.Result {
	case core.Filled, core.Partial, core.Rejected, core.Cancelled, core.Dust, core.Pending, core.Ambiguous:
	case core.NotFound:
		if c == ordered {
			a.Result, a.Reason = core.Ambiguous, "the venue does not find the order that it was just given: "+a.Reason
			break
		}
		if l.mayStillArrive(open) {
			return a, false
		}
	default:
		a.Reason = fmt.Sprintf("the venue answered %q: %s", a.Result, a.Reason)
		a.Result = core.Ambiguous
	}
	known := l.outcomes[open.ID] && open.Ambiguous == (a.Result == core.Ambiguous)
	return a, a.Result.Final() || len(a.Fills) > 0 || !known
}

// mayStillArrive reports whether the venue would still accept the order if it arrived now.
func (l *Loop) mayStillArrive(open *core.Intent) bool {
	return l.Clock.Wall().UnixMilli() <= open.Expires+maxVenueSkew.Milliseconds()
}

// recordAnswer records a response about the open intent, unless it has nothing new.
func (l *Loop) recordAnswer(open *core.Intent, a venue.OrderStatus, c call) error {
	a, changed := l.interpret(open, a, c)
	if !changed {
		return nil
	}
	if err := l.record(&core.Outcome{Intent: open.Seq, ID: open.ID, Side: open.Side}, venue.OrderOf(open), a); err != nil {
		return err
	}
	if l.outcomes[open.ID] = true; a.Result.Final() {
		delete(l.outcomes, open.ID)
	}
	return nil
}

// complete fills in an outcome from the venue's response, and returns the resulting state. If a
// position remains, the outcome authorizes a fallback exit.
func (l *Loop) complete(out *core.Outcome, o venue.Order, a venue.OrderStatus) (core.State, error) {
	if a.Result == core.Dust && (o.Side != core.Sell || o.Qty < l.state.Position.Qty) {
		a.Result = core.Rejected // only a whole position is dust; a part can be sold with the rest
	}
	out.Result, out.Fills, out.Gas, out.Reason, out.Replay = a.Result, a.Fills, a.Gas, l.redacted(a.Reason), a.Replay
	next, err := core.ApplyOutcome(l.state, out)
	if err != nil {
		return next, err
	}
	token := ""
	if v, ok := l.Venue.(venue.ResendTokens); ok && next.Position.Qty > 0 {
		token = v.Next(o, a)
	}
	out.Fallback, err = core.AuthorizeExit(&l.boot.Params, &l.state, &next, out, token)
	next.Fallback = out.Fallback
	return next, err
}

// record commits an outcome. The in-memory state is updated even if the commit fails, because the
// fallback exit needs the current position.
func (l *Loop) record(out *core.Outcome, o venue.Order, a venue.OrderStatus) error {
	next, err := l.complete(out, o, a)
	if err != nil {
		return &HaltError{HaltOutcomeRefused, err}
	}
	l.state = next
	receipt, err := l.commit(ledger.KindOutcome, l.Clock.Wall().UnixMilli(), *out)
	if err != nil {
		return err
	}
	l.state = next.Authorised(receipt.Seq)
	l.Log.Info("outcome", "side", string(out.Side), "result", string(out.Result), "id", out.ID, "fills", out.Fills, "why", out.Reason,
		"position", next.Position.Qty.String())
	if l.Server != nil {
		l.Server.Metrics().Order(string(out.Side), string(out.Result))
	}
	return nil
}
