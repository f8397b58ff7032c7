package prove

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// Options are the settings of a proof.
type Options struct {
	// Coordinator is the decision code to verify. Its nil functions default to those of package
	// core.
	Coordinator Coordinator
	// Exact explores the configured tick limits. By default, long ones are lowered to save time.
	Exact bool
	// Only checks just this property, and stops at its first violation. It implies Exact.
	Only *Discipline
	// Audit is the share of states, 0 to 1, at which the search's shortcuts are spot-checked:
	// random inputs are run without them, and the result must be one that the search found.
	Audit float64
	// Progress, if set, is called often, with the number of states that the current search has found.
	Progress func(states int)
}

// DefaultAudit applies to taud spec prove, and to the proof that a Live agent needs.
const DefaultAudit = 0.02

// Report is the result of a proof.
type Report struct {
	Kernel string `json:"kernel"`
	// Digests identify the specs that were checked: the eight supporting specs, then the kernel.
	Digests []string `json:"digests"`
	// Edited names the specs that differ from the bundled ones in more than comments and white
	// space.
	Edited []string `json:"edited,omitempty"`
	// Limits are the settings that the proof is for. Explored are the lower tick limits that stood
	// for them in the search, to keep it small.
	Limits   Limits `json:"limits"`
	Explored Limits `json:"explored"`
	// States and Transitions count what was explored. Ticks counts the ticks that were run for
	// that, and Audited the spot checks of cached results. A proof may search more than once, and
	// these are totals.
	States      uint64    `json:"states"`
	Transitions uint64    `json:"transitions"`
	Ticks       uint64    `json:"ticks"`
	Audited     uint64    `json:"audited"`
	Verdicts    []Verdict `json:"verdicts"`
	// Invariants has a result for each invariant of spec 04, unless Options.Only leaves them out.
	Invariants []Invariant `json:"invariants,omitempty"`
	// Reached names the notable events, such as a buy or a burn, that can happen. Never names the
	// rest.
	Reached []string `json:"reached,omitempty"`
	Never   []string `json:"never,omitempty"`
	// NotAgain names the events that can happen, but from some reachable state never again.
	NotAgain []string `json:"not_again,omitempty"`
	// Removed names the events in Never that the bundled specs reach, and that no comment accepts.
	// Any of them fails the proof. Notes describe the comments that accept nothing.
	Removed []string `json:"removed,omitempty"`
	Notes   []string `json:"notes,omitempty"`
	// Stopped means that the proof ended at a counterexample. Reached, Never and NotAgain are then
	// unknown, and empty.
	Stopped bool `json:"stopped,omitempty"`
	// Vacuous is the reason why the kernel can never trade, which makes the proof meaningless. It
	// is empty if the kernel can trade.
	Vacuous string `json:"vacuous,omitempty"`
}

// Verdict is the result for one property: proven, refuted or not checked.
type Verdict struct {
	Discipline string `json:"discipline"`
	Statement  string `json:"statement"`
	Proven     bool   `json:"proven"`
	// NotChecked means that the property is neither proven nor refuted. That happens only if
	// another property is refuted.
	NotChecked bool `json:"not_checked,omitempty"`
	// Vacuous means that the property holds only because what it constrains, such as a burn, never
	// happens.
	Vacuous bool `json:"vacuous,omitempty"`
	// Bound is, for a liveness property, the most ticks that the awaited event can take.
	Bound uint64 `json:"bound_ticks,omitempty"`
	// Why and Trace are the counterexample.
	Why   string `json:"why,omitempty"`
	Trace *Trace `json:"trace,omitempty"`
	// Difference says where in Trace an edited spec first differs from the bundled one, if it does.
	Difference *Difference `json:"difference,omitempty"`
}

// Refuted returns the verdict with the counterexample, or nil if no property is refuted.
func (r *Report) Refuted() *Verdict {
	for i := range r.Verdicts {
		if v := &r.Verdicts[i]; !v.Proven && !v.NotChecked {
			return v
		}
	}
	return nil
}

// Prove explores every reachable state and checks each property. It stops at the first confirmed
// counterexample. set holds the eight supporting specs, then the kernel.
//
// An error means that the result is inconclusive: a spec is invalid, one of the two arithmetic
// specs (01 and 02) is edited, there are too many states (ErrTooLarge), a spot check failed, or ctx
// is done. Only the last can end differently in another attempt.
func Prove(ctx context.Context, set [SpecCount]core.Spec, l Limits, o Options) (*Report, error) {
	if _, err := newAutomata(set, true); err != nil {
		return nil, err
	}
	request := requestOf(set)
	if err := request.Checkable(); err != nil {
		return nil, err
	}
	p := newProver(set, l, o)
	if err := p.checkSize(); err != nil {
		return nil, err
	}
	report, err := p.prove(ctx)
	if errors.Is(err, errAbstraction) && len(p.report.Edited) > 0 {
		return nil, fmt.Errorf("not checked: the prover's abstractions do not fit your edit of %s",
			strings.Join(p.report.Edited, ", "))
	}
	return report, err
}

// requestOf wraps the texts of the specs in a proof.Request, which can tell which were edited.
func requestOf(set [SpecCount]core.Spec) *proof.Request {
	r := &proof.Request{}
	for i := range set {
		r.Specs[i] = []byte(set[i].Text)
	}
	return r
}

func newProver(set [SpecCount]core.Spec, l Limits, o Options) *prover {
	p := &prover{set: set, options: o, report: Report{Kernel: set[kernelAt].Name, Limits: l}}
	request := requestOf(set)
	for i := range set {
		p.report.Digests = append(p.report.Digests, set[i].Digest)
		if request.Edited(contract.ID(i)) {
			p.report.Edited = append(p.report.Edited, set[i].Name)
		}
	}
	return p
}

func (p *prover) prove(ctx context.Context) (*Report, error) {
	r := &p.report
	only := p.options.Only
	wanted := mask(1)<<disciplines - 1
	if only != nil {
		wanted = 1 << *only
	}
	x, err := p.newSearch(only == nil && !p.options.Exact, false)
	if err != nil {
		return nil, err
	}
	r.Explored = x.explored.limits
	verdicts, err := p.decide(ctx, x, wanted)
	if err != nil {
		return nil, err
	}
	complete := only == nil && !r.Stopped
	if complete {
		x.happened = x.happened.withoutEarlyTimeout(r.Limits, x.automata.LongHold())
		r.reach(x.happened)
		r.findRemoved(p.set)
		if r.NotAgain, err = x.lostEvents(ctx); err != nil {
			return nil, err
		}
	}
	p.count(x)
	for d := range disciplines {
		if !wanted.has(d) {
			continue
		}
		v := cmp.Or(verdicts[d], &Verdict{Discipline: d.String(), Statement: d.Statement(), NotChecked: true})
		about := statements[d].about
		v.Vacuous = complete && about != always && !x.happened.has(about)
		r.Verdicts = append(r.Verdicts, *v)
	}
	r.Invariants = x.invariants(verdicts[Agreement])
	return r, nil
}

// decide returns the verdicts on the properties in open, up to the first that is refuted. The search
// pauses at each violation, and goes on only if that turns out to be an artifact of a shortcut.
func (p *prover) decide(ctx context.Context, x *explorer, open mask) (verdicts [disciplines]*Verdict, err error) {
	for open != 0 && !p.report.Stopped {
		d := Watch // The monitors are checked without the state graph.
		if !open.has(Watch) {
			if err := x.search(ctx, open); err != nil {
				return verdicts, err
			}
			order := cheapestFirst()
			d = order[slices.IndexFunc(order, cmp.Or(open&x.violated, open).has)]
		}
		v, err := p.verdict(ctx, x, d)
		if err != nil {
			return verdicts, fmt.Errorf("%s: %w", d, err)
		}
		if v.Trace != nil {
			v.Difference = x.firstDifference(v.Trace.Steps)
		}
		verdicts[d] = &v
		open &^= 1 << d
		p.report.Stopped = !v.Proven
	}
	return verdicts, nil
}

// liveness lists the properties that say that something eventually happens. They are expensive,
// because a counterexample may need the whole state graph under the configured tick limits.
var liveness = []Discipline{Stops, Trapped, Release}

// cheapestFirst returns all properties, with the expensive liveness properties last.
func cheapestFirst() (list []Discipline) {
	for d := range disciplines {
		if !slices.Contains(liveness, d) {
			list = append(list, d)
		}
	}
	return append(list, liveness...)
}

// reach records in the report which notable events, such as a buy, can happen and which cannot.
func (r *Report) reach(happened events) {
	for e := range eventCount {
		if happened.has(e) {
			r.Reached = append(r.Reached, e.String())
		} else {
			r.Never = append(r.Never, e.String())
		}
	}
	// Specs that never burn, or never hold that long, have lost another event already.
	if happened.has(BurnOrder) && happened.has(keptAfter+1) && !happened.has(lateBurn) {
		r.Never = append(r.Never, lateBurn.String())
	}
	if !happened.has(BuyOrder) {
		r.Vacuous = "no buy is submitted in any reachable state"
	}
}

// prover is the state of a call to Prove.
type prover struct {
	set     [SpecCount]core.Spec
	options Options
	report  Report
	// exact repeats the search with the configured tick limits, which the first search lowers to
	// stay small. It is nil until a violation needs confirming.
	exact *explorer
}

// newSearch returns an explorer at the first boot. If shorten is set, it lowers long tick limits.
// With fullState, states keep the flags that a burn has happened and that a stop was hit.
func (p *prover) newSearch(shorten, fullState bool) (*explorer, error) {
	x, err := newExplorer(p.set, p.report.Limits, p.options.Coordinator, fullState)
	if err != nil {
		return nil, err
	}
	if err := x.actual.world.params.CheckStallLimit(x.automata.LongHold()); err != nil {
		return nil, err
	}
	x.auditRate = p.options.Audit
	x.progress = p.options.Progress
	if shorten {
		if err := x.shorten(); err != nil {
			return nil, err
		}
	}
	return x, x.begin()
}

// searchExactly explores with the configured tick limits, until a property in wanted is violated.
func (p *prover) searchExactly(ctx context.Context, wanted mask, fullState bool) (*explorer, error) {
	x, err := p.newSearch(false, fullState)
	if err != nil {
		return nil, err
	}
	err = x.search(ctx, wanted)
	p.count(x)
	return x, err
}

// count adds the work of a search to the report.
func (p *prover) count(x *explorer) {
	r := &p.report
	r.States += uint64(len(x.keys))
	r.Transitions += x.transitions
	r.Ticks += x.ticksRun
	r.Audited += x.audited
}

// verdict returns the result of the search x for the property d. A violation may be an artifact of
// lowered tick limits or omitted flags, so verdict then searches again without those shortcuts.
func (p *prover) verdict(ctx context.Context, x *explorer, d Discipline) (Verdict, error) {
	v, err := x.verdict(ctx, d)
	switch {
	case err != nil || v.Proven || d == Watch:
		return v, err
	case !x.fullState && (d == Burned && x.automata.burned >= 0 || d == Stops && x.refuted[d] != nil):
		if x, err = p.searchExactly(ctx, 1<<d, true); err != nil {
			return v, err
		}
	case x.cuts.on && slices.Contains(liveness, d) && x.refuted[d] == nil:
		if p.exact == nil {
			if p.exact, err = p.searchExactly(ctx, 0, false); err != nil {
				return v, err
			}
		}
		x = p.exact
	case x.cuts.on:
		if x, err = p.searchExactly(ctx, 1<<d, false); err != nil {
			return v, err
		}
	default:
		return v, nil
	}
	return x.verdict(ctx, d)
}

func (x *explorer) verdict(ctx context.Context, d Discipline) (v Verdict, err error) {
	v = Verdict{Discipline: d.String(), Statement: d.Statement(), Proven: true}
	if found := x.refuted[d]; found != nil {
		v.Proven = false
		if d == Stops && !x.fullState {
			return v, nil
		}
		if d == BuysAgain {
			return v, x.explainNoBuy(&v, found.node)
		}
		return v, x.explain(&v, append(x.pathTo(found.node), found.move), 0)
	}
	limits := &x.actual.limits
	switch d {
	case Trapped:
		err = x.checkLiveness(ctx, &v, &holdingRegion, 0)
		if !v.Proven {
			v.Why = "from here on the position is held forever, though the venue fills and the Lease holds"
		}
	case Release:
		err = x.checkLiveness(ctx, &v, &quarantineRegion, limits.FailHoldTicks)
		switch {
		case v.Proven:
			v.Bound += limits.ClearTicks
		case v.Bound == 0:
			v.Why = "from here on the Auto quarantine goes on forever, though nothing new happens"
		default:
			v.Why = fmt.Sprintf("there is still an anomaly after %d ticks in which nothing new happened", v.Bound)
		}
	case Stops:
		if err = x.checkLiveness(ctx, &v, &exitPendingRegion, maxExitTicks); !v.Proven {
			v.Why = fmt.Sprintf("a pending exit has not ended after %d ticks, "+
				"though the venue fills and the Lease holds", maxExitTicks)
		}
	case Watch:
		err = x.checkMonitors(&v)
	}
	return v, err
}

// explain adds the counterexample's trace to v. It adds none if the trace might not be a real run:
// if the search lowered the tick limits, or v is about the kernel's burn flag and the search
// omitted it.
func (x *explorer) explain(v *Verdict, moves []move, loop int) error {
	if x.cuts.on || v.Discipline == Burned.String() && x.automata.burned >= 0 {
		return nil
	}
	steps, from, err := x.trace(moves, loop)
	if err != nil {
		return err
	}
	v.Trace = &Trace{Steps: steps, Loop: from}
	for _, f := range steps[len(steps)-1].Broken {
		if f.Discipline == v.Discipline && v.Why == "" {
			v.Why = f.Why
		}
	}
	return nil
}

// checkLiveness checks that every path leaves the subgraph p within maxTicks ticks. If maxTicks is
// 0, any finite number will do.
func (x *explorer) checkLiveness(ctx context.Context, v *Verdict, p *region, maxTicks uint64) error {
	w, err := x.traverse(ctx, p)
	if err != nil {
		return err
	}
	more := uint64(0)
	// The search merges all position ages far from the limit into one value, so it may find a cycle
	// in which the age never grows. A real position ages at every tick, so search again without the
	// edges that keep that value.
	if w.loops && p.until == nil && x.cuts.age > 0 {
		aging := *p
		aging.aging = true
		if w, err = x.traverse(ctx, &aging); err != nil {
			return err
		}
		more = uint64(x.cuts.age)
	}
	v.Bound = uint64(w.maxTicks()) + more
	switch {
	case w.loops:
		v.Proven = false
		v.Bound = 0
		way := x.pathTo(w.loop)
		return x.explain(v, append(way, x.shortestLoop(p, w)...), len(way))
	case maxTicks > 0 && v.Bound > maxTicks:
		v.Proven = false
		at := uint32(slices.IndexFunc(w.longest, func(ticks uint32) bool { return uint64(ticks) > maxTicks+1 }))
		return x.explain(v, append(x.pathTo(at), x.longestPath(p, w, at)...), 0)
	}
	return nil
}

// pathTo returns the transitions of the cheapest path from the first boot to a node.
func (x *explorer) pathTo(id uint32) (moves []move) {
	for ; id != 0; id = x.parents[id] {
		moves = append(moves, x.moves[id])
	}
	return reversed(moves)
}
