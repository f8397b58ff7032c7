package lang

import (
	"slices"
	"strings"
)

// This file rewrites "!", "->" and "<->" into the plain form, which has only equations, conditionals, and
// comparisons that are joined by && and ||. Neither engine ever sees the three.

// These operators exist only until a formula is rewritten.
const (
	opNegation    Op = "!"
	opImplication Op = "->"
	opEquivalence Op = "<->"
)

// opposite has the operator that a negation turns each one into. Bit vectors are unsigned and a bit is 0 or
// 1, so all values are ordered.
var opposite = map[Op]Op{
	OpEq: OpNe, OpNe: OpEq, OpLt: OpGe, OpGe: OpLt, OpLe: OpGt, OpGt: OpLe, OpConj: OpDisj, OpDisj: OpConj,
}

// plainClauses rewrites clauses that are joined by &&.
func (p *parser) plainClauses(n *Node) (joined *Node) {
	for rest := n.clauses(); len(rest) > 0; {
		clause := rest[0]
		rest = rest[1:]
		switch clause.Op {
		case opImplication:
			clause, rest = p.pairImplications(clause, rest)
		case opEquivalence:
			clause = p.defineBit(clause)
		case OpCond:
			clause = &Node{Op: OpCond, Pos: clause.Pos, A: p.plainCondition(clause.A, false),
				B: p.plainClauses(clause.B), C: p.plainClauses(clause.C)}
		default:
			clause = p.plainCondition(clause, false)
		}
		if joined != nil {
			clause = &Node{Op: OpConj, Pos: clause.Pos, A: joined, B: clause}
		}
		joined = clause
	}
	joined.Paren = n.Paren
	return joined
}

// defineBit turns "o[t] = 1 <-> c" into "(c) ? (o[t] = 1) : (o[t] = 0)". Any other equivalence leaves the
// solver a choice. Even "o[t] = 0 <-> c" does, because Tau's sbf has more values than 0 and 1.
func (p *parser) defineBit(n *Node) *Node {
	set := n.A
	condition := n.B
	if !setsBit(set) {
		set, condition = condition, set
	}
	if !setsBit(set) {
		p.failAt(n.Pos, "expected o[t] = 1 on one side of a <-> that is a clause, found none: "+
			"it would leave an output to the solver")
	}
	unset := &Node{Op: OpEq, Pos: set.Pos, A: set.A, B: &Node{Op: OpConst, Pos: set.B.Pos}}
	plain := conditional(n.Pos, p.plainCondition(condition, false), set, unset)
	plain.equivalence = true
	return plain
}

// setsBit reports whether n is the equation o[t] = 1.
func setsBit(n *Node) bool {
	if n.Op != OpEq || n.B.Op != OpConst || n.B.Bits != 0 || n.B.Value != 1 {
		return false
	}
	return n.A.Op == OpRef && strings.HasPrefix(n.A.Name, "o") && !n.A.Row && n.A.At == 0
}

// pairImplications turns "c -> a" and a later "!c -> b" into "(c) ? (a) : (b)". It returns the clauses that
// remain.
func (p *parser) pairImplications(n *Node, later []*Node) (_ *Node, rest []*Node) {
	otherwise := p.plainCondition(n.A, true).String()
	i := slices.IndexFunc(later, func(m *Node) bool {
		if m.Op != opImplication {
			return false
		}
		p.grow(m.A.size()) // The search is quadratic.
		return p.plainCondition(m.A, false).String() == otherwise
	})
	if i < 0 {
		p.failAt(n.Pos, "expected a second clause !c -> ... for the clause c -> ..., found none: "+
			"the solver would choose the outputs while c is false")
	}
	both := conditional(n.Pos, p.plainCondition(n.A, false), p.plainClauses(n.B), p.plainClauses(later[i].B))
	return both, slices.Delete(later, i, i+1)
}

func conditional(pos Pos, condition, then, otherwise *Node) *Node {
	for _, part := range []*Node{condition, then, otherwise} {
		part.Paren = true
	}
	return &Node{Op: OpCond, Pos: pos, A: condition, B: then, C: otherwise}
}

// plainCondition rewrites a formula, or its negation, as comparisons that are joined by && and ||. It leaves
// anything else to the checker.
func (p *parser) plainCondition(n *Node, negated bool) *Node {
	plain := *n
	switch n.Op {
	case opNegation:
		plain = *p.plainCondition(n.A, !negated)
	case opImplication:
		either := &Node{Op: OpDisj, Pos: n.Pos, A: &Node{Op: opNegation, A: n.A}, B: n.B}
		plain = *p.plainCondition(either, negated)
	case opEquivalence:
		plain = *p.plainCases(n, n.B, &Node{Op: opNegation, A: n.B}, negated)
	case OpCond:
		if !n.A.Paren || !n.B.Paren || !n.C.Paren {
			p.failAt(n.Pos, "expected all three parts of ?: in parentheses, because && binds tighter than ?:")
		}
		plain = *p.plainCases(n, n.B, n.C, negated)
	case OpConj, OpDisj:
		plain.A = p.plainCondition(n.A, negated)
		plain.B = p.plainCondition(n.B, negated)
		fallthrough
	default:
		if negated {
			plain.Op = opposite[n.Op]
		}
	}
	plain.Paren = n.Paren
	return &plain
}

// plainCases rewrites the formula that is then while n.A holds, and otherwise the other one. It has n.A twice.
func (p *parser) plainCases(n, then, otherwise *Node, negated bool) *Node {
	p.grow(n.size())
	return &Node{
		Op: OpDisj, Pos: n.Pos,
		A: &Node{Op: OpConj, Pos: n.Pos, A: p.plainCondition(n.A, false), B: p.plainCondition(then, negated)},
		B: &Node{Op: OpConj, Pos: n.Pos, A: p.plainCondition(n.A, true), B: p.plainCondition(otherwise, negated)},
	}
}
