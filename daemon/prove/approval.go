package prove

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the discipline Approval. It has a small exploration of its own, with approvals
// required, because a request would multiply the states of the large one. It runs the coordinator on
// concrete states, with the shortest limits, and the venue responds at once.

// approvalLimits are the shortest limits. A buy is a share of equity, so it grows as the price falls.
var approvalLimits = Limits{FailHoldTicks: 2, ClearTicks: 1, MaxPositionTicks: 2, Share: true}

var approvalParams = core.ApprovalParams{TimeoutMS: 1000, BandBps: 200}

// approvalPrices has two prices within each other's band, of which only the lower pays for three
// units, and one outside both bands.
var approvalPrices = [...]fixed.Value{price, price * 985 / 1000, price * 103 / 100}

// maxApprovalStates bounds the exploration.
const maxApprovalStates = 1 << 16

// approvalMove is a tick, or what happens between two.
type approvalMove struct {
	between    string // empty for a tick
	conditions conditions
	market     market
	price      fixed.Value
	unfilled   bool // the tick's order is cancelled without a fill
}

// What can happen between two ticks.
const (
	approvesRequest = "the owner approves the last request"
	approvesAnother = "an approval with another ID arrives"
	timeoutPasses   = "the timeout passes"
	daemonRestarts  = "the daemon restarts"
)

// approvalMoves has every signal at every price, and a long with each kind of trouble.
var approvalMoves = func() []approvalMove {
	moves := []approvalMove{{between: approvesRequest}, {between: approvesAnother}, {between: timeoutPasses}, {between: daemonRestarts}}
	long := market{fresh: fresh, signal: signalLong}
	for _, at := range approvalPrices {
		for _, m := range []market{
			{fresh: fresh}, {fresh: fresh, below: true, up: true, vol: true}, long,
			{fresh: fresh, signal: signalKeep}, {fresh: fresh, signal: signalFlat}, {fresh: fresh, signal: pushesLong},
		} {
			moves = append(moves, approvalMove{market: m, price: at})
		}
	}
	for _, c := range []conditions{{event: autoAnomaly}, {hindrance: warning}, {verdict: verdictMissing}, {flatten: true}, {noFunds: true}} {
		moves = append(moves, approvalMove{conditions: c, market: long, price: price})
	}
	return append(moves,
		approvalMove{market: market{fresh: noSource, signal: signalLong}, price: price},
		approvalMove{market: long, price: price, unfilled: true},
	)
}()

// endsRequest reports whether no request may survive the tick.
func (m *approvalMove) endsRequest() bool {
	return m.conditions != conditions{} || m.market.fresh != fresh || m.market.signal == signalFlat
}

// consent is what the owner has seen of the last request, and whether they have approved it. It is
// kept apart from core's state, and is zero once the request must have lapsed.
type consent struct {
	qty, ask fixed.Value
	approved bool
}

// approvalState is a state of the exploration, with the way to it.
type approvalState struct {
	core    core.State
	specs   specStates
	consent consent
	id      string // of the last request
	parent  int
	move    *approvalMove
}

// approvalKey is an approvalState without its names, times and totals.
type approvalKey struct {
	specs                            specStates
	consent, request                 consent
	kernel                           contract.KernelOutputs
	echo                             guard.Echo
	age                              uint64
	expired, exits, unfilled, late   bool
	quarantined, manual, burn, stops bool
}

func (n *approvalState) key() approvalKey {
	s := &n.core
	k := approvalKey{
		specs: n.specs, consent: n.consent, kernel: s.Kernel, echo: s.Echo, exits: s.Exit != "", unfilled: s.BuyUnfilled, late: s.LateAnomaly,
		quarantined: s.Quarantine.Active, manual: s.Quarantine.Manual, burn: s.BurnArmed, stops: s.Strategy.Stopped,
	}
	if s.Position.Qty > 0 {
		k.age = min(s.Tick+1-s.Position.EntryTick, approvalLimits.MaxPositionTicks)
	}
	if r := s.Request; r != nil {
		k.request, k.expired = consent{r.Qty, r.Ask, r.Approved}, r.Expires <= nowMS
	}
	return k
}

// approvalRun takes the moves of the exploration.
type approvalRun struct {
	x     *explorer
	world *world
	boot  core.Boot
	// bought is true once a buy was ordered.
	bought bool
}

// approve explores every state that approvalMoves can reach.
func (x *explorer) approve(ctx context.Context, v *Verdict) error {
	r := &approvalRun{x: x, world: newWorld(approvalLimits), boot: x.boot}
	r.boot.Params = r.world.params
	states := []approvalState{{core: x.coordinator.ApplyBoot(core.State{}, &r.boot)}}
	seen := map[approvalKey]bool{states[0].key(): true}
	for at := 0; at < len(states); at++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		if at > maxApprovalStates {
			return fmt.Errorf("%w: more than %d with approvals", ErrTooLarge, maxApprovalStates)
		}
		for i := range approvalMoves {
			next := states[at]
			next.parent, next.move = at, &approvalMoves[i]
			breach, err := r.take(&next, nil)
			if err != nil {
				return err
			}
			if breach != "" {
				v.Proven, v.Why = false, breach
				v.Trace, err = r.trace(states, &next)
				return err
			}
			if key := next.key(); !seen[key] {
				seen[key] = true
				states = append(states, next)
			}
		}
	}
	v.Vacuous = !r.bought
	return nil
}

// take applies n.move to n, and returns how that breaks the discipline, or "". It describes the move
// in step, unless that is nil.
func (r *approvalRun) take(n *approvalState, step *Step) (breach string, err error) {
	switch n.move.between {
	case "":
		return r.tick(n, step)
	case approvesRequest:
		n.core = core.ApplyCommand(n.core, &core.Command{Approval: &core.Approval{ID: n.id}})
		n.consent.approved = n.consent.qty > 0
	case approvesAnother:
		n.core = core.ApplyCommand(n.core, &core.Command{Approval: &core.Approval{ID: "another"}})
	case timeoutPasses: // the clock stands still, so the request moves into the past
		if n.core.Request != nil {
			n.core.Request = new(*n.core.Request)
			n.core.Request.Expires -= approvalParams.TimeoutMS
		}
		n.consent = consent{}
	case daemonRestarts:
		n.core, n.consent = r.x.coordinator.ApplyBoot(n.core, &r.boot), consent{}
	}
	if step != nil {
		*step = Step{Move: "event", Text: n.move.between}
	}
	return "", nil
}

// tick is take for a tick, and for the venue's response to its order.
func (r *approvalRun) tick(n *approvalState, step *Step) (breach string, err error) {
	m := n.move
	given, obs := r.world.prepare(&n.core, m.conditions, m.market)
	p := *given
	p.StopOffsetBps, p.BurnShareBps = 0, 0
	for i := range obs.Quotes {
		if q := &obs.Quotes[i]; q.Err == "" {
			q.Price = m.price
		}
	}
	obs.RequestID = strconv.FormatUint(n.core.Tick+1, 10)

	var unhindered *core.Action
	if n.core.Position.Qty > 0 {
		_, without, _ := r.decide(&p, n, obs)
		unhindered = without.Action
	}
	p.Approval = approvalParams
	next, d, verdicts := r.decide(&p, n, obs)
	if step != nil {
		record := core.NewTick(obs, &verdicts, &next, &d)
		*step = Step{Move: "tick", Text: explain.Tick(&record)}
	}

	if m.endsRequest() {
		n.consent = consent{}
	}
	switch a := d.Action; {
	case unhindered != nil && (a == nil || *a != *unhindered):
		return "a sell differs from that of an agent without approvals", nil
	case a != nil && a.Side == core.Buy:
		r.bought = true
		breach = n.consent.forbids(a)
		n.consent = consent{}
	}
	if opened := next.Request; opened != nil && opened.ID == obs.RequestID {
		n.id, n.consent = opened.ID, consent{qty: opened.Qty, ask: m.price}
	}
	if verdicts.Err == "" {
		n.specs = r.x.automata.next
	}
	n.core, err = r.respond(&next, m.unfilled)
	return breach, err
}

// decide runs the coordinator's tick.
func (r *approvalRun) decide(p *core.Params, n *approvalState, obs *core.Observation) (core.State, core.Decision, core.Verdicts) {
	x := r.x
	x.automata.at, x.automata.next, x.automata.fail = n.specs, n.specs, x.failures[n.move.conditions.verdict]
	facts := x.coordinator.Assess(p, &n.core, obs)
	verdicts := x.coordinator.Consult(p, &n.core, obs, &facts, x.automata)
	next, d := x.coordinator.Decide(p, n.core, obs, facts, &verdicts)
	return next, d, verdicts
}

// forbids returns why c does not cover a buy, or "".
func (c consent) forbids(buy *core.Action) string {
	distance := max(buy.Reference-c.ask, c.ask-buy.Reference)
	switch {
	case !c.approved:
		return "a buy is submitted without an approval that is still valid"
	case buy.Qty > c.qty:
		return "a buy is larger than its request"
	case int64(distance)*fixed.BpsScale > int64(c.ask)*approvalParams.BandBps:
		return "a buy is outside the band of its request"
	}
	return ""
}

// respond returns the state after the venue has filled or cancelled its open order, if it has one.
func (r *approvalRun) respond(s *core.State, unfilled bool) (core.State, error) {
	if s.Open == nil {
		return *s, nil
	}
	out := core.Outcome{Intent: s.Tick, ID: orderID, Side: s.Open.Side, Result: core.Cancelled}
	if !unfilled {
		out.Result, out.Fills = core.Filled, []core.Fill{{Qty: s.Open.Qty, Price: s.Open.Reference}}
	}
	return r.x.coordinator.ApplyOutcome(s.Named(out.Intent, out.ID), &out)
}

// trace describes the way from the first boot to last.
func (r *approvalRun) trace(states []approvalState, last *approvalState) (*Trace, error) {
	var steps []Step
	for n := last; n.move != nil; n = &states[n.parent] {
		again := states[n.parent]
		again.move = n.move
		var step Step
		if _, err := r.take(&again, &step); err != nil {
			return nil, err
		}
		steps = append(steps, step)
	}
	steps = append(steps, Step{Move: "boot", Text: "the first boot, with risk.approval"})
	slices.Reverse(steps)
	return &Trace{Steps: steps}, nil
}
