package manifest_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

var (
	codeBlock = regexp.MustCompile("(?s)```.*?```")
	// ruleText matches the field with a rule's text, and the declaration that every rule in Tau has.
	ruleText = regexp.MustCompile(`(?m)(^[ #-]*|[{,] *)(when:|tau: *[|>'"])|ofire *: *sbf`)
	listItem = regexp.MustCompile(`(?m)^[ #]*- `)
)

// shownRules returns the text of each rule in a page, a YAML file or a rule file.
func shownRules(name, text string) (found []string) {
	blocks := []string{text}
	if filepath.Ext(name) == ".md" {
		blocks = codeBlock.FindAllString(text, -1)
	}
	for _, block := range blocks {
		found = append(found, listItem.Split(block, -1)...)
	}
	return slices.DeleteFunc(found, func(item string) bool { return !ruleText.MatchString(item) })
}

// The tests of package freqtrade cover the rules that taud init translates.
func TestEveryShownRuleHasAnExample(t *testing.T) {
	repository := os.DirFS("../../../..")
	shown := 0
	check := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !slices.Contains([]string{".md", ".yaml", ".tau"}, filepath.Ext(path)) {
			return err
		}
		text, err := fs.ReadFile(repository, path)
		for _, rule := range shownRules(path, string(text)) {
			shown++
			if rules.CountExamples(rule) == 0 {
				t.Errorf("%s: expected an example in this rule:\n%s", path, strings.TrimSpace(rule))
			}
		}
		return err
	}
	for _, root := range []string{
		"README.md", "docs", "config/samples", "charts/taudaemon/README.md", "charts/taudaemon/values.yaml",
		"daemon/cmd/taud/internal/scaffold",
	} {
		if err := fs.WalkDir(repository, root, check); err != nil {
			t.Fatal(err)
		}
	}
	if shown < 16 {
		t.Errorf("expected at least 16 rules, found %d", shown)
	}
}
