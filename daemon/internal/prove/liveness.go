package prove

import (
	"context"
	"slices"
)

// region is a part of the state graph that every run must eventually leave, such as the states that
// hold a position. A cycle without a tick is no violation: it takes no time, and the next tick
// interrupts it.
type region struct {
	within func(*node) bool
	along  func(*edge) bool
	// until, if set, selects the edges that must eventually stop occurring, such as anomalies. A
	// path is measured up to its last such edge, and only a cycle with one is a violation.
	until func(*edge) bool
	// aging omits the ticks that leave a position's age unchanged. They exist only because the
	// search represents many ages by one value, so a cycle of them is not a real run.
	aging bool
}

// holdingRegion selects the states that hold a position, and the transitions on which the venue
// fills orders and the Lease is held. Every run must leave it.
var holdingRegion = region{
	within: func(n *node) bool { return n.qty > 0 },
	along:  func(e *edge) bool { return e.canExit },
}

// exitPendingRegion selects the states with a pending exit, and the transitions on which the venue
// fills orders and the Lease is held. Every run must leave it.
var exitPendingRegion = region{
	within: func(n *node) bool { return n.qty > 0 && n.exitPending },
	along:  func(e *edge) bool { return e.canExit },
}

// maxExitTicks is the most ticks that a pending exit may take.
const maxExitTicks = 3

// quarantineRegion selects the states of an Auto quarantine, and the transitions without new
// faults. Only the ticks up to the last anomaly are counted, because the clean ticks after it are
// checked separately.
var quarantineRegion = region{
	within: func(n *node) bool { return n.quarantined && !n.manual },
	along:  func(e *edge) bool { return e.faultFree },
	until:  func(e *edge) bool { return e.anomalous },
}

// paths holds the longest paths and the cycles in one part of the state graph.
type paths struct {
	// longest is, for each node, the number of ticks on the longest path from it, plus 1. It is 0
	// for a node outside the part of the graph that was searched.
	longest []uint32
	// components is, for each node, the ID of its strongly connected component.
	components []uint32
	// loops is set if a cycle was found. loop is then the lowest-numbered node on one.
	loop  uint32
	loops bool
}

// maxTicks returns the number of ticks on the longest path that was found.
func (w *paths) maxTicks() (ticks uint32) {
	for _, n := range w.longest {
		ticks = max(ticks, n)
	}
	return max(ticks, 1) - 1
}

// edgesOf returns the transitions out of a state, except crashes: first its ticks or venue
// responses, then its execution steps. The search has already computed all of them.
func (x *explorer) edgesOf(id uint32) (edges, steps []edge) {
	b, c := x.split(id)
	if x.awaitsVenue(b) {
		edges = x.memo.responses[b]
	} else if x.books.all[b].phase != atStep {
		edges, _ = x.ticksOf(b, c) // The edges are cached, so this cannot fail.
	}
	return edges, x.memo.steps[b]
}

// along returns the transitions out of a state that the subgraph p includes.
func (x *explorer) along(id uint32, p *region) []edge {
	edges, steps := x.edgesOf(id)
	return slices.DeleteFunc(slices.Concat(edges, steps), func(e edge) bool { return !p.along(&e) })
}

// to appends the nodes that an edge leads to.
func (x *explorer) to(list []uint32, id uint32, e *edge, p *region) []uint32 {
	from := uint32(x.keys[id])
	switch {
	case e.resetsAge:
		return append(list, *x.nodes.at(e.book, x.withoutAge[from])-1)
	case !e.tick:
		return append(list, *x.nodes.at(e.book, from)-1)
	}
	for _, c := range x.memo.counts[from][e.summary].to {
		if p.aging && x.counts.all[from].age == 0 && x.counts.all[c].age == 0 && x.books.all[e.book].qty > 0 {
			continue
		}
		list = append(list, *x.nodes.at(e.book, c)-1)
	}
	return list
}

// traversal finds loops and longest paths. It is Tarjan's algorithm for strongly connected
// components, without recursion.
type traversal struct {
	x     *explorer
	p     *region
	paths paths
	// ticks says for each node whether a tick leads from it into its own component.
	ticks []bool
	// known is, for each node, 0 if not checked yet, 1 if outside the subgraph and 2 if inside.
	known      []uint8
	order, low []uint32 // These are Tarjan's index and lowlink. order is 0 for an unvisited node.
	frames     []frame
	stack      []uint32
	clock      uint32
	count      uint32 // count is the number of components found so far.
}

// frame is a node whose edges are being followed.
type frame struct {
	id    uint32
	edge  int
	edges []edge
	steps []edge   // steps are the execution steps, which are visited after edges.
	to    []uint32 // to holds the current edge's targets that are still to be visited.
}

func (x *explorer) traverse(ctx context.Context, p *region) (*paths, error) {
	n := len(x.keys)
	t := traversal{
		x:     x,
		p:     p,
		paths: paths{longest: make([]uint32, n), components: make([]uint32, n)},
		known: make([]uint8, n),
		ticks: make([]bool, n),
		order: make([]uint32, n),
		low:   make([]uint32, n),
	}
	for root := range uint32(n) {
		if t.order[root] != 0 || !t.inside(root) {
			continue
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		for t.enter(root); len(t.frames) > 0; {
			t.step()
		}
	}
	return &t.paths, nil
}

func (t *traversal) inside(id uint32) bool {
	if t.known[id] == 0 {
		t.known[id] = 1
		if n := t.x.node(id); t.p.within(&n) {
			t.known[id] = 2
		}
	}
	return t.known[id] == 2
}

func (t *traversal) enter(id uint32) {
	t.clock++
	t.order[id] = t.clock
	t.low[id] = t.clock
	t.paths.longest[id] = 1
	t.stack = append(t.stack, id)
	edges, steps := t.x.edgesOf(id)
	t.frames = append(t.frames, frame{id: id, edge: -1, edges: edges, steps: steps})
}

// step advances the depth-first search. It follows the next edge of the node on top of the stack,
// or pops that node if it has no more.
func (t *traversal) step() {
	f := &t.frames[len(t.frames)-1]
	for len(f.to) == 0 {
		if f.edge++; f.edge == len(f.edges) {
			f.edge = 0
			f.edges = f.steps
			f.steps = nil
		}
		if len(f.edges) == 0 {
			t.leave(f)
			return
		}
		if e := &f.edges[f.edge]; t.p.along(e) {
			f.to = t.x.to(f.to[:0], f.id, e, t.p)
		}
	}
	to := f.to[0]
	e := &f.edges[f.edge]
	rest := uint32(1)
	if t.inside(to) {
		if t.order[to] == 0 {
			t.enter(to) // The search returns to this edge once its target is finished.
			return
		}
		// The target has no component yet, so it is still on Tarjan's stack.
		if t.paths.components[to] == 0 {
			t.low[f.id] = min(t.low[f.id], t.order[to])
			t.ticks[f.id] = t.ticks[f.id] || e.tick
		}
		rest = t.paths.longest[to]
	}
	f.to = f.to[1:]
	if t.p.until == nil || t.p.until(e) || rest > 1 {
		if e.tick {
			rest++
		}
		t.paths.longest[f.id] = max(t.paths.longest[f.id], rest)
	}
}

// leave pops a frame. If its node is the root of a strongly connected component, leave records that
// component.
func (t *traversal) leave(f *frame) {
	id := f.id
	t.frames = t.frames[:len(t.frames)-1]
	if len(t.frames) > 0 {
		above := t.frames[len(t.frames)-1].id
		t.low[above] = min(t.low[above], t.low[id])
	}
	if t.low[id] != t.order[id] {
		// This node is not the root of its strongly connected component, so that is not complete
		// yet.
		return
	}
	t.count++
	from := len(t.stack)
	for done := false; !done; {
		from--
		done = t.stack[from] == id
	}
	members := t.stack[from:]
	cyclic := false
	longest := uint32(0)
	for _, m := range members {
		cyclic = cyclic || t.ticks[m]
		longest = max(longest, t.paths.longest[m])
	}
	// The nodes of a component reach each other, so they share one longest path.
	for _, m := range members {
		t.paths.components[m] = t.count
		t.paths.longest[m] = longest
		t.paths.noteLoop(m, cyclic && (t.p.until == nil || longest > 1))
	}
	t.stack = t.stack[:from]
}

func (w *paths) noteLoop(id uint32, counts bool) {
	if counts && (!w.loops || id < w.loop) {
		w.loop = id
		w.loops = true
	}
}

// shortestLoop returns the transitions of the shortest cycle that includes a tick and passes
// through the node w.loop.
func (x *explorer) shortestLoop(p *region, w *paths) []move {
	type place struct {
		id     uint32
		ticked bool
	}
	start := place{w.loop, false}
	ways := map[place][]move{start: nil}
	for queue := []place{start}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		for _, e := range x.along(at.id, p) {
			for _, id := range x.to(nil, at.id, &e, p) {
				to := place{id, at.ticked || e.tick}
				if _, ok := ways[to]; ok || w.components[id] != w.components[w.loop] {
					continue
				}
				if ways[to] = append(slices.Clip(ways[at]), e.move); to == (place{w.loop, true}) {
					return ways[to]
				}
				queue = append(queue, to)
			}
		}
	}
	return nil
}

// longestPath returns the transitions of the longest path out of a node.
func (x *explorer) longestPath(p *region, w *paths, id uint32) (moves []move) {
	for w.longest[id] > 1 {
		way, to := x.throughNextTick(p, w, id)
		moves = append(moves, way...)
		id = to
	}
	return moves
}

// throughNextTick follows the longest path out of a node, up to and including its next tick. It
// returns the fewest transitions that do so, and the node that they lead to.
func (x *explorer) throughNextTick(p *region, w *paths, id uint32) ([]move, uint32) {
	ways := map[uint32][]move{id: nil}
	for queue := []uint32{id}; ; queue = queue[1:] {
		at := queue[0]
		for _, e := range x.along(at, p) {
			for _, to := range x.to(nil, at, &e, p) {
				rest := max(w.longest[to], 1)
				way := append(slices.Clip(ways[at]), e.move)
				if e.tick && rest+1 == w.longest[id] && (rest > 1 || p.until == nil || p.until(&e)) {
					return way, to
				}
				if _, ok := ways[to]; !ok && !e.tick && rest == w.longest[id] {
					ways[to] = way
					queue = append(queue, to)
				}
			}
		}
	}
}

func reversed(moves []move) []move {
	for i, j := 0, len(moves)-1; i < j; i, j = i+1, j-1 {
		moves[i], moves[j] = moves[j], moves[i]
	}
	return moves
}
