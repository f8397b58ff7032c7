package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/controllers/test/e2e/docs"
)

var (
	// question matches a row of the table that answers a question, and place its usual answer.
	// An answer without a name means the comment at the top of the file, which head matches.
	question = regexp.MustCompile(`(?m)^\| ([^|]+\?) \| (.+) \|$`)
	place    = regexp.MustCompile("^\\[`(.+)`\\]\\((.+?)\\)(?:: `(.+)`)?$")
	head     = `(?m)^// This file `
)

// TestCodeMapNamesWhatExists keeps the table "Which file decides what" true after code was moved.
func TestCodeMapNamesWhatExists(t *testing.T) {
	text, err := os.ReadFile(root + "/docs/internals/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := question.FindAllStringSubmatch(string(text), -1)
	if len(rows) < 20 {
		t.Fatalf("expected at least 20 questions, found %d", len(rows))
	}
	for _, row := range rows {
		to := place.FindStringSubmatch(row[2])
		if to == nil || "../../"+to[1] != to[2] {
			t.Errorf("%s: expected [`FILE`](../../FILE), with or without : `NAME`, found %s", row[1], row[2])
			continue
		}
		declared := `(?m)^(func|type|var) ` + to[3] + `\b`
		if typeName, method, isMethod := strings.Cut(to[3], "."); isMethod {
			declared = `(?m)^func \(\w+ \*?` + typeName + `\) ` + method + `\(`
		}
		if to[3] == "" {
			declared = head
		}
		source, err := os.ReadFile(root + "/" + to[1])
		if err != nil {
			t.Errorf("%s: %v", row[1], err)
		} else if !regexp.MustCompile(declared).Match(source) {
			t.Errorf("%s: expected a line that matches %s in %s, found none", row[1], declared, to[1])
		}
	}
}

// namedPath matches a path of the repository in backticks.
var namedPath = regexp.MustCompile("`((?:api|charts|config|controllers|daemon|docs|hack|specs)/[\\w./*-]+)`")

// TestEachFileThatAPageNamesExists covers the paths that are no links, which the site's build does
// not check. A path with NAME in it stands for a file that the reader creates.
func TestEachFileThatAPageNamesExists(t *testing.T) {
	contributing, err := os.ReadFile(root + "/CONTRIBUTING.md")
	if err != nil {
		t.Fatal(err)
	}
	named := 0
	for _, p := range append(docs.Pages(t, root), docs.Page{Name: "CONTRIBUTING.md", Text: string(contributing)}) {
		for _, match := range namedPath.FindAllStringSubmatch(p.Text, -1) {
			named++
			path, _, _ := strings.Cut(match[1], "NAME")
			if found, err := filepath.Glob(filepath.Join(root, path)); err != nil || len(found) == 0 {
				t.Errorf("%s: expected a file or folder %s, found none", p.Name, match[1])
			}
		}
	}
	if named < 100 {
		t.Errorf("expected at least 100 named paths, found %d", named)
	}
}
