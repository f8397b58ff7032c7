package prove

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Trace is a counterexample: a path from the first boot to a violation.
type Trace struct {
	Steps []Step `json:"steps"`
	// Loop is the index in Steps from which the steps can repeat forever. It is 0 if the last step
	// is the violation.
	Loop int `json:"loop,omitempty"`
}

// Step is one transition of a counterexample, such as a tick or a restart.
type Step struct {
	// Move is "boot", "tick", "step", "response" or "restart". It is "input" for a monitor that ran
	// in isolation, and "causes" for a failed check of the risk limits.
	Move string `json:"move"`
	// Text describes the step in words.
	Text string `json:"text"`
	// Given holds the prices and amounts that the prover wrote into the state before this step.
	Given *Given `json:"given,omitempty"`
	// Tick is the record of a tick, with its observation and all verdicts. Outcome is the record of
	// a venue response.
	Tick    *core.Tick    `json:"tick,omitempty"`
	Outcome *core.Outcome `json:"outcome,omitempty"`
	// Step is the record of an execution step.
	Step *core.Step `json:"step,omitempty"`
	// Inputs and Outputs are those of a monitor spec that ran in isolation.
	Inputs  []uint64 `json:"inputs,omitempty"`
	Outputs string   `json:"outputs,omitempty"`
	// Broken lists the properties that the step violated.
	Broken []Finding `json:"broken,omitempty"`
	// FailedInvariants names the invariants of spec 04 that failed at a tick.
	FailedInvariants []string `json:"failed_invariants,omitempty"`

	// rows and kernel are the specs' inputs, if the step is a tick with a verdict.
	rows   [contract.Supporting]uint32
	kernel *contract.KernelInputs
	// monitor is the spec that received Inputs.
	monitor contract.ID
}

// Given holds the price-dependent values that the prover writes into the state before a step. A
// replay of the trace must write them too, with Apply.
type Given struct {
	Prices   []fixed.Value `json:"prices,omitempty"`
	Peak     fixed.Value   `json:"peak"`
	Entry    fixed.Value   `json:"entry"`
	Cost     fixed.Value   `json:"cost"`
	TradePnL fixed.Value   `json:"trade_pnl"`
	High     fixed.Value   `json:"high,omitzero"`
	// Silent counts the strategy's missed responses so far.
	Silent uint64 `json:"silent,omitzero"`
	// Paused is set if the strategy's last response was not long. Stop and Target are the
	// strategy's own exit prices.
	Paused bool        `json:"paused,omitempty"`
	Stop   fixed.Value `json:"stop,omitzero"`
	Target fixed.Value `json:"target,omitzero"`
	// ScaleOut is the partial exit that is due at this step, if any.
	ScaleOut core.ScaleOut `json:"scale_out,omitzero"`
	// Tight means that the position limit is half a trade at this tick.
	Tight bool `json:"tight,omitempty"`
}

func numbersOf(s *core.State) *Given {
	return &Given{
		Prices:   s.Signal.Prices,
		Peak:     s.Peak,
		Entry:    s.Position.Entry,
		Cost:     s.Position.Cost,
		TradePnL: s.TradePnL,
		High:     s.Position.High,
		Silent:   s.Strategy.Silent,
		Paused:   s.Strategy.Paused,
		Stop:     s.Strategy.Stop,
		Target:   s.Strategy.Target,
		ScaleOut: s.Strategy.ScaleOut,
	}
}

// Apply writes the values into s.
func (g *Given) Apply(s *core.State) {
	s.Signal.Prices = g.Prices
	s.Signal.Volumes = nil
	s.Peak = g.Peak
	s.Position.Entry = g.Entry
	s.Position.Cost = g.Cost
	s.TradePnL = g.TradePnL
	s.Position.High = g.High
	s.Strategy = core.StrategyState{
		Stopped:  s.Strategy.Stopped,
		Seen:     seenBefore,
		Silent:   g.Silent,
		Paused:   g.Paused,
		Stop:     g.Stop,
		Target:   g.Target,
		ScaleOut: g.ScaleOut,
	}
}

// runner builds a counterexample, by replaying transitions from the first boot on a real
// core.State.
type runner struct {
	x        *explorer
	automata *automata
	state    core.State
	hist     history
	seq      uint64
	steps    []Step
}

// trace replays the transitions, and returns them as the steps of a counterexample. from is the
// index of the step that begins its endless loop, or 0 without a loop.
func (x *explorer) trace(moves []move, loop int) (steps []Step, from int, err error) {
	specs, err := newAutomata(x.boot.Specs, true)
	if err != nil {
		return nil, 0, err
	}
	r := runner{x: x, automata: specs, state: x.coordinator.ApplyBoot(core.State{}, &x.boot)}
	r.steps = []Step{{Move: "boot", Text: "the first boot"}}
	for i, m := range moves {
		if i == loop && loop > 0 {
			from = len(r.steps)
		}
		if err := r.take(m); err != nil {
			return nil, 0, fmt.Errorf("step %d of a trace: %w", len(r.steps), err)
		}
	}
	return r.steps, from, nil
}

func (r *runner) take(m move) error {
	r.seq++
	var step Step
	var err error
	switch m.kind() {
	case moveTick:
		step, err = r.tick(m)
	case moveResponse:
		step, err = r.response(&responses[m>>kindBits], false)
	case moveStep:
		step = r.step(&stepChoices[m>>kindBits])
	case moveFallback:
		if step, err = r.restart(); err == nil {
			r.steps = append(r.steps, step)
			r.seq++
			step, err = r.response(&responses[m>>kindBits], true)
		}
	default:
		step, err = r.restart()
	}
	r.steps = append(r.steps, step)
	return err
}

func (r *runner) tick(m move) (Step, error) {
	x := r.x
	o, k := m.tick()
	// The search omitted whether a stop was hit, and assumed a value. Pick a signal that has the
	// same effect given the real value.
	if !x.fullState {
		switch {
		case k.signal == signalSameLong:
			k.signal = signalKeep
		case k.signal == signalLong && r.state.Strategy.Stopped:
			k.signal = pushesLong
		}
	}
	p, obs := x.actual.world.prepare(&r.state, o, k)
	seen := *obs
	seen.Quotes = slices.Clone(obs.Quotes)
	seen.Events = slices.Clone(obs.Events)
	before := r.state
	step := Step{Move: "tick", Given: numbersOf(&before)}
	step.Given.Tight = o.risk == excess

	at, err := r.automata.find(&before.Words)
	if err != nil {
		return step, err
	}
	r.automata.at = at
	r.automata.next = at
	r.automata.fail = x.failures[o.verdict]
	f := x.coordinator.Assess(p, &before, &seen)
	v := x.coordinator.Consult(p, &before, &seen, &f, r.automata)
	after, d := x.coordinator.Decide(p, before, &seen, f, &v)
	r.state = after.Named(r.seq, "id"+strconv.FormatUint(r.seq, 10))

	e := evidence{p, &before, &r.state, &seen, &v, &d, r.automata.LongHold(), r.automata.keepsBurned}
	j := judgement{withReasons: true}
	j.judge(r.hist, &e)
	r.hist = r.hist.next(&e)
	record := core.NewTick(&seen, &v, &r.state, &d)
	step.Tick = &record
	if v.Err == "" {
		step.rows = r.automata.inputRows
		step.kernel = &v.In
	}
	step.FailedInvariants = failedInvariants(&v)
	step.Broken = j.why
	step.Text = fmt.Sprintf("tick %d: %s: %s", r.state.Tick, describe(o, k), describeResult(&before, &e))
	return step, nil
}

func (r *runner) step(o *stepChoice) Step {
	before := r.state
	obs := r.x.actual.world.prepareStep(&before, o)
	step := Step{Move: "step", Given: numbersOf(&before)}
	after, d := r.x.coordinator.Execute(&r.x.actual.world.params, before, obs)
	r.state = after.Named(r.seq, "id"+strconv.FormatUint(r.seq, 10))
	r.hist = r.hist.afterStep(&d)
	j := judgement{withReasons: true}
	j.step(o, &before, &after, &d)
	step.Step = &d
	step.Broken = j.why
	seen := append([]string{stepMarketNames[o.market]}, conditionWords(o.conditions())...)
	did := "nothing is done"
	if !d.Idle() {
		did = explain.Units{}.Step(&d).Text()
	}
	step.Text = fmt.Sprintf("between ticks: %s: %s", strings.Join(seen, ", "), did)
	return step
}

// stepMarketNames describes, for counterexamples, what an execution step's price readings show.
var stepMarketNames = [stepMarkets]string{
	quiet:        "no breach",
	noQuorum:     "a breach without a quorum",
	risen:        "the trailing stop has risen",
	missed:       "the price is below the sale's limit",
	oneBreach:    "one breach",
	twoBreaches:  "two breaches in a row",
	disagreeing:  "two breaches by sources that disagree",
	bidOnly:      "two breaches by the venue's bid",
	atOwnStop:    "two breaches of the strategy's stop",
	atOwnTarget:  "two readings at the strategy's target",
	marketAndBid: "one breach, by the market and the venue's bid",
}

func (r *runner) response(a *response, fallback bool) (Step, error) {
	step := Step{Move: "response"}
	what := "fallback exit"
	if !fallback && r.state.Open == nil || fallback && r.state.Fallback == nil {
		return step, fmt.Errorf("%w: expected an open intent, found none", errAbstraction)
	}
	s := r.state
	step.Outcome = a.outcome(&s, fallback)
	step.Given = numbersOf(&s)
	after, err := settle(r.x.coordinator, &r.x.actual.world.params, s, step.Outcome, r.seq)
	if err != nil {
		return step, err
	}
	j := judgement{withReasons: true}
	j.outcome(&after, step.Outcome)
	r.state = after
	r.hist = r.hist.afterOutcome(&s, step.Outcome)
	step.Broken = j.why
	if step.Outcome.Stop {
		what = "exchange stop"
	} else if !fallback {
		what = string(step.Outcome.Side)
	}
	step.Text = fmt.Sprintf("the venue reports on the %s: %s", what, a)
	if a.fill != none {
		step.Text += fmt.Sprintf("; the position is %s", after.Position.Qty)
	}
	return step, nil
}

// String describes the response.
func (a *response) String() string {
	s := string(a.result)
	switch a.fill {
	case part:
		s += ", a part filled"
	case all:
		s += ", all filled"
	}
	if a.moved {
		s += ", with a new trigger"
	}
	if a.selling {
		s += ", changed into the sale"
	}
	if a.transient {
		s += ", during an outage"
	}
	if a.wouldTrigger {
		s += ", because it would trigger at once"
	}
	if a.slip {
		s += ", beyond its limit"
	}
	if a.fill != none && !a.gain {
		s += ", at a loss"
	}
	return s
}

func (r *runner) restart() (Step, error) {
	b, err := core.Encode(core.Snapshot{State: r.state})
	if err != nil {
		return Step{}, err
	}
	var back core.Snapshot
	if err := json.Unmarshal(b, &back); err != nil {
		return Step{}, err
	}
	r.state = r.x.coordinator.ApplyBoot(back.State, &r.x.boot)
	return Step{Move: "restart", Text: "the process crashes, and recovers from the ledger"}, nil
}

// signalNames describes, for counterexamples, what the strategy does at a tick.
var signalNames = [signalKinds]string{
	signalKeep:     "the strategy requests no change",
	signalLong:     "the strategy wants long",
	signalFlat:     "the strategy wants flat",
	signalNothing:  "the strategy is silent",
	signalTooLong:  "the strategy is silent for too long",
	signalSameLong: "the strategy still wants long",
	pushesLong:     "a new proposal wants long",
	pushesFlat:     "a new proposal wants flat",
	pushesOld:      "an old proposal wants long again",
	signalUnlock:   "the strategy is not asked",
	signalBeyond:   "the strategy wants long at its own stop",
	signalNewLong:  "the strategy wants long after a keep",
	signalPaused:   "the strategy is silent after a keep",
}

// describe returns the external inputs of a tick in words.
func describe(o conditions, m market) string {
	var words []string
	add := func(on bool, w string) {
		if on {
			words = append(words, w)
		}
	}
	switch m.fresh {
	case noSource:
		add(true, "no source responds")
	case belowQuorum:
		add(true, "one source too few")
	case inGrace:
		add(true, "an outage within the grace")
	default:
		add(true, "fresh")
	}
	add(m.below, "price low")
	add(m.above, "above target")
	add(m.up, "trend up")
	add(m.vol, "volume high")
	add(m.profit, "in profit")
	add(m.signal != noStrategy, signalNames[m.signal])
	return strings.Join(append(words, conditionWords(o)...), ", ")
}

// conditionWords names the conditions that are not the usual ones.
func conditionWords(o conditions) (words []string) {
	add := func(on bool, w string) {
		if on {
			words = append(words, w)
		}
	}
	add(o.event == autoAnomaly, "an anomaly")
	add(o.event == manualAnomaly, "an anomaly that requires a manual release")
	add(o.risk == drawdown, "drawdown")
	add(o.risk == excess, "position above its limit")
	add(o.risk == stop, "a stop is hit")
	add(o.risk == ownStop, "the strategy's stop is hit")
	add(o.risk == ownTarget, "the strategy's target is reached")
	add(o.hindrance == warning, "a warning")
	add(o.hindrance == marketClosed, "the market is closed for buys")
	add(o.hindrance == sellsRejected, "the venue rejects sells")
	add(o.balance == balanceHalf, "half of the balance")
	add(o.balance == balanceEmpty, "no balance")
	add(o.balance == balanceUnknown, "balance unknown")
	add(o.lease == leaseThin, "Lease thin")
	add(o.lease == leaseLost, "Lease lost")
	add(o.verdict == verdictMissing, "a verdict is missing")
	add(o.verdict == enginesDisagree, "engines disagree")
	add(o.flatten, "flatten ordered")
	add(o.released, "quarantine released")
	add(o.noFunds, "no funds")
	add(o.reconciling, "startup reconciliation")
	add(o.sellExpired, "the open sell has lapsed")
	return words
}

// describeResult returns the decision of a tick in words.
func describeResult(before *core.State, e *evidence) string {
	var words []string
	add := func(format string, args ...any) { words = append(words, fmt.Sprintf(format, args...)) }
	if v := e.verdicts; v.Err == "" {
		on := "idle"
		switch {
		case v.Out.Buy && v.Out.Sell:
			on = "buys and sells"
		case v.Out.Buy:
			on = "buys"
		case v.Out.Sell:
			on = "sells"
		case v.Out.Holding:
			on = "holds"
		}
		add("the kernel %s", on)
		if v.Out.Burn {
			add("and orders a burn")
		}
	}
	for i := range e.decision.Anomalies {
		add("%s", e.decision.Anomalies[i].Code)
	}
	if q := &e.after.Quarantine; q.Active {
		kind := "Auto"
		if q.Manual {
			kind = "Manual"
		}
		add("%s quarantine", kind)
	} else if before.Quarantine.Active {
		add("the quarantine ends")
	}
	if e.after.Exit != "" {
		add("exit pending (%s)", explain.Reason(e.after.Exit))
	}
	if a := e.decision.Action; a != nil {
		add("a %s of %s is submitted", a.Side, a.Qty)
	}
	if e.decision.Change != nil {
		add("the exchange stop is changed into the sale")
	} else if e.decision.Cancel != "" {
		add("the open order is cancelled")
	}
	if e.decision.Denied != "" {
		add("denied: %s", e.decision.Denied)
	}
	return strings.Join(words, ", ")
}
