package lang

import (
	"cmp"
	"fmt"
	"strings"
)

// expr is the value of an output at a tick, with its type. A conditional over equations becomes one
// conditional value (OpCond) for each output. So no equations are left inside an expr. Conditions
// are exprs too. They use OpConj, OpDisj and the comparisons.
type expr struct {
	op      Op
	a, b, c *expr
	bits    int // the type of the value; for a comparison the type of its operands
	pos     Pos

	ref   ref    // for OpRef
	value uint64 // for OpConst

	equivalence bool // for OpCond: it is written o[t] = 1 <-> c
}

// ref is a stream at one time.
type ref struct {
	dir    Dir
	stream int // its index among the inputs or the outputs
	back   int // how many ticks ago
}

// model is a checked spec. Streams are numbers here, not names.
type model struct {
	inputs, outputs []Decl
	def             []*expr        // for each output: its value at this tick
	init            map[row]uint64 // initial values
	lookback        int            // the spec's look-back
	depth           []int          // for each output: how far back the spec looks at it; 0 for not at all
	dead            []map[ref]bool // for each output: the references that cancel in its equation
	order           []int          // the outputs, each after the ones that it reads at the same tick
}

type row struct{ output, row int }

// Check reports whether both engines run the spec alike. The error lists every problem in the spec;
// Findings returns each with its position.
func (s *Spec) Check() error {
	_, err := s.resolve()
	return err
}

func (s *Spec) resolve() (*model, error) {
	c := &checker{spec: s, model: &model{init: map[row]uint64{}}, streams: map[string]ref{}, initAt: map[row]Pos{}}
	c.declarations()
	if len(c.errs) == 0 {
		c.annotations()
	}
	if len(c.errs) == 0 {
		c.equations()
	}
	if len(c.errs) == 0 {
		c.time()
	}
	if err := c.errs.sorted(); err != nil {
		return nil, err
	}
	return c.model, nil
}

type checker struct {
	*model
	spec    *Spec
	streams map[string]ref // by name
	initAt  map[row]Pos
	errs    specErrors
}

func (c *checker) errorf(pos Pos, format string, args ...any) {
	c.errs = append(c.errs, c.spec.src.errorf(pos, format, args...))
}

// reserved holds the names that the binary's grammar could read as something other than a stream.
var reserved = map[string]bool{"in": true, "out": true, "i": true, "o": true}

func (c *checker) declarations() {
	paths := map[string]string{}
	for i := range c.spec.Decls {
		d := c.spec.Decls[i]
		want := "i"
		other := "an input"
		if d.Dir == Out {
			want = "o"
			other = "an output"
		}
		switch _, twice := c.streams[d.Name]; {
		case twice:
			c.errorf(d.Pos, "expected each stream to be declared once, found %s again", d.Name)
			continue
		case !strings.HasPrefix(d.Name, want):
			c.errorf(d.Pos, "expected the name of %s to start with %q, found %s: "+
				"the binary takes the direction from the first letter", other, want, d.Name)
		case reserved[d.Name]:
			c.errorf(d.Pos, "expected a longer stream name, found %s", d.Name)
		}
		if first, taken := paths[d.Path]; taken && d.Path != "" {
			c.errorf(d.Pos, "expected a file for each stream, found %q for %s and for %s", d.Path, first, d.Name)
		}
		paths[d.Path] = d.Name
		if d.Dir == In {
			c.streams[d.Name] = ref{dir: In, stream: len(c.inputs)}
			c.inputs = append(c.inputs, d)
		} else {
			c.streams[d.Name] = ref{dir: Out, stream: len(c.outputs)}
			c.outputs = append(c.outputs, d)
		}
	}
	c.bothDirections()
}

// bothDirections checks that the spec has an input and an output.
func (c *checker) bothDirections() {
	start := Pos{1, 1}
	if len(c.streams) == 0 {
		c.errorf(start, "expected a type for each stream: write i1[t]:sbf, or %s", noTypeFirst)
		return
	}
	if len(c.inputs) > 0 && len(c.outputs) > 0 {
		return
	}
	if n := c.firstUndeclared(c.spec.Formula); n != nil {
		c.errorf(n.Pos, "expected a type for %[1]s: declare it, or write %[1]s[t]:sbf in a spec without declarations",
			n.Name)
		return
	}
	if len(c.inputs) == 0 {
		c.errorf(start,
			"expected at least one input stream, found none: without one the binary waits for a key at every step")
	}
	if len(c.outputs) == 0 {
		c.errorf(start, "expected at least one output stream, found none")
	}
}

// firstUndeclared returns the first stream in n that has no type, or nil. n may be nil.
func (c *checker) firstUndeclared(n *Node) *Node {
	if n == nil {
		return nil
	}
	if _, declared := c.streams[n.Name]; n.Op == OpRef && !declared {
		return n
	}
	return cmp.Or(c.firstUndeclared(n.A), c.firstUndeclared(n.B), c.firstUndeclared(n.C))
}

// definition is the value of an output and the position of its equation.
type definition struct {
	value *expr
	pos   Pos
}

type definitions map[int]definition

func (c *checker) equations() {
	defs := definitions{}
	c.body(c.spec.Formula, defs, true)
	c.def = make([]*expr, len(c.outputs))
	for i, d := range c.outputs {
		if def, ok := defs[i]; ok {
			c.def[i] = def.value
		} else if len(c.errs) == 0 { // a wrong equation has been reported already, and a second message would confuse
			c.errorf(d.Pos, "expected an equation %s[t] = ..., found none: the solver would choose the value", d.Name)
		}
	}
}

// body collects the definitions in clauses that are joined by &&. top is false inside a
// conditional.
func (c *checker) body(n *Node, defs definitions, top bool) {
	switch n.Op {
	case OpConj:
		c.body(n.A, defs, top)
		c.body(n.B, defs, top)
	case OpEq:
		c.equation(n, defs, top)
	case OpCond:
		c.conditional(n, defs)
	default:
		c.errorf(n.Pos, "expected equations o[t] = term and conditionals, joined by &&, found %q: "+
			"it would leave an output to the solver", n.Op)
	}
}

func (c *checker) equation(n *Node, defs definitions, top bool) {
	left := n.A
	at, ok := c.streams[left.Name]
	switch {
	case left.Op != OpRef:
		c.errorf(n.Pos, "expected an output on the left of =, as in o[t] = term, found a term")
		return
	case !ok:
		c.undeclared(left)
		return
	case at.dir == In:
		c.errorf(left.Pos,
			"expected an output on the left of =, found the input %s: this would be an assumption on the input",
			left.Name)
		return
	case left.Row && !top:
		c.errorf(left.Pos, "expected initial values outside the conditionals, found %s[%d] inside one",
			left.Name, left.At)
		return
	case left.Row:
		c.initial(n, at.stream)
		return
	case left.At != 0:
		c.errorf(left.Pos, "expected %s[t] on the left of =, found %s[t-%d]", left.Name, left.Name, left.At)
		return
	}
	if first, twice := defs[at.stream]; twice {
		c.errorf(left.Pos, "expected one equation for %s[t], found a second one (the first is at %d:%d)",
			left.Name, first.pos.Line, first.pos.Col)
		return
	}
	defs[at.stream] = definition{c.term(n.B, c.outputs[at.stream].Bits), left.Pos}
}

func (c *checker) initial(n *Node, output int) {
	name := n.A.Name
	bits := c.outputs[output].Bits
	r := row{output, n.A.At}
	if n.B.Op != OpConst {
		c.errorf(n.B.Pos, "expected a constant as the initial value of %s, found a term", name)
		return
	}
	if first, twice := c.initAt[r]; twice {
		c.errorf(n.A.Pos, "expected one initial value for %s[%d], found a second one (the first is at %d:%d)",
			name, r.row, first.Line, first.Col)
		return
	}
	c.init[r] = c.term(n.B, bits).value
	c.initAt[r] = n.A.Pos
}

func (c *checker) conditional(n *Node, defs definitions) {
	for _, part := range []struct {
		n    *Node
		name string
	}{{n.A, "condition"}, {n.B, "then part"}, {n.C, "else part"}} {
		if !part.n.Paren {
			c.errorf(n.Pos, "expected the %s of ?: in parentheses, and the whole conditional too before &&: "+
				"&& binds tighter than ?:, so what follows would belong to the else part alone", part.name)
			return
		}
	}
	cond := c.condition(n.A)
	then := definitions{}
	els := definitions{}
	c.body(n.B, then, false)
	c.body(n.C, els, false)
	for i, d := range c.outputs {
		a, inThen := then[i]
		b, inElse := els[i]
		first, twice := defs[i]
		switch {
		case !inThen && !inElse:
		case inThen != inElse:
			where := "else"
			pos := a.pos
			if inElse {
				where = "then"
				pos = b.pos
			}
			c.errorf(pos,
				"expected %s[t] in both parts of the conditional, found none in the %s part: "+
					"the solver would choose the value there", d.Name, where)
		case twice:
			c.errorf(a.pos, "expected one equation for %s[t], found a second one (the first is at %d:%d)",
				d.Name, first.pos.Line, first.pos.Col)
		default:
			value := &expr{op: OpCond, a: cond, b: a.value, c: b.value, bits: d.Bits, pos: n.Pos}
			value.equivalence = n.equivalence
			defs[i] = definition{value, a.pos}
		}
	}
}

func (c *checker) undeclared(n *Node) {
	c.errorf(n.Pos, "expected a declared stream, found %s: the binary would read or write it on the console", n.Name)
}

func typeName(bits int) string {
	if bits == 0 {
		return "sbf"
	}
	return fmt.Sprintf("bv[%d]", bits)
}
