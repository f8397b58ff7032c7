package prove

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// An execution step is what the daemon does between ticks, such as checking stops or retrying an
// exit. In the model it takes no time, and any number may happen between two ticks. In the phase
// atStep, one must come next.

// stepChoice holds the external inputs of one execution step, such as the prices, the balance and
// the Lease. The search chooses their values.
type stepChoice struct {
	market  uint8 // market says what the step's price readings show about the stops.
	balance uint8 // balance is how much of the position the venue reports in the account.
	lease   uint8
	// tried holds the kinds of order that were already attempted, and that the step must not
	// repeat. An agent without an exchange stop is modeled by triedStop.
	tried                               uint8
	flatten, reconciling, sellsRejected bool
	// partialExit is set if the strategy wants to hold only half of a full position, and has tries left.
	partialExit bool
}

// These constants name what an execution step's price readings show about the stops.
const (
	quiet        = iota
	noQuorum     // A stop is hit, but too few sources respond.
	risen        // The trailing stop has risen, so the exchange stop is out of date.
	missed       // The price has fallen below the limit of the resting sale.
	oneBreach    // Only the latest reading hits a stop, and the venue's bid does not confirm it.
	twoBreaches  // A stop is hit at two readings in a row.
	disagreeing  // Two readings hit a stop, but their sources disagree.
	bidOnly      // The venue's bid hits a stop twice, while no source responds.
	atOwnStop    // Two readings hit the strategy's own stop.
	atOwnTarget  // Two readings reach the strategy's target.
	marketAndBid // One reading hits a stop, and the venue's bid confirms it.
	stepMarkets
)

// These bits record which kinds of order a run of execution steps has already attempted.
const (
	triedSell = 1 << iota
	triedStop
)

// stepChoices lists every combination of an execution step's inputs, simplest first. A transition
// stores an index into it.
var stepChoices = func() (list []stepChoice) {
	for lease := range uint8(3) {
		for balance := range uint8(4) {
			for flags := range uint8(64) {
				for market := range uint8(stepMarkets) {
					list = append(list, stepChoice{
						market:        market,
						balance:       balance,
						lease:         lease,
						tried:         flags & 3,
						flatten:       flags&4 > 0,
						reconciling:   flags&8 > 0,
						sellsRejected: flags&16 > 0,
						partialExit:   flags&32 > 0,
					})
				}
			}
		}
	}
	return list
}()

// fits reports whether an execution step with these inputs is possible in the trading state b. A
// step that directly follows another must agree with it about which orders were already attempted.
func (o *stepChoice) fits(b *book) bool {
	switch {
	case b.phase == atAct || b.qty == 0 && b.stop == noStop:
		return false
	case b.phase == atStep:
		return o.tried == b.tried || o.tried == b.tried|triedStop
	}
	return true
}

// needed reports whether the search must try these inputs of an execution step, because no simpler
// ones have the same result. Random spot checks test that the skipped inputs add nothing.
func (o *stepChoice) needed(b *book) bool {
	exits := b.exitPending || o.market >= twoBreaches
	blocked := o.lease != leaseHeld || o.reconciling
	switch {
	// Flatten matters only with an exchange stop and a Lease that is about to expire.
	case o.flatten && (o.lease != leaseThin || b.stop == noStop),
		// A partial exit sells only from a whole position whose exit is not pending.
		o.partialExit && (b.qty < 2 || b.exitPending),
		// Startup reconciliation blocks every order, whatever the Lease is.
		o.reconciling && o.lease != leaseHeld,
		// Without a position, the price does not matter.
		o.market != quiet && b.qty == 0,
		// During an exit, it matters only whether the price is above the exchange stop's trigger,
		// and above the limit of a resting sale.
		o.market != quiet && o.market != twoBreaches && o.market != missed && b.exitPending,
		o.market == missed && b.stop != stopSelling,
		// Rejected sells matter only if an exchange stop could otherwise be cancelled.
		o.sellsRejected && (!b.cancellable() || blocked),
		// While orders are blocked or the balance is off, all confirmed breaches act like
		// twoBreaches. Otherwise they may differ: after an unfilled sell, an exchange stop is
		// placed only if the price is above its trigger.
		o.market > twoBreaches && (blocked || o.balance != balanceWhole),
		o.market == risen && b.stop == noStop,
		(o.market == noQuorum || o.market == oneBreach) && (blocked || o.tried != 0),
		// The balance affects only an exit's order.
		o.balance != balanceWhole && (!exits || b.openSide != 0 || blocked) && !o.partialExit:
		return false
	}
	return true
}

// conditions converts an execution step's inputs to the equivalent inputs of a tick.
func (o *stepChoice) conditions() conditions {
	c := conditions{balance: o.balance, lease: o.lease, flatten: o.flatten, reconciling: o.reconciling}
	if o.sellsRejected {
		c.hindrance = sellsRejected
	}
	return c
}

// canExit reports whether an exit must make progress at this execution step: the Lease is held, and
// the position is in the account. It excludes a step that may not sell, which happens only before a
// shutdown, unless b requires a step next.
func (o *stepChoice) canExit(b *book) bool {
	return o.conditions().canExit(b.cancellable()) && (b.phase == atStep || o.tried&triedSell == 0)
}

// faultFree reports whether nothing happens that would be an anomaly at a tick.
func (o *stepChoice) faultFree(b *book) bool {
	return o.canExit(b) && o.lease == leaseHeld && o.balance == balanceWhole
}

// prepareStep sets up an execution step with the inputs o. It overwrites the prices and amounts in
// s, and returns the step's observation.
func (w *world) prepareStep(s *core.State, o *stepChoice) *core.StepObservation {
	c := o.conditions()
	m := market{fresh: fresh}
	if o.market == noQuorum {
		m.fresh = belowQuorum
	}
	switch o.market {
	case quiet, risen, missed:
	case atOwnStop:
		c.risk = ownStop
	case atOwnTarget:
		c.risk = ownTarget
	default:
		c.risk = stop
	}
	_, tick := w.prepare(s, c, m)
	if o.market == risen && s.Position.Qty > 0 {
		s.Position.High = 3 * price / 2
	}
	if o.partialExit {
		s.Strategy.ScaleOut = core.ScaleOut{KeepShare: unit / 2, Bought: full, Cancelled: s.Open == nil}
	}
	obs := &core.StepObservation{
		Reading:     core.Reading{MS: nowMS, Quotes: slices.Clone(tick.Quotes)},
		Account:     new(tick.Account),
		Lease:       tick.Lease,
		Expires:     nowMS,
		Reconciling: tick.Reconciling,
		Flatten:     o.flatten,
		NoSell:      o.tried&triedSell != 0,
		NoStop:      o.tried&triedStop != 0,
	}
	switch r := &obs.Reading; o.market {
	case missed:
		r.Quotes[0].Price = fallenPrice
		r.Quotes[1].Price = fallenPrice
	case disagreeing:
		r.Quotes[0].Price = price * 9 / 10
	case bidOnly:
		r.Quotes[0].Err = "dead"
		r.Quotes[1].Err = "dead"
		r.Bid = price
	case marketAndBid:
		r.Bid = price
	}
	switch {
	case o.market == oneBreach || o.market == marketAndBid:
		obs.First = obs.Reading
	case o.market >= twoBreaches || o.market == noQuorum:
		obs.First = obs.Reading
		obs.First.MS -= core.ConfirmMS
	}
	return obs
}

// step checks an execution step against the safety properties.
func (j *judgement) step(o *stepChoice, before, after *core.State, d *core.Step) {
	held := before.Position.Qty
	act := d.Act
	j.expect(Nonce, act == nil || act.Side == core.Sell && act.Qty <= held,
		"a step submits something other than a sell of the position")
	j.expect(Nonce, act == nil || before.Open == nil, "an action is submitted while an intent is open")
	j.expect(Nonce, act == nil || !o.reconciling, "an action is submitted while startup reconciliation is in progress")
	j.expect(Profit, after.BurnArmed == before.BurnArmed, "a step arms a burn")
	j.expect(Stops, after.Tick == before.Tick && after.Kernel == before.Kernel && after.Echo == before.Echo &&
		after.Cooldown == before.Cooldown && after.Quarantine == before.Quarantine &&
		after.Position == before.Position && after.Peak == before.Peak && after.Strategy.Stop == before.Strategy.Stop,
		"a step changes what only a tick may change")
	if before.Exit == "" {
		j.expect(Stops, (after.Exit != "") == (held > 0 && (o.market >= twoBreaches || !before.Kernel.Holding)),
			"a step begins an exit without a confirmed breach or a late fill, or ignores one")
	}
	able := held > 0 && before.Open == nil && o.lease != leaseLost && !o.reconciling
	scalesOut := act != nil && act.Trigger == 0 && after.Exit == ""
	mayOfferPartialExit := o.partialExit && o.tried&triedSell == 0 && held == full
	j.expect(Stops, !scalesOut || mayOfferPartialExit && act.Qty == unit,
		"a part is sold that the strategy did not ask for, or again before the rest has its stop")
	needsStop := able && after.Exit == "" && !scalesOut && o.tried&triedStop == 0
	j.expect(Stops, !needsStop || act != nil && act.Trigger > 0 && act.Qty == held,
		"a position has no order, and no exchange stop is placed for all of it")
	j.cancel(before, d.Cancel, d.Obs.Lease, o.flatten, o.reconciling || o.sellsRejected)
	if !d.ForPartialExit {
		j.change(before, after, d.Cancel, d.Change, o.market == missed)
	}
}

// change checks the new terms of an exchange stop, which may be nil. id is the order that the
// decision changes or cancels, so a change also meets the conditions of cancel, such as the Lease.
// missed is true if the price is below the limit of a resting sale.
func (j *judgement) change(before, after *core.State, id string, terms *core.Action, missed bool) {
	stop := before.Stop()
	if stop == nil || id == "" {
		j.expect(Stops, terms == nil, "a change names no exchange stop")
		return
	}
	j.expect(Stops, before.Protected(), "an exchange stop is changed or cancelled before the venue has confirmed it")
	if terms == nil {
		saleIsStuck := stop.Stop.SellingMS != 0 && !missed
		j.expect(Stops, saleIsStuck || stop.Qty != before.Position.Qty || stop.Qty == 0,
			"the exchange stop is cancelled although it could be changed")
		return
	}
	j.expect(Stops, (terms.Trigger == 0) == (after.Exit != ""),
		"the exchange stop is changed into a sale without a pending exit, or is only moved despite one")
	j.expect(Stops, terms.Side == core.Sell && terms.Qty == before.Position.Qty && stop.Qty == terms.Qty,
		"a change is for something other than a sell of the position")
	j.expect(Stops, after.Open != nil && after.Open.Stop.Next == *terms, "a change is sent, but not recorded")
}

// cancel checks that an exchange stop is changed or cancelled only if a sell or a new stop can be
// submitted next. blocked is true during startup reconciliation, and while the venue rejects sells.
func (j *judgement) cancel(before *core.State, id string, lease core.LeaseState, flatten, blocked bool) {
	safe := !blocked && (lease == core.LeaseHeld || lease == core.LeaseMarginThin && flatten)
	j.expect(Stops, id == "" || before.Stop() == nil || safe,
		"the exchange stop is changed or cancelled although no order may be able to follow")
}

// beginsExit reports whether an exchange stop has filled, was rejected, or has become the sale.
func beginsExit(out *core.Outcome) bool {
	selling := out.Changed != nil && out.Changed.Trigger == 0
	return out.Stop && (len(out.Fills) > 0 || out.Result == core.Rejected && !out.Transient || selling)
}

// outcome checks that such an outcome orders the exit of what remains.
func (j *judgement) outcome(after *core.State, out *core.Outcome) {
	j.expect(Stops, !beginsExit(out) || after.Position.Qty == 0 || after.Exit != "",
		"the exchange stop is filled in part, rejected or changed into a sale, and the exit is not ordered")
}

// afterOutcome returns the history, updated with the venue's report on an order.
func (hist history) afterOutcome(before *core.State, out *core.Outcome) history {
	hist.stoppedOut = hist.stoppedOut || beginsExit(out) && before.Exit == ""
	hist.unfilled = hist.unfilled ||
		hist.bought && out.Side == core.Buy && out.Result == core.Cancelled && before.Position.Qty == 0
	return hist
}

// afterStep returns the history, updated with whether an execution step began an exit.
func (hist history) afterStep(d *core.Step) history {
	hist.stoppedOut = hist.stoppedOut || d.Began
	return hist
}

// phaseAfterTick returns what follows a tick with this decision, such as a request to the venue or
// the next tick.
func phaseAfterTick(action *core.Action, cancel string) uint8 {
	if action != nil || cancel != "" {
		return atAct
	}
	return atStart
}

// followResponse records in b, the state after a venue response, what happens next. If the response
// closes the order that was just submitted or cancelled while an exit is pending, an execution step
// follows at once.
func (b *book) followResponse(before *book) {
	switch {
	case before.phase == atStart && b.openSide != 0:
		b.phase = atSettled
	case before.phase == atAct && b.openSide == 0 && (b.exitPending || before.partialExit && b.qty > 0):
		b.phase = atStep
		b.tried = before.tried
		if before.stop == stopPendingNew {
			b.tried |= triedStop
		} else if before.stop == noStop && sides[before.openSide] == core.Sell {
			b.tried |= triedSell
		}
	}
}

// followStep records in b, the state after the execution step d, what happens next.
func (b *book) followStep(before *book, d *core.Step) {
	switch {
	case d.Act != nil || d.Cancel != "":
		b.phase = atAct
		b.tried = before.tried
	case before.phase == atSettled:
		b.phase = atSettled
	}
}

// step runs an execution step from node n. b is the index of the node's trading state.
func (x *explorer) step(b uint32, n *node, o *stepChoice) (next node, e edge, err error) {
	s := x.stateWithStopped(b, n)
	obs := x.explored.world.prepareStep(&s, o)
	after, d := x.coordinator.Execute(&x.explored.world.params, s, obs)
	x.automata.next = n.states()
	x.automata.at = x.automata.next
	if err := x.toNode(&x.explored, &next, &after, atStart, n.history().afterStep(&d)); err != nil {
		return next, e, err
	}
	next.followStep(&n.book, &d)
	var j judgement
	j.step(o, &s, &after, &d)
	e = edge{
		book:      x.books.intern(next.book),
		canExit:   o.canExit(&n.book),
		faultFree: o.faultFree(&n.book),
		broken:    x.checkStoppedKept(&after, j.broken),
	}
	e.events.add(StepExit, d.Began)
	e.events.add(ExchangeStop, d.Act != nil && d.Act.Trigger > 0)
	if j.broken == 0 {
		err = x.keepsCounts(n, &next, false)
	}
	return next, e, err
}

// stepsOf returns one transition for each distinct result of an execution step from the state (b,
// c).
func (x *explorer) stepsOf(b, c uint32) ([]edge, error) {
	for int(b) >= len(x.memo.steps) {
		x.memo.steps = append(x.memo.steps, nil)
	}
	if x.memo.steps[b] != nil {
		return x.memo.steps[b], nil
	}
	n := node{x.books.all[b], x.counts.all[c]}
	list := []edge{}
	for i := range stepChoices {
		o := &stepChoices[i]
		if !o.fits(&n.book) || !o.needed(&n.book) {
			continue
		}
		_, e, err := x.step(b, &n, o)
		if err != nil {
			return nil, err
		}
		covers := func(known edge) bool {
			return known.book == e.book && known.broken == e.broken && (known.canExit || !e.canExit) &&
				(known.faultFree || !e.faultFree)
		}
		if (e.book != b || e.broken[0] != 0) && !slices.ContainsFunc(list, covers) {
			e.move = moveStep | move(i)<<kindBits
			list = append(list, e)
		}
	}
	x.memo.steps[b] = list
	return list, nil
}

// auditSteps spot-checks the search's shortcuts. It runs a random execution step from the state (b,
// c), and checks that the search also found the resulting position and orders.
func (x *explorer) auditSteps(b, c uint32) error {
	n := node{x.books.all[b], x.counts.all[c]}
	o := stepChoices[x.rng.IntN(len(stepChoices))]
	if n.phase == atStep {
		o.tried = n.tried
	}
	if !o.fits(&n.book) {
		return nil
	}
	next, e, err := x.step(b, &n, &o)
	if err != nil || e.broken[0] != 0 {
		return err
	}
	x.audited++
	if e.book != b && !slices.ContainsFunc(x.memo.steps[b], func(known edge) bool { return known.book == e.book }) {
		return fmt.Errorf("%w: in %+v the step %+v leads to %+v, which no explored step does",
			errAbstraction, n, o, next)
	}
	return nil
}

// stoppedOut is a trailing stop that was hit. It stands for every cause of an exit between ticks.
var stoppedOut = guard.RiskResult{Reason: reason.TrailingStop, Stop: reason.TrailingStop}
