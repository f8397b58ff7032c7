package lang

import (
	"slices"
	"strings"
)

// This file handles alternative Tau syntax. Syntax that is equivalent to the plain form is dropped
// while parsing, so the binary never sees it. Any other is rejected with an error that names it.
// function_expansion.go and desugar_logic.go have the forms that are rewritten.

const (
	noQuantifiers = "the subset has no quantifiers: define each output by an equation"
	noTruthValues = "write a comparison, or 1 and 0 for bits"
	noTypeFirst   = `declare a stream as i1 : sbf := in file("i1.in").`
	quitsEarly    = "it ends Tau's REPL before the formula runs, so remove it"
)

// unsupported gives the remedy for each word of Tau that the subset does not have.
var unsupported = map[string]string{
	"all": noQuantifiers, "ex": noQuantifiers, "fall": noQuantifiers, "fex": noQuantifiers,
	"T": noTruthValues, "F": noTruthValues,
	"quit": quitsEarly, "q": quitsEarly,
	"sbf": noTypeFirst, "bv": noTypeFirst, "tau": noTypeFirst,
	"G":         "write always",
	"sometimes": "a spec must define its outputs at every tick, with always",
	"always":    "a spec has ONE always formula, so join the clauses with &&",
}

// optionCommands take the name of an option of the REPL, and perhaps a value.
var optionCommands = []string{"set", "get", "enable", "disable", "toggle"}

// replCommands are the commands of Tau's REPL that only print something, or set an option of the REPL.
var replCommands = append([]string{
	"defs", "definitions", "n", "normalize", "sat", "unsat", "valid", "solve", "clear", "version", "help", "history",
	"hist",
}, optionCommands...)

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

// rejectSuffix fails if the value n, which was just read, has a type or another value after it.
func (p *parser) rejectSuffix(n *Node) {
	switch {
	case !n.isTerm():
	case p.atType():
		p.failf("a type on an expression is not supported: remove it")
	case p.tok.kind == tName && strings.HasPrefix(p.text, "[") && !p.atDefinition():
		p.failf("an implicit conjunction is not supported: write & between values, and && between clauses")
	}
}

// atFormula reports whether the main formula begins here, with "always" or the REPL's command to run.
func (p *parser) atFormula() bool {
	return p.tok.kind == tName && slices.Contains([]string{"always", "run", "r"}, p.tok.text)
}

// beginsFormula reports whether the text after the command "run" is a formula, and not the rest of a key,
// which could begin with "r/". A key has no space.
func beginsFormula(text string) bool {
	rest := strings.TrimLeft(text, " \t\r\n")
	first, _, _ := strings.Cut(rest, " ")
	return rest != text && strings.ContainsAny(first, "(![")
}

// beginsTime reports whether the text after a bracket is the time of a stream, as in o1[t].
func beginsTime(text string) bool {
	index, _, closed := strings.Cut(text, "]")
	return closed && len(index) == 1 && strings.ContainsAny(index, "tn0123456789")
}

// skipKeywords skips "always", "r" or "run", and an "always" after the last two.
func (p *parser) skipKeywords() {
	isCommand := p.tok.text != "always"
	p.begun = p.begun || !isCommand || beginsFormula(p.text)
	p.advanceToken()
	if isCommand && p.tok.kind == tName && p.tok.text == "always" {
		p.skipKeywords()
	}
}

// skipCommand skips one of the commands, up to its dot or the end of its line, and reports whether there
// was one. As in Tau, a name with a bracket right after it is no command.
func (p *parser) skipCommand(commands ...string) bool {
	if p.tok.kind != tName || !slices.Contains(commands, p.tok.text) || p.peek().kind == ":" {
		return false
	}
	if strings.HasPrefix(p.text, "(") || strings.HasPrefix(p.text, "[") {
		return false
	}
	isOption := slices.Contains(optionCommands, p.tok.text)
	p.advanceToken()
	for words := 0; p.tok.kind != "." && p.tok.kind != tEOF && !p.beginsLine(); words++ {
		if isOption && words == 2 {
			p.fail("the end of the line after an option and its value")
		}
		p.advanceToken()
	}
	if p.tok.kind == "." {
		p.advanceToken()
	}
	return true
}

// endStatement reads the dot after a declaration or a definition. As in the REPL, the end of a line will do.
func (p *parser) endStatement(what string) {
	if p.tok.kind == "." || !p.beginsLine() {
		p.expect(".", "'.' at the end of "+what)
	}
}

// atType reports whether a type follows, and not the else part of a conditional.
func (p *parser) atType() bool { return p.tok.kind == ":" && isType(p.peek()) }

func isType(t token) bool {
	return t.kind == tName && slices.Contains([]string{"sbf", "bv", "tau"}, t.text)
}

// annotation is a type that is written where a value is used, as in o1[t]:sbf.
type annotation struct {
	value *Node
	bits  int
	pos   Pos
}

// optionalType reads a colon and a type, if they follow.
func (p *parser) optionalType() (a annotation, found bool) {
	if !p.atType() {
		return a, false
	}
	p.advanceToken()
	a.pos = p.tok.pos
	a.bits = p.typ()
	return a, true
}

// annotate reads the type of the value n, if one follows.
func (p *parser) annotate(n *Node) {
	if a, found := p.optionalType(); found {
		p.noteType(n, a)
	}
}

// noteType leaves it to the checker to compare a value with its annotation.
func (p *parser) noteType(n *Node, a annotation) {
	if !n.isTerm() {
		p.failAt(a.pos, "expected a value of type %s, found a formula", typeName(a.bits))
	}
	a.value = n
	p.annotations = append(p.annotations, a)
}

// declareByUse declares the streams of a spec without any declaration, as Tau does: on the console, and with
// the type that they have where they are used.
func (p *parser) declareByUse() {
	declared := map[string]bool{}
	for _, a := range p.annotations {
		if n := a.value; n.Op == OpRef && !declared[n.Name] {
			declared[n.Name] = true
			dir := Dir(strings.HasPrefix(n.Name, "o"))
			p.decls = append(p.decls, Decl{Stream: Stream{Name: n.Name, Bits: a.bits}, Dir: dir, Pos: n.Pos})
		}
	}
}
