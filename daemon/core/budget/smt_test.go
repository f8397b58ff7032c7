package budget

import (
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file runs the formulas on symbolic terms, and writes the result as SMT-LIB over the reals.
// proof_test.go has the claims.

// script is an SMT-LIB script.
type script struct {
	strings.Builder
	// rounded has the name of each rounded value, by its direction and exact value.
	rounded map[string]string
	steps   []string
}

// term is the Number of the proof. A rounded result is a new constant. facts names the bounds of
// all such constants in the term.
type term struct {
	text   string
	facts  []string
	script *script
}

func (a term) apply(operator string, others ...term) term {
	result := term{text: "(" + operator + " " + a.text, facts: a.facts, script: a.script}
	for _, b := range others {
		result.text += " " + b.text
		result.facts = slices.Concat(result.facts, b.facts)
	}
	result.text += ")"
	return result
}

// round returns a value that is less than one unit "up" or "down" from a.
func (a term) round(direction string) term {
	s := a.script
	name, known := s.rounded[direction+a.text]
	if !known {
		name = fmt.Sprint("r", len(s.rounded))
		s.rounded[direction+a.text] = name
		fmt.Fprintf(s, "(declare-const %s Real)\n", name)
		fmt.Fprintf(s, "(define-fun exact_%s () Real %s)\n", name, a.text)
		fmt.Fprintf(s, "(define-fun is_%[1]s () Bool (%[2]s %[1]s exact_%[1]s))\n", name, direction)
	}
	return term{text: name, facts: slices.Concat(a.facts, []string{"is_" + name}), script: s}
}

func (a term) Add(b term) term     { return a.apply("+", b) }
func (a term) Sub(b term) term     { return a.apply("-", b) }
func (a term) Min(b term) term     { return a.apply("lower", b) }
func (a term) MulUp(b term) term   { return a.apply("*", b).round("up") }
func (a term) MulDown(b term) term { return a.apply("*", b).round("down") }
func (a term) DivDown(b term) term { return a.apply("/", b).round("down") }

func (a term) IfAtMost(b, then, otherwise term) term {
	return a.apply("<=", b).apply("ite", then, otherwise)
}

func (a term) Const(v fixed.Value) term {
	return term{text: fmt.Sprintf("(* %d unit)", int64(v)), script: a.script}
}

// without returns the facts of a that b lacks. Z3 is much faster if a lemma replaces those of b.
func (a term) without(b term) string {
	inB := func(fact string) bool { return slices.Contains(b.facts, fact) }
	return strings.Join(slices.DeleteFunc(slices.Clone(a.facts), inB), " ")
}

func (a term) allFacts() string { return a.without(term{}) }

const preamble = `; Generated from worst_case_loss.go by proof_test.go. To check it: z3 budget.smt2
; Each step must answer sat (its facts can hold), and then unsat (its claim cannot fail).
(define-fun unit () Real 0.000000001)
(define-fun up ((r Real) (x Real)) Bool (and (<= x r) (< r (+ x unit))))
(define-fun down ((r Real) (x Real)) Bool (and (<= r x) (< x (+ r unit)) (=> (<= 0 x) (<= 0 r))))
(define-fun lower ((a Real) (b Real)) Real (ite (< a b) a b))
`

func newScript() *script {
	s := &script{rounded: map[string]string{}}
	s.WriteString(preamble)
	return s
}

// variable declares a real that may have any value.
func (s *script) variable(name, meaning string) term {
	fmt.Fprintf(s, "(declare-const %s Real) ; %s\n", name, meaning)
	return term{text: name, script: s}
}

// define gives a term a name.
func (s *script) define(name string, t term) term {
	fmt.Fprintf(s, "(define-fun %s () Real %s)\n", name, t.text)
	return t
}

// fact names a statement. It holds only in the steps that list it.
func (s *script) fact(name, meaning, statement string) {
	fmt.Fprintf(s, "\n; %s\n(define-fun %s () Bool %s)\n", meaning, name, statement)
}

// prove adds a step: the given facts can all hold, and they imply the claim. A later step may list
// the claim, if it has at least the same assumptions.
func (s *script) prove(name, meaning, claim string, given ...string) {
	facts := strings.Fields(strings.Join(given, " "))
	slices.Sort(facts)
	s.fact(name, meaning, claim)
	fmt.Fprintf(s, "(push) (echo %q) (assert (and %s))\n", name, strings.Join(slices.Compact(facts), " "))
	fmt.Fprintf(s, "(check-sat-using qfnra) (assert (not %s)) (check-sat-using qfnra) (pop)\n", name)
	s.steps = append(s.steps, name)
}

// expected returns the words that Z3 prints if every step is proven.
func (s *script) expected() (words []string) {
	for _, name := range s.steps {
		words = append(words, name, "sat", "unsat")
	}
	return words
}
