package lang

import (
	"slices"
	"strings"
)

// This file handles alternative Tau syntax. Syntax that is equivalent to the plain form is dropped
// while parsing, so the binary never sees it. Any other is rejected with an error that names it.

const (
	noQuantifiers = "the subset has no quantifiers: define each output by an equation"
	noTruthValues = "write a comparison, or 1 and 0 for bits"
	noCommands    = "it is a command of Tau's REPL, so remove it"
	noTypeFirst   = `declare a stream as i1 : sbf := in file("i1.in").`
)

// unsupported gives the remedy for each word of Tau that the subset does not have.
var unsupported = map[string]string{
	"all": noQuantifiers, "ex": noQuantifiers, "fall": noQuantifiers, "fex": noQuantifiers,
	"T": noTruthValues, "F": noTruthValues,
	"set": noCommands, "defs": noCommands, "normalize": noCommands, "n": noCommands, "sat": noCommands,
	"solve": noCommands, "quit": noCommands, "q": noCommands,
	"sbf": noTypeFirst, "bv": noTypeFirst, "tau": noTypeFirst,
	"G":         "write always",
	"sometimes": "a spec must define its outputs at every tick, with always",
	"always":    "a spec has ONE always formula, so join the clauses with &&",
}

// rejectWord fails if the current token is a word of Tau that the subset does not have.
func (p *parser) rejectWord() {
	if remedy, found := unsupported[p.tok.text]; found && p.tok.kind == tName {
		// Quote the line only if the file is known to be a spec: it could be a credential.
		err := p.src.errorf(p.tok.pos, "%v is not supported here: %s", p.tok, remedy)
		if !p.begun {
			err.Source = ""
		}
		p.begun = true
		panic(err)
	}
}

// rejectCall fails if the name n, which was just read, has arguments.
func (p *parser) rejectCall(n *Node) {
	if p.tok.kind == "(" {
		panic(p.src.errorf(n.Pos,
			"%s is called, but definitions are not supported: write its body in its place", n.Name))
	}
}

// rejectSuffix fails if the value n, which was just read, has a type or another value after it.
func (p *parser) rejectSuffix(n *Node) {
	switch {
	case !n.isTerm():
	case p.atType():
		p.failf("a type on an expression is not supported: remove it")
	case p.tok.kind == tName && strings.HasPrefix(p.text, "["):
		p.failf("an implicit conjunction is not supported: write & between values, and && between clauses")
	}
}

// atFormula reports whether the main formula begins here, with "always" or the REPL's command to run.
func (p *parser) atFormula() bool {
	return p.tok.kind == tName && slices.Contains([]string{"always", "run", "r"}, p.tok.text)
}

// skipKeywords skips "always", "r" or "run", and an "always" after the last two.
func (p *parser) skipKeywords() {
	isCommand := p.tok.text != "always"
	p.begun = p.begun || !isCommand // A key could begin with "r/".
	p.advanceToken()
	if isCommand && p.tok.kind == tName && p.tok.text == "always" {
		p.skipKeywords()
	}
}

// skipDefinition skips a helper such as "both(a, b) := a & b.", and reports whether there was one. It
// has no effect, because a call of it is rejected.
func (p *parser) skipDefinition() bool {
	if !p.atDefinition() {
		return false
	}
	p.begun = true
	for p.tok.kind != ":=" {
		p.advanceToken()
	}
	for p.advanceToken(); p.tok.kind != "."; p.advanceToken() {
		if p.tok.kind == tEOF || p.tok.kind == ":=" || p.tok.kind == tText {
			p.fail("'.' at the end of a definition")
		}
	}
	p.advanceToken()
	return true
}

// atDefinition reports whether the current name is followed by parameters and ":=".
func (p *parser) atDefinition() bool {
	ahead := p.lexer
	hasParameters := false
	for {
		t, _ := ahead.next() // The parser reports an error when it gets there.
		if !slices.Contains([]kind{tName, tInt, "(", ")", "[", "]", ",", ":"}, t.kind) {
			return t.kind == ":=" && hasParameters
		}
		hasParameters = hasParameters || t.kind == "("
	}
}

// atType reports whether a type follows, and not the else part of a conditional.
func (p *parser) atType() bool {
	if p.tok.kind != ":" {
		return false
	}
	ahead := p.lexer
	t, _ := ahead.next() // The parser reports an error when it gets there.
	return isType(t)
}

func isType(t token) bool {
	return t.kind == tName && slices.Contains([]string{"sbf", "bv", "tau"}, t.text)
}

// skipType skips the type after the stream n, as in o1[t]:sbf. It must be the declared one.
func (p *parser) skipType(n *Node) {
	if !p.atType() {
		return
	}
	p.advanceToken()
	at := p.tok.pos
	bits := p.typ()
	for _, d := range p.decls {
		if d.Name == n.Name && d.Bits != bits {
			panic(p.src.errorf(at, "expected the declared type of %s, %s, found %s",
				n.Name, typeName(d.Bits), typeName(bits)))
		}
	}
}
