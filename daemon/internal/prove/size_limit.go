package prove

import (
	"fmt"
	"path"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// This file refuses, before the search, specs whose proof can't fit into proof.MaxMemoryBytes. The
// number of a spec's own states can't decide that: a spec with a thousand states may use them only
// while no position is held. So the prover runs the specs, and counts trading states that it really
// reaches. The search would have to store each of them.

// maxBooks is a number of trading states for which no proof has room. One takes 30 to 50 KB, with
// its cached ticks and its tick counters, and sampleBooks finds less than a third of them.
const maxBooks = 50_000

// fewExtraBits is the most bits that edits may add to the specs' memory without a count, which takes
// up to two seconds. The bundled specs have about 4,000 trading states, and a bit may double them.
const fewExtraBits = 3

// TooLargeAdvice says how to make specs smaller whose proof does not fit.
const TooLargeAdvice = "each remembered bit can double the states, so remove look-backs; to pause buying, write a " +
	"rule in risk.rules, which needs no proof, such as {name: settle, when: in_quarantine, for: 10m}"

// checkSize returns ErrTooLarge if the specs reach more than maxBooks trading states.
func (p *prover) checkSize() error {
	if len(p.report.Edited) == 0 {
		return nil
	}
	x, err := p.newSearch(!p.options.Exact, false)
	if err != nil {
		return err
	}
	bundled, err := newAutomata(bundledFor(p.set, x.automata.LongHold()), true)
	if err != nil {
		return err
	}
	var grown []string
	extra := 0
	// The other specs count ticks, or have no memory, so they are no part of a trading state.
	for _, id := range []contract.ID{
		contract.InvariantMonitor, contract.EntryAdapter, contract.ExitAdapter, contract.Kernel,
	} {
		is := x.automata.specs[id].rememberedBits()
		was := bundled.specs[id].rememberedBits()
		if is > was {
			extra += is - was
			grown = append(grown, fmt.Sprintf("%s remembers %d bits, and the bundled one %d",
				path.Base(p.set[id].Name), is, was))
		}
	}
	if extra <= fewExtraBits || x.sampleBooks() <= maxBooks {
		return nil
	}
	return fmt.Errorf("%w: the proof would need more than its %d GiB of memory, because %s; %s",
		ErrTooLarge, proof.MaxMemoryBytes>>30, strings.Join(grown, ", and "), TooLargeAdvice)
}

// rememberedBits returns the size of the spec's state.
func (a *automaton) rememberedBits() (bits int) {
	info := a.engine.Info()
	for _, slot := range info.State {
		for _, o := range info.Outputs {
			if o.Name == slot.Output {
				bits += max(o.Bits, 1)
			}
		}
	}
	return bits
}

// movesPerSample is the number of random moves that sampleBooks tries from each trading state.
const movesPerSample = 16

// sampleBooks returns a lower bound of the number of reachable trading states. It stops counting
// above maxBooks. The explorer is of no other use afterwards.
func (x *explorer) sampleBooks() int {
	found := []node{x.node(0)}
	seen := map[book]bool{found[0].book: true}
	for at := 0; at < len(found) && len(found) <= maxBooks; at++ {
		x.memo.templates[0] = nil // Every state borrows the ID 0, so that no templates pile up.
		x.books.all[0] = found[at].book
		for range movesPerSample {
			// A move that fails is left to the search, which reports it.
			if next, err := x.randomMove(&found[at]); err == nil && !seen[next.book] {
				seen[next.book] = true
				found = append(found, next)
			}
		}
	}
	return len(found)
}

// randomMove returns the result of a random venue response, execution step or tick from n, whose
// trading state has the ID 0.
func (x *explorer) randomMove(n *node) (next node, err error) {
	step := stepChoices[x.rng.IntN(len(stepChoices))]
	if n.phase == atStep {
		step.tried = n.tried
	}
	switch {
	case step.fits(&n.book) && (n.phase == atStep || n.qty > 0 && x.rng.IntN(3) == 0):
		next, _, err = x.step(0, n, &step)
		return next, err
	case n.phase == atStep:
		return *n, nil
	case x.awaitsVenue(0):
		a := &responses[x.rng.IntN(len(responses))]
		if !a.fits(&n.book) {
			return *n, nil
		}
		next, _, err = x.response(0, n, a)
		return next, err
	}
	// Half of the ticks have no fault, or there would hardly be a buy.
	o := conditions{released: x.rng.IntN(2) == 0}
	m := market{fresh: fresh, vol: true, below: true, up: true, profit: x.rng.IntN(2) == 0}
	if x.rng.IntN(2) == 0 {
		o = x.memo.conditions[x.rng.IntN(len(x.memo.conditions))]
		all := allMarkets[x.rng.IntN(len(allMarkets))]
		m = all[x.rng.IntN(len(all))]
	}
	if n.qty == 0 && o.risk >= excess {
		o.risk = riskFine
	}
	t, err := x.tick(&x.explored, 0, n, o, m)
	if err != nil {
		return *n, err
	}
	return t.next, nil
}
