package lang

// This file finds the two forms that Load accepts, although the same file means something else to
// the Tau binary. Both engines of a daemon still agree on them, because the binary gets the
// expanded form. They must keep loading, because an open position runs the specs of its ledger.

// CheckPortable returns an error if the spec's text means something else in Tau, and says what to
// write. Call it for a text that the user has configured, and never for one from a ledger.
func (p *Program) CheckPortable() error { return p.unportable }

// noteUntyped notes a called definition that Tau can't resolve. Only the first is kept, because a
// definition is read again at each call.
func (p *parser) noteUntyped(pos Pos, format string, args ...any) {
	if p.untyped == nil {
		p.untyped = p.src.errorf(pos, format, args...)
	}
}

// certainty is how much Tau knows of a bit. Its sbf has more values than 0 and 1, so while c is
// false, "o[t] = 1 <-> c" says only that o is not 1.
type certainty int

const (
	knownValue      certainty = iota // The bit has the same value in Tau.
	knownWhetherOne                  // The bit is 1 in Tau exactly if it is 1 here.
	unknownValue
)

// certainties has the certainty of each output.
type certainties []certainty

// of returns the certainty of a value.
func (c certainties) of(e *expr) certainty {
	switch {
	case e == nil, e.op == OpRef && e.ref.dir == In:
		return knownValue
	case e.op == OpRef:
		return c[e.ref.stream]
	case e.equivalence:
		return knownWhetherOne
	case e.op == OpCond:
		return max(c.of(e.b), c.of(e.c))
	}
	a := c.of(e.a)
	b := c.of(e.b)
	keepsOne := e.op == OpAnd || e.op == OpOr && min(a, b) == knownValue
	if keepsOne || max(a, b) == knownValue {
		return max(a, b)
	}
	return unknownValue
}

// undecided returns an output that e compares although Tau does not know the result, or nil.
func (c certainties) undecided(e *expr) *expr {
	if e == nil {
		return nil
	}
	if e.op.binding() == OpEq.binding() {
		return c.undecidedOperand(e)
	}
	for _, part := range []*expr{e.a, e.b, e.c} {
		if found := c.undecided(part); found != nil {
			return found
		}
	}
	return nil
}

// undecidedOperand is undecided for a comparison.
func (c certainties) undecidedOperand(comparison *expr) *expr {
	if value, constant := comparison.withConstant(); constant == 1 && c.of(value) == knownWhetherOne {
		return nil
	}
	for _, operand := range references(comparison) {
		if c.of(operand) != knownValue {
			return operand
		}
	}
	return nil
}

// unportable returns the first finding of each form, or nil.
func (s *Spec) unportable(m *model) error {
	var found specErrors
	if s.untyped != nil {
		found = append(found, s.untyped)
	}
	known := make(certainties, len(m.outputs))
	for _, o := range m.order {
		known[o] = known.of(m.def[o])
	}
	for _, value := range m.def {
		e := known.undecided(value)
		if e == nil {
			continue
		}
		format := "Tau can't decide this comparison, because %[1]s gets its value from a <->, which says only " +
			"when a bit is 1: write %[1]s[t] = 1 or !(%[1]s[t] = 1), or replace the <-> with ? :"
		if known.of(e) == unknownValue {
			format = "Tau can't decide this comparison, because %s is computed from a <->, which says only " +
				"when a bit is 1: replace the <-> with ? :"
		}
		return append(found, s.src.errorf(e.pos, format, m.outputs[e.ref.stream].Name)).sorted()
	}
	return found.sorted()
}
