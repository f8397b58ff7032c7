package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestApproveExplainsEachMistake(t *testing.T) {
	config := filepath.Join(folder(t, "risk: {approval: {}}"), "agent.yaml")
	for args, want := range map[string]string{
		"approve":      "expected the ID that taud status shows",
		"approve 3f9c": "nothing was done: no daemon is running",
		"deny 3f9c":    "nothing was done: no daemon is running",
		"check":        "each buy waits up to 10m0s for taud approve, and the ask may move 0.5 %",
	} {
		_, stdout, stderr := command(t, append(strings.Fields(args), "--config", config)...)
		if !strings.Contains(stdout+stderr, want) {
			t.Errorf("taud %s: expected %q, found %s%s", args, want, stdout, stderr)
		}
	}
}
