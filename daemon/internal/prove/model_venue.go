package prove

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// response is a possible response of the venue about an open intent.
type response struct {
	result core.Result
	// fill is how much of the open quantity is filled.
	fill amount
	// slip is set if the fill's price is worse than the order's limit.
	slip bool
	// gain is set if the trade is profitable after this fill.
	gain bool
	// An exchange stop is rejected because of an outage (transient), or because it would trigger at
	// once (wouldTrigger).
	transient, wouldTrigger bool
	// An exchange stop has a new trigger (moved), or has been changed into the sale (selling).
	// Either may be reported at any time, because a change can arrive late, and its record can be
	// lost.
	moved, selling bool
}

type amount uint8

const (
	none amount = iota
	part        // Half of a full order is filled.
	all
)

// responses lists everything that the venue may report about an order, simplest first. Dust is left
// out, because it is equivalent to a sale at a loss.
var responses = func() (list []response) {
	// Filled with no new quantity is the response for a burn, or for an order whose fills are
	// already booked.
	list = []response{{result: core.Filled}}
	for flags := range 4 {
		slip := flags&1 > 0
		gain := flags&2 == 0
		for _, a := range []response{
			{result: core.Filled, fill: all}, {result: core.Partial, fill: part}, {result: core.Pending, fill: part},
			{result: core.Pending, fill: all},
			{result: core.Ambiguous, fill: part}, {result: core.Ambiguous, fill: all},
		} {
			a.slip = slip
			a.gain = gain
			list = append(list, a)
		}
	}
	for _, r := range []core.Result{core.Pending, core.Cancelled, core.Rejected, core.NotFound, core.Ambiguous} {
		list = append(list, response{result: r})
	}
	// A change that fails leaves the stop Pending. After one that is rejected, the venue cancels
	// the stop.
	for _, a := range slices.Clone(list) {
		if !a.slip && (a.fill != none || a.result == core.Pending || a.result == core.Cancelled) {
			moved, selling := a, a
			moved.moved = true
			selling.selling = true
			list = append(list, moved, selling)
		}
	}
	return append(list, response{result: core.Rejected, transient: true},
		response{result: core.Rejected, wouldTrigger: true})
}()

// changed reports whether the response states new terms of an exchange stop.
func (a *response) changed() bool { return a.moved || a.selling }

// fits reports whether the venue may give this response about the open intent of b. It never sells
// more than we hold.
func (a *response) fits(b *book) bool {
	if sides[b.openSide] == core.Sell && (a.fill == all && b.openQty > b.qty || a.fill == part && b.qty == 0) {
		return false
	}
	order := sides[b.openSide] != core.Burn
	switch {
	case a.changed() && (b.stop == noStop || b.qty == 0):
		return false
	case a.transient || a.wouldTrigger:
		return b.stop != noStop
	case a.result == core.Rejected && b.stop != noStop:
		// Skip any other rejection of an exchange stop. It equals wouldTrigger followed by a Manual
		// quarantine, which is explored anyway.
		return false
	case !order:
		return a.fill == none
	case a.fill == none:
		return a.result != core.Filled || b.openQty == 0
	case a.fill == part && b.openQty < 2, b.openQty == 0:
		return false
	}
	// A buy realizes no profit or loss, so only one variant of it is tried.
	return a.gain || sides[b.openSide] == core.Sell
}

// canExit reports whether the response brings the agent closer to being flat. An open sell must
// fill, at least in part. Any other order must reach a final status, so that a sell can follow. An
// exchange stop must be confirmed, and may then stay open until its change or cancel is requested.
// So may a sale that already rests: core must replace it.
func (a *response) canExit(b *book) bool {
	if b.stop != noStop {
		return b.cancellable() || a.result.Final() || b.stop == stopPendingNew && a.result == core.Pending
	}
	if sides[b.openSide] == core.Sell {
		return a.result == core.Filled || a.result == core.Partial
	}
	return a.result.Final()
}

// faultFree reports whether the response is fault-free, which normally means a complete fill within the
// limit price. A sell that can no longer be filled is cancelled instead. An exchange stop may also
// stay open, or be cancelled.
func (a *response) faultFree(b *book) bool {
	staysOpen := b.stop != stopPendingCancel && *a == response{result: core.Pending}
	if b.stop != noStop && (a.result == core.Cancelled || staysOpen) {
		return true
	}
	if sides[b.openSide] == core.Sell && b.openQty > b.qty {
		return a.result == core.Cancelled
	}
	return a.result == core.Filled && !a.slip
}

// fitsFallback reports whether the venue may give this response about a fallback exit. The status
// must be final. NotFound is left out, because it does not change the state.
func (a *response) fitsFallback(b *book) bool {
	switch {
	case b.qty == 0:
		return false
	case !a.result.Final() || a.result == core.NotFound || a.transient || a.wouldTrigger || a.changed():
		return false
	case a.result == core.Filled:
		return a.fill == all
	}
	return a.fill == none || b.qty > 1
}

// outcome returns the response as an outcome record for the open intent of s, or for its fallback
// exit. It sets the position's cost basis so that the fill is a gain or a loss.
func (a *response) outcome(s *core.State, fallback bool) *core.Outcome {
	var seq uint64
	var id string
	var order core.Action
	if fallback {
		seq = s.Fallback.Seq
		id = s.Fallback.ID
		order = s.Fallback.Action()
	} else {
		seq = s.Open.Seq
		id = s.Open.ID
		order = s.Open.Action
	}
	out := &core.Outcome{Intent: seq, ID: id, Side: order.Side, Result: a.result, Reason: "reported",
		Stop: order.Trigger > 0, Transient: a.transient, WouldTrigger: a.wouldTrigger}
	switch {
	case a.moved:
		out.Changed = &order
	case a.selling:
		out.Changed = &core.Action{Side: core.Sell, Limit: saleLimit, Reference: price, Reason: order.Reason}
		out.MS = changedMS
	}
	if a.fill == none {
		return out
	}
	f := core.Fill{Qty: unit, Price: order.Limit}
	if a.fill == all {
		f.Qty = order.Qty
	}
	if a.slip {
		if order.Side == core.Buy {
			f.Price += overshoot
		} else {
			f.Price -= overshoot
		}
	}
	if order.Side == core.Sell {
		s.TradePnL = 0
		s.Position.Cost = 1000 * s.Position.Qty
		if a.gain {
			s.Position.Cost = fixed.Value(1)
		}
	}
	out.Fills = []core.Fill{f}
	return out
}

// settle applies an outcome as the daemon does. If a position remains, it also authorizes the
// fallback exit.
func settle(c Coordinator, p *core.Params, s core.State, out *core.Outcome, seq uint64) (core.State, error) {
	next, err := c.ApplyOutcome(s, out)
	if err != nil {
		return s, err
	}
	out.Fallback, err = core.AuthorizeExit(p, &s, &next, out, "")
	if err != nil {
		return s, err
	}
	if next, err = c.ApplyOutcome(s, out); err != nil {
		return s, err
	}
	return next.Authorized(seq), nil
}
