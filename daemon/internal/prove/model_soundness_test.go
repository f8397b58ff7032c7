package prove

import (
	"context"
	"math/rand/v2"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// TestRandomRunsStayWithinWhatWasExploredLong runs the coordinator from the first boot on, and keeps
// its state from step to step as the daemon does. After each step, one of the explored successors
// must stand for the new state. So nothing that the exploration leaves out matters.
func TestRandomRunsStayWithinWhatWasExploredLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for _, c := range []struct {
		name, kernel string
		limits       Limits
		exact        bool
	}{
		{"V35, limits as they are", specs.KernelV35, tiny, true},
		{"long hold, the default limits cut", specs.KernelLongHold, defaults, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			x, err := newExplorer(bundled(t, c.kernel), c.limits, Coordinator{}, false)
			if err != nil {
				t.Fatal(err)
			}
			x.auditRate = 0
			if !c.exact {
				if err := x.shorten(); err != nil || !x.cuts.on {
					t.Fatalf("expected the limits to be cut, found %+v: %v", x.explored.limits, err)
				}
			}
			if err := x.begin(); err != nil {
				t.Fatal(err)
			}
			if err := x.search(context.Background(), 0); err != nil {
				t.Fatal(err)
			}
			rng := rand.New(rand.NewPCG(1, 2))
			seen := map[uint32]bool{}
			const runs = 400
			const minStates = 2000
			for range runs {
				w := walk{
					x:      x,
					runner: runner{x: x, automata: x.automata, state: x.coordinator.ApplyBoot(core.State{}, &x.boot)},
				}
				planned := x.pathTo(uint32(rng.IntN(len(x.keys))))
				for step := range len(planned) + 20 {
					var m move
					if step < len(planned) && w.fits(planned[step]) {
						m = planned[step]
					} else {
						m = w.draw(rng)
					}
					w.take(t, m)
					seen[w.at] = true
				}
			}
			t.Logf("%d of %d states met", len(seen), len(x.keys))
			if len(seen) < minStates {
				t.Errorf("expected the runs to meet at least %d different states, found %d", minStates, len(seen))
			}
		})
	}
}

// walk is a run of the coordinator, with the explored node for its state.
type walk struct {
	x      *explorer
	runner runner
	at     uint32
}

// fits reports whether the move is possible here. It may not be, because the counts can differ from
// the plan.
func (w *walk) fits(m move) bool {
	b, _ := w.x.split(w.at)
	k := &w.x.books.all[b]
	switch m.kind() {
	case moveResponse:
		return w.x.awaitsVenue(b) && responses[m>>kindBits].fits(k)
	case moveFallback:
		return responses[m>>kindBits].fitsFallback(k)
	case moveTick:
		_, market := m.tick()
		return !w.x.awaitsVenue(b) && k.phase != atStep && (!k.stopped || market.signal != noStrategy)
	case moveStep:
		return stepChoices[m>>kindBits].fits(k)
	}
	return true
}

// draw returns a random possible move. Most moves are simple ones, so that the kernel trades.
func (w *walk) draw(rng *rand.Rand) move {
	b, _ := w.x.split(w.at)
	k := w.x.books.all[b]
	if rng.IntN(30) == 0 {
		return moveCrash
	}
	if m := moveFallback | move(rng.IntN(len(responses)))<<kindBits; rng.IntN(30) == 0 && w.fits(m) {
		return m
	}
	for k.phase == atStep || k.qty > 0 && k.phase != atAct && rng.IntN(3) == 0 {
		// The simple choices come first.
		if m := moveStep | move(rng.IntN(1+rng.IntN(len(stepChoices))))<<kindBits; w.fits(m) {
			return m
		}
	}
	for w.x.awaitsVenue(b) {
		i := rng.IntN(len(responses))
		if m := moveResponse | move(i)<<kindBits; w.fits(m) && (responses[i].faultFree(&k) || rng.IntN(3) == 0) {
			return m
		}
	}
	var o conditions
	pick := func(n int) uint8 {
		if rng.IntN(12) > 0 {
			return 0
		}
		return uint8(rng.IntN(n))
	}
	o.event = pick(3)
	o.risk = pick(riskKinds)
	o.balance = pick(4)
	o.lease = pick(3)
	o.verdict = pick(3)
	o.hindrance = pick(hindranceKinds)
	freshness := []uint8{fresh, belowQuorum, noSource, inGrace}[pick(4)]
	o.flatten = rng.IntN(30) == 0
	o.released = rng.IntN(6) == 0
	o.noFunds = rng.IntN(30) == 0
	o.reconciling = rng.IntN(30) == 0
	o.sellExpired = rng.IntN(3) == 0
	if k.qty == 0 && o.risk >= excess {
		o.risk = riskFine
	}
	if k.stopped || rng.IntN(2) == 0 {
		return tickMove(o, market{
			fresh:  freshness,
			signal: uint8(1 + rng.IntN(signalKinds-1)),
			profit: rng.IntN(2) == 0,
		})
	}
	return tickMove(o, market{
		fresh: freshness, below: rng.IntN(3) > 0, above: rng.IntN(4) == 0, up: rng.IntN(3) > 0, vol: rng.IntN(4) > 0,
		profit: rng.IntN(2) == 0,
	})
}

// take takes a move. The test fails if no explored successor stands for the new state.
func (w *walk) take(t *testing.T, m move) {
	t.Helper()
	x := w.x
	r := &w.runner
	if err := r.take(m); err != nil {
		t.Fatal(err)
	}
	before := x.node(w.at)
	phase := uint8(atStart)
	last := &r.steps[len(r.steps)-1]
	if tick := last.Tick; tick != nil {
		phase = phaseAfterTick(tick.Act, tick.Cancel)
	}
	var next node
	if err := x.toNode(&x.actual, &next, &r.state, phase, r.hist); err != nil {
		t.Fatal(err)
	}
	switch m.kind() {
	case moveResponse:
		next.followResponse(&before.book)
	case moveStep:
		if next.followStep(&before.book, last.Step); next.book == before.book {
			return // a step that does nothing has no edge
		}
	}
	found := false
	err := x.successors(w.at, func(b, c uint32, _ *edge, _ mask) {
		to := node{x.books.all[b], x.counts.all[c]}
		if !found && x.cuts.represents(&to, &next) {
			found = true
			w.at = *x.nodes.at(b, c) - 1
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if !found {
		for i, s := range r.steps {
			t.Logf("%3d  %s", i+1, s.Text)
		}
		t.Fatalf("expected an explored state that stands for what %+v leads to, found none for %+v", before, next)
	}
}
