package prove

import (
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// toHoldLonger is the remedy for an edit that extends the kernel's own timer, or the one in spec 04.
const toHoldLonger = "a kernel without the input hold_expired must sell after three ticks; " +
	"to hold longer, start from specs/kernel/v35_long_hold.tau, which follows risk.maxPositionTicks"

// monitorState is a state of a monitor, a spec that watches for violations, while it is explored on
// its own. It includes the history that is needed to check the monitor's outputs.
type monitorState struct {
	spec  uint16
	hist  trade
	nonce bool
	// counted is the number of consecutive ticks without progress or with a pending exit, up to the
	// stall limit.
	counted uint32
}

// checkMonitors feeds every possible input, in every state, to the two specs that watch the kernel.
// The invariant monitor must report every violation. The liveness monitor must report a stall at
// its limit, and not before.
func (x *explorer) checkMonitors(v *Verdict) error {
	longHold := uint32(0)
	if x.automata.LongHold() {
		longHold = 1 << 9
	}
	var rows []uint32
	for row := range uint32(1 << 9) {
		rows = append(rows, row|longHold)
		if longHold != 0 {
			rows = append(rows, row|longHold|1<<10)
		}
	}
	if err := x.exploreMonitor(v, contract.InvariantMonitor, rows, breaches); err != nil || !v.Proven {
		return err
	}
	limit := x.actual.limitBits[contract.LivenessMonitor] >> 3
	rows = nil
	for row := range uint32(8) {
		rows = append(rows, row|x.actual.limitBits[contract.LivenessMonitor])
	}
	return x.exploreMonitor(v, contract.LivenessMonitor, rows,
		func(w monitorState, row uint32, verdict contract.Bits) (monitorState, string) {
			held := row&1 > 0
			progress := row&2 > 0
			exitPending := row&4 > 0
			w.counted = min(w.counted+1, limit)
			if !held || progress && !exitPending {
				w.counted = 0
			}
			if stalled := w.counted == limit && limit > 0; verdict.Has(0) != stalled {
				return w, fmt.Sprintf("after %d counted ticks of %d, 05 reports stalled: %t",
					w.counted, limit, verdict.Has(0))
			}
			return w, ""
		})
}

// breaches checks one step of spec 04, the invariant monitor. It returns the next state, and a
// message if the spec missed a violation.
func breaches(w monitorState, row uint32, verdict contract.Bits) (monitorState, string) {
	on := func(i int) bool { return row>>i&1 == 1 }
	buy := on(0)
	sell := on(1)
	state := on(2)
	nonce := on(3)
	profit := on(4)
	burn := on(5)
	fresh := on(6)
	guard := on(7)
	echo := on(8)
	longHold := on(9)
	timeUp := on(10)
	exited := sell && !state
	expired := longHold && timeUp || !longHold && w.hist.held == kernelHold
	why := ""
	for i, broken := range [...]bool{
		buy && sell || sell && !w.hist.bought,
		(state || buy) && !fresh,
		burn && !(sell && profit && guard && fresh && !echo),
		buy && (!nonce || w.nonce || w.hist.bought),
		expired && (state || w.hist.bought && !sell),
		w.hist.bought && !fresh && !exited,
		echo && (buy || w.hist.bought && !exited),
	} {
		if broken && (verdict.Has(i) || verdict.Has(7)) && why == "" {
			name := contract.InvariantMonitor.Output(i)
			why = fmt.Sprintf("the last row breaks the invariant %s, and 04 does not report that", name)
			if name == "timeout_exit" && !longHold {
				why += "; " + toHoldLonger
			}
		}
	}
	switch {
	case buy:
		w.hist = trade{bought: true, held: 1}
	case sell:
		w.hist = trade{}
	case w.hist.bought:
		w.hist.held = min(w.hist.held+1, kernelHold)
	}
	w.nonce = nonce
	return w, why
}

// exploreMonitor explores one monitor spec on its own, and records in v the first step that judge
// rejects.
func (x *explorer) exploreMonitor(v *Verdict, id contract.ID, rows []uint32, judge func(
	monitorState, uint32, contract.Bits,
) (monitorState, string)) error {
	type origin struct {
		from int
		row  uint32
	}
	var paths []origin
	states := newTable[monitorState]()
	states.intern(monitorState{})
	paths = append(paths, origin{})
	for at := 0; at < len(states.all); at++ {
		for _, row := range rows {
			w := states.all[at]
			s, err := x.automata.peek(id, w.spec, row)
			if err != nil {
				return err
			}
			next, why := judge(w, row, contract.Bits(s.out))
			if why != "" {
				v.Proven = false
				v.Why = why
				list := []uint32{row}
				for at := at; at != 0; at = paths[at].from {
					list = append(list, paths[at].row)
				}
				slices.Reverse(list)
				v.Trace, err = x.monitorTrace(id, list)
				return err
			}
			next.spec = s.next
			if int(states.intern(next)) == len(paths) {
				paths = append(paths, origin{at, row})
			}
		}
	}
	return nil
}

// monitorTrace returns the counterexample in which a monitor spec receives these inputs in turn.
func (x *explorer) monitorTrace(id contract.ID, rows []uint32) (*Trace, error) {
	var t Trace
	state := uint16(0)
	for i, row := range rows {
		s, err := x.automata.peek(id, state, row)
		if err != nil {
			return nil, err
		}
		state = s.next
		step := Step{
			Move:    "input",
			Inputs:  bitsOf(row, x.automata.specs[id].bits),
			Outputs: id.Text(contract.Bits(s.out)),
			monitor: id,
		}
		step.Text = fmt.Sprintf("row %d of %s: %s: it reports %s", i+1, id.File(),
			x.automata.describeRow(id, step.Inputs), x.automata.describeVerdict(id, contract.Bits(s.out)))
		t.Steps = append(t.Steps, step)
	}
	return &t, nil
}

// describeRow names the streams that are 1 in a monitor's inputs.
func (b *automata) describeRow(id contract.ID, row []uint64) string {
	a := b.specs[id]
	b.monitors[id].Encode(row, a.in)
	var on []string
	for i, stream := range a.engine.Info().Inputs {
		if a.in[i] == 1 {
			on = append(on, stream.Name+"=1")
		}
	}
	if len(on) == 0 {
		return "every input is 0"
	}
	return strings.Join(on, " ") + ", the other inputs 0"
}

// describeVerdict says what a monitor's outputs report.
func (b *automata) describeVerdict(id contract.ID, verdict contract.Bits) string {
	switch {
	case id == contract.LivenessMonitor && verdict.Has(0):
		return "a stall"
	case id == contract.InvariantMonitor && verdict != invariantsHold:
		names := contract.Violations(verdict, b.FailedInvariants(verdict))
		return "a breach of " + strings.ReplaceAll(names, ",", ", ")
	}
	return "nothing"
}

// bitsOf returns the lowest n bits of a row, the lowest first. It is the inverse of rowOf.
func bitsOf(row uint32, n int) []uint64 {
	in := make([]uint64, n)
	for i := range in {
		in[i] = uint64(row >> i & 1)
	}
	return in
}
