package explain

import "strings"

// Sentences makes a sentence of each clause that is not empty, and joins them with spaces. A command
// or the name of a field keeps its case.
func Sentences(clauses ...string) string {
	var all []string
	for _, text := range clauses {
		if text == "" {
			continue
		}
		if first, _, _ := strings.Cut(text, " "); isWord(first) {
			text = strings.ToUpper(text[:1]) + text[1:]
		}
		if !strings.ContainsAny(text[len(text)-1:], ".?!") {
			text += "."
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

// List joins names as a sentence does, such as "a, b and c".
func List(names []string) string {
	last := len(names) - 1
	if last < 1 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// Sequence returns a remedy of two steps. The first may be empty.
func Sequence(first, then string) string {
	if first == "" {
		return then
	}
	return first + ". Then " + then
}

// Line returns a clause as a sentence without its full stop, as a headline needs it.
func Line(clause string) string { return strings.TrimSuffix(Sentences(clause), ".") }

// isWord reports whether s is an ordinary lowercase word, and not a command or a field name.
func isWord(s string) bool {
	s = strings.TrimRight(s, ".,:;")
	return s != "taud" && s != "kubectl" && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz'-") == ""
}

// WithDetail returns a clause followed by a detail, such as a raw error, in parentheses. detail may
// be empty. It may be untrusted, so it is escaped by Enclosed.
func WithDetail(clause, detail string) string {
	if detail == "" {
		return clause
	}
	return clause + " (" + Enclosed(detail) + ")"
}

// Enclosed prepares a detail for use in parentheses. If its own are unbalanced, they become square
// brackets.
func Enclosed(detail string) string {
	if balanced(detail) {
		return detail
	}
	return strings.NewReplacer("(", "[", ")", "]").Replace(detail)
}

// balanced reports whether text closes exactly the parentheses that it opens.
func balanced(text string) bool {
	depth := 0
	for _, r := range text {
		switch r {
		case '(':
			depth++
		case ')':
			depth--
		}
		if depth < 0 {
			return false
		}
	}
	return depth == 0
}
