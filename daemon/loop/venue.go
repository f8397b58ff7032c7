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

// This file holds the whole rule of an order whose answer was lost:
//
//  1. The order is Ambiguous, and stays open. A record says so, and a quarantine begins that a
//     person must release.
//  2. No other order leaves. If a sell is owed, each tick cancels an open buy or an expired sell,
//     where the venue can.
//  3. The venue is asked again at every tick, and between ticks after ever longer pauses. If a
//     Uniswap node does not know a sell or a burn, the same transaction is sent again. It executes
//     only once. No other order is ever sent again.
//  4. The venue's final answer is booked. "Not found" is final only after the order has expired,
//     because until then the order may still arrive. The loop waits until maxVenueSkew after the
//     expiry. A venue's package may wait longer before it says so: see its doc.go.
//
// If the process dies meanwhile, the next one finds the open order in the ledger, and goes on with
// step 2. It also asks about what the ledger may not have: see newStartupReconciliation. If the
// process died before step 1, and the venue answers now, no manual quarantine begins.
//
// Nothing else settles the order, not even a person's release. If the venue never answers, the
// agent never sells, and a person must sell at the exchange.

const (
	// maxVenueSkew is how far a venue's clock may be from ours. The venue has dropped an order that
	// expired longer ago than that.
	maxVenueSkew = 2 * time.Second
	// askPause is the time until the venue is asked between ticks for the first time. Each later
	// pause is half as long again, up to maxAskPause, because exchanges limit how often they may be
	// asked.
	askPause    = time.Second
	maxAskPause = 30 * time.Second
)

// startupReconciliation is what is not known of orders that an earlier process may have sent, besides the
// open intent. Only the venue's answer resolves it.
type startupReconciliation struct {
	// fallback is the ID of a fallback exit that may have left; empty if there is none.
	fallback string
	// until is the Unix time in milliseconds before which an order of an earlier process may still
	// reach the venue.
	until int64
	// intent is the ID of a buy that an earlier process left open while it held nothing. The
	// fallback exit that its outcome authorises may have left as well.
	intent string
	// since is the Unix time in milliseconds from which on the ledger may lack a record of an
	// order; 0 if it lacks none. known are the order IDs that the ledger has since then.
	since int64
	known []string
	// why the venue's orders since then are not known.
	why string
}

// newStartupReconciliation returns what is not known at a start. After a shutdown in order everything is
// known, unless a buy is open: a process before the last one may have sold what it filled. If a
// torn tail was cut off the ledger, the disk may have lost records that it had called durable. Then
// the venue is asked for all orders since the last outcome, if it can list them.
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

// answered notes that the outcome of an order is known, and which fallback exit it authorises. If
// an earlier process had left the order open, that exit may have left as well.
func (e *startupReconciliation) answered(id string, exit *core.FallbackExit) {
	if id == e.intent && exit != nil {
		e.fallback, e.intent = exit.ID, ""
	}
}

// String says which of these orders the venue is still asked for. It is empty if there are none. It
// does not name the open intent.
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

// venueReply is what the venue said at one tick.
type venueReply struct {
	fallback, open *venue.Answer // nil if not asked
	orders         []string
	ordersErr      error
	switchErr      error // of the dead man's switch
	account        core.Account
}

// askVenue asks about every order whose outcome is not known. First comes the fallback exit that
// may have left, then the open intent, and after a torn tail all orders. It writes no record.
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

// observeVenue asks what a tick needs to know of the venue: open orders and balances. It renews the
// dead man's switch while an order could be left live.
func (l *Loop) observeVenue(ctx context.Context) venueReply {
	r := l.askVenue(ctx)
	if v, ok := l.Venue.(venue.DeadMansSwitch); ok && l.holds() {
		r.switchErr = v.Renew(ctx)
	}
	r.account = l.Venue.Account(ctx)
	r.account.Err = l.redacted(r.account.Err)
	return r
}

// pollVenue asks the venue about open orders, and records what is new.
func (l *Loop) pollVenue(ctx context.Context) error {
	r := l.askVenue(ctx)
	return l.applyReply(&r)
}

// askBetweenTicks asks the venue about orders whose outcome is not known. It reports whether
// everything is known now and an exit waited for that. Then the next tick must begin at once.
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

// applyReply records what the venue said, and notes what is resolved by it.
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

// applyFallbackAnswer records what became of a fallback exit that an earlier process may have sent.
// Such an order lives for a moment, so only a final answer counts. While a buy is open, the answer
// waits: the exit sold what that buy filled.
func (l *Loop) applyFallbackAnswer(a venue.Answer) error {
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
		l.startup.fallback = "" // it never left
	case !a.Result.Final() || a.Result == core.NotFound:
	case sold > int64(l.state.Position.Qty):
		l.event(core.SettlementMismatch,
			fmt.Sprintf("exit %s sold %s, and the ledger's fills say %s", exit.ID, fixed.Value(sold), l.state.Position.Qty))
	default:
		l.Log.Info("a fallback exit had left when the ledger failed", "id", exit.ID, "result", string(a.Result))
		err := l.record(&core.Outcome{Intent: exit.Seq, ID: exit.ID, Side: core.Sell}, fallbackOrder(exit, exit.Qty, 0), a)
		// An earlier process may have heard this answer too, failed to record it, and sent the exit
		// that the answer authorises. So the venue is asked about that exit next. If the ledger
		// fails now, this process does not send it either.
		l.startup.fallback = ""
		if next := l.state.Fallback; next != nil {
			l.startup.fallback = next.ID
		}
		return err
	}
	return nil
}

// compareOrders compares the orders that the venue lists with those in the ledger. A person must
// look at one that the ledger lacks.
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

// call says what the venue was called for when it gave an answer.
type call int

const (
	ordered call = iota // to carry out the order
	asked               // to say what became of the order, or to cancel it
)

// interpret returns what an answer about the open intent means, and whether it is news. "Not found"
// is final only after the order's expiry: before, the order may still reach the venue. A venue that
// was just given an order and does not find it has not refused it.
func (l *Loop) interpret(open *core.Intent, a venue.Answer, c call) (venue.Answer, bool) {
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

// mayStillArrive reports whether the venue would still take an order that it has not got yet.
func (l *Loop) mayStillArrive(open *core.Intent) bool {
	return l.Clock.Wall().UnixMilli() <= open.Expires+maxVenueSkew.Milliseconds()
}

// recordAnswer records what the venue said about the open intent, if it is news.
func (l *Loop) recordAnswer(open *core.Intent, a venue.Answer, c call) error {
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

// complete fills an outcome in from an answer, and returns the state after the outcome. While a
// position is left, the outcome authorises a fallback exit.
func (l *Loop) complete(out *core.Outcome, o venue.Order, a venue.Answer) (core.State, error) {
	if a.Result == core.Dust && (o.Side != core.Sell || o.Qty < l.state.Position.Qty) {
		a.Result = core.Rejected // a part can still be sold with the rest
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

// record makes an outcome durable. If that fails, the state is still what the venue said: whoever
// must act without a ledger needs it.
func (l *Loop) record(out *core.Outcome, o venue.Order, a venue.Answer) error {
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
