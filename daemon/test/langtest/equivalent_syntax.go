package langtest

import (
	"fmt"
	"strings"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// Disguise returns the text of a spec with the same streams and rows as plain. It has definitions, types
// where values are used, negations, implications, equivalences and lines for the REPL.
func Disguise(t *rapid.T, plain *lang.Spec) string {
	d := &disguise{t: t, types: map[string]stream{}}
	lines := []string{"set charvar off"}
	for _, decl := range plain.Decls {
		d.types[decl.Name] = stream{decl.Name, decl.Bits}
		lines = append(lines, strings.TrimSuffix(decl.String(), ".")+d.oneOf(".", ""))
	}
	formula := d.clauses(plain.Formula)
	lines = append(lines, d.definitions...)
	return strings.Join(append(lines, d.oneOf("always ", "r ")+formula+d.oneOf(".", "", "\nq")), "\n")
}

type disguise struct {
	t           *rapid.T
	types       map[string]stream
	definitions []string
}

func (d *disguise) oneOf(texts ...string) string { return rapid.SampledFrom(texts).Draw(d.t, "form") }

// binary returns a and b in the format, as it is or as the call of a new definition.
func (d *disguise) binary(format, a, b string) string {
	if rapid.Bool().Draw(d.t, "inline") {
		return "(" + fmt.Sprintf(format, a, b) + ")"
	}
	name := fmt.Sprint("f", len(d.definitions))
	// The parameters have the same names in each definition, and the opposite order of their uses.
	d.definitions = append(d.definitions, name+"(y, x) := "+fmt.Sprintf(format, "x", "y")+d.oneOf(".", ""))
	return fmt.Sprintf("%s(%s, %s)", name, b, a)
}

func (d *disguise) clauses(n *lang.Node) string {
	switch {
	case n.Op == lang.OpConj:
		return d.clauses(n.A) + " && " + d.clauses(n.B)
	case n.Op == lang.OpCond:
		format := d.oneOf("((%s) ? (%s) : (%s))", "((!(%s)) ? (%[3]s) : (%[2]s))",
			"((%s) -> %s) && (!(%[1]s) -> %[3]s)")
		return fmt.Sprintf(format, d.condition(n.A), d.clauses(n.B), d.clauses(n.C))
	case d.types[n.A.Name].bits == 0 && strings.Contains(n.B.String(), "[t") && rapid.Bool().Draw(d.t, "equivalence"):
		return fmt.Sprintf("(%s = 1:sbf <-> %s != 0:sbf)", d.term(n.A), d.term(n.B))
	}
	return d.binary("%s = %s", d.term(n.A), d.term(n.B))
}

// condition uses the laws of propositional logic, and none of the parser's own rewriting.
func (d *disguise) condition(n *lang.Node) string {
	switch n.Op {
	case lang.OpConj:
		format := d.oneOf("(%s && %s)", "!(%s -> !%s)", "((%[1]s || %[2]s) && (%[1]s <-> %[2]s))",
			"((%[1]s) ? (%[2]s) : (%[1]s))")
		return fmt.Sprintf(format, d.condition(n.A), d.condition(n.B))
	case lang.OpDisj:
		format := d.oneOf("(%s || %s)", "(!%s -> %s)", "!(!%s && !%s)", "(%[1]s || !(%[1]s <-> %[2]s))")
		return fmt.Sprintf(format, d.condition(n.A), d.condition(n.B))
	default:
		format := d.oneOf(map[lang.Op][]string{
			lang.OpEq: {"%s = %s", "!(%s != %s)"},
			lang.OpNe: {"%s != %s", "!%s = %s"},
			lang.OpLt: {"%s < %s", "!(%s >= %s)"},
			lang.OpLe: {"%s <= %s", "!(%s > %s)"},
			lang.OpGt: {"%s > %s", "!(%s <= %s)"},
			lang.OpGe: {"%s >= %s", "!!!(%s < %s)"},
		}[n.Op]...)
		return d.binary(format, d.term(n.A), d.term(n.B))
	}
}

func (d *disguise) term(n *lang.Node) string {
	switch n.Op {
	case lang.OpRef:
		return n.String() + d.oneOf("", ":"+d.types[n.Name].typ())
	case lang.OpConst:
		return n.String()
	case lang.OpNot:
		return "(" + d.term(n.A) + ")'"
	default:
		return d.binary("%s "+string(n.Op)+" %s", d.term(n.A), d.term(n.B))
	}
}
