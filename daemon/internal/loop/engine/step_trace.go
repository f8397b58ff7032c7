package engine

import (
	"errors"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// Step is one step of a spec or a rule in the embedded engine.
type Step struct {
	// Place is the spec's contract.ID. The rules have the places from contract.Count on.
	Place int
	// Name and Text are those of the spec.
	Name, Text string
	// Before and After are the spec's state, and In and Out the values of its streams.
	Before, In, Out, After []uint64
	// Recorded has the outputs that the ledger contains, by their index in Out.
	Recorded map[int]uint64
}

// Steps runs the recorded tick t from the state st, and returns the steps of the specs in the order
// in which they ran. The Set must run the specs of boot in the embedded engine, and must not be
// memoized. It is left in the state after the tick.
func (s *Set) Steps(boot *core.Boot, st *core.State, t *core.Tick, f *core.Facts) ([]Step, error) {
	if err := s.Restore(st.Words); err != nil {
		return nil, err
	}
	calls := &callOrder{Set: s}
	v := core.Consult(&boot.Params, st, t.Obs, f, calls)
	if v.Err != "" {
		return nil, errors.New(v.Err)
	}
	var steps []Step
	for _, id := range calls.ids {
		before := st.Words[id]
		if len(before) == 0 {
			before = s.initial[id]
		}
		steps = append(steps, Step{
			Place: int(id), Name: boot.Specs[id].Name, Text: boot.Specs[id].Text,
			Before: before, In: slices.Clone(s.in[id]), Out: slices.Clone(s.out[id]), After: v.Words[id],
			Recorded: s.recorded(id, t),
		})
	}
	return steps, nil
}

// recorded returns the outputs of a spec that the record t contains, by their index in the spec.
func (s *Set) recorded(id contract.ID, t *core.Tick) map[int]uint64 {
	var bits string
	if id == contract.Kernel {
		bits = t.Out
	} else if int(id) < len(t.Monitors) {
		bits = t.Monitors[id]
	}
	values := map[int]uint64{}
	for output := range s.out[id] {
		if at := s.placeInRecord(id, output); at >= 0 && at < len(bits) {
			values[output] = uint64(bits[at] - '0')
		}
	}
	return values
}

// placeInRecord returns the index of an output in the string that a record has for its spec, or -1
// if records leave that output out. It encodes a row in which only that output is 1.
func (s *Set) placeInRecord(id contract.ID, output int) int {
	row := make([]uint64, len(s.out[id]))
	row[output] = 1
	if id == contract.Kernel {
		out, _ := s.kernel.Decode(row) // 0 and 1 fit every stream.
		return strings.IndexByte(out.Bits(), '1')
	}
	out, _ := s.monitors[id].Decode(row)
	return strings.IndexByte(id.Text(out), '1')
}

// callOrder is a core.Specs that notes the order in which the specs run.
type callOrder struct {
	*Set
	ids []contract.ID
}

func (c *callOrder) Monitor(id contract.ID, in []uint64) (contract.Bits, error) {
	c.ids = append(c.ids, id)
	return c.Set.Monitor(id, in)
}

func (c *callOrder) Kernel(in contract.KernelInputs) (contract.KernelOutputs, error) {
	c.ids = append(c.ids, contract.Kernel)
	return c.Set.Kernel(in)
}
