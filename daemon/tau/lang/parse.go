package lang

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// The limits of a spec. They bound the parser's stack, the size of the state and the time of a
// check. Real specs are far smaller.
const (
	MaxSource   = 1 << 18 // in bytes
	MaxNesting  = 500     // how deep parentheses and conditionals may be nested
	MaxLookback = 4096    // the largest J in oX[t-J]
)

// Parse reads a spec. It fails if the text is not UTF-8, has a syntax error, or exceeds a limit
// such as [MaxSource]. [Findings] returns each [*Error] with its position.
func Parse(file string, src []byte) (*Spec, error) {
	src = bytes.TrimPrefix(src, []byte("\uFEFF")) // A spec in a ledger may have a byte order mark.
	s := newSource(file, src)
	if len(src) > MaxSource {
		return nil, &Error{
			File: file,
			Pos:  Pos{1, 1},
			Msg:  fmt.Sprintf("expected at most %d bytes, found %d", MaxSource, len(src)),
		}
	}
	for i, line := range s.lines {
		if !utf8.ValidString(line) {
			return nil, &Error{File: file, Pos: Pos{i + 1, 1}, Msg: "expected UTF-8, found other bytes in this line"}
		}
	}
	p := &parser{functions: map[signature]*function{}}
	p.lexer = lexer{src: s, text: string(src), pos: Pos{1, 1}}
	spec, err := p.spec()
	if err != nil {
		return nil, err
	}
	if p.expansion > 0 { // The binary gets the printed form, which must keep within the limits too.
		if _, err := Parse(file, []byte(spec.String())); err != nil {
			return nil, s.errorf(spec.Formula.Pos, "the expanded formula is too large: %s", Findings(err)[0].Msg)
		}
	}
	return spec, nil
}

// parser looks one token ahead. It stops at the first error, because what follows a syntax error
// rarely shows a second one. Its methods panic with an *Error, and spec returns that error.
type parser struct {
	position
	depth int
	decls []Decl
	begun bool // whether the text is known to be a spec

	annotations []annotation
	functions   map[signature]*function
	// arguments has the value of each parameter while the body of a definition is read, and is otherwise nil.
	arguments map[string]*Node
	// expansion counts the nodes that were added to the text's own: see MaxExpansion.
	expansion int
	// untyped becomes Spec.untyped.
	untyped *Error
}

func (p *parser) spec() (spec *Spec, err error) {
	defer func() {
		switch e := recover().(type) {
		case nil:
		case *Error:
			if !p.begun {
				// The file could be a credential, so do not quote it.
				e = &Error{File: e.File, Pos: e.Pos,
					Msg: `not a Tau spec: expected a declaration such as i1 : sbf := in file("i1.in"). or "always"`}
				e.Msg += invisibleCause(p.src.lines, e.Pos.Line)
			}
			spec = nil
			err = e
		default:
			panic(e)
		}
	}()
	p.advanceToken()
	for p.tok.kind == tName && (!p.atFormula() || p.atDefinition()) {
		if p.atDefinition() {
			p.definition()
		} else if !p.skipCommand(replCommands...) {
			p.decls = append(p.decls, p.decl())
		}
	}
	if !p.atFormula() {
		if p.tok.kind == "/" {
			p.failf("expected # at the start of a comment, found '/'")
		}
		p.fail(`a declaration (name : type := in file("...").) or "always"`)
	}
	p.skipKeywords()
	formula := p.formula()
	p.end()
	if len(p.decls) == 0 {
		p.declareByUse()
	}
	formula = p.plainClauses(formula)
	return &Spec{src: p.src, Decls: p.decls, Formula: formula, annotations: p.annotations, untyped: p.untyped}, nil
}

// end reads what follows the formula: its dot, and commands of the REPL.
func (p *parser) end() {
	ended := p.tok.kind == "."
	if ended {
		p.advanceToken()
	}
	commands := append([]string{"q", "quit"}, replCommands...)
	for (ended || p.beginsLine()) && p.skipCommand(commands...) {
		ended = true
	}
	switch {
	case p.tok.kind == tEOF:
	case !ended:
		p.failAfterOperand(p.tok)
	case p.tok.kind == tName:
		p.rejectWord()
		p.failf("a spec has declarations first and then ONE always formula; expected end of file, found %v", p.tok)
	default:
		p.fail("end of file")
	}
}

func (p *parser) decl() Decl {
	p.rejectWord()
	d := Decl{Pos: p.tok.pos}
	d.Name = p.expect(tName, "a stream's name").text
	if p.tok.kind == "[" {
		p.begun = p.begun || beginsTime(p.text)
		p.failAt(d.Pos,
			`expected a declaration (name : type := ...) or "always" before the formula, found %s[`, d.Name)
	}
	p.expect(":", "':' and the stream's type")
	p.begun = p.begun || isType(p.tok)
	d.Bits = p.typ()
	if p.tok.kind != ":=" && p.tok.kind != "=" { // Tau before 0.7 has "=".
		p.fail("':='")
	}
	p.advanceToken()
	switch dir := p.expect(tName, `"in" or "out"`); dir.text {
	case "in":
		d.Dir = In
	case "out":
		d.Dir = Out
	default:
		p.failAt(dir.pos, `expected "in" or "out", found %v`, dir)
	}
	switch where := p.expect(tName, `file("...") or console`); where.text {
	case "console":
	case "file":
		p.expect("(", "'('")
		path := p.expect(tText, "the file's path in double quotes")
		if path.text == "" || strings.ContainsFunc(path.text, func(r rune) bool { return r < ' ' || r == 0x7f }) {
			p.failAt(path.pos, "expected a file path without control characters, found %q", path.text)
		}
		d.Path = path.text
		p.expect(")", "')'")
	default:
		p.failAt(where.pos, `expected file("...") or console, found %v`, where)
	}
	p.endStatement("a declaration")
	return d
}

func (p *parser) typ() int {
	t := p.expect(tName, "a type, sbf or bv[N]")
	switch t.text {
	case "sbf":
		return 0
	case "bv":
		return p.width()
	}
	panic(p.src.errorf(t.pos, "expected a type, sbf or bv[N], found %v", t))
}

func (p *parser) width() int {
	p.expect("[", "'[' and the width of the bit-vector")
	n := p.expect(tInt, "the width of the bit-vector, 1 to 64")
	w, err := strconv.Atoi(n.text)
	if err != nil || w < 1 || w > 64 {
		p.failAt(n.pos, "expected a width of 1 to 64, found %s", n.text)
	}
	p.expect("]", "']'")
	return w
}

// formula reads a formula or a term. Its operators show which one it is. The operators of formulas
// bind less tightly than those of terms. So one function reads both and never has to backtrack.
func (p *parser) formula() *Node {
	p.enter()
	defer p.leave()
	cond := p.arrow()
	if p.tok.kind != "?" {
		return cond
	}
	n := &Node{Op: OpCond, Pos: p.tok.pos, A: cond}
	p.wantFormula(cond, "?")
	p.advanceToken()
	n.B = p.formula()
	p.wantFormula(n.B, "? :")
	if p.tok.kind != ":" {
		p.fail("':' and the else part of the conditional")
	}
	p.advanceToken()
	n.C = p.formula()
	p.wantFormula(n.C, "? :")
	return n
}

// arrow reads at most one implication or equivalence. Tau's grammar does not say how a chain of them groups.
func (p *parser) arrow() *Node {
	atArrow := func() bool { return Op(p.tok.kind) == opImplication || Op(p.tok.kind) == opEquivalence }
	left := p.binary(1)
	if !atArrow() {
		return left
	}
	n := &Node{Op: Op(p.tok.kind), Pos: p.tok.pos, A: left}
	p.advanceToken()
	n.B = p.binary(1)
	p.wantFormula(n.A, string(n.Op))
	p.wantFormula(n.B, string(n.Op))
	if atArrow() {
		p.failf("expected parentheses that show whether %q or %v applies first", n.Op, p.tok)
	}
	return n
}

// binary reads operators that bind at least as tightly as level.
func (p *parser) binary(level int) *Node {
	left := p.postfix()
	for {
		op := Op(p.tok.kind)
		if !isBinary(op) || op.binding() < level {
			return left
		}
		n := &Node{Op: op, Pos: p.tok.pos, A: left}
		p.advanceToken()
		n.B = p.binary(op.binding() + 1)
		p.checkOperands(n)
		left = n
	}
}

func (p *parser) checkOperands(n *Node) {
	for _, operand := range []*Node{n.A, n.B} {
		if n.Op == OpConj || n.Op == OpDisj {
			p.wantFormula(operand, string(n.Op))
		} else if !operand.isTerm() {
			p.failAt(n.Pos, "expected a value on each side of %q, found a formula (%q)", n.Op, operand.Op)
		}
	}
}

func (p *parser) wantFormula(n *Node, by string) {
	if n.isTerm() {
		p.failAt(n.Pos,
			"expected an equation or comparison next to %q, found a value (did you mean & | ' for bits, or = 1?)", by)
	}
}

// postfix reads an operand and the complements after it.
func (p *parser) postfix() *Node {
	n := p.operand()
	for primes := 1; p.tok.kind == "'"; primes++ {
		if primes > MaxNesting {
			p.tooDeep()
		}
		if !n.isTerm() {
			p.failf("expected a value before ', found a formula: ' is the complement of a value")
		}
		n = &Node{Op: OpNot, Pos: p.tok.pos, A: n}
		p.advanceToken()
	}
	p.rejectSuffix(n)
	return n
}

func (p *parser) operand() *Node {
	t := p.tok
	if p.arguments != nil {
		p.grow(2) // the operand, and the operator that joins it
	}
	switch t.kind {
	case "(":
		p.advanceToken()
		n := p.formula()
		if p.tok.kind != ")" {
			p.fail(fmt.Sprintf("')' for the '(' at %d:%d, or an operator", t.pos.Line, t.pos.Col))
		}
		p.advanceToken()
		n.Paren = true
		return n
	case tName:
		if given := p.argument(); given != nil {
			return given
		}
		return p.ref()
	case tInt:
		return p.bit()
	case tConst:
		return p.constant()
	case "!":
		p.enter()
		defer p.leave()
		p.advanceToken()
		n := &Node{Op: opNegation, Pos: t.pos, A: p.binary(OpEq.binding())}
		if n.A.isTerm() {
			p.failAt(t.pos, "expected a comparison after '!', found a value: its complement is written after it, x'")
		}
		return n
	case "~":
		p.failf("expected a value or '(', found %v: the complement of a value is written after it, x'", t)
	default:
		p.fail("a stream, a constant or '('")
	}
	return nil
}

// bit reads a bare 0 or 1, and its type if it has one.
func (p *parser) bit() *Node {
	t := p.tok
	if t.text != "0" && t.text != "1" {
		p.failf("expected 0, 1 or a constant such as {%s}:bv[8], found the bare number %s", t.text, t.text)
	}
	p.advanceToken()
	n := &Node{Op: OpConst, Pos: t.pos, Value: uint64(t.text[0] - '0')}
	a, typed := p.optionalType()
	if a.bits > 0 && n.Value == 1 {
		p.failAt(t.pos, "expected {1}:bv[%d], found a bare 1, which the binary takes for all ones", a.bits)
	}
	n.Bits = a.bits
	n.sbf = typed && a.bits == 0
	return n
}

// ref reads a stream at some time, or a call.
func (p *parser) ref() *Node {
	name := p.tok
	if _, keyword := unsupported[name.text]; p.peek().kind == "(" && !keyword {
		p.advanceToken()
		result := p.call(name)
		p.annotate(result)
		return result
	}
	p.rejectWord()
	n := &Node{Op: OpRef, Pos: name.pos, Name: name.text}
	p.advanceToken()
	if p.tok.kind != "[" {
		p.failf("expected '[' after %s (a stream is read at a time, as in %s[t]), found %v", n.Name, n.Name, p.tok)
	}
	p.advanceToken()
	at := p.tok
	switch {
	case at.kind == tInt:
		n.Row = true
		n.At = p.number("a row")
	case at.kind == tName && at.text == "t":
		p.advanceToken()
		if p.tok.kind == "+" {
			p.failf("expected [t] or [t-1] and so on, found a look-ahead: no engine knows the future")
		}
		if p.tok.kind == "-" {
			p.advanceToken()
			n.At = p.number("how many ticks to look back")
			if n.At == 0 {
				p.failAt(at.pos, "expected a look-back of at least 1, found t-0: write [t]")
			}
		}
	default:
		p.fail("t, t-1 and so on, or a row number")
	}
	p.expect("]", "']'")
	if p.tok.kind == "(" {
		p.failAt(n.Pos, "%s is called as a recurrence, and the subset has none", n.Name)
	}
	p.annotate(n)
	return n
}

func (p *parser) number(what string) int {
	t := p.expect(tInt, what)
	n, err := strconv.Atoi(t.text)
	if err != nil || n > MaxLookback {
		p.failAt(t.pos, "expected %s, 0 to %d, found %s", what, MaxLookback, t.text)
	}
	return n
}

func (p *parser) constant() *Node {
	t := p.tok
	p.advanceToken()
	p.expect(":", fmt.Sprintf("':' and the type of the constant, as in {%s}:bv[8]", t.text))
	if typ := p.expect(tName, "bv[N]"); typ.text != "bv" {
		p.failAt(typ.pos,
			"expected bv[N], found %v: only bit-vector constants take braces, bits are a bare 0 or 1", typ)
	}
	n := &Node{Op: OpConst, Pos: t.pos, Bits: p.width()}
	digits := t.text
	base := 10
	if d, ok := strings.CutPrefix(digits, "#x"); ok {
		digits = d
		base = 16
	} else if d, ok := strings.CutPrefix(digits, "#b"); ok {
		digits = d
		base = 2
	}
	v, err := strconv.ParseUint(digits, base, 64)
	if digits == "" || strings.ContainsAny(digits, "+-_") || errors.Is(err, strconv.ErrSyntax) {
		p.failAt(t.pos, "expected a number in braces (decimal, #x... or #b...), found {%s}", t.text)
	}
	if err != nil || v > maxValue(n.Bits) {
		p.failAt(t.pos, "expected a value that fits bv[%d], at most %d, found {%s}",
			n.Bits, maxValue(n.Bits), t.text)
	}
	n.Value = v
	return n
}

func isBinary(op Op) bool { b := op.binding(); return b >= 1 && b <= 7 }

// outside suggests a replacement for an operator that the subset does not have.
var outside = map[kind]string{
	"<-": "swap the sides, and write ->",
	"^^": "write != between values",
	"==": "equality is a single =",
	"*":  "the binary's results for * are not reliable: let the daemon multiply",
	"/":  "the binary's results for / are not reliable: let the daemon divide",
	"%":  "the binary's results for % are not reliable: let the daemon divide",
	"<<": "the subset has no shifts: let the daemon shift",
	">>": "the subset has no shifts: let the daemon shift",
}

// failAfterOperand reports a token that cannot follow a complete formula.
func (p *parser) failAfterOperand(t token) {
	if why, ok := outside[t.kind]; ok {
		p.failf("%v is outside the subset: %s", t, why)
	}
	p.rejectWord()
	p.fail("an operator, '.' or end of file")
}

func (p *parser) enter() {
	if p.depth++; p.depth > MaxNesting {
		p.tooDeep()
	}
}

func (p *parser) leave() { p.depth-- }

func (p *parser) tooDeep() {
	p.failf("expected at most %d levels of nesting", MaxNesting)
}

func (p *parser) advanceToken() {
	t, err := p.next()
	if err != nil {
		panic(err)
	}
	p.lastLine = p.tok.pos.Line
	p.tok = t
}

// peek returns the token after the current one.
func (p *parser) peek() token {
	ahead := p.lexer
	t, _ := ahead.next() // The parser reports an error when it gets there.
	return t
}

// beginsLine reports whether the current token is the first of its line.
func (p *parser) beginsLine() bool { return p.tok.pos.Line > p.lastLine }

func (p *parser) expect(k kind, what string) token {
	if p.tok.kind != k {
		p.fail(what)
	}
	t := p.tok
	p.advanceToken()
	return t
}

// fail reports that the current token is wrong.
func (p *parser) fail(expected string) {
	if why, ok := outside[p.tok.kind]; ok {
		p.failf("expected %s, found %v: %s", expected, p.tok, why)
	}
	p.failf("expected %s, found %v", expected, p.tok)
}

func (p *parser) failf(format string, args ...any) { p.failAt(p.tok.pos, format, args...) }

func (p *parser) failAt(pos Pos, format string, args ...any) {
	panic(p.src.errorf(pos, format, args...))
}

// invisibleCause returns a clause for an error in a line that looks right in an editor, or "".
func invisibleCause(lines []string, number int) string {
	if number < 1 || number > len(lines) {
		return ""
	}
	switch line := strings.TrimSpace(lines[number-1]); {
	case strings.Contains(lines[number-1], "\u00a0"):
		return "; this line has a no-break space (U+00A0)"
	case strings.Contains(line, "\r"):
		return "; its lines end in CR alone, so save it with LF or CRLF"
	}
	return ""
}
