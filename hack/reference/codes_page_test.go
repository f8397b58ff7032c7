package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// The codes are read from their declarations, so the test finds one that the catalog lacks.
func TestCodesPageHasOneAnchorForEachCodeAndAlert(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/codes.md")
	if err != nil {
		t.Fatal(err)
	}
	codes := sources(t, "daemon/core/reason/*.go", "daemon/explain/fault/*.go")
	for _, c := range []struct {
		source, pattern, prefix string
		atLeast                 int
	}{
		{codes, `\bCode = "(\w+)"`, "", 150},
		{codes, `\bHaltReason = "(\w+)"`, "halt-", 20},
		{sources(t, "config/monitoring/alerts.yaml"), `- alert: (\w+)`, "", 30},
	} {
		found := regexp.MustCompile(c.pattern).FindAllStringSubmatch(c.source, -1)
		if len(found) < c.atLeast {
			t.Errorf("expected at least %d matches of %s, found %d", c.atLeast, c.pattern, len(found))
		}
		for _, match := range found {
			anchor := `<a id="` + c.prefix + strings.ToLower(match[1]) + `">`
			if count := strings.Count(string(page), anchor); count != 1 {
				t.Errorf("expected %s once in codes.md, found it %d times. Describe the code in "+
					"daemon/explain/fault, and run make generate", anchor, count)
			}
		}
	}
}

func TestCodesPageHasOnlyDeclaredCodes(t *testing.T) {
	declared := sources(t, "daemon/core/reason/*.go", "daemon/explain/fault/*.go", "api/v1alpha1/*.go",
		"controllers/*/*.go")
	for _, table := range codeTables() {
		for _, entry := range table.entries {
			if !strings.Contains(declared, `= "`+string(entry.Code)+`"`) {
				t.Errorf("expected a constant for the code %s, found none", entry.Code)
			}
		}
	}
}

func TestMarkLiterals(t *testing.T) {
	for text, want := range map[string]string{
		"Raise tick.deadline.":                "Raise `tick.deadline`.",
		"Use flatten --keep-coins if":         "Use `flatten --keep-coins` if",
		"See docs/kubernetes/agents.md.":      "See [docs/kubernetes/agents.md](../kubernetes/agents.md).",
		"`risk.cooldown` [a](status.md#x) it": "`risk.cooldown` [a](status.md#x) it",
	} {
		if got := markLiterals(text); got != want {
			t.Errorf("%q: want %q, got %q", text, want, got)
		}
	}
}
