package lang

import "fmt"

// Machine runs a program. It is not safe for concurrent use.
type Machine struct {
	p    *Program
	regs []uint64
}

// NewMachine returns a machine whose first Step reads the first input line.
func (p *Program) NewMachine() *Machine {
	m := &Machine{p: p, regs: make([]uint64, p.regs)}
	copy(m.regs, p.consts)
	for _, h := range p.state {
		for back := 1; back <= h.depth; back++ {
			m.regs[h.first+back-1] = p.initial[p.info.Lookback-back][h.output]
		}
	}
	return m
}

// ValueError reports that an input value does not fit its stream.
type ValueError struct {
	Stream Stream
	Value  uint64
}

func (e *ValueError) Error() string {
	return fmt.Sprintf("input %s: expected 0 to %d (%s), found %d",
		e.Stream.Name, e.Stream.Max(), typeName(e.Stream.Bits), e.Value)
}

// ShapeError reports that the number of values is wrong.
type ShapeError struct {
	What        string // "inputs", "outputs" or "snapshot values"
	Want, Found int
}

func (e *ShapeError) Error() string {
	return fmt.Sprintf("expected %d %s, found %d", e.Want, e.What, e.Found)
}

// Step runs one tick. It reads one value for each input from in, and writes one for each output to
// out. Both are in the order of Info. It allocates nothing. It returns a [*ShapeError] if in or out
// has the wrong length, and a [*ValueError] if an input does not fit its type. The state and out
// are then unchanged.
func (m *Machine) Step(in, out []uint64) error {
	p := m.p
	r := m.regs
	if len(in) != len(p.max) || len(out) != len(p.outs) {
		return m.shape(in, out)
	}
	for i, v := range in {
		if v > p.max[i] {
			return &ValueError{Stream: p.info.Inputs[i], Value: v}
		}
	}
	copy(r[p.inputs:], in)
	for i := range p.code {
		p.code[i].execute(r)
	}
	for o, reg := range p.outs {
		out[o] = r[reg]
	}
	for i := range p.state {
		h := &p.state[i]
		for s := h.first + h.depth - 1; s > h.first; s-- {
			r[s] = r[s-1]
		}
		r[h.first] = out[h.output] // use out, because the register of another output may just have changed
	}
	return nil
}

// execute runs the instructions in order. An instruction may use the result of an earlier one.
func (c *run) execute(r []uint64) {
	switch c.op {
	case opAnd:
		for _, i := range c.code {
			r[i.dst] = r[i.a] & r[i.b]
		}
	case opAndNot:
		for _, i := range c.code {
			r[i.dst] = r[i.a] &^ r[i.b]
		}
	case opOr:
		for _, i := range c.code {
			r[i.dst] = r[i.a] | r[i.b]
		}
	case opXor:
		for _, i := range c.code {
			r[i.dst] = r[i.a] ^ r[i.b]
		}
	case opAdd:
		for _, i := range c.code {
			r[i.dst] = r[i.a] + r[i.b]
		}
	case opSub:
		for _, i := range c.code {
			r[i.dst] = r[i.a] - r[i.b]
		}
	case opEq:
		for _, i := range c.code {
			r[i.dst] = bit(r[i.a] == r[i.b])
		}
	case opNe:
		for _, i := range c.code {
			r[i.dst] = bit(r[i.a] != r[i.b])
		}
	case opLt:
		for _, i := range c.code {
			r[i.dst] = bit(r[i.a] < r[i.b])
		}
	case opLe:
		for _, i := range c.code {
			r[i.dst] = bit(r[i.a] <= r[i.b])
		}
	default: // opSelect
		for _, i := range c.code {
			mask := -r[i.c] // all ones or all zeros, so that no branch is needed
			r[i.dst] = r[i.a]&mask | r[i.b]&^mask
		}
	}
}

func (m *Machine) shape(in, out []uint64) error {
	if len(in) != len(m.p.max) {
		return &ShapeError{"inputs", len(m.p.max), len(in)}
	}
	return &ShapeError{"outputs", len(m.p.outs), len(out)}
}

// Snapshot appends the state to dst: the values that Info.State names, in that order.
func (m *Machine) Snapshot(dst []uint64) []uint64 {
	for _, h := range m.p.state {
		for back := h.depth; back >= 1; back-- {
			dst = append(dst, m.regs[h.first+back-1])
		}
	}
	return dst
}

// Restore sets the state to an earlier Snapshot. It rejects a wrong number of values, with a
// [*ShapeError], and a value that does not fit its output. The state is then unchanged.
func (m *Machine) Restore(state []uint64) error {
	if len(state) != len(m.p.info.State) {
		return &ShapeError{"snapshot values", len(m.p.info.State), len(state)}
	}
	at := 0
	for _, h := range m.p.state {
		s := m.p.info.Outputs[h.output]
		for back := h.depth; back >= 1; back-- {
			if state[at] > s.Max() {
				return fmt.Errorf("snapshot value %d, %s of %d ticks ago: expected 0 to %d, found %d",
					at, s.Name, back, s.Max(), state[at])
			}
			at++
		}
	}
	at = 0
	for _, h := range m.p.state {
		for back := h.depth; back >= 1; back-- {
			m.regs[h.first+back-1] = state[at]
			at++
		}
	}
	return nil
}
