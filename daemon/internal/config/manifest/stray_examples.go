package manifest

import (
	"fmt"
	"strconv"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

// mark stands before and after the number of an example. It is a character for private use.
const mark = "\ue000"

// checkStrayExamples returns an error for each of f.strayExamples.
func (f *File) checkStrayExamples() error {
	var problems agentspec.Problems
	for _, line := range f.strayExamples {
		problems = append(problems, &agentspec.Error{
			Line: line,
			Path: "spec.risk.rules",
			Message: `this example would never run, because YAML drops a comment outside a block: write "when: |" ` +
				`or "tau: |", and indent the condition and the example below it, each on its own line`,
		})
	}
	return problems.Err(f.origin)
}

// strayExamples returns the line of each example of a rule that is a YAML comment. YAML drops it, so
// the rule would pass untested.
//
// Only the parser knows whether a # is part of a value. So each example is marked, the text is parsed
// again, and the marks that are in no value belong to comments.
func strayExamples(text string) (stray []int) {
	var marked strings.Builder
	var lines []int
	done := 0
	for _, c := range rules.Comments(text) {
		if c.IsRuleTest() && !c.Nested {
			fmt.Fprintf(&marked, "%s%s%d%[2]s", text[done:c.Offset], mark, len(lines))
			lines = append(lines, c.Line)
			done = c.Offset
		}
	}
	if len(lines) == 0 {
		return nil
	}
	parsed, err := documents([]byte(marked.String() + text[done:]))
	if err != nil {
		return nil // The text itself parses, so a mark has hit a # that begins no comment.
	}
	inValue := map[string]bool{}
	collectMarks(parsed, inValue)
	for i, line := range lines {
		if !inValue[strconv.Itoa(i)] {
			stray = append(stray, line)
		}
	}
	return stray
}

// collectMarks adds the number of each mark in the values of nodes to found.
func collectMarks(nodes []*yamlv3.Node, found map[string]bool) {
	for _, n := range nodes {
		parts := strings.Split(n.Value, mark)
		for i := 1; i < len(parts); i += 2 {
			found[parts[i]] = true
		}
		collectMarks(n.Content, found)
	}
}
