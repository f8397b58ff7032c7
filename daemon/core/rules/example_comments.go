package rules

import (
	"errors"
	"slices"
	"strings"
	"unicode"

	"github.com/taudaemon/taudaemon/daemon/sys/spelling"
)

// This file finds the comments that are meant as examples. It accepts more than the parser does, so
// that a mistyped example gets an error, and does not pass as prose that tests nothing.

const (
	arrow = "->"
	// sampleExample shows the syntax in errors.
	sampleExample = `"# example: lost, 1h lost -> blocked"`
)

// typography replaces what keyboards and editors make of an example's punctuation.
var typography = strings.NewReplacer(
	"-->", arrow, "==>", arrow, "=>", arrow, "–>", arrow, "—>", arrow, "→", arrow, "⇒", arrow, "⟶", arrow,
	"⟹", arrow, "➔", arrow, "➜", arrow, "−", "-", "–", "-", "：", ":", "，", ",", ";", ",",
)

// Comment is the text from a # to the next # or the end of its line.
type Comment struct {
	// Line counts from 1. Offset is the position in the whole text of the byte after the #.
	Line, Offset int
	// Nested is true in a line that is commented out, and had this comment before.
	Nested bool

	written string
	// title is the first word, and body is the rest. Both are in lower case, with plain punctuation.
	title, body string
}

// Comments returns the comments of a rule, a spec or a YAML file. It knows no quotes.
func Comments(text string) (all []Comment) {
	start := 0
	for i, line := range strings.Split(text, "\n") {
		parts := strings.Split(line, "#")
		offset := start + len(parts[0]) + 1
		nested := false
		for _, part := range parts[1:] {
			plain := strings.TrimLeftFunc(typography.Replace(strings.ToLower(part)), func(r rune) bool {
				return unicode.IsSpace(r) || r == '*'
			})
			plain = strings.TrimPrefix(strings.TrimPrefix(plain, "- "), "for ")
			body := strings.TrimLeftFunc(plain, unicode.IsLetter)
			all = append(all, Comment{
				Line: i + 1, Offset: offset, Nested: nested,
				written: strings.TrimSpace(part), title: strings.TrimSuffix(plain, body), body: body,
			})
			offset += len(part) + 1
			nested = nested || part != "" && strings.TrimSpace(parts[0]) == ""
		}
		start += len(line) + 1
	}
	return all
}

// steps returns the text of an example's steps, and whether c begins as an example does. A number or
// a label may stand before the colon. If there is an arrow, the colon may be missing.
func (c *Comment) steps() (text string, ok bool) {
	if c.title != "example" && c.title != "examples" {
		return "", false
	}
	label, rest, hasColon := strings.Cut(c.body, ":")
	switch {
	case hasColon && strings.Trim(strings.TrimSpace(label), "0123456789") == "":
		return rest, true
	case hasColon && !strings.Contains(label, arrow):
		return rest, strings.Contains(rest, arrow)
	}
	return strings.TrimPrefix(strings.TrimSpace(c.body), "- "), strings.Contains(c.body, arrow)
}

func (c *Comment) resemblesTitle() bool { return spelling.Closest(c.title, []string{"example"}) != "" }

// IsTest reports whether c has the title of an example, perhaps misspelled, and an arrow.
func (c *Comment) IsTest() bool { return c.resemblesTitle() && strings.Contains(c.body, arrow) }

// IsRuleTest reports whether c has such a title, and names a result of a rule after an arrow, or at
// the end of a step. That tells an example of a rule from prose, and from one of any other setting.
func (c *Comment) IsRuleTest() bool {
	words := splitWords(strings.NewReplacer(",", " ", ":", " ").Replace(strings.TrimRight(c.body, ". \r")))
	for i, word := range words {
		if i == 0 {
			continue
		}
		before := words[i-1]
		afterArrow := before == arrow && spelling.Closest(word, results) != ""
		afterStep := slices.Contains(changeWords, before) || isNumeric(strings.TrimPrefix(before, "-"))
		if afterArrow || afterStep && i == len(words)-1 && slices.Contains(results, word) {
			return c.resemblesTitle()
		}
	}
	return false
}

// isMeantAsExample reports whether c is an example, has a misspelled title, or has a valid step with
// a result, as the second line of a wrapped example does.
func (c *Comment) isMeantAsExample() bool {
	if _, ok := c.steps(); ok || c.IsTest() {
		return true
	}
	text := strings.TrimPrefix(c.title+c.body, "e.g.")
	return slices.ContainsFunc(splitSteps(strings.ReplaceAll(text, ":", ",")), func(text string) bool {
		s, err := parseStep(text)
		return err == nil && s.want != ""
	})
}

func examplesIn(text string) []Comment {
	return slices.DeleteFunc(Comments(text), func(c Comment) bool { return !c.isMeantAsExample() })
}

// CountExamples returns the number of examples in a rule's when or Tau.
func CountExamples(text string) int { return len(examplesIn(text)) }

// WithoutExamples returns a rule's when or Tau without its examples.
func WithoutExamples(text string) string {
	for _, c := range slices.Backward(examplesIn(text)) {
		line, _, _ := strings.Cut(text[c.Offset:], "\n")
		text = text[:c.Offset-1] + text[c.Offset+len(line):]
	}
	return text
}

// withoutExampleLines returns a spec as it was before lines with only an example were added to it.
// Ledgers hold a digest of the result, so it must not follow the guesses of isMeantAsExample.
func withoutExampleLines(spec string) string {
	var kept strings.Builder
	for line := range strings.Lines(spec) {
		comment, isComment := strings.CutPrefix(strings.TrimSpace(line), "#")
		comment = typography.Replace(strings.ToLower(strings.TrimSpace(comment)))
		if !isComment || !strings.HasPrefix(comment, "example") || !strings.Contains(comment, arrow) {
			kept.WriteString(line)
		}
	}
	return kept.String()
}

// WithoutComments returns a when without its comments. What remains keeps its line and column.
func WithoutComments(when string) string {
	lines := strings.Split(when, "\n")
	for i := range lines {
		lines[i], _, _ = strings.Cut(lines[i], "#")
	}
	return strings.Join(lines, "\n")
}

// checkJoinedLines refuses a when of one line whose comment may have swallowed a part of the
// condition. YAML joins the lines of "when: >", so "lost # a loss" and "and fresh" would mean "lost".
// An example can't do that unnoticed, because it would not parse.
func checkJoinedLines(when string) error {
	comments := Comments(when)
	if len(comments) == 0 || strings.Contains(strings.TrimSpace(when), "\n") {
		return nil
	}
	if len(comments) == CountExamples(when) && strings.TrimSpace(WithoutComments(when)) != "" {
		return nil
	}
	return errors.New(`expected the condition and its comment on separate lines, found one line: ` +
		`begin the block with "when: |", because YAML joins the lines after "when: >"`)
}
