package manifest

import (
	"fmt"
	"slices"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// These limits stop aliases that multiply, or that refer to themselves.
const (
	maxNodes = maxFileBytes / 4
	maxDepth = 100
)

// expander replaces the aliases and merge keys (https://yaml.org/type/merge.html) of a file by what
// they stand for. Each value keeps the line on which it was written.
type expander struct {
	file string
	// firstLine is where the current document begins.
	firstLine int
	nodes     int
}

func (e *expander) errorAt(n *yamlv3.Node, format string, args ...any) error {
	return &agentspec.Error{File: e.file, Line: n.Line, Message: "invalid YAML: " + fmt.Sprintf(format, args...)}
}

// expand returns a copy of n without anchors, aliases and merge keys.
func (e *expander) expand(n *yamlv3.Node, depth int) (*yamlv3.Node, error) {
	e.nodes++
	if e.nodes > maxNodes || depth > maxDepth {
		return nil, e.errorAt(n, "expected at most %d values in %d levels, with those of aliases", maxNodes, maxDepth)
	}
	if n.Kind == yamlv3.AliasNode {
		if n.Alias.Line < e.firstLine {
			return nil, e.errorAt(n, "an alias (*) can't refer to another document: make both items of one List")
		}
		return e.expand(n.Alias, depth)
	}
	expanded := &yamlv3.Node{Kind: n.Kind, Style: n.Style, Tag: n.Tag, Value: n.Value, Line: n.Line, Column: n.Column}
	for _, child := range n.Content {
		child, err := e.expand(child, depth+1)
		if err != nil {
			return nil, err
		}
		expanded.Content = append(expanded.Content, child)
	}
	if n.Kind != yamlv3.MappingNode {
		return expanded, nil
	}
	return expanded, e.merge(expanded)
}

// merge resolves the merge key of a mapping. It must come first, because kubectl lets it override
// the keys before it, and other tools do not.
func (e *expander) merge(n *yamlv3.Node) error {
	var sources []*yamlv3.Node
	for i := 0; i < len(n.Content); i += 2 {
		switch value := n.Content[i+1]; {
		case n.Content[i].Tag != "!!merge":
		case i > 0:
			return e.errorAt(n.Content[i], "<< must be the first key of its mapping")
		case value.Kind == yamlv3.SequenceNode:
			sources = value.Content
		default:
			sources = []*yamlv3.Node{value}
		}
	}
	if len(sources) > 0 {
		n.Content = n.Content[2:]
	}
	for _, source := range sources {
		if source.Kind != yamlv3.MappingNode {
			return e.errorAt(n, "<< must name a mapping, as in <<: *spec")
		}
		earlier := *n // A key that is twice in the source stays twice, and is reported.
		for pair := range slices.Chunk(source.Content, 2) {
			if member(&earlier, pair[0].Value).IsZero() {
				n.Content = append(n.Content, pair...)
			}
		}
	}
	return nil
}

// member returns the value of a mapping's key, or the zero node.
func member(n *yamlv3.Node, key string) *yamlv3.Node {
	for i := 0; n.Kind == yamlv3.MappingNode && i < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return n.Content[i+1]
		}
	}
	return &yamlv3.Node{}
}
