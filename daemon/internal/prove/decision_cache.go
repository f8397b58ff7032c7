package prove

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// memo caches the results of the daemon's decision code. Each is computed from a complete state,
// but its cache key omits the values that should not affect it. Random spot checks test that
// assumption.
type memo struct {
	// canon maps a trading state to the ID, plus 1, of an equivalent state whose cached tick
	// results it shares. It has one list for stale prices and one for fresh.
	canon     [2][]uint32
	templates []*core.State // templates caches a core.State for each trading state.
	// results caches the results of ticks for each trading state, keyed by the tick's inputs.
	results []map[uint64][]tickResult
	effects table[effect]
	// markets numbers the distinct lists of prices and signals that the search tries.
	markets table[string]
	// edgeAt is scratch space for merging ticks with equal results into one edge. It maps a
	// result's ID to that edge's index plus 1, or to 0 if there is none yet. The pair's second
	// element is for ticks that release a quarantine.
	edgeAt [][2]int32
	ticks  map[uint64][]edge // ticks caches the tick transitions that equivalent states share.
	// ownTicks caches the tick transitions of states with an open order, which are not shared.
	ownTicks map[uint64][]edge
	// counts caches the tick counters after a tick, by their old values and the tick's summary.
	counts    [][]countStep
	summaries table[summary]
	responses [][]edge // responses caches each trading state's transitions for venue responses.
	steps     [][]edge // steps caches each trading state's transitions for execution steps.
	fallbacks [][]edge // fallbacks caches each trading state's transitions for a fallback exit.
	crashes   []edge   // crashes caches each trading state's transition for a crash and restart.
	// restarts maps the ID of a set of tick counters to its ID after a restart, plus 1.
	restarts   []uint32
	options    map[situation][]options
	conditions []conditions
}

func newMemo() memo {
	return memo{
		ticks: map[uint64][]edge{}, ownTicks: map[uint64][]edge{}, summaries: newTable[summary](),
		effects: newTable[effect](), markets: newTable[string](),
		options: map[situation][]options{}, conditions: allConditions(),
	}
}

// edge is a transition of the state graph. It names only the target's position and orders. The
// target's tick counters follow from those of the source and, for a tick, from summary.
type edge struct {
	book    uint32
	summary uint32
	move    move
	// broken holds the violated properties. The index is the number of ticks for which the failure
	// echo must still be set.
	broken [3]mask
	// These flags classify the transition. canExit means that nothing external prevents an exit,
	// and faultFree that there is no fault. anomalous marks a tick with an anomaly, resetsAge a venue
	// response that opens or closes a position, and ordered a tick that opens an intent.
	canExit, faultFree, tick, anomalous, resetsAge, ordered bool
	// events records what notable things happen on this transition, such as a buy or a burn.
	events events
}

// countStep holds the tick counters after a tick. There may be several results, because one
// explored counter value can stand for many real ones.
type countStep struct {
	to     []uint32
	broken mask
}

// effect is the result of a tick, apart from the new values of the tick counters.
type effect struct {
	book    uint32
	summary summary
	broken  [3]mask
	ordered bool // ordered is set if the tick created a new order or burn.
}

// tickResult is the result of a tick for one combination of prices and signal.
type tickResult struct {
	effect uint32 // effect is the ID of the tick's result in memo.effects.
	events events
	market market
}

// summary is everything about a tick that can change the tick counters, such as the cooldown.
type summary struct {
	class                                        uint8
	risk, late, released, hasVerdict, sold, held bool
	echoAsked, cooldownAsked, stallAsked         uint8
	// blind is set if a tick in quarantine has no anomaly, but is not clean.
	blind bool
}

// errAbstraction means that an abstraction is unsound, so the result of the exploration is invalid.
var errAbstraction = errors.New("the proof contradicts itself, which is a bug in this program")

// countsAt returns the ID of the tick counters c. For new values, it assigns an ID and extends the
// tables that are indexed by it.
func (x *explorer) countsAt(c counts) (uint32, error) {
	id := x.counts.intern(c)
	if int(id) < len(x.countFlags) {
		return id, nil
	}
	r, err := x.countFlagsOf(&c)
	if err != nil {
		return 0, err
	}
	x.countFlags = append(x.countFlags, r)
	x.withoutAge = append(x.withoutAge, id)
	x.memo.counts = append(x.memo.counts, nil)
	x.memo.restarts = append(x.memo.restarts, 0)
	if c.age > 0 {
		c.age = 0
		same, err := x.countsAt(c)
		if err != nil {
			return 0, err
		}
		x.withoutAge[id] = same
	}
	return id, nil
}

// representative returns the ID of a trading state that behaves like b in a tick, so that both
// share cached results. It ignores three differences: pending anomalies count as anomalies of the
// tick, only the side of an open intent matters, and a fresh tick does not depend on whether an
// earlier one was fresh. The quantity of a resting stop is kept, because it decides between a
// change and a swap.
func (x *explorer) representative(b uint32, fresh bool) uint32 {
	list := &x.memo.canon[0]
	if fresh {
		list = &x.memo.canon[1]
	}
	for int(b) >= len(*list) {
		*list = append(*list, 0)
	}
	if (*list)[b] == 0 {
		k := x.books.all[b]
		k.phase = atStart
		k.pendingAnomaly = noAnomaly
		k.ambiguous = false
		if k.openSide != 0 {
			k.phase = atSettled
		}
		if k.openSide != 0 && !k.cancellable() {
			k.openQty = 1
		}
		if fresh {
			k.priced = true
		}
		(*list)[b] = x.books.intern(k) + 1
	}
	return (*list)[b] - 1
}

func (x *explorer) templateOf(b uint32) *core.State {
	for int(b) >= len(x.memo.templates) {
		x.memo.templates = append(x.memo.templates, nil)
	}
	if x.memo.templates[b] == nil {
		s := x.template(&x.books.all[b])
		x.memo.templates[b] = &s
	}
	return x.memo.templates[b]
}

// crashOf returns the result of a crash and a restart: the transition from the trading state b, and
// the ID of the tick counters that replace c. Neither depends on the other, so they are cached
// separately.
func (x *explorer) crashOf(b, c uint32) (e *edge, to uint32, err error) {
	for int(b) >= len(x.memo.crashes) {
		x.memo.crashes = append(x.memo.crashes, edge{})
	}
	e = &x.memo.crashes[b]
	if e.move == 0 || x.memo.restarts[c] == 0 {
		if err := x.crash(b, c); err != nil {
			return nil, 0, err
		}
	}
	return e, x.memo.restarts[c] - 1, nil
}

// crash runs a crash and a restart. It caches the result, or checks it against the cached one.
func (x *explorer) crash(b, c uint32) error {
	n := node{x.books.all[b], x.counts.all[c]}
	next, broken, err := x.restart(b, &n)
	if err != nil {
		return err
	}
	to, err := x.countsAt(next.counts)
	if err != nil {
		return err
	}
	e := &x.memo.crashes[b]
	known := &x.memo.restarts[c]
	if e.move != 0 && x.books.all[e.book] != next.book || *known != 0 && *known != to+1 {
		return fmt.Errorf("%w: a restart of %+v leads to %+v, but an equal one led elsewhere",
			errAbstraction, n, next)
	}
	*e = edge{book: x.books.intern(next.book), move: moveCrash, broken: broken}
	*known = to + 1
	return nil
}

func (x *explorer) restart(b uint32, n *node) (next node, broken [3]mask, err error) {
	s := x.stateWithStopped(b, n)
	encoded, err := core.Encode(core.Snapshot{State: s})
	if err != nil {
		return node{}, broken, err
	}
	var back core.Snapshot
	if err := json.Unmarshal(encoded, &back); err != nil {
		return node{}, broken, fmt.Errorf("expected a snapshot that can be read again: %w", err)
	}
	after := x.coordinator.ApplyBoot(back.State, &x.boot)
	x.automata.next = n.states()
	x.automata.at = x.automata.next
	err = x.toNode(&x.explored, &next, &after, atStart, n.history())
	return next, x.checkStoppedKept(&after, 0), err
}

// stateWithStopped returns a core.State for the node. If the search omits the flag that a stop was
// hit, it sets that flag, so that a transition that wrongly clears it can be detected.
func (x *explorer) stateWithStopped(b uint32, n *node) (s core.State) {
	x.toState(&s, n, x.templateOf(b))
	s.Strategy.Stopped = s.Strategy.Stopped || !x.fullState
	return s
}

// checkStoppedKept returns the properties that a transition other than a tick violates: those in
// broken, and Stops if the transition made the daemon forget that a stop was hit.
func (x *explorer) checkStoppedKept(after *core.State, broken mask) [3]mask {
	if !x.fullState && !after.Strategy.Stopped {
		broken |= 1 << Stops
	}
	return [3]mask{broken, broken, broken}
}

func (n *node) history() history { return history{n.trade, n.echoDue} }

// responsesOf returns an edge for each response that the venue may give about the open intent. The
// tick counters do not change, except for the age of a position that opens or closes.
func (x *explorer) responsesOf(b, c uint32) ([]edge, error) {
	for int(b) >= len(x.memo.responses) {
		x.memo.responses = append(x.memo.responses, nil)
	}
	if x.memo.responses[b] != nil {
		return x.memo.responses[b], nil
	}
	n := node{x.books.all[b], x.counts.all[c]}
	if n.openSide == 0 {
		return nil, fmt.Errorf("%w: in %+v expected an open intent, found none", errAbstraction, n)
	}
	list := []edge{}
	seen := map[edge]bool{}
	for i := range responses {
		a := &responses[i]
		if !a.fits(&n.book) {
			continue
		}
		next, broken, err := x.response(b, &n, a)
		if err != nil {
			return nil, err
		}
		e := edge{
			book: x.books.intern(next.book), canExit: a.canExit(&n.book),
			faultFree: a.faultFree(&n.book), broken: broken,
		}
		e.resetsAge = n.qty == 0 || next.qty == 0
		if err := x.keepsCounts(&n, &next, e.resetsAge); err != nil {
			return nil, err
		}
		if seen[e] {
			continue
		}
		seen[e] = true
		e.move = moveResponse | move(i)<<kindBits
		list = append(list, e)
	}
	x.memo.responses[b] = list
	return list, nil
}

// keepsCounts returns an error if a venue response or an execution step changed a tick counter.
// Only the position's age may change, and only if resetsAge is set.
func (x *explorer) keepsCounts(n, next *node, resetsAge bool) error {
	want := n.counts
	if resetsAge {
		want.age = 0
	}
	if next.counts != want {
		return fmt.Errorf("%w: a move from %+v leads to %+v; expected unchanged counts", errAbstraction, *n, *next)
	}
	return nil
}

func (x *explorer) response(b uint32, n *node, a *response) (next node, broken [3]mask, err error) {
	s := x.stateWithStopped(b, n)
	next, broken, err = x.settled(&s, n, a.outcome(&s, false))
	next.followResponse(&n.book)
	return next, broken, err
}

// settled returns the state after the venue's report on an order is applied.
func (x *explorer) settled(s *core.State, n *node, out *core.Outcome) (next node, broken [3]mask, err error) {
	after, err := settle(x.coordinator, &x.explored.world.params, *s, out, 1)
	if err != nil {
		return node{}, broken, fmt.Errorf("expected core to accept a response of the venue: %w", err)
	}
	x.automata.next = n.states()
	x.automata.at = x.automata.next
	err = x.toNode(&x.explored, &next, &after, atStart, n.history().afterOutcome(s, out))
	var j judgement
	j.outcome(&after, out)
	return next, x.checkStoppedKept(&after, j.broken), err
}

// fallbacksOf returns an edge for each response that the venue may give about the fallback exit
// after a restart. b is the trading state after the restart.
func (x *explorer) fallbacksOf(b, c uint32) ([]edge, error) {
	for int(b) >= len(x.memo.fallbacks) {
		x.memo.fallbacks = append(x.memo.fallbacks, nil)
	}
	if x.memo.fallbacks[b] != nil {
		return x.memo.fallbacks[b], nil
	}
	n := node{x.books.all[b], x.counts.all[c]}
	list := []edge{}
	seen := map[edge]bool{}
	for i := range responses {
		a := &responses[i]
		if !a.fitsFallback(&n.book) {
			continue
		}
		s := x.stateWithStopped(b, &n)
		next, broken, err := x.settled(&s, &n, a.outcome(&s, true))
		if err != nil {
			return nil, err
		}
		e := edge{
			book: x.books.intern(next.book), resetsAge: next.qty == 0, broken: broken,
		}
		if err := x.keepsCounts(&n, &next, e.resetsAge); err != nil {
			return nil, err
		}
		if seen[e] {
			continue
		}
		seen[e] = true
		e.move = moveFallback | move(i)<<kindBits
		list = append(list, e)
	}
	x.memo.fallbacks[b] = list
	return list, nil
}

// ticksOf returns one transition for each distinct result of a tick from the state (b, c).
// Equivalent states share the list.
func (x *explorer) ticksOf(b, c uint32) ([]edge, error) {
	stand := x.representative(b, false)
	k := &x.books.all[b]
	shared := uint64(stand)<<34 | uint64(k.pendingAnomaly)<<32 | uint64(x.countFlags[c])
	list, ok := x.memo.ticks[shared]
	if !ok {
		var err error
		if list, err = x.tickEdges(stand, c, k.pendingAnomaly); err != nil {
			return nil, err
		}
		x.memo.ticks[shared] = list
	}
	if k.openSide == 0 {
		return list, nil
	}
	own := uint64(b)<<32 | uint64(x.countFlags[c])
	ownTicks, ok := x.memo.ownTicks[own]
	if !ok {
		k := *k // The state is copied, because the table that holds it may be reallocated.
		ownTicks = slices.Clone(list)
		for i := range ownTicks {
			x.restoreOpen(&k, &ownTicks[i])
		}
		x.memo.ownTicks[own] = ownTicks
	}
	return ownTicks, nil
}

// sharedOptions caches optionsIn for all searches. It depends on no spec or limit.
var sharedOptions sync.Map

func sharedOptionsIn(s situation) []options {
	list, ok := sharedOptions.Load(s)
	if !ok {
		list, _ = sharedOptions.LoadOrStore(s, optionsIn(s))
	}
	return list.([]options)
}

// tickEdges runs all ticks from the state (b, c), and returns one transition for each distinct
// result. pendingAnomaly is the worst anomaly that order outcomes have raised since the last tick.
func (x *explorer) tickEdges(b, c uint32, pendingAnomaly uint8) (list []edge, err error) {
	n := node{x.books.all[b], x.counts.all[c]}
	n.pendingAnomaly = pendingAnomaly
	situation := n.situation(x.fullState, x.edited)
	choices, ok := x.memo.options[situation]
	if !ok {
		choices = slices.Clone(sharedOptionsIn(situation))
		for i := range choices {
			o := &choices[i]
			o.marketsID = x.memo.markets.intern(o.marketsKey())
			o.distinct = map[[4]uint32][]market{}
		}
		x.memo.options[situation] = choices
	}
	var used []uint32
	for i := range choices {
		o := &choices[i]
		results, err := x.resultsOf(b, c, o)
		if err != nil {
			return nil, err
		}
		for _, out := range results {
			at := &x.memo.edgeAt[out.effect][0]
			if o.conditions.released {
				at = &x.memo.edgeAt[out.effect][1]
			}
			// A transition with this result exists already. Its flags stay, because inputs with
			// fewer faults are tried first.
			if *at > 0 {
				list[*at-1].events |= out.events
				continue
			}
			e := x.memo.effects.all[out.effect]
			e.summary.released = o.conditions.released
			list = append(list, edge{
				book:      e.book,
				summary:   x.memo.summaries.intern(e.summary),
				broken:    e.broken,
				ordered:   e.ordered,
				canExit:   o.canExit,
				faultFree: o.faultFree,
				tick:      true,
				anomalous: e.summary.class != noAnomaly,
				move:      tickMove(o.raw, out.market),
				events:    out.events,
			})
			*at = int32(len(list))
			used = append(used, out.effect)
		}
	}
	for _, id := range used {
		x.memo.edgeAt[id] = [2]int32{}
	}
	return list, nil
}

// restoreOpen adapts a cached transition to the trading state b. The cache omits the open intent's
// quantity and whether its status is unknown, so both are copied from b if the intent stays open.
func (x *explorer) restoreOpen(b *book, e *edge) {
	if e.ordered {
		return
	}
	k := x.books.all[e.book]
	if k.openSide != 0 {
		k.openQty = b.openQty
		k.ambiguous = b.ambiguous
		e.book = x.books.intern(k)
	}
}
