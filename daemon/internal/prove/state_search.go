package prove

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// explorer visits all reachable states. Those behind the fewest faults and moves come first.
type explorer struct {
	coordinator Coordinator
	automata    *automata
	// fullState is set if states include two flags: that a burn has happened, and that a stop was
	// hit. By default both are omitted, to shrink the graph. A tick then starts with whichever
	// value of the second its signal needs, and every other transition is checked to preserve it.
	fullState bool
	// edited is set if the user has changed a bundled spec. The search then treats two sets of
	// external inputs as equivalent only if every spec receives the same values from both.
	edited bool
	// actual holds the configured tick limits. explored holds those that the search uses, which may
	// be lower to keep the state graph small.
	explored, actual setting
	cuts             cuts
	digests          [SpecCount]string
	boot             core.Boot
	// failures holds the error to inject for each way in which a verdict can fail.
	failures [3]error

	books  table[book]
	counts table[counts]
	// countFlags caches, for each set of tick counters, the bits that can affect a decision.
	countFlags []countFlags
	// withoutAge maps the ID of a set of tick counters to that of the same set with a position age
	// of 0.
	withoutAge []uint32
	memo       memo

	// nodes numbers the states in the order in which they were reached. A state is a pair of IDs:
	// one for the position and orders, and one for the tick counters.
	nodes   pages[uint32]
	keys    []uint64
	parents []uint32
	moves   []move
	queue   frontier

	transitions, ticksRun, audited uint64
	rng                            *rand.Rand
	auditRate                      float64
	// violated holds the properties that have an entry in refuted.
	violated mask
	refuted  [disciplines]*refutation
	happened events
	again    againSearch
	progress func(states int) // progress is Options.Progress.

	t tickRun // Every tick reuses t, to avoid allocations.
}

// setting is a set of limits, with the parameters and spec inputs that are derived from them.
type setting struct {
	limits Limits
	world  *world
	// limitBits encode the tick limits as constant inputs of the three specs that count ticks.
	limitBits [contract.Supporting]uint32
}

// refutation is the first transition that violated a property, and the state before it.
type refutation struct {
	node uint32
	move move
}

const bootDigest = "sha256:c"

func newExplorer(set [SpecCount]core.Spec, l Limits, c Coordinator, fullState bool) (*explorer, error) {
	if err := l.check(); err != nil {
		return nil, err
	}
	b, err := newAutomata(set, fullState)
	if err != nil {
		return nil, err
	}
	x := &explorer{
		coordinator: c.withCore(),
		fullState:   fullState,
		automata:    b,
		explored:    setting{limits: l, world: newWorld(l)},
		failures: [3]error{
			verdictMissing:  errors.New("the engine was cut off"),
			enginesDisagree: core.ErrDisagreement,
		},
		books:     newTable[book](),
		counts:    newTable[counts](),
		memo:      newMemo(),
		rng:       rand.New(rand.NewPCG(35, 8)),
		auditRate: 1,
	}
	request := requestOf(set)
	for i := range set {
		x.digests[i] = set[i].Digest
		x.edited = x.edited || request.Edited(contract.ID(i))
	}
	x.actual = x.explored
	x.boot = core.Boot{Config: bootDigest, Specs: set, Params: x.explored.world.params}
	return x, nil
}

// shorten lowers long tick limits to keep the state graph small, unless that could hide a
// violation.
func (x *explorer) shorten() error {
	l := x.actual.limits.shortened()
	if l == x.actual.limits {
		return nil
	}
	x.explored = setting{limits: l, world: newWorld(l)}
	if _, err := x.start(&x.actual); err != nil {
		return err
	}
	if _, err := x.start(&x.explored); err != nil {
		return err
	}
	ok, err := x.relate()
	if !ok {
		x.explored = x.actual
	}
	return err
}

// start returns the state after the first boot. It also runs one tick, to record how the limits are
// encoded in the specs' inputs.
func (x *explorer) start(in *setting) (n node, err error) {
	s := x.coordinator.ApplyBoot(core.State{}, &x.boot)
	if err = x.toNode(in, &n, &s, atStart, history{}); err != nil {
		return n, err
	}
	first := n
	t, err := x.tick(in, x.books.intern(n.book), &first, conditions{}, market{fresh: fresh})
	if err != nil {
		return n, err
	}
	if t.verdicts.Err != "" {
		return n, fmt.Errorf("expected a verdict at the first tick, found none: %s", t.verdicts.Err)
	}
	for id, mask := range rowBits {
		if mask != 0 {
			in.limitBits[id] = x.automata.inputRows[id] &^ mask
		}
	}
	return n, nil
}

// begin queues the state after the first boot.
func (x *explorer) begin() error {
	first, err := x.start(&x.explored)
	if err != nil {
		return err
	}
	if !x.cuts.on {
		x.actual = x.explored
	}
	c, err := x.countsAt(first.counts)
	if err != nil {
		return err
	}
	x.reach(c, 0, &edge{book: x.books.intern(first.book), move: moveCrash})
	return nil
}

// search explores until it has visited every reachable state, or one of the properties in wanted is
// violated. Another call continues from there.
func (x *explorer) search(ctx context.Context, wanted mask) error {
	for !x.queue.empty() && x.violated&wanted == 0 {
		if len(x.keys) > maxNodes {
			return fmt.Errorf("%w: all specs together have more than %d states", ErrTooLarge, maxNodes)
		}
		if x.queue.returned&0xff == 0 {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if x.progress != nil {
				x.progress(len(x.keys))
			}
		}
		id := x.queue.pop()
		err := x.expand(id)
		if err == nil && wanted.has(BuysAgain) {
			err = x.checkBuysAgain(id)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// maxNodes bounds the number of states. This many take about 2 GiB of memory.
const maxNodes = 50_000_000

// split returns the IDs of a state's two halves: b for its position and orders, and c for its tick
// counters.
func (x *explorer) split(id uint32) (b, c uint32) {
	k := x.keys[id]
	return uint32(k >> 32), uint32(k)
}

func (x *explorer) node(id uint32) node {
	b, c := x.split(id)
	return node{x.books.all[b], x.counts.all[c]}
}

// reach counts the transition e, and queues its target if that is new, or closer than was known. c
// is the ID of the target's tick counters.
func (x *explorer) reach(c, from uint32, e *edge) {
	x.transitions++
	place := x.nodes.at(e.book, c)
	if *place == 0 {
		x.keys = append(x.keys, uint64(e.book)<<32|uint64(c))
		x.parents = append(x.parents, 0)
		x.moves = append(x.moves, 0)
		*place = uint32(len(x.keys))
	} else if !e.faultFree {
		return // No earlier path costs more than one with this fault.
	}
	if id := *place - 1; x.queue.offer(id, e.faultFree) {
		x.parents[id] = from
		x.moves[id] = e.move
	}
}

// note records the first violation of each property in broken.
func (x *explorer) note(broken mask, from uint32, m move) {
	for d := range disciplines {
		if broken.has(d) && x.refuted[d] == nil {
			x.refuted[d] = &refutation{from, m}
		}
	}
	x.violated |= broken
}

// expand explores every transition out of a state, and records the violations that it finds.
func (x *explorer) expand(id uint32) error {
	_, at := x.split(id)
	due := x.counts.all[at].echoDue
	x.happened |= quarantineEvents(&x.counts.all[at])
	err := x.successors(id, func(_, c uint32, e *edge, brokenByCounts mask) {
		x.reach(c, id, e)
		x.happened |= e.events
		if broken := e.broken[due] | brokenByCounts; broken != 0 {
			x.note(broken, id, e.move)
		}
	})
	if err != nil {
		return err
	}
	return x.audit(id)
}

// visitor is called for each transition e and its target state (b, c). brokenByCounts holds the
// properties that the transition violates by how it changes the tick counters.
type visitor func(b, c uint32, e *edge, brokenByCounts mask)

// successors visits every edge out of a node. Crashes come last, so that a counterexample includes
// a crash only if the violation needs one.
func (x *explorer) successors(id uint32, visit visitor) error {
	b, c := x.split(id)
	var err error
	if x.awaitsVenue(b) {
		err = x.eachResponse(b, c, visit)
	} else if x.books.all[b].phase != atStep {
		err = x.eachTick(b, c, visit)
	}
	if err != nil {
		return err
	}
	steps, err := x.stepsOf(b, c)
	if err != nil {
		return err
	}
	x.eachUntimed(steps, c, visit)
	crash, restarted, err := x.crashOf(b, c)
	if err != nil {
		return err
	}
	visit(crash.book, restarted, crash, 0)
	fallbacks, err := x.fallbacksOf(crash.book, restarted)
	x.eachUntimed(fallbacks, restarted, visit)
	return err
}

func (x *explorer) eachResponse(b, c uint32, visit visitor) error {
	list, err := x.responsesOf(b, c)
	x.eachUntimed(list, c, visit)
	return err
}

// eachUntimed visits transitions other than ticks. These leave the tick counters unchanged, except
// that opening or closing a position resets its age.
func (x *explorer) eachUntimed(list []edge, c uint32, visit visitor) {
	for i := range list {
		e := &list[i]
		to := c
		if e.resetsAge {
			to = x.withoutAge[c]
		}
		visit(e.book, to, e, 0)
	}
}

func (x *explorer) eachTick(b, c uint32, visit visitor) error {
	list, err := x.ticksOf(b, c)
	if err != nil {
		return err
	}
	for i := range list {
		e := &list[i]
		to, err := x.countStepOf(b, c, e)
		if err != nil {
			return err
		}
		for _, c := range to.to {
			visit(e.book, c, e, to.broken)
		}
	}
	return nil
}

// countStepOf returns the tick counters after the tick e out of the state (b, c).
func (x *explorer) countStepOf(b, c uint32, e *edge) (*countStep, error) {
	if known := x.memo.counts[c]; int(e.summary) >= len(known) || known[e.summary].to == nil {
		if err := x.count(b, c, e); err != nil {
			return nil, err
		}
	}
	return &x.memo.counts[c][e.summary], nil
}

// awaitsVenue reports whether the next transition is a venue response rather than a tick.
func (x *explorer) awaitsVenue(b uint32) bool {
	k := &x.books.all[b]
	return k.phase == atAct || k.phase == atStart && k.openSide != 0
}

// table interns values, assigning a number to each distinct one.
type table[T comparable] struct {
	ids map[T]uint32
	all []T
}

func newTable[T comparable]() table[T] { return table[T]{ids: map[T]uint32{}} }

func (t *table[T]) intern(v T) uint32 {
	id, ok := t.ids[v]
	if !ok {
		id = uint32(len(t.all))
		t.ids[v] = id
		t.all = append(t.all, v)
	}
	return id
}

// pages maps the two IDs that make up a state to a value. Most pairs of IDs are never reached, so
// memory is allocated on demand, a page at a time.
type pages[T any] struct{ books [][]*[1 << pageBits]T }

const pageBits = 6

// at returns the slot for the pair of IDs (b, c). It holds 0 until it is set.
func (p *pages[T]) at(b, c uint32) *T {
	for int(b) >= len(p.books) {
		p.books = append(p.books, nil)
	}
	row := &p.books[b]
	i := int(c >> pageBits)
	for i >= len(*row) {
		*row = append(*row, nil)
	}
	if (*row)[i] == nil {
		(*row)[i] = new([1 << pageBits]T)
	}
	return &(*row)[i][c&(1<<pageBits-1)]
}
