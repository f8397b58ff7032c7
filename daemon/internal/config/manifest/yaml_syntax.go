package manifest

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"sort"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// documents parses the YAML documents of a text that are not empty.
func documents(text []byte) (all []*yamlv3.Node, err error) {
	for decoder := yamlv3.NewDecoder(bytes.NewReader(text)); ; {
		var document yamlv3.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		all = append(all, document.Content...)
	}
}

// failingLine returns the length in lines of the shortest prefix of text that fails to parse with
// cause. The parser often reports the enclosing block's line, far above the mistake.
func failingLine(text []byte, cause error) int {
	lines := bytes.SplitAfter(text, []byte("\n"))
	return sort.Search(len(lines), func(n int) bool {
		_, err := documents(bytes.Join(lines[:n], nil))
		return err != nil && err.Error() == cause.Error()
	})
}

func (f *File) syntaxError(err error) *agentspec.Error {
	e := &agentspec.Error{
		File:    f.origin.File,
		Message: strings.Join(strings.Fields(strings.TrimPrefix(err.Error(), "yaml: ")), " "),
	}
	if _, err := fmt.Sscanf(e.Message, "line %d:", &e.Line); err == nil {
		_, e.Message, _ = strings.Cut(e.Message, ": ")
	}
	if strings.HasPrefix(e.Message, "unknown anchor") { // its name may be a password that begins with *
		e.Message = "an alias (*) refers to an unknown anchor"
	}
	e.Message = "invalid YAML: " + cmp.Or(syntaxHints[e.Message], e.Message)
	return e
}

const checkIndentation = "check this line and the one above: the fields of a block begin in one column, " +
	"a space follows each colon, and quotes are closed"

// syntaxHints replace the parser's messages for the common mistakes.
var syntaxHints = map[string]string{
	"found character that cannot start any token": "indent with spaces, not tabs, " +
		"and quote a value that begins with %, @ or `",
	"found a tab character that violates indentation": "indent with spaces, not tabs",
	"mapping values are not allowed in this context": "unexpected ':': check the indentation and the ': " +
		"' of the line above, and quote a value that contains ': '",
	"could not find expected ':'":         "expected NAME: VALUE, with a space after the colon",
	"did not find expected key":           checkIndentation,
	"did not find expected '-' indicator": checkIndentation,
	"found unexpected end of stream":      "a quote is not closed",
}

var (
	octal     = regexp.MustCompile(`^[-+]?0[0-9_]+$`)
	notFinite = regexp.MustCompile(`(?i)^[-+]?[.](inf|nan)$`)
)

// misread returns why YAML would read an unquoted value otherwise than the user meant it, or "".
func (f *File) misread(path string, n *yamlv3.Node) string {
	switch {
	case n.Kind == yamlv3.ScalarNode && f.hasLocalTag(n):
		return "must not begin with !, which YAML drops as a tag: write not in a rule, or quote a string"
	case n.Kind != yamlv3.ScalarNode || n.Style != 0:
		return ""
	case octal.MatchString(n.Value):
		return "must not begin with 0, which makes it an octal number: remove the zero, or quote a string"
	case notFinite.MatchString(n.Value):
		return "must be a finite number"
	case n.Value == "" && strings.HasPrefix(path, "spec.risk."):
		return "has no value, so there would be no such limit: give it one, or delete the line"
	}
	return ""
}

// hasLocalTag reports whether a value begins with a single "!". It reads the text, because the parser
// keeps no trace of the tag in "! holding".
func (f *File) hasLocalTag(n *yamlv3.Node) bool {
	if n.Line < 1 || n.Line > len(f.text) {
		return false
	}
	column := 0
	for at, r := range f.text[n.Line-1] {
		column++
		if column == n.Column {
			return r == '!' && !strings.HasPrefix(f.text[n.Line-1][at:], "!!")
		}
	}
	return false
}
