package lang

import (
	"cmp"
	"slices"
)

// This file expands the calls of definitions such as "both(a:sbf, b:sbf):sbf := a & b." while
// parsing. The parser only notes where a body begins, and reads it again at each call, with the
// arguments in place of the parameters. So a definition that is never called may use any part of Tau.

// MaxExpansion limits how many operators and operands the calls and equivalences of a spec may add to it.
// Ten definitions that each call the next one twice already give a thousand copies of the last.
const MaxExpansion = 10_000

// bytesPerNode is how much text of a called definition counts as one node, because blanks take time too.
const bytesPerNode = 256

// signature identifies a definition, as in Tau.
type signature struct {
	name       string
	parameters int
}

// function is a definition.
type function struct {
	// head is the parser at the first parameter.
	head position
	// end is the position of the token after the body.
	end Pos
	// unusable says why the definition can't be called, or is "".
	unusable string
	// active is set while its body is being read.
	active bool
}

// position is a place in the text from which the parser can continue.
type position struct {
	lexer
	tok token
	// lastLine is the line of the token before tok.
	lastLine int
}

// atDefinition reports whether the current name is followed by parameters and ":=". Only the parameters
// may span lines, so that no part of the text is searched again and again.
func (p *parser) atDefinition() bool {
	ahead := p.lexer
	hasParameters := false
	for first := true; ; first = false {
		t, _ := ahead.next() // The parser reports an error when it gets there.
		if first && t.kind != "(" && t.kind != "[" {
			return false
		}
		if hasParameters && t.kind == "(" || !hasParameters && t.pos.Line > p.tok.pos.Line {
			return false
		}
		if !slices.Contains([]kind{tName, tInt, "(", ")", "[", "]", ",", ":"}, t.kind) {
			return t.kind == ":=" && hasParameters
		}
		hasParameters = hasParameters || t.kind == "("
	}
}

// definition notes the definition that begins here, and skips it.
func (p *parser) definition() {
	p.begun = true
	id := signature{name: p.tok.text}
	f := &function{}
	if p.advanceToken(); p.tok.kind == "[" {
		f.unusable = "it is a recurrence, and the subset has none"
	}
	for p.tok.kind != "(" {
		p.advanceToken()
	}
	p.advanceToken()
	f.head = p.position
	if p.tok.kind != ")" {
		id.parameters = 1
	}
	for ; p.tok.kind != ":="; p.advanceToken() {
		if p.tok.kind == "," {
			id.parameters++
		}
	}
	p.skipBody()
	f.end = p.tok.pos
	p.endStatement("a definition")
	if earlier := p.functions[id]; earlier != nil {
		f.unusable = cmp.Or(earlier.unusable, f.unusable, "it is defined twice")
	}
	p.functions[id] = f
}

// skipBody skips to the dot after a definition. Without one, the body ends where a line begins with a name
// that no operator connects to it.
func (p *parser) skipBody() {
	for {
		complete := slices.Contains([]kind{tName, tInt, tConst, ")", "]", "'"}, p.tok.kind)
		p.advanceToken()
		if p.tok.kind == "." || complete && p.tok.kind == tName && p.beginsLine() {
			return
		}
		if p.tok.kind == tEOF || p.tok.kind == ":=" || p.tok.kind == tText {
			p.fail("'.' at the end of a definition")
		}
	}
}

// call reads the arguments after the name of a definition, and returns its body with them.
func (p *parser) call(name token) *Node {
	var arguments []*Node
	for p.advanceToken(); p.tok.kind != ")"; {
		if len(arguments) > 0 {
			p.expect(",", "',' or ')' in the call of "+name.text)
		}
		argument := p.formula()
		if !argument.isTerm() {
			p.failAt(argument.Pos, "expected a value as an argument of %s, found a formula", name.text)
		}
		arguments = append(arguments, argument)
	}
	p.advanceToken()
	f := p.functions[signature{name.text, len(arguments)}]
	switch {
	case f == nil:
		p.failAt(name.pos, "expected a definition of %s with %d parameters before the formula, found none",
			name.text, len(arguments))
	case f.unusable != "":
		p.failAt(name.pos, "%s can't be called: %s", name.text, f.unusable)
	case f.active:
		p.failAt(name.pos, "%s calls itself, and the subset has no recursion", name.text)
	case len(arguments) == 0:
		p.noteUntyped(f.head.tok.pos, "expected a parameter, because Tau can't call a definition without one: "+
			"pass a stream, as in %s(x:sbf), or write the body in place of the call", name.text)
	}
	body := p.expand(f, arguments)
	body.Paren = true
	return body
}

// expand reads the head and the body of a definition again.
func (p *parser) expand(f *function, arguments []*Node) *Node {
	after := p.position
	outer := p.arguments
	f.active = true
	p.position = f.head
	p.arguments = map[string]*Node{}
	for i, argument := range arguments {
		if i > 0 {
			p.expect(",", "','")
		}
		name := p.expect(tName, "the name of a parameter")
		if p.arguments[name.text] != nil || slices.Contains([]string{"t", "T", "F"}, name.text) {
			p.failAt(name.pos, "expected a parameter with a name of its own, found %s, which is in use", name.text)
		}
		p.arguments[name.text] = argument
		if !p.atType() {
			p.noteUntyped(name.pos, "expected a type for the parameter %[1]s, because Tau can't call the "+
				"definition without it: write %[1]s:sbf or %[1]s:bv[N]", name.text)
		}
		p.annotate(argument)
	}
	p.expect(")", "')'")
	result, typed := p.optionalType()
	p.expect(":=", "':='")
	body := p.formula()
	if p.tok.pos != f.end {
		p.failAfterOperand(p.tok)
	}
	if typed {
		p.noteType(body, result)
	}
	p.grow((len(f.head.text) - len(p.text)) / bytesPerNode)
	f.active = false
	p.position = after
	p.arguments = outer
	return body
}

// argument returns the argument for the parameter that the current token names, or nil.
func (p *parser) argument() *Node {
	given := p.arguments[p.tok.text]
	if given == nil || p.peek().kind == "(" || p.peek().kind == "[" {
		return nil
	}
	p.grow(given.size())
	p.advanceToken()
	use := *given // a copy, because the caller may put it in parentheses
	p.annotate(&use)
	return &use
}

// grow accounts for nodes that an expansion adds to the spec.
func (p *parser) grow(nodes int) {
	p.expansion += nodes
	if p.expansion > MaxExpansion {
		p.failf("expected the definitions and equivalences to expand to at most %d operators and operands, "+
			"found more: give a repeated part an output of its own", MaxExpansion)
	}
}

// size returns the number of nodes in a formula or term. n may be nil.
func (n *Node) size() int {
	if n == nil {
		return 0
	}
	return 1 + n.A.size() + n.B.size() + n.C.size()
}
