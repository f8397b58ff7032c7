package execution

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// This file holds what is known about an order without a final status, and the way out if the venue
// never reports one: a manual resolution. See core.Resolution for its terms.

const (
	// maxErrBytes bounds the venue's explanation in records and reports.
	maxErrBytes = 160
	// verifyInterval is the time between two queries about manually resolved orders. They share the
	// venue's rate limit with exits.
	verifyInterval = time.Minute
)

// lastResponse is the venue's latest response about an order.
type lastResponse struct {
	id  string
	err string
	// notFound is true if the venue has responded that it has no such order.
	notFound bool
	// transaction is the order's state on a chain, as of the last response that had one.
	transaction core.Transaction
	// failingSince is the Unix time in milliseconds since which every response was Ambiguous, or 0.
	failingSince int64
}

// noteResponse remembers a response about an order, and logs it if the explanation for an unknown
// status has changed. A venue's Reason contains no credentials: see venue.OrderStatus.
func (e *Executor) noteResponse(last *lastResponse, id string, status *venue.OrderStatus) {
	next := lastResponse{id: id, err: oneLine(status.Reason), notFound: status.Result == core.NotFound}
	next.transaction = status.Transaction
	if last.id == id && status.Result != core.Ambiguous {
		next.transaction = cmp.Or(next.transaction, last.transaction)
	}
	if status.Result == core.Ambiguous {
		next.failingSince = e.Clock.Wall().UnixMilli()
		if last.id == id && last.failingSince != 0 {
			next.failingSince = last.failingSince
		}
		if next != *last {
			e.Log.Info("an order has an unknown status; retrying", "id", id, "error", next.err)
		}
	}
	*last = next
}

// oneLine returns at most maxErrBytes of text, without unprintable characters.
func oneLine(text string) string {
	text = strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, text)
	return clip.Bytes(text, maxErrBytes)
}

// Unresolved returns the order whose final status is awaited, or nil. That is the open intent, or
// else a fallback exit that a previous process may have submitted. A resting stop counts only while
// its status can't be read. A fallback exit was rarely sent at all, so it counts only once the
// venue has shown it or has failed to respond. Until then, only Reconciling names it.
func (e *Executor) Unresolved() *core.UnresolvedOrder {
	order, last := e.unresolvedOrder()
	if order == nil {
		return nil
	}
	if last == &e.lastFallback && (last.id != order.ID || last.notFound) {
		return nil
	}
	u := &core.UnresolvedOrder{ID: order.ID, Side: order.Side, Qty: order.Qty + order.Booked.Qty}
	var transaction core.Transaction
	if last.id == order.ID {
		u.Err = last.err
		transaction = last.transaction
	}
	// Only the user may be able to end an ambiguous order that has no transaction to look for.
	if e.OnChain() && (!order.Ambiguous || transaction.Hash != "") {
		u.Transaction = &transaction
	}
	// The order's submission time does not survive a restart, so derive it from the expiry, which
	// does.
	switch {
	case order.Trigger > 0:
		u.Since = last.failingSince
	case order == e.State.Open:
		u.Since = min(order.Expires-e.Tick.OrderLife().Milliseconds(), e.openSince)
	default:
		u.Since = order.Expires - e.longestLife(e.fallbackLife()).Milliseconds()
	}
	return u
}

// unresolvedOrder returns the order whose final status is awaited, with the venue's latest response
// about it.
func (e *Executor) unresolvedOrder() (*core.Intent, *lastResponse) {
	open := e.State.Open
	if open != nil && (open.Trigger == 0 || e.lastOpen.id == open.ID && e.lastOpen.failingSince != 0) {
		return open, &e.lastOpen
	}
	if exit := e.State.Fallback; exit != nil && exit.ID == e.startup.fallback {
		order := &core.Intent{Action: exit.Action(), Seq: exit.Seq, ID: exit.ID}
		order.Expires = e.Clock.Wall().Add(e.inFlightFor(order) - venue.MaxSkew).UnixMilli()
		return order, &e.lastFallback
	}
	return nil, nil
}

// Explain adds to a tick's observation what is known about unresolved and manually resolved orders.
// r is the tick's reply, which must have been applied.
//
// An unknown status only blocks buys at first. OrderAmbiguous is raised if the status is still
// unknown after the order's expiry plus the maximum price age. The quarantine then ends
// automatically after the order is settled. A failed query about a resting stop is not an anomaly,
// because that would sell a position that is protected.
func (e *Executor) Explain(obs *core.Observation, r *Reply) {
	if u := e.Unresolved(); u != nil && (u.Err != "" || u.Transaction != nil) {
		obs.Unresolved = u
	}
	obs.Events = append(obs.Events, e.takeReorganization()...)
	if open := e.State.Open; open != nil && e.statusOverdue(open) {
		obs.Events = append(obs.Events,
			core.Anomaly{
				Code:   core.OrderAmbiguous,
				Args:   core.Args{Side: open.Side, Qty: open.Qty},
				Detail: e.lastOpen.err,
			})
	}
	if v := r.verification; v != nil && v.status.Result.Final() {
		obs.Verified = v.order.ID
		obs.Reported = v.order.Reported(v.status.Result, v.status.Fills, v.status.Gas)
		if why := v.order.Contradiction(v.status.Result, v.status.Fills); why != "" {
			obs.Events = append(obs.Events, core.Anomaly{Code: core.ResolutionContradicted, Detail: why})
		}
	}
}

// statusOverdue reports whether an order's status has been unknown for so long that it is an
// anomaly. That never applies to an exchange stop.
func (e *Executor) statusOverdue(order *core.Intent) bool {
	return order.Ambiguous && order.Trigger == 0 && -e.inFlightFor(order) > e.maxPriceAge()
}

// maxPriceAge returns the highest maximum price age of any source, or the grace of an outage if that
// is longer.
func (e *Executor) maxPriceAge() time.Duration {
	return time.Duration(max(slices.Max(e.Params.Freshness.MaxAgeMS), e.Params.Outage.GraceMS)) * time.Millisecond
}

// Resolve records the outcome that the user states for the unresolved order. It returns a message
// for the user, and whether the ledger now has that statement. Repeating a statement changes
// nothing. An error means that the record could not be written.
func (e *Executor) Resolve(r core.Resolution) (text string, done bool, err error) {
	for _, before := range e.State.Resolved {
		if before.ID == r.ID && !before.Estimated {
			return fmt.Sprintf("order %s was already resolved by %s: %s", r.ID, before.By, describe(before.Total)),
				before.Total == r.Total, nil
		}
	}
	order, _ := e.unresolvedOrder()
	switch {
	case order == nil:
		return "nothing resolved: no order has an unknown status", false, nil
	case order.ID != r.ID:
		return fmt.Sprintf("nothing resolved: expected order %s, found %s", order.ID, r.ID), false, nil
	case e.mayStillArrive(order):
		return fmt.Sprintf("nothing resolved: the venue may still accept order %s; check it again after %s", r.ID,
			e.Clock.Wall().Add(e.inFlightFor(order)).UTC().Format(time.RFC3339)), false, nil
	}
	result, fills, invalid := r.Outcome(order)
	if invalid == nil {
		invalid = e.checkWithVenue(order, fills)
	}
	if invalid != nil {
		return "nothing resolved: " + invalid.Error(), false, nil
	}
	out := &core.Outcome{Intent: order.Seq, ID: order.ID, Side: order.Side, Resolution: &r}
	status := venue.OrderStatus{Result: result, Fills: fills, Reason: "stated by " + r.By}
	if _, invalid := e.completeOutcome(new(*out), venue.OrderOf(order), status); invalid != nil {
		return "nothing resolved: " + invalid.Error(), false, nil
	}
	err = e.record(out, venue.OrderOf(order), status)
	mayBeOpen := order.Trigger > 0 || result != core.Filled && order.Side != core.Burn
	if order.Trigger > 0 && err == nil && e.Margin() > 0 {
		// Cancel the stop in case it still rests at the venue, so that it does not duplicate its
		// replacement. verify repeats the cancel.
		ctx, cancel := e.SeriesIfSlow(context.Background(), e.orderTimeout()/2)
		defer cancel()
		stop := venue.OrderOf(order)
		stop.Abandon = true
		after := e.Venue.Cancel(ctx, stop).Result
		mayBeOpen = !after.Final() || after == core.NotFound
	}
	if mayBeOpen && err == nil {
		e.leave(order, ResolvedManually)
	}
	delete(e.outcomes, order.ID)
	e.startup.resolved(order.ID, e.State.Fallback)
	if exit := e.State.Fallback; exit == nil || exit.ID != e.startup.fallback {
		e.startup.fallback = ""
	}
	return fmt.Sprintf("order %s is resolved: %s; the position is %s", r.ID, describe(r.Total), e.State.Position.Qty),
		err == nil, err
}

// checkWithVenue checks a manual resolution. It returns an error if the venue does report a usable
// status for the order, or if the account contradicts the stated fills.
func (e *Executor) checkWithVenue(order *core.Intent, fills []core.Fill) error {
	ctx, cancel := e.SeriesIfSlow(context.Background(), e.orderTimeout())
	defer cancel()
	sent := venue.OrderOf(order)
	sent.OtherCoins = e.State.Covered.Surplus
	if status := e.Venue.Query(ctx, sent); status.Result != core.Ambiguous && status.Result != core.NotFound {
		out := core.Outcome{Intent: order.Seq, ID: order.ID, Side: order.Side}
		if _, unusable := e.completeOutcome(&out, sent, status); unusable == nil {
			return fmt.Errorf("the venue reports the order as %s, and its report counts", status.Result)
		}
	}
	if order == e.State.Open && e.startup.fallback != "" {
		// Skip the balance check. A fallback exit may have changed the balance, which is checked
		// when that exit is resolved.
		return nil
	}
	account := e.Venue.Account(ctx)
	return e.State.CheckBalance(order, fills, &account)
}

func describe(total core.Fill) string {
	if total.Qty == 0 {
		return "not executed"
	}
	text := fmt.Sprintf("filled %s at %s, fee %s", total.Qty, total.Price, total.Fee)
	if total.BaseFee != 0 {
		text += fmt.Sprintf(" and %s in coins", total.BaseFee)
	}
	return text
}

// verification is the venue's response about a manually resolved order.
type verification struct {
	order  core.ResolvedOrder
	status venue.OrderStatus
}

// verify asks the venue about one order whose outcome the user has stated, taking such orders in
// turn. It returns nil if no query is due. A stop is cancelled instead: if it still rests, the
// ledger does not account for it, and it locks the coins. Other queries wait while an exit is
// pending.
func (e *Executor) verify(ctx context.Context) *verification {
	if len(e.State.Resolved) == 0 || e.Clock.Boot() < e.verifyAt || e.Margin() <= 0 {
		return nil
	}
	waiting := slices.DeleteFunc(slices.Clone(e.State.Resolved), func(r core.ResolvedOrder) bool {
		return r.Verified || r.Estimated || e.State.Exit != "" && r.Action.Trigger == 0
	})
	if len(waiting) == 0 {
		return nil
	}
	e.verifyAt = e.Clock.Boot() + verifyInterval
	e.verifications++
	r := waiting[e.verifications%len(waiting)]
	ask := e.Venue.Query
	if r.Action.Trigger > 0 {
		ask = e.Venue.Cancel
	}
	return &verification{r, ask(ctx, venue.Order{ID: r.ID, Action: r.Action, Abandon: true})}
}
