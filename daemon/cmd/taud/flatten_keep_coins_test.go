package main

import (
	"bytes"
	"strings"
	"testing"
)

func TestKeepCoinsIsNeverForAllAgents(t *testing.T) {
	var out bytes.Buffer
	code := execute([]string{"flatten", "--keep-coins", "--all", "--data-dir", t.TempDir()}, &out, &out)
	if said := out.String(); code == 0 || !strings.Contains(said, "refuses --all") {
		t.Errorf("want --all refused with --keep-coins, got the exit code %d and %q", code, said)
	}
}
