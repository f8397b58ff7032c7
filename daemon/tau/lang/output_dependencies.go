package lang

import "slices"

// Equation describes how an output depends on the other streams. It names an output by its index.
type Equation struct {
	// Reads are the outputs, of any tick, that can change the value.
	Reads []int
	// Needs are the outputs of the same tick that are factors of a bit: it is 0 unless each of them
	// has the given value. "oa[t] & ob[t]'" needs oa to be 1 and ob to be 0.
	Needs []Need
	// Mirror is true if the output only repeats an input.
	Mirror bool
}

// Need is the value that an output must have.
type Need struct {
	Output int
	Value  uint64
}

// Equations describes the equation of each output. The caller must not change them.
func (p *Program) Equations() []Equation { return p.equations }

// Unread returns the outputs that have no effect on any of the outputs in used, not even through
// other outputs. An output that only reads its own past is among them.
func Unread(equations []Equation, used []int) (unread []int) {
	read := make([]bool, len(equations))
	for next := slices.Clone(used); len(next) > 0; next = next[1:] {
		if o := next[0]; !read[o] {
			read[o] = true
			next = append(next, equations[o].Reads...)
		}
	}
	for o := range equations {
		if !read[o] {
			unread = append(unread, o)
		}
	}
	return unread
}

func (m *model) describe(output int) Equation {
	value := m.def[output]
	q := Equation{Mirror: value.op == OpRef && value.ref.dir == In}
	for _, e := range references(value) {
		if e.ref.dir == Out && !m.dead[output][e.ref] {
			q.Reads = append(q.Reads, e.ref.stream)
		}
	}
	slices.Sort(q.Reads)
	q.Reads = slices.Clone(slices.Compact(q.Reads))
	q.need(value, 1)
	return q
}

// need adds the outputs without which the bit or the condition e can't have the value want.
func (q *Equation) need(e *expr, want uint64) {
	if e == nil || e.bits > 0 {
		return
	}
	switch e.op {
	case OpRef:
		if n := (Need{e.ref.stream, want}); e.ref.dir == Out && e.ref.back == 0 && !slices.Contains(q.Needs, n) {
			q.Needs = append(q.Needs, n)
		}
	case OpNot:
		q.need(e.a, want^1)
	case OpAnd, OpConj, OpOr, OpDisj:
		if isProduct := e.op == OpAnd || e.op == OpConj; isProduct == (want == 1) {
			q.need(e.a, want)
			q.need(e.b, want)
		}
	case OpCond:
		q.needBranch(e, want)
	default:
		value, constant := e.withConstant()
		if e.op == OpEq {
			constant ^= 1
		}
		q.need(value, want^constant)
	}
}

// needBranch is need for a conditional, of which one branch may be the wrong constant.
func (q *Equation) needBranch(e *expr, want uint64) {
	switch {
	case e.c.op == OpConst && e.c.value != want:
		q.need(e.a, 1)
		q.need(e.b, want)
	case e.b.op == OpConst && e.b.value != want:
		q.need(e.a, 0)
		q.need(e.c, want)
	}
}

// withConstant returns the sides of an = or a != with a constant, and nil for anything else.
func (e *expr) withConstant() (value *expr, constant uint64) {
	switch {
	case e.op != OpEq && e.op != OpNe:
	case e.b.op == OpConst:
		return e.a, e.b.value
	case e.a.op == OpConst:
		return e.b, e.a.value
	}
	return nil, 0
}
