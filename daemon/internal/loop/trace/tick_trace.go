package trace

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// Tick is one tick, from its guards to the last spec.
type Tick struct {
	Tick   uint64  `json:"tick"`
	Guards []Guard `json:"guards"`
	// Specs is empty if the tick had no verdict. NoVerdict then says why.
	Specs     []Spec `json:"specs"`
	NoVerdict string `json:"noVerdict,omitempty"`
	// Rules has the steps of the owner's rules: one for each event since the last tick, and one for
	// the tick.
	Rules []RuleStep `json:"rules,omitempty"`
}

// RuleStep is one step of a rule. Its inputs have the names of their facts.
type RuleStep struct {
	Spec
	// Events is empty for the step of the tick itself.
	Events []string `json:"events,omitempty"`
}

// Guard is the result of one guard.
type Guard struct {
	Name   string `json:"name"`
	Passed bool   `json:"passed"`
	// Reason is the code of why it did not pass, if it has one.
	Reason  reason.Code `json:"reason,omitempty"`
	Figures []Value     `json:"figures"`
}

// Spec is one step of a spec.
type Spec struct {
	// Name is the spec's file name.
	Name    string  `json:"name"`
	Inputs  []Value `json:"inputs"`
	Outputs []Value `json:"outputs"`
}

// Value is a named figure or stream. Its value is a decimal number, as text because JSON numbers have too few
// digits. The streams NAME_b0, NAME_b1 and so on are the bits of the one value NAME.
type Value struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Of returns the trace of the tick that follows the state s. specs must run in the embedded engine, and
// must not be memoized. They are left in the state after the tick.
func Of(specs *engine.Set, p *core.Params, s *core.State, o *core.Observation) (*Tick, error) {
	facts := core.Assess(p, s, o)
	if err := specs.Restore(s.Words); err != nil {
		return nil, err
	}
	r := &recorder{Set: specs}
	if v := core.Consult(p, s, o, &facts, r); v.Err != "" {
		return nil, errors.New(v.Err)
	}
	t := &Tick{Tick: s.Tick + 1, Guards: guards(p, &facts), Specs: r.steps}
	for _, step := range facts.RuleSteps(p, s, o) {
		if !step.CatchUp {
			t.Rules = append(t.Rules, ruleStep(&step))
		}
	}
	return t, nil
}

func ruleStep(step *rules.Step) RuleStep {
	s := Spec{Name: step.Rule}
	for i, in := range step.Info.Inputs {
		s.Inputs = append(s.Inputs, Value{in.Path, strconv.FormatUint(step.In[i], 10)})
	}
	for i, out := range step.Info.Outputs {
		s.Outputs = append(s.Outputs, Value{out.Name, strconv.FormatUint(step.Out[i], 10)})
	}
	return RuleStep{s, step.Events}
}

// lines quotes the facts, because they may contain spaces and comparisons.
func (r *RuleStep) lines() []string {
	title := "rule " + r.Name
	if len(r.Events) > 0 {
		title += ", at an event (" + strings.Join(r.Events, ", ") + ")"
	}
	facts := slices.Clone(r.Inputs)
	for i := range facts {
		facts[i].Name = strconv.Quote(facts[i].Name)
	}
	return []string{title, "  in   " + join(facts), "  out  " + join(r.Outputs)}
}

func guards(p *core.Params, f *core.Facts) []Guard {
	value := func(name string, v any) Value { return Value{name, fmt.Sprint(v)} }
	return []Guard{
		{"freshness", f.Fresh.OK, f.Fresh.Reason, []Value{
			value("price", f.Fresh.Median), value("fresh_sources", f.Fresh.Fresh),
			value("quorum", f.Fresh.Quorum), value("min_quorum", p.Freshness.MinQuorum),
		}},
		{"profit", f.Profit.OK, f.Profit.Reason, []Value{
			value("profit", f.Profit.Profit), value("minimum", p.MinProfit),
		}},
		{"failure echo", !f.Echo, "", []Value{value("ticks_left", f.EchoLeft)}},
		{"cooldown", f.Cooldown, "", []Value{value("ticks_left", f.CooldownLeft)}},
		{"risk", f.Risk.OK && f.Risk.NoEntry == "", cmp.Or(f.Risk.Reason, f.Risk.NoEntry), []Value{
			value("equity", f.Equity),
			value("drawdown_bps", f.Risk.DrawdownBps), value("max_drawdown_bps", p.Risk.MaxDrawdownBps),
			value("ticks_held", f.TicksHeld),
			value("max_position_ticks", agentspec.HoldingLimit(p.Risk.MaxPositionTicks)),
		}},
	}
}

// recorder is a core.Specs that notes each step.
type recorder struct {
	*engine.Set
	steps []Spec
}

func (r *recorder) Monitor(id contract.ID, in []uint64) (contract.Bits, error) {
	defer r.note(id)
	return r.Set.Monitor(id, in)
}

func (r *recorder) Kernel(in contract.KernelInputs) (contract.KernelOutputs, error) {
	defer r.note(contract.Kernel)
	return r.Set.Kernel(in)
}

func (r *recorder) note(id contract.ID) {
	info, in, out := r.LastStep(id)
	step := Spec{Name: info.SpecName, Inputs: values(info.Inputs, in), Outputs: values(info.Outputs, out)}
	if id == contract.ProfitCrossCheck { // Its inputs are signed amounts of money.
		for i := range step.Inputs {
			step.Inputs[i].Value = fixed.Value(in[i]).String()
		}
	}
	r.steps = append(r.steps, step)
}

var bitOfNumber = regexp.MustCompile(`^(.+)_b([1-5]?[0-9])$`)

// values names the values of streams, and joins the bits of each number.
func values(streams []lang.Stream, row []uint64) []Value {
	var names []string
	sums := map[string]uint64{}
	for i, s := range streams {
		file := path.Base(cmp.Or(s.Path, s.Name))
		name := strings.TrimSuffix(file, path.Ext(file))
		value := row[i]
		if m := bitOfNumber.FindStringSubmatch(name); m != nil && s.Bits == 0 {
			bit, _ := strconv.Atoi(m[2]) // The pattern admits only numbers.
			name = m[1]
			value <<= bit
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		sums[name] |= value
	}
	all := make([]Value, len(names))
	for i, name := range names {
		all[i] = Value{name, strconv.FormatUint(sums[name], 10)}
	}
	return all
}

// Lines returns the trace as lines of text.
func (t *Tick) Lines() []string {
	lines := []string{"guards"}
	for _, g := range t.Guards {
		result := "passed"
		if !g.Passed {
			result = "failed"
		}
		line := fmt.Sprintf("  %-12s  %s  %s", g.Name, result, join(g.Figures))
		if !g.Passed && g.Reason != "" {
			line += " (" + string(g.Reason) + ")"
		}
		lines = append(lines, line)
	}
	for i := range t.Rules {
		lines = append(lines, t.Rules[i].lines()...)
	}
	for _, s := range t.Specs {
		lines = append(lines, s.Name, "  in   "+join(s.Inputs), "  out  "+join(s.Outputs))
	}
	if t.NoVerdict != "" {
		lines = append(lines, "the specs gave no verdict: "+t.NoVerdict)
	}
	return lines
}

func join(all []Value) string {
	pairs := make([]string, len(all))
	for i, v := range all {
		pairs[i] = v.Name + "=" + v.Value
	}
	return strings.Join(pairs, " ")
}

// Change is a stream that has another value in an edited spec.
type Change struct {
	Spec string `json:"spec"`
	// Direction is "in" or "out".
	Direction string `json:"direction"`
	Stream    string `json:"stream"`
	Recorded  string `json:"recorded"`
	Edited    string `json:"edited"`
}

// Compare returns the streams that both traces of one tick have, and whose values differ.
func Compare(recorded, edited *Tick) (changes []Change) {
	compare := func(spec, direction string, was, is []Value) {
		for _, v := range is {
			i := slices.IndexFunc(was, func(w Value) bool { return w.Name == v.Name })
			if i >= 0 && was[i].Value != v.Value {
				changes = append(changes, Change{spec, direction, v.Name, was[i].Value, v.Value})
			}
		}
	}
	for i, s := range edited.Specs {
		compare(s.Name, "in", recorded.Specs[i].Inputs, s.Inputs)
		compare(s.Name, "out", recorded.Specs[i].Outputs, s.Outputs)
	}
	return changes
}
