package lang

import (
	"errors"
	"fmt"
	"sort"
	"strings"
)

// Pos is a position in a text. Lines and columns count from 1. A column is one character.
type Pos struct{ Line, Col int }

// Error is one finding about a spec.
type Error struct {
	File   string // the name that Parse was given
	Pos    Pos
	Msg    string // what was expected, what was found, and why
	Source string // the line of the finding
}

// Error returns "file:line:col: message", then the source line and a caret under the column.
func (e *Error) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s:%d:%d: %s", e.File, e.Pos.Line, e.Pos.Col, e.Msg)
	if e.Source == "" {
		return b.String()
	}
	line, col := window([]rune(e.Source), e.Pos.Col)
	b.WriteString("\n    " + string(line) + "\n    ")
	for _, r := range line[:min(col-1, len(line))] {
		if r != '\t' { // repeat a tab, because its width depends on the terminal
			r = ' '
		}
		b.WriteRune(r)
	}
	b.WriteByte('^')
	return b.String()
}

// window returns the part of a long line around column col, and the column within that part. So a
// message stays readable even if a formula has thousands of characters on one line.
func window(line []rune, col int) ([]rune, int) {
	const (
		before = 60
		after  = 60
	)
	if start := col - 1 - before; start > 0 && len(line) > before+after {
		line = line[start:]
		col = before + 1
	}
	if len(line) > before+after {
		line = line[:before+after]
	}
	return line, col
}

// specErrors holds all findings about one spec, in the order of the text.
type specErrors []*Error

// Error returns all findings, one after the other.
func (l specErrors) Error() string {
	s := make([]string, len(l))
	for i, e := range l {
		s[i] = e.Error()
	}
	return strings.Join(s, "\n")
}

// Unwrap returns the findings for errors.As and errors.Is.
func (l specErrors) Unwrap() []error {
	errs := make([]error, len(l))
	for i, e := range l {
		errs[i] = e
	}
	return errs
}

// Findings returns the findings in err. It returns nil if err is another kind of error.
func Findings(err error) []*Error {
	var list specErrors
	if errors.As(err, &list) {
		return list
	}
	var one *Error
	if errors.As(err, &one) {
		return []*Error{one}
	}
	return nil
}

// source is a text that errors can point into.
type source struct {
	file  string
	lines []string
}

func newSource(file string, src []byte) *source {
	lines := strings.Split(string(src), "\n")
	for i := range lines {
		lines[i] = strings.TrimSuffix(lines[i], "\r")
	}
	return &source{file: file, lines: lines}
}

func (s *source) errorf(pos Pos, format string, args ...any) *Error {
	e := &Error{File: s.file, Pos: pos, Msg: fmt.Sprintf(format, args...)}
	if pos.Line >= 1 && pos.Line <= len(s.lines) {
		e.Source = strings.ToValidUTF8(s.lines[pos.Line-1], "\uFFFD")
	}
	return e
}

// sorted orders the findings by position. It returns nil if there are none.
func (l specErrors) sorted() error {
	if len(l) == 0 {
		return nil
	}
	sort.SliceStable(l, func(i, j int) bool {
		a := l[i].Pos
		b := l[j].Pos
		return a.Line < b.Line || a.Line == b.Line && a.Col < b.Col
	})
	return l
}
