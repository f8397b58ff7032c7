package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The patterns don't share the generator's list of packages, so they find what the generator overlooks.
func TestStatusPageHasEachStateConditionColumnAndEvent(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/status.md")
	if err != nil {
		t.Fatal(err)
	}
	section := func(title string) string {
		_, rest, _ := strings.Cut(string(page), "\n## "+title+"\n")
		text, _, _ := strings.Cut(rest, "\n## ")
		return strings.ToLower(text)
	}
	all := sources(t, "api/v1alpha1/*.go", "controllers/*.go", "controllers/*/*.go")
	resource := sources(t, "api/v1alpha1/taudaemon_types.go")
	for _, c := range []struct{ title, source, pattern, entry string }{
		{"States", all, `\bState\w+ +State = "(\w+)"`, "| `$1` |"},
		{"Conditions", all, `\bCondition[A-Z]\w* += "(\w+)"`, "### $1\n"},
		{"Conditions", all, `\b[Rr]eason[A-Z]\w* += "(\w+)"`, "| `$1` |"},
		{"Columns", resource, `printcolumn:name="(\w+)"`, "| `$1`"},
		{"Events", all, `\bEvent[A-Z]\w* += "(\w+)"`, "| `$1` |"},
		// An Event whose reason is not a constant.
		{"Events", all, `(?:\b(?:normal|warning|EventType\w+),\s+(?:Reason: +)?|\bwarn\()"(\w+)"`, "| `$1` |"},
	} {
		pattern := regexp.MustCompile(c.pattern)
		for _, found := range pattern.FindAllString(c.source, -1) {
			entry := pattern.ReplaceAllString(found, c.entry)
			if !strings.Contains(section(c.title), strings.ToLower(entry)) {
				t.Errorf("expected %q under %s in status.md, found none. Declare it with a comment, and run "+
					"make generate", entry, c.title)
			}
		}
	}
	if strings.Contains(section("Columns"), "|  |") {
		t.Error("expected a description in the marker of each column, found an empty one")
	}
}

// sources returns the text of the files that match the patterns, without the tests.
func sources(t *testing.T, patterns ...string) string {
	t.Helper()
	var all strings.Builder
	for _, pattern := range patterns {
		files, _ := filepath.Glob("../../" + pattern)
		if len(files) == 0 {
			t.Fatalf("expected files that match %s, found none", pattern)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if !strings.HasSuffix(file, "_test.go") {
				all.Write(text)
			}
		}
	}
	return all.String()
}
