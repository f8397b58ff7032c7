package prove

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// engines runs the nine specs in embedded engines. It uses no table and nothing else of the prover.
type engines struct {
	t       testing.TB
	engine  [SpecCount]*tau.Embedded
	initial core.Words
	monitor [contract.Supporting]*contract.Binding
	kernel  *contract.KernelBinding
}

func newEngines(t testing.TB, set [SpecCount]core.Spec) *engines {
	t.Helper()
	n := &engines{t: t}
	for i, s := range set {
		e, err := tau.NewEmbedded(s.Name, []byte(s.Text))
		if err != nil {
			t.Fatal(err)
		}
		n.engine[i] = e
		n.initial[i] = e.Snapshot()
		if i == kernelAt {
			n.kernel, err = contract.BindKernel(e.Info())
		} else {
			n.monitor[i], err = contract.ID(i).Bind(e.Info())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return n
}

// restore sets the engines to these snapshots. An engine without a snapshot starts again.
func (n *engines) restore(words core.Words) {
	n.t.Helper()
	for i, e := range n.engine {
		w := words[i]
		if len(w) == 0 {
			w = n.initial[i]
		}
		if err := e.Restore(w); err != nil {
			n.t.Fatal(err)
		}
	}
}

func (n *engines) step(i int, encode func(dst []uint64)) []uint64 {
	n.t.Helper()
	info := n.engine[i].Info()
	in := make([]uint64, len(info.Inputs))
	out := make([]uint64, len(info.Outputs))
	encode(in)
	if err := n.engine[i].Step(context.Background(), in, out); err != nil {
		n.t.Fatal(err)
	}
	return out
}

// Monitor implements core.Specs.
func (n *engines) Monitor(id contract.ID, in []uint64) (contract.Bits, error) {
	return n.monitor[id].Decode(n.step(int(id), func(dst []uint64) { n.monitor[id].Encode(in, dst) }))
}

// FailedInvariants implements core.Specs.
func (n *engines) FailedInvariants(verdict contract.Bits) []string {
	return n.monitor[contract.InvariantMonitor].FailedInvariants(verdict)
}

// Kernel implements core.Specs.
func (n *engines) Kernel(in contract.KernelInputs) (contract.KernelOutputs, error) {
	return n.kernel.Decode(n.step(kernelAt, func(dst []uint64) { n.kernel.Encode(in, dst) }))
}

// LongHold implements core.Specs.
func (n *engines) LongHold() bool { return n.kernel.LongHold() }

// Buffer implements core.Specs.
func (*engines) Buffer() *core.InputBuffer { return new(core.InputBuffer) }

// Words implements core.Specs.
func (n *engines) Words() (w core.Words) {
	for i, e := range n.engine {
		w[i] = e.Snapshot()
	}
	return w
}

// replayed is a state with the ticks that led to it.
type replayed struct {
	state core.State
	last  core.State // before the last step or response
	ticks []replayedTick
}

type replayedTick struct {
	before, after core.State
	record        *core.Tick
	out           contract.KernelOutputs // only if there is a verdict
	quarantined   bool                   // after the release
	longHold      bool
}

// replay runs the steps of a trace with engines of its own. Every record must equal the one in the
// trace.
func replay(t testing.TB, set [SpecCount]core.Spec, l Limits, c Coordinator, steps []Step, from *replayed) *replayed {
	t.Helper()
	c = c.withCore()
	n := newEngines(t, set)
	w := newWorld(l)
	boot := core.Boot{Config: bootDigest, Specs: set, Params: w.params}
	r := &replayed{}
	if from != nil {
		*r = replayed{state: from.state}
		n.restore(from.state.Words)
	}
	for i, s := range steps {
		if s.Given != nil {
			s.Given.Apply(&r.state)
		}
		switch s.Move {
		case "boot":
			r.state = c.ApplyBoot(core.State{}, &boot)
		case "restart":
			b, err := json.Marshal(core.Snapshot{State: r.state})
			if err != nil {
				t.Fatal(err)
			}
			var back core.Snapshot
			if err := json.Unmarshal(b, &back); err != nil {
				t.Fatal(err)
			}
			r.state = c.ApplyBoot(back.State, &boot)
			n.restore(r.state.Words)
		case "response":
			out := *s.Outcome
			if open := r.state.Open; open != nil && s.Outcome.ID[:2] == "id" {
				out.Intent = open.Seq
				out.ID = open.ID
			} else {
				out.Intent = r.state.Fallback.Seq
				out.ID = r.state.Fallback.ID
			}
			after, err := c.ApplyOutcome(r.state, &out)
			if err != nil {
				t.Fatalf("step %d: expected core to accept the outcome, found %v", i+1, err)
			}
			r.last = r.state
			r.state = after.Authorized(uint64(i))
		case "step":
			after, step := c.Execute(&w.params, r.state, s.Step.Obs)
			if from == nil && (step.Began != s.Step.Began || !reflect.DeepEqual(step.Act, s.Step.Act) ||
				step.Idle() != s.Step.Idle()) {
				t.Fatalf("step %d: expected what the trace shows, %+v, found %+v", i+1, s.Step, step)
			}
			r.last = r.state
			r.state = after.Named(uint64(i), fmt.Sprint("id", i))
		case "tick":
			r.tick(t, n, w, c, s, from == nil)
		default:
			t.Fatalf("step %d: expected boot, restart, response, step or tick, found %q", i+1, s.Move)
		}
	}
	return r
}

func (r *replayed) tick(t testing.TB, n *engines, w *world, c Coordinator, s Step, compare bool) {
	t.Helper()
	p := w.settings(s.Given.Tight, s.Tick.Facts.Want != "")
	obs := *s.Tick.Obs
	for _, outage := range outages {
		if outage.lastedMS == obs.StaleMS {
			p.Outage = outage.params
		}
	}
	if obs.Resume != "" {
		obs.Resume = r.state.Quarantine.Incident
	}
	if obs.Account.Base > r.state.Position.Qty {
		obs.Account.Base = r.state.Position.Qty
	}
	before := r.state
	f := c.Assess(p, &before, &obs)
	v := core.Verdicts{Err: s.Tick.NoVerdict, Disagreement: s.Tick.Disagreement}
	if v.Err == "" {
		v = c.Consult(p, &before, &obs, &f, n)
	}
	after, d := c.Decide(p, before, &obs, f, &v)
	r.state = after.Named(after.Tick, fmt.Sprint("id", after.Tick))
	record := core.NewTick(&obs, &v, &r.state, &d)
	want := encoded(t, s.Tick)
	got := encoded(t, &record)
	if compare && want != got {
		t.Fatalf("tick %d: expected what the trace shows\n%s\nfound\n%s", after.Tick, want, got)
	}
	q := &before.Quarantine
	r.ticks = append(r.ticks,
		replayedTick{before, r.state, &record, v.Out, q.Active && obs.Resume != q.Incident, n.LongHold()})
}

// encoded returns a record as JSON. It hides the ID of a cancelled order, because IDs differ here.
func encoded(t testing.TB, tick *core.Tick) string {
	t.Helper()
	k := *tick
	if k.Cancel != "" {
		k.Cancel = "cancelled"
	}
	b, err := json.Marshal(k)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// sees reports whether the last tick breaks the discipline. It uses only records and states, not
// the prover's judge.
func sees(d Discipline, l Limits, ticks []replayedTick) bool {
	last := &ticks[len(ticks)-1]
	hasVerdict := last.record.NoVerdict == ""
	r := last.record
	fresh := r.Facts.Fresh.OK
	held := last.before.Position.Qty > 0
	exitPending := r.Exit != ""
	buys := r.Act != nil && r.Act.Side == core.Buy
	out := &last.out
	// How many verdicts ago the kernel bought. It is 0 if the kernel has sold since.
	age := 0
	for i := range ticks[:len(ticks)-1] {
		if ticks[i].record.NoVerdict != "" {
			continue
		}
		switch o := &ticks[i].out; {
		case o.Buy:
			age = 1
		case o.Sell:
			age = 0
		case age > 0:
			age++
		}
	}
	anomalous := func(back int) bool {
		return len(ticks) > back && len(ticks[len(ticks)-1-back].record.Anomalies) > 0
	}
	has := func(codes ...core.AnomalyCode) bool {
		for _, a := range r.Anomalies {
			for _, c := range codes {
				if a.Code == c {
					return true
				}
			}
		}
		return false
	}
	if seesIgnoredInput(d, last) {
		return true
	}
	switch d {
	case Freshness:
		return !fresh && (buys || hasVerdict && out.Buy) ||
			!r.Facts.MayHold() && (held && !exitPending || hasVerdict && (out.State || age > 0 && !out.Sell))
	case Health:
		return anomalous(0) && (r.Healthy || !r.Quarantine.Active)
	case Profit:
		burns := r.Act != nil && r.Act.Side == core.Burn
		return burns && (last.before.TradePnL <= 0 || held || last.before.Open != nil) ||
			hasVerdict && out.Burn &&
				!(out.Sell && out.Profit && r.Facts.Profit.OK && fresh && !r.Facts.Echo && !last.quarantined && held)
	case Echo:
		f := hasVerdict && strings.HasPrefix(r.In[4:], "1")
		return buys && (anomalous(0) || last.quarantined) || held && anomalous(1) && !exitPending || hasVerdict && !f &&
			(anomalous(1) || anomalous(2)) ||
			f && (out.Buy || age > 0 && !out.Sell)
	case Nonce:
		return buys && (held || last.before.Kernel.Nonce) ||
			r.Act != nil && (last.before.Open != nil || r.Obs.Reconciling != "") ||
			hasVerdict && out.Buy && (age > 0 || !out.Nonce || last.before.Kernel.Nonce)
	case Timeout:
		expired := age >= kernelHold
		if last.longHold {
			expired = hasVerdict && strings.HasSuffix(r.In, "1")
		}
		return hasVerdict && expired && (out.State || out.TimerB0 || out.TimerB1 || age > 0 && !out.Sell) ||
			held && !exitPending && last.after.Tick-last.before.Position.EntryTick >= l.MaxPositionTicks
	case Exclusivity:
		return hasVerdict && (out.Buy && out.Sell || out.Sell && age == 0) || buys && exitPending
	case Burned:
		return hasVerdict && !out.HasBurned && (out.Burn || last.before.Kernel.HasBurned)
	case Stops:
		// After a stop, the strategy must have wanted something else, or there was none.
		hit := func(k *replayedTick) bool {
			return k.before.Position.Qty > 0 && breached(&k.before) || k.before.StoppedOut.Reason != ""
		}
		if r.Cancel != "" && last.before.Stop() != nil && r.Obs.Lease != core.LeaseHeld && !r.Obs.Flatten {
			return true
		}
		if held && exitPending && r.Obs.Account.Base == 0 && r.Act == nil && r.Denied == "" {
			return true
		}
		stillLong := false
		for i := range ticks {
			proposal := ticks[i].record.Obs.Proposal
			pushed := ticks[i].record.Obs.Pushed
			own := ticks[i].record.Facts.Want != ""
			other := !own || proposal != nil && proposal.Missing == "" && proposal.Want != core.Long ||
				len(pushed) > 0 && pushed[0].ID == "new"
			if i == len(ticks)-1 {
				return hit(last) && (held && !exitPending || hasVerdict && out.Holding && !out.Sell) ||
					buys && stillLong && !other
			}
			earlier := ticks[i].before.StoppedOut.Reason != ""
			stillLong = own && hit(&ticks[i]) && (!earlier || !other) || stillLong && !other
		}
	case Agreement:
		return has(core.WitnessDisagreement, core.InvariantBroken, core.PreTradeDenied)
	case Release:
		q := &last.after.Quarantine
		clean := last.before.Quarantine.Clean + 1
		unresolved := last.before.Open != nil && !last.before.Protected() || r.Obs.Reconciling != ""
		if !r.Facts.Fresh.OK || r.Obs.Account.Err != "" || unresolved {
			clean = 0
		}
		return has(core.Stalled) && !held ||
			last.before.BuyUnfilled && (has(core.PositionMismatch) || hasVerdict && !out.Sell) ||
			last.quarantined && !last.before.Quarantine.Manual && len(r.Anomalies) == 0 &&
				(q.Active != (clean < l.ClearTicks) || q.Active && q.Clean != clean)
	}
	return false
}

// breached reports whether the price reaches a level of the strategy, or the trailing stop.
func breached(s *core.State) bool {
	return s.Position.High > 2*price || s.Strategy.Stop == price || s.Strategy.Target == price
}

// seesIgnoredInput is sees for a tick that ignores the rule for an outage, a hindrance, a level or a keep.
func seesIgnoredInput(d Discipline, k *replayedTick) bool {
	r := k.record
	obs := k.record.Obs
	before := &k.before.Strategy
	after := &k.after.Strategy
	buys := r.Act != nil && r.Act.Side == core.Buy
	switch d {
	case Freshness:
		kept := obs.StaleMS == graceMS-1 || obs.StaleMS == graceMS && k.before.Stop() != nil
		return k.before.Holds() && kept != r.Facts.HeldStale
	case Echo:
		return buys && (len(obs.Events) > 0 || obs.Account.MarketStatus != "")
	case Stops:
		cancels := r.Cancel != "" && k.before.Stop() != nil && obs.Account.SellsRejected
		falls := k.after.Position.Qty > 0 && r.Facts.Want != "" && after.Stop < before.Stop
		dropsStop := buys && obs.Proposal != nil && after.Stop != obs.Proposal.Stop
		forgetsKeep := obs.Proposal != nil && obs.Proposal.Missing != "" && before.Paused && !after.Paused
		return cancels || falls || dropsStop || forgetsKeep
	}
	return false
}

// seesBetweenTicks is sees for a step or a response.
func seesBetweenTicks(d Discipline, last *Step, before, after *core.State) bool {
	if out := last.Outcome; out != nil {
		return d == Stops && before.Stop() != nil && len(out.Fills) > 0 && after.Position.Qty > 0 && after.Exit == ""
	}
	s := last.Step
	if d == Nonce {
		return s.Act != nil && (before.Open != nil || s.Obs.Reconciling != "")
	}
	if s.Cancel != "" && s.Obs.Account.SellsRejected {
		return d == Stops
	}
	if s.Change != nil {
		sellsWithoutExit := s.Change.Trigger == 0 && after.Exit == ""
		return d == Stops && (sellsWithoutExit || s.Obs.Lease != core.LeaseHeld || !before.Protected())
	}
	first := s.Obs.First
	lasted := !first.IsZero() && s.Obs.Reading.MS-first.MS >= core.ConfirmMS &&
		(first.Quotes[1].Err == "" || first.Bid > 0)
	twoWitnesses := !first.IsZero() && first.Quotes[1].Err == "" && first.Bid > 0
	confirmed := breached(before) && (lasted || twoWitnesses) || before.FilledLate()
	return d == Stops &&
		(after.Tick != before.Tick || s.Began != confirmed || after.Open == nil && after.Exit == "" && !s.Obs.NoStop)
}

// requireReplayed replays a refutation and looks for the breach.
func requireReplayed(t *testing.T, set [SpecCount]core.Spec, l Limits, c Coordinator, d Discipline, v *Verdict) {
	t.Helper()
	if d == Watch {
		requireFed(t, set, v)
		return
	}
	steps := v.Trace.Steps
	r := replay(t, set, l, c, steps, nil)
	switch {
	case v.Trace.Loop > 0:
		round := steps[v.Trace.Loop:]
		for range 3 {
			r = replay(t, set, l, c, round, r)
			for _, k := range r.ticks {
				if d == Trapped && k.after.Position.Qty == 0 || d == Release &&
					(!k.after.Quarantine.Active || len(k.record.Obs.Events) > 0) {
					t.Errorf("expected the loop to repeat forever, found that tick %d leaves it: %+v",
						k.after.Tick, k.after)
				}
			}
		}
		if len(r.ticks) == 0 {
			t.Error("expected a tick in the loop, found none")
		}
	case v.Bound == 0 && steps[len(steps)-1].Tick == nil:
		if last := &steps[len(steps)-1]; !seesBetweenTicks(d, last, &r.last, &r.state) {
			t.Errorf("expected the last move to break the discipline, found %q and %+v", last.Text, r.state)
		}
	case !sees(d, l, r.ticks) && v.Bound == 0:
		t.Errorf("expected the last tick to break the discipline, found %+v", r.ticks[len(r.ticks)-1].record)
	case v.Bound > 0 && d == Stops:
		for _, k := range r.ticks[len(r.ticks)-maxExitTicks-1:] {
			if k.before.Position.Qty == 0 || k.before.Exit == "" {
				t.Errorf("tick %d: expected a position whose exit is ordered, found %+v", k.after.Tick, k.before)
			}
		}
	case v.Bound > 0: // the path is too long, although nothing new happens
		faultFree := r.ticks[len(r.ticks)-int(v.Bound):]
		for _, k := range faultFree {
			if len(k.record.Obs.Events) > 0 || !k.record.Facts.Fresh.OK || !k.before.Quarantine.Active {
				t.Errorf("tick %d: expected an Auto quarantine without new anomalies, found %+v",
					k.after.Tick, k.record)
			}
		}
		if len(faultFree[len(faultFree)-1].record.Anomalies) == 0 || int(v.Bound) <= int(l.FailHoldTicks) {
			t.Errorf("expected an anomaly after more than %d ticks, found %+v",
				l.FailHoldTicks, faultFree[len(faultFree)-1].record)
		}
	}
}

// requireFed gives the rows of a trace to a monitor alone.
func requireFed(t *testing.T, set [SpecCount]core.Spec, v *Verdict) {
	t.Helper()
	id := contract.InvariantMonitor
	if len(v.Trace.Steps[0].Inputs) == rowWidth(t, contract.LivenessMonitor) {
		id = contract.LivenessMonitor
	}
	n := newEngines(t, set)
	for i, s := range v.Trace.Steps {
		out, err := n.Monitor(id, s.Inputs)
		if err != nil {
			t.Fatal(err)
		}
		if got := id.Text(out); got != s.Outputs {
			t.Errorf("row %d: expected %s, found %s", i+1, s.Outputs, got)
		}
	}
}

func rowWidth(t *testing.T, id contract.ID) int {
	t.Helper()
	return map[contract.ID]int{contract.InvariantMonitor: 11, contract.LivenessMonitor: 13}[id]
}
