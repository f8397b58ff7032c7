package docs_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

var (
	// question matches a row of the map that answers a question, and place its usual answer.
	// An answer without a name means the comment at the top of the file, which head matches.
	question = regexp.MustCompile(`(?m)^\| ([^|]+\?) \| (.+) \|$`)
	place    = regexp.MustCompile("^\\[`(.+)`\\]\\((.+?)\\)(?:: `(.+)`)?$")
	head     = `(?m)^// This file `
)

// TestCodeMapNamesWhatExists keeps the map true after code was moved.
func TestCodeMapNamesWhatExists(t *testing.T) {
	text, err := os.ReadFile(root + "/docs/internals/code-map.md")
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
