package prove

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// watched is a state of a monitor that gets any row at every tick.
type watched struct {
	spec  uint16
	mem   trade
	nonce bool
	// Consecutive ticks without progress or with a pending exit, up to the limit.
	counted uint32
}

// watch feeds every input row to 04 and 05, in every state. 04 must report every violation. 05 must
// report a stall at its limit, and not before.
func (x *explorer) watch(v *Verdict) error {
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
	if err := x.feed(v, contract.InvariantMonitor, rows, breaches); err != nil || !v.Proven {
		return err
	}
	limit := x.meant.asks[contract.LivenessMonitor] >> 3
	rows = nil
	for row := range uint32(8) {
		rows = append(rows, row|x.meant.asks[contract.LivenessMonitor])
	}
	return x.feed(v, contract.LivenessMonitor, rows, func(w watched, row uint32, verdict contract.Bits) (watched, string) {
		held, progress, exitPending := row&1 > 0, row&2 > 0, row&4 > 0
		if w.counted = min(w.counted+1, limit); !held || progress && !exitPending {
			w.counted = 0
		}
		if stalled := w.counted == limit && limit > 0; verdict.Has(0) != stalled {
			return w, fmt.Sprintf("after %d counted ticks of %d, 05 reports stalled: %t", w.counted, limit, verdict.Has(0))
		}
		return w, ""
	})
}

// breaches compares the outputs of 04 with their specified meaning.
func breaches(w watched, row uint32, verdict contract.Bits) (watched, string) {
	on := func(i int) bool { return row>>i&1 == 1 }
	buy, sell, state, nonce, profit, burn, fresh, guard, echo, longHold, timeUp := on(0), on(1), on(2), on(3), on(4), on(5), on(6), on(7),
		on(8), on(9), on(10)
	exited := sell && !state
	expired := longHold && timeUp || !longHold && w.mem.held == kernelHold
	why := ""
	for i, broken := range [...]bool{
		buy && sell || sell && !w.mem.bought,
		(state || buy) && !fresh,
		burn && !(sell && profit && guard && fresh && !echo),
		buy && (!nonce || w.nonce || w.mem.bought),
		expired && (state || w.mem.bought && !sell),
		w.mem.bought && !fresh && !exited,
		echo && (buy || w.mem.bought && !exited),
	} {
		if broken && (verdict.Has(i) || verdict.Has(7)) && why == "" {
			why = fmt.Sprintf("%s of 04 is broken, and 04 reports %s", contract.InvariantMonitor.Output(i),
				contract.InvariantMonitor.Text(verdict))
		}
	}
	switch {
	case buy:
		w.mem = trade{bought: true, held: 1}
	case sell:
		w.mem = trade{}
	case w.mem.bought:
		w.mem.held = min(w.mem.held+1, kernelHold)
	}
	w.nonce = nonce
	return w, why
}

// feed explores one monitor alone.
func (x *explorer) feed(v *Verdict, id contract.ID, rows []uint32, judge func(watched, uint32, contract.Bits) (watched, string)) error {
	type came struct {
		from int
		row  uint32
	}
	var paths []came
	states := newTable[watched]()
	states.place(watched{})
	paths = append(paths, came{})
	for at := 0; at < len(states.all); at++ {
		for _, row := range rows {
			w := states.all[at]
			s, err := x.automata.peek(id, w.spec, row)
			if err != nil {
				return err
			}
			next, why := judge(w, row, contract.Bits(s.out))
			if why != "" {
				v.Proven, v.Why = false, why
				list := []uint32{row}
				for at := at; at != 0; at = paths[at].from {
					list = append(list, paths[at].row)
				}
				slices.Reverse(list)
				v.Trace, err = x.fed(id, list)
				return err
			}
			next.spec = s.next
			if int(states.place(next)) == len(paths) {
				paths = append(paths, came{at, row})
			}
		}
	}
	return nil
}

// fed returns the trace of a monitor that got these rows.
func (x *explorer) fed(id contract.ID, rows []uint32) (*Trace, error) {
	var t Trace
	state := uint16(0)
	for i, row := range rows {
		s, err := x.automata.peek(id, state, row)
		if err != nil {
			return nil, err
		}
		state = s.next
		step := Step{Move: "input", Outputs: id.Text(contract.Bits(s.out))}
		for i := range x.automata.specs[id].bits {
			step.Inputs = append(step.Inputs, uint64(row>>i&1))
		}
		step.Text = fmt.Sprintf("row %d of %s: %v gives %s", i+1, id.File(), step.Inputs, step.Outputs)
		t.Steps = append(t.Steps, step)
	}
	return &t, nil
}
