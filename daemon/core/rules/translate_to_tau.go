package rules

import (
	"fmt"
	"slices"
	"strings"
)

// translate returns the Tau spec of a rule that fires while the condition when is true, and for the
// duration pause after that.
//
//	when = not { "and" not } | not { "or" not }
//	not  = "not" not | "(" when ")" | fact
//	     | "once(" when ", since(" when "))" | "count(" when ", since(" when ")) >=" N
//
// The formula is on one line, because the Tau binary takes ten times as long to parse several.
func translate(when, pause string) (string, error) {
	t := &translator{scanner: newScanner(when)}
	term := t.when()
	if t.token != "" {
		t.expected(`"and", "or" or the end`, "")
	}
	if pause != "" {
		term = t.define("owhen", term) + " | " + t.input("within(owhen, "+pause+")")
	}
	t.define("ofire", term)
	formula := strings.Join(slices.Concat(t.equations, t.initial), " && ")
	return strings.Join(slices.Concat(t.inputs, t.outputs), "") + "always " + formula + ".\n", t.err
}

type translator struct {
	*scanner
	facts              []string
	inputs, outputs    []string // declarations
	equations, initial []string
}

// input returns the term of a fact, and declares it if it is new.
func (t *translator) input(text string) string {
	i := slices.Index(t.facts, text)
	if i < 0 {
		i = len(t.facts)
		t.facts = append(t.facts, text)
		t.inputs = append(t.inputs, fmt.Sprintf("if%d : sbf := in file(%q).\n", i, text))
	}
	return fmt.Sprintf("if%d[t]", i)
}

// define declares an output that equals term, and returns its own term.
func (t *translator) define(name, term string) string {
	t.outputs = append(t.outputs, fmt.Sprintf("%s : sbf := out file(%q).\n", name, name[1:]))
	t.equations = append(t.equations, fmt.Sprintf("(%s[t] = %s)", name, term))
	return name + "[t]"
}

// when parses a condition. Mixing "and" with "or" needs parentheses, because readers disagree on
// what "a or b and c" means.
func (t *translator) when() string {
	term := t.not()
	operator := t.token
	for operator == "and" && t.take("and") {
		term += " & " + t.not()
	}
	for operator == "or" && t.take("or") {
		term = "(" + term + " | " + t.not() + ")"
	}
	if t.token == "and" || t.token == "or" {
		t.fail("%q after %q needs parentheses: write (a %[2]s b) %[1]s c, or a %[2]s (b %[1]s c)", t.token, operator)
	}
	return term
}

func (t *translator) not() string {
	switch {
	case t.take("not"):
		return "(" + t.not() + ")'"
	case t.take("("):
		term := t.when()
		t.need(")")
		return "(" + term + ")"
	case t.take("once"):
		what, reset := t.since()
		return t.counter(what, reset, 1)
	case t.token == "count" && t.countsSince():
		t.next()
		what, reset := t.since()
		return t.counter(what, reset, t.atLeast(maxBits))
	case t.token == "within":
		t.expected("a fact", ": within is for tau; use for, or count(event, duration) >= 1")
	}
	return t.input(t.fact().text)
}

// countsSince reports whether the second argument of the count at the current token is since(…).
func (t *translator) countsSince() bool {
	ahead := *t.scanner
	for depth := 0; ahead.token != ""; {
		switch token := ahead.next(); {
		case token == "(":
			depth++
		case token == ")":
			depth--
		case token == "," && depth == 1:
			return ahead.token == "since"
		}
	}
	return false
}

// since parses "(what, since(reset))".
func (t *translator) since() (what, reset string) {
	t.need("(")
	what = t.when()
	t.need(",")
	if !t.take("since") {
		t.expected("since(…)", ": write today as since(new_day), and a duration as count(event, duration) >= 1")
	}
	t.need("(")
	reset = t.when()
	t.need(")")
	t.need(")")
	return what, reset
}

// counter defines a unary counter of n state bits, and returns the term of the last bit. Bit j is
// set once the term what has been true at j steps. A step at which reset is true clears the counter
// first, and can then count itself.
func (t *translator) counter(what, reset string, n int) (last string) {
	if len(t.initial)+n > maxBits {
		t.fail("the counts with since, and each once, must add up to at most %d: count over a duration, "+
			"or split the rule", maxBits)
		return ""
	}
	carry := ""
	for range n {
		name := fmt.Sprintf("oseen%d", len(t.initial))
		kept := fmt.Sprintf("%s[t-1] & (%s)'", name, reset)
		last = t.define(name, kept+" | "+carry+what)
		carry = kept + " & "
		t.initial = append(t.initial, "("+name+"[0] = 0)")
	}
	return last
}
