package docs

import (
	"slices"
	"strings"
	"testing"
)

// TestEachExceptionIsStillNeeded keeps notRun short.
func TestEachExceptionIsStillNeeded(t *testing.T) {
	var commands []string
	for _, p := range Pages(t, "../../../..") {
		for _, b := range p.blocks {
			commands = append(commands, b.commands()...)
		}
	}
	for part := range notRun {
		if !slices.ContainsFunc(commands, func(c string) bool { return strings.Contains(c, part) }) {
			t.Errorf("expected a command with %q, which is not run; found none: remove it from the list", part)
		}
	}
}

// TestEachBlockHasAMark finds commands that nobody would run.
func TestEachBlockHasAMark(t *testing.T) {
	for _, p := range Pages(t, "../../../..") {
		for _, b := range p.blocks {
			if b.language == "" {
				t.Errorf("%s:%d: expected a mark such as sh, console or text after ```, found none", p.Name, b.line)
			}
		}
		if strings.Contains(p.Text, "\n\n    ") {
			t.Errorf("%s: expected code between ```, found indented code", p.Name)
		}
	}
}

func TestShownOutputMustBePrinted(t *testing.T) {
	const printed = "wrote a file\nrecords   134 in 2 segments\nhead      0123456789abcdef\n"
	for shown, want := range map[string]string{
		"$ taud x\nrecords 12 in 1 segments\n":     "",
		"$ taud x\nhead fedcba9876543210\n":        "",
		"$ taud x\nrecords … segments\nhead …\n":   "",
		"$ taud x\nhead …\nrecords …\n":            "records …",
		"$ taud x\nrecords 12 in many segments\n":  "records 12 in many segments",
		"$ taud x\n$ taud y\nwrote another file\n": "wrote another file",
	} {
		if got := missing(shown, printed, false); got != want {
			t.Errorf("%q: expected %q to be missing, found %q", shown, want, got)
		}
	}
	for shown, want := range map[string]string{
		"$ taud x\nrecords 134 in … segments\n": "",
		"$ taud x\nrecords 12 in 2 segments\n":  "records 12 in 2 segments",
	} {
		if got := missing(shown, printed, true); got != want {
			t.Errorf("%q, exact: expected %q to be missing, found %q", shown, want, got)
		}
	}
}
