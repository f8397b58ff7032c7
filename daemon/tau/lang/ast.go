package lang

// Dir indicates whether a stream is read or written.
type Dir bool

// The two directions. An input's name must start with i and an output's with o, because the binary
// looks only at the first letter.
const (
	In  Dir = false
	Out Dir = true
)

// Stream describes one input or output of a spec.
type Stream struct {
	Name string
	Bits int    // 0 for type sbf (one bit), else the width of the bit vector, 1 to 64
	Path string // the path in the declaration; "" for the console
}

// Max returns the largest value that the stream can carry.
func (s Stream) Max() uint64 { return maxValue(s.Bits) }

func maxValue(bits int) uint64 {
	if bits == 0 {
		return 1
	}
	return ^uint64(0) >> (64 - bits)
}

// Decl is one declaration.
type Decl struct {
	Stream
	Dir Dir
	Pos Pos
}

// Spec is a parsed spec. Check reports whether it is valid.
type Spec struct {
	Decls   []Decl // in the order of the text
	Formula *Node  // the formula after "always"
	src     *source
	// annotations are the types that the text gives where values are used.
	annotations []annotation
	// untyped is about the first called definition that Tau can't resolve, or nil.
	untyped *Error
}

// Op is the operation of a node.
type Op string

// The operators. Terms have values, and formulas are true or false. Equality and comparisons make
// formulas from terms. OpAnd joins terms, and OpConj joins formulas.
const (
	OpRef   Op = "stream"
	OpConst Op = "constant"
	OpNot   Op = "'"
	OpAnd   Op = "&"
	OpXor   Op = "^"
	OpOr    Op = "|"
	OpAdd   Op = "+"
	OpSub   Op = "-"
	OpEq    Op = "="
	OpNe    Op = "!="
	OpLt    Op = "<"
	OpLe    Op = "<="
	OpGt    Op = ">"
	OpGe    Op = ">="
	OpConj  Op = "&&"
	OpDisj  Op = "||"
	OpCond  Op = "?"
)

// Node is one node of a formula.
type Node struct {
	Op      Op
	A, B, C *Node // operands; for a conditional the condition, the then part and the else part
	Pos     Pos   // the position of the operator, the name or the constant
	Paren   bool  // the node is in parentheses

	Name string // the stream, for OpRef
	Row  bool   // for OpRef: At is a row number as in oX[0]; else At is a number of ticks back, as in oX[t-1]
	At   int

	Value uint64 // for OpConst
	Bits  int    // for OpConst: the width of a constant in braces; 0 for a bare 0 or 1
	sbf   bool   // for OpConst: it is written 0:sbf or 1:sbf, so it fits no bit vector

	equivalence bool // for OpCond: it is written o[t] = 1 <-> c
}

// binding returns how tightly an operator binds: 0 for the conditional up to 9 for the complement.
func (op Op) binding() int {
	switch op {
	case OpCond, opImplication, opEquivalence, opNegation:
		return 0
	case OpDisj:
		return 1
	case OpConj:
		return 2
	case OpEq, OpNe, OpLt, OpLe, OpGt, OpGe:
		return 3
	case OpAdd, OpSub:
		return 4
	case OpOr:
		return 5
	case OpXor:
		return 6
	case OpAnd:
		return 7
	default: // complement, streams and constants
		return 9
	}
}

// isTerm reports whether the node is a term. Else it is a formula.
func (n *Node) isTerm() bool { return n.Op.binding() > 3 }
