package prove

import (
	"context"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file checks that from every reachable state, some path without a fault leads to a buy. A
// path with faults does not count, or a lock that only an outage opens would pass. The check runs
// as the search goes, so that it ends at the first dead state, and it stores no edges.
//
// With lowered tick limits, a path may not linger at a counter's far value, because a real counter
// may be about to end. If a real counter has longer to go, the ticks until then lead to other
// reachable states, and those are checked as well.

// againSearch remembers from which states an event can still happen.
type againSearch struct {
	// leads has the bit of each event to which a state is known to lead.
	leads pages[events]
	// dead is the first state without a path to a buy. It is valid if hasDead is set.
	dead    uint32
	hasDead bool
	// queue is scratch space.
	queue []againStep
}

// againStep is a state, with the index of the step from which it was reached.
type againStep struct {
	b, c uint32
	from int
}

// checkBuysAgain checks that a buy can follow a state.
func (x *explorer) checkBuysAgain(id uint32) error {
	s := &x.again
	if !s.hasDead {
		ok, err := x.leadsTo(id, BuyOrder)
		if err != nil {
			return err
		}
		s.dead = id
		s.hasDead = !ok
	}
	// Specs that never buy at all are reported as vacuous, and not as refuted.
	if s.hasDead && x.happened.has(BuyOrder) {
		x.note(1<<BuysAgain, s.dead, 0)
	}
	return nil
}

// lostEvents returns the names of the events that can happen, but from some state never again. An
// owner may want a single burn, so these are only warnings. The search must have proven BuysAgain.
// Every state then leads to a buy, so it is enough to check the states that submit one.
func (x *explorer) lostEvents(ctx context.Context) (names []string, err error) {
	for _, goal := range []Event{TargetSale, BurnOrder} {
		for id := uint32(0); int(id) < len(x.keys) && x.happened.has(goal); id++ {
			b, _ := x.split(id)
			if k := &x.books.all[b]; k.phase != atAct || sides[k.openSide] != core.Buy {
				continue
			}
			ok, err := x.leadsTo(id, goal)
			if err != nil {
				return nil, err
			}
			if !ok {
				names = append(names, goal.String())
				break
			}
		}
	}
	return names, ctx.Err()
}

// leadsTo reports whether transitions without a fault can lead from a state to the goal. It
// searches breadth-first, until it finds the goal or a state that is known to lead there.
func (x *explorer) leadsTo(id uint32, goal Event) (bool, error) {
	s := &x.again
	b, c := x.split(id)
	if s.leads.at(b, c).has(goal) {
		return true, nil
	}
	s.queue = append(s.queue[:0], againStep{b, c, -1})
	seen := map[[2]uint32]bool{}
	for at := 0; at < len(s.queue); at++ {
		here := s.queue[at]
		if seen[[2]uint32{here.b, here.c}] {
			continue
		}
		found := false
		err := x.faultFreeMoves(here.b, here.c, func(b, c uint32, e *edge) bool {
			found = e.events.has(goal) || s.leads.at(b, c).has(goal)
			s.queue = append(s.queue, againStep{b, c, at})
			return !found
		})
		if err != nil {
			return false, err
		}
		if found {
			for ; at >= 0; at = s.queue[at].from {
				s.leads.at(s.queue[at].b, s.queue[at].c).add(goal, true)
			}
			return true, nil
		}
		seen[[2]uint32{here.b, here.c}] = true
	}
	return false, nil
}

// faultFreeMoves visits the transitions without a fault out of the state (b, c), with their
// targets, until visit returns false.
func (x *explorer) faultFreeMoves(b, c uint32, visit func(b, c uint32, e *edge) bool) error {
	var first []edge
	var err error
	if x.awaitsVenue(b) {
		first, err = x.responsesOf(b, c)
	} else if x.books.all[b].phase != atStep {
		first, err = x.ticksOf(b, c)
	}
	if err != nil {
		return err
	}
	steps, err := x.stepsOf(b, c)
	if err != nil {
		return err
	}
	for _, list := range [...][]edge{first, steps} {
		for i := range list {
			e := &list[i]
			if !e.faultFree {
				continue
			}
			to, err := x.countsAfter(b, c, e)
			if err != nil || !visit(e.book, to, e) {
				return err
			}
		}
	}
	return nil
}

// longestWait bounds the ticks for which leadsTo follows a position or a quarantine toward its
// limit. Without it, a search with no holding limit would never end.
const longestWait = 64

// countsAfter returns the tick counters after the transition e out of the state (b, c).
func (x *explorer) countsAfter(b, c uint32, e *edge) (uint32, error) {
	if e.resetsAge {
		return x.withoutAge[c], nil
	}
	if !e.tick {
		return c, nil
	}
	step, err := x.countStepOf(b, c, e)
	if err != nil {
		return 0, err
	}
	l := &x.explored.limits
	if max(l.MaxPositionTicks, l.ClearTicks) <= longestWait {
		return step.to[0], nil
	}
	next := x.counts.all[step.to[0]]
	if next.age > 0 && l.MaxPositionTicks > longestWait {
		next.age = max(next.age, uint32(l.MaxPositionTicks-longestWait))
	}
	if next.clean > 0 && l.ClearTicks > longestWait {
		next.clean = max(next.clean, uint32(l.ClearTicks-longestWait))
	}
	return x.countsAt(next)
}

// maxInvitations bounds the moves that explainNoBuy adds to a trace.
const maxInvitations = 40

// explainNoBuy adds to v the trace to a dead state. The trace continues with a market that invites
// a sale and then a buy, until a state repeats.
func (x *explorer) explainNoBuy(v *Verdict, id uint32) error {
	v.Why = "after these steps, no market leads to a buy unless a fault comes first"
	moves := x.pathTo(id)
	start := len(moves)
	var visited []node
	for n := x.node(id); len(visited) < maxInvitations; {
		if i := slices.Index(visited, n); i >= 0 {
			return x.explain(v, moves, start+i)
		}
		visited = append(visited, n)
		m, err := x.invite(&n)
		if err != nil {
			return err
		}
		if m == 0 {
			break
		}
		moves = append(moves, m)
	}
	return x.explain(v, moves, 0)
}

// invite advances n by the move that most favors a trade, and returns that move. It returns 0 if
// every move has a fault.
func (x *explorer) invite(n *node) (taken move, err error) {
	b := x.books.intern(n.book)
	if x.awaitsVenue(b) || n.phase == atStep {
		c, err := x.countsAt(n.counts)
		if err != nil {
			return 0, err
		}
		err = x.faultFreeMoves(b, c, func(b, c uint32, e *edge) bool {
			*n = node{x.books.all[b], x.counts.all[c]}
			taken = e.move
			return false
		})
		return taken, err
	}
	held := n.qty > 0
	o := conditions{released: n.quarantined}
	m := market{fresh: fresh, vol: true, below: !held, up: !held, above: held, profit: held}
	t, err := x.tick(&x.explored, b, n, o, m)
	if err != nil {
		return 0, err
	}
	*n = t.next
	return tickMove(o, m), nil
}
