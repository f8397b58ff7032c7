package prove

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// tickRun is one executed tick: its states, its decision, and the disciplines that it violated.
type tickRun struct {
	before, after core.State
	facts         core.Facts
	verdicts      core.Verdicts
	decision      core.Decision
	evidence      evidence
	next          node
	// broken holds the violated properties. The index is the number of ticks for which the failure
	// echo must still be set.
	broken [3]mask
	// brokenByCounts holds the properties that the change of the tick counters violates.
	brokenByCounts mask
	events         events
}

// tick runs one tick of the daemon's decision code from the state n, whose position and orders have
// the ID b. The next call overwrites the result.
func (x *explorer) tick(in *setting, b uint32, n *node, o conditions, m market) (*tickRun, error) {
	x.ticksRun++
	t := &x.t
	x.toState(&t.before, n, x.templateOf(b))
	if !x.fullState {
		t.before.Strategy.Stopped = !m.needsNoStop()
	}
	p, obs := in.world.prepare(&t.before, o, m)
	x.automata.at = n.states()
	x.automata.next = x.automata.at
	x.automata.fail = x.failures[o.verdict]
	t.facts = x.coordinator.Assess(p, &t.before, obs)
	t.verdicts = x.coordinator.Consult(p, &t.before, obs, &t.facts, x.automata)
	x.coordinator.decideInto(&t.after, &t.decision, p, &t.before, obs, &t.facts, &t.verdicts)
	phase := phaseAfterTick(t.decision.Action, t.decision.Cancel)
	t.evidence = evidence{
		p, &t.before, &t.after, obs, &t.verdicts, &t.decision, x.automata.LongHold(), x.automata.keepsBurned,
	}
	hist := n.history()
	if !x.fullState {
		hist.stillLong = t.before.Strategy.Stopped
	}
	after := hist.next(&t.evidence)
	if err := x.toNode(in, &t.next, &t.after, phase, after); err != nil {
		return nil, err
	}
	var j judgement
	j.tick(hist.trade, &t.evidence)
	j.expect(Stops, x.fullState || !after.stillLong || t.after.Strategy.Stopped, "a stop is not remembered")
	for due := range t.broken {
		k := j
		k.echo(uint8(due), &t.evidence)
		t.broken[due] = k.broken
	}
	var k judgement
	k.count(&t.evidence)
	t.brokenByCounts = k.broken
	t.events = orderEvents(hist.trade, &t.evidence)
	return t, nil
}

// resultsOf returns the distinct results of a tick under the conditions in o, over all of o's
// prices and signals. Results are cached, by a key that omits whatever cannot affect them.
func (x *explorer) resultsOf(b, c uint32, o *options) ([]tickResult, error) {
	canon := x.representative(b, o.markets[0].fresh == fresh)
	r := x.countFlags[c]
	choice := o.conditions
	// During a quarantine or a failure echo, only a strategy's long is tried. The bundled specs
	// ignore its other proposals then.
	onlyBuys := o.triesAllProposals && !x.fullState && !x.edited && r&(flagQuarantined|flagEcho) != 0
	if choice.released { // A quarantine that the user releases no longer affects this tick.
		r &^= flagQuarantined | flagRiskHalted
		choice.released = false
	}
	// Without a verdict, the specs' outputs can't affect the result.
	if choice.verdict != verdictGiven {
		r &= flagQuarantined | flagRiskHalted | flagExpired
	}
	// An anomaly at this tick sets the failure echo, so the spec's output for a clean tick can't
	// matter.
	if o.known {
		r = r&^flagEchoIfClean | flagEcho
	} else {
		r &^= flagEchoIfAnomaly
	}
	// An earlier breach of the drawdown limit matters only if it is breached again now.
	if choice.risk != drawdown {
		r &^= flagRiskHalted
	}
	for int(canon) >= len(x.memo.results) {
		x.memo.results = append(x.memo.results, map[uint64][]tickResult{})
	}
	key := (uint64(o.marketsID)<<flagBits|uint64(r))<<moveBits | uint64(tickMove(choice, market{}))
	if key <<= 1; onlyBuys {
		key++
	}
	list, ok := x.memo.results[canon][key]
	if ok {
		return list, nil
	}
	n := node{x.books.all[canon], x.counts.all[c]}
	markets := o.markets
	for i := 0; i < len(markets); i++ {
		if onlyBuys && markets[i].signal > signalLong {
			continue
		}
		out, err := x.tickResultOf(canon, &n, o.conditions, markets[i])
		if err == nil && i == 0 && o.adapts(markets[i]) {
			markets, err = x.distinctMarkets(b, o)
		}
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(list, func(r tickResult) bool {
			return r.effect == out.effect && r.events == out.events
		}) {
			list = append(list, out)
		}
	}
	x.memo.results[canon][key] = list
	return list, nil
}

// tickResultOf runs a tick, and returns its result.
func (x *explorer) tickResultOf(b uint32, n *node, o conditions, m market) (tickResult, error) {
	t, err := x.tick(&x.explored, b, n, o, m)
	if err != nil {
		return tickResult{}, err
	}
	for id, mask := range rowBits {
		if mask != 0 && x.automata.inputRows[id]&^mask != x.explored.limitBits[id] {
			return tickResult{}, fmt.Errorf("%w: expected the same limit for spec %s at every tick, found another one",
				errAbstraction, contract.ID(id))
		}
	}
	e := effect{
		book:    x.books.intern(t.next.book),
		summary: x.summarise(t),
		broken:  t.broken,
		ordered: t.decision.Action != nil,
	}
	out := tickResult{effect: x.memo.effects.intern(e), events: t.events, market: m}
	if int(out.effect) == len(x.memo.edgeAt) {
		x.memo.edgeAt = append(x.memo.edgeAt, [2]int32{})
	}
	return out, nil
}

// summarise extracts what a tick contributes to the tick counters, such as the cooldown and the
// quarantine. The caller sets summary.released.
func (x *explorer) summarise(t *tickRun) summary {
	s := summary{
		class:      class(t.decision.Anomalies),
		late:       t.after.LateAnomaly,
		hasVerdict: t.verdicts.Err == "",
		held:       t.next.qty > 0,
	}
	s.blind = s.class == noAnomaly && t.evidence.quarantined() && t.evidence.blind()
	s.risk = slices.ContainsFunc(t.decision.Anomalies, func(a core.Anomaly) bool { return a.Code == core.RiskHalted })
	if s.hasVerdict {
		s.sold = t.verdicts.Out.Sell
		// Keep only the input bit for an anomaly found before the kernel ran. One found afterwards
		// is already in the tick counters.
		s.echoAsked = uint8(x.automata.inputRows[contract.EchoCrossCheck] & 1)
		s.cooldownAsked = uint8(x.automata.inputRows[contract.CooldownCrossCheck] &
			rowBits[contract.CooldownCrossCheck])
		s.stallAsked = uint8(x.automata.inputRows[contract.LivenessMonitor] & rowBits[contract.LivenessMonitor])
	}
	return s
}

// count runs the tick of the transition e to compute the next tick counters, and caches them.
func (x *explorer) count(b, c uint32, e *edge) error {
	n := node{x.books.all[b], x.counts.all[c]}
	o, m := e.move.tick()
	t, err := x.tick(&x.explored, b, &n, o, m)
	if err != nil {
		return err
	}
	if got := x.books.intern(t.next.book); got != e.book {
		return fmt.Errorf("%w: in %+v the choice %+v %+v leads to %+v; expected %+v",
			errAbstraction, n, o, m, t.next.book, x.books.all[e.book])
	}
	made := countStep{broken: t.brokenByCounts}
	for _, next := range append([]counts{t.next.counts}, x.cuts.farSuccessors(&n.counts, &t.next.counts)...) {
		id, err := x.countsAt(next)
		if err != nil {
			return err
		}
		made.to = append(made.to, id)
	}
	list := x.memo.counts[c]
	for int(e.summary) >= len(list) {
		list = append(list, countStep{})
	}
	list[e.summary] = made
	x.memo.counts[c] = list
	return nil
}

// adapts reports whether the prices and signal m affect the tick only through the profit guard and
// the two specs that prepare the kernel's entry and exit inputs.
func (o *options) adapts(m market) bool {
	return o.conditions.verdict == verdictGiven && (m.signal == noStrategy || !o.triesAllProposals && !o.edited)
}

// distinctMarkets returns the prices and signals of o without duplicates. Two are duplicates if the
// entry spec, the exit spec and the profit guard give the same outputs for both. It reuses the spec
// inputs of the last tick, which must have run with o's first market.
func (x *explorer) distinctMarkets(b uint32, o *options) ([]market, error) {
	states := &x.books.all[b].specs
	entry := x.automata.inputRows[contract.EntryAdapter]
	exit := x.automata.inputRows[contract.ExitAdapter]
	key := [4]uint32{entry, exit, uint32(states[contract.EntryAdapter]), uint32(states[contract.ExitAdapter])}
	if list, ok := o.distinct[key]; ok {
		return list, nil
	}
	var list []market
	var seen []adapted
	for _, m := range o.markets {
		if o.adapts(m) {
			a, err := x.adapted(b, entry, exit, m)
			if err != nil {
				return nil, err
			}
			if slices.Contains(seen, a) {
				continue
			}
			seen = append(seen, a)
		}
		list = append(list, m)
	}
	o.distinct[key] = list
	return list, nil
}

// adapted holds the outputs of the entry spec, the exit spec and the profit guard for one
// combination of prices and signal.
type adapted struct {
	entry, exit specStep
	profit      bool
}

// adapted runs the entry and exit specs on the input bits entry and exit, with the bits for prices
// and signal replaced by those of m. The bit positions are those of contract.EntryInputs and
// contract.ExitInputs.
func (x *explorer) adapted(b, entry, exit uint32, m market) (a adapted, err error) {
	states := &x.books.all[b].specs
	m = m.asSignal()
	row := entry
	row = with(row, 1, m.vol)
	row = with(row, 3, m.up)
	row = with(row, 4, m.below)
	a.entry, err = x.automata.peek(contract.EntryAdapter, states[contract.EntryAdapter], row)
	if err != nil {
		return a, err
	}
	row = exit
	row = with(row, 1, m.above)
	row = with(row, 3, contract.Bits(a.entry.out).Has(2))
	row = with(row, 4, m.profit)
	a.exit, err = x.automata.peek(contract.ExitAdapter, states[contract.ExitAdapter], row)
	a.profit = m.profit
	return a, err
}

// with returns row with the bit at index at set to on.
func with(row uint32, at int, on bool) uint32 {
	row &^= 1 << at
	if on {
		row |= 1 << at
	}
	return row
}

// auditResponses reruns a random venue response, and compares the result with the cached one.
func (x *explorer) auditResponses(b, c uint32) error {
	n := node{x.books.all[b], x.counts.all[c]}
	known := x.memo.responses[b]
	e := &known[x.rng.IntN(len(known))]
	next, _, err := x.response(b, &n, &responses[e.move>>kindBits])
	if err != nil {
		return err
	}
	x.audited++
	if next.book != x.books.all[e.book] {
		return fmt.Errorf("%w: a response to %+v leads to %+v, expected %+v",
			errAbstraction, n, next, x.books.all[e.book])
	}
	return x.keepsCounts(&n, &next, e.resetsAge)
}

// audit spot-checks the search's shortcuts at a sample of the states. It runs random inputs without
// any shortcut, and returns an error if the search did not find the same result.
func (x *explorer) audit(id uint32) error {
	if x.auditRate < 1 && x.rng.Float64() >= x.auditRate {
		return nil
	}
	b, c := x.split(id)
	if x.rng.IntN(8) == 0 { // Restarts are checked seldom, because one takes as long as many ticks.
		return x.crash(b, c)
	}
	if err := x.auditSteps(b, c); err != nil || x.books.all[b].phase == atStep {
		return err
	}
	if x.awaitsVenue(b) {
		return x.auditResponses(b, c)
	}
	n := node{x.books.all[b], x.counts.all[c]}
	o := x.memo.conditions[x.rng.IntN(len(x.memo.conditions))]
	all := marketsOf(uint8(x.rng.IntN(len(allMarkets))), x.edited)
	m := all[x.rng.IntN(len(all))]
	// A position limit, stop or target can't be reached without a position.
	if n.qty == 0 && o.risk >= excess {
		o.risk = riskFine
	}
	// Only an agent with a strategy remembers that a stop was hit.
	if n.stopped && m.signal == noStrategy {
		m = market{fresh: m.fresh, profit: m.profit, signal: signalLong}
	}
	actual := x.cuts.draw(&n, x.rng)
	t, err := x.tick(&x.actual, b, &actual, o, m)
	if err != nil {
		return err
	}
	x.audited++
	found := false
	next := t.next
	broken := t.broken[n.echoDue] | t.brokenByCounts
	for d, known := range x.refuted {
		if known != nil {
			broken &^= 1 << d
		}
	}
	err = x.successors(id, func(b, c uint32, e *edge, brokenByCounts mask) {
		if found || broken&^(e.broken[n.echoDue]|brokenByCounts) != 0 {
			return
		}
		to := node{x.books.all[b], x.counts.all[c]}
		found = x.cuts.represents(&to, &next)
	})
	if err != nil {
		return err
	}
	if !found {
		ro, rm := reduce(n.situation(x.fullState, x.edited), o, m)
		return fmt.Errorf("%w: in %+v the choice %+v %+v leads to %+v and breaks %b; "+
			"expected what its representative (%+v %+v) does", errAbstraction, actual, o, m, next, broken, ro, rm)
	}
	return nil
}
