package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestHugeFileIsRefusedByItsSize(t *testing.T) {
	manifest := filepath.Join(folder(t), "agent.yaml")
	dir := t.TempDir()
	huge := filepath.Join(dir, "huge.tau")
	put(t, dir, "huge.tau", "")
	if err := os.Truncate(huge, 3<<30); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{"check", "--config", huge},
		{"check", "--config", manifest, "--specs-dir", dir},
		{"check", "--config", manifest, "--kernel", huge},
		{"spec", "check", huge},
		{"spec", "show", huge},
		{"spec", "run", huge, "--inputs", huge},
		{"ledger", "verify", dir, "--checkpoint", huge},
		{"ledger", "verify-proof", huge, "--key", huge},
	} {
		code, out, stderr := runCLI(t, args...)
		if code == 0 || !strings.Contains(out+stderr, "huge.tau is too large") {
			t.Errorf("%v: want a refusal by size, got %d and %s%s", args, code, out, stderr)
		}
	}
}

func TestMisspeltVariableCausesAWarning(t *testing.T) {
	t.Setenv("TAUD_SPEC_DIR", "rules")
	t.Setenv("TAUD_LISTEN_PORT", "80")
	code, _, stderr := runCLI(t, "check", "--config", filepath.Join(folder(t), "agent.yaml"))
	const want = "the variable TAUD_SPEC_DIR has no effect; did you mean TAUD_SPECS_DIR?"
	if code != 0 || !strings.Contains(stderr, want) || strings.Contains(stderr, "TAUD_LISTEN") {
		t.Errorf("want only %q, got %d and %s", want, code, stderr)
	}
}
