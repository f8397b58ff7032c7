package rules

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// scanner splits a condition or a fact into tokens. It keeps the first error, and returns
// no more tokens after it.
type scanner struct {
	text  string
	token string // the current one; empty at the end
	at    int    // its offset
	inTau bool   // the text is the path of an input, and not a when
	err   error
}

func newScanner(text string) *scanner {
	s := &scanner{text: text}
	if len(text) > maxLine {
		s.fail("expected at most %d bytes, found %d: split the rule", maxLine, len(text))
	}
	s.next()
	return s
}

// next returns the current token, and moves to the one after it.
func (s *scanner) next() string {
	const word = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.%+-"
	token := s.token
	if s.err != nil {
		return ""
	}
	rest := strings.TrimLeft(s.text[s.at+len(token):], " \t\r\n")
	s.at = len(s.text) - len(rest)
	_, length := utf8.DecodeRuneInString(rest)
	switch {
	case rest == "":
	case rest[0] == '\'' || rest[0] == '"':
		length = strings.IndexByte(rest[1:], rest[0]) + 2 // 1 if it is not closed
	default:
		for _, class := range []string{word, "<>=!", "&|"} {
			length = max(length, len(rest)-len(strings.TrimLeft(rest, class)))
		}
	}
	s.token = rest[:length]
	return token
}

// take moves past the current token if it is this one.
func (s *scanner) take(token string) bool {
	if s.token != token {
		return false
	}
	s.next()
	return true
}

func (s *scanner) need(token string) {
	if !s.take(token) {
		s.expected(`"`+token+`"`, "")
	}
}

// fail reports an error at the current token.
func (s *scanner) fail(format string, args ...any) {
	if s.err == nil {
		s.err = fmt.Errorf("%s: %s", s.position(), fmt.Sprintf(format, args...))
	}
	s.token = ""
}

// position returns the column of the current token, and its line unless that is the first.
func (s *scanner) position() string {
	before := s.text[:s.at]
	if s.token == "" { // The end is where the last token ends, and not below the comments.
		before = strings.TrimRight(before, " \t\r\n")
	}
	lines := strings.Split(before, "\n")
	column := utf8.RuneCountInString(lines[len(lines)-1]) + 1
	if len(lines) == 1 {
		return fmt.Sprintf("column %d", column)
	}
	return fmt.Sprintf("line %d, column %d", len(lines), column)
}

// expected fails with "expected <what>, found <token>". remedy is appended to that message, so it
// is empty or begins with punctuation.
func (s *scanner) expected(what, remedy string) {
	if s.token == "" {
		s.fail("expected %s, found the end%s", what, remedy)
		return
	}
	s.fail("expected %s, found %q%s", what, s.token, remedy)
}
