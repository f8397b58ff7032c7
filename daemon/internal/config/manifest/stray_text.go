package manifest

import (
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

// strayDocument returns the problem of a document that is neither an agent nor a policy, or nil if it is
// empty or another program's resource, which has an apiVersion. A --- in the middle of an agent cuts off the
// settings below it.
func strayDocument(n *yamlv3.Node) *agentspec.Error {
	name := member(n, "kind").Value
	switch {
	case n.ShortTag() == "!!null":
	case name == "":
		return &agentspec.Error{
			Line: n.Line,
			Message: "this YAML document has no kind, so its settings would be ignored: " +
				"remove the --- above it, or add the kind",
		}
	case strings.HasPrefix(member(n, "apiVersion").Value, v1alpha1.GroupVersion.Group+"/"):
		return &agentspec.Error{
			Line:    member(n, "kind").Line,
			Path:    "kind",
			Message: "must be " + kind + " or " + policyKind + got(name),
		}
	case member(n, "apiVersion").Value == "":
		return &agentspec.Error{
			Line: member(n, "kind").Line,
			Path: "kind",
			Message: "must be " + kind + " or " + policyKind + got(name) +
				"; if this is another program's resource, add its apiVersion",
		}
	}
	return nil
}

// IgnoreStrayDocuments accepts the documents that belong to no agent. It is for the copy of a file
// that an agent has already run with: that agent must be able to guard its position again.
func (p *Portfolio) IgnoreStrayDocuments() {
	for _, f := range p.Agents {
		f.strayDocuments = nil
	}
}

// invisibleIn returns the message for a line that has an invisible character before any comment, or "".
// Text that was copied from a web page may be indented with no-break spaces, and looks right.
func invisibleIn(line string) string {
	code, _, _ := strings.Cut(line, "#")
	if found := usertext.Invisible(code); found != "" {
		return "this line has " + found + "; use plain spaces, and save the file as UTF-8"
	}
	return ""
}

// blameInvisible makes a syntax error name the nearest invisible character, at or above its line.
func blameInvisible(e *agentspec.Error, text []byte) {
	const reach = 3 // The parser may notice the mistake only in a later line.
	lines := strings.Split(string(text), "\n")
	for n := min(e.Line, len(lines)); n > max(0, e.Line-reach); n-- {
		if message := invisibleIn(lines[n-1]); message != "" {
			e.Line = n
			e.Message = message
			return
		}
	}
}
