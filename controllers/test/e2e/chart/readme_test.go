package chart

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// value is one value of the chart, with its default and the comment above it.
type value struct{ name, fallback, about string }

// values returns the chart's values in the order of values.yaml. A mapping whose keys have comments
// counts as several values.
func values(t *testing.T, prefix string, mapping *yaml.Node) (all []value) {
	t.Helper()
	for pair := range slices.Chunk(mapping.Content, 2) {
		name := prefix + pair[0].Value
		about := strings.ReplaceAll(pair[0].HeadComment, "\n# ", " ")
		if pair[1].Kind == yaml.MappingNode && len(pair[1].Content) > 0 && pair[1].Content[0].HeadComment != "" {
			all = append(all, values(t, name+".", pair[1])...)
			continue
		}
		var content any
		if err := pair[1].Decode(&content); err != nil {
			t.Fatal(err)
		}
		fallback, err := json.Marshal(content)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, value{name, string(fallback), strings.TrimPrefix(about, "# ")})
	}
	return all
}

const readme = `# The Helm chart of TauDaemon

[Install the operator](../../docs/kubernetes/install.md) shows how to use the chart. This page is made from
values.yaml, by ` + "`go test ./controllers/test/e2e/chart -update`" + `.

| value | default | meaning |
| --- | --- | --- |
`

func TestReadmeHasEveryValue(t *testing.T) {
	text, err := os.ReadFile(chart + "/values.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}
	page := readme
	for _, v := range values(t, "", document.Content[0]) {
		if v.about == "" {
			t.Errorf("values.yaml: %s: expected a comment that says what it is for", v.name)
		}
		page += fmt.Sprintf("| `%s` | `%s` | %s |\n", v.name, v.fallback, v.about)
	}
	golden.Compare(t, chart+"/README.md", page)
}
