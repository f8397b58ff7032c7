package main

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/usagetest"
)

func TestFlagsNeverDropARepeatedValue(t *testing.T) { usagetest.RepeatFlags(t, rootCommand) }

func TestRepeatedFlagIsRefusedOnlyIfAValueWouldBeLost(t *testing.T) {
	t.Setenv("TAUD_CONFIG", "variable.yaml")
	for line, want := range map[string]string{
		"check -f a.yaml --config b.yaml":           "--config takes one value",
		"--config a.yaml check -cb.yaml":            "--config takes one value",
		"check --help=false -c a.yaml -c b.yaml":    "--config takes one value",
		"check -f a.yaml --config a.yaml":           "a.yaml",
		"check --config a.yaml":                     "a.yaml",
		"ledger show --limit=1 -- --limit=2":        "--limit=2",
		"__complete ledger verify --size 1 --check": "--checkpoint\t",
		"__complete status -c a -c b --js":          "--json\t",
	} {
		if _, stdout, stderr := command(t, strings.Fields(line)...); !strings.Contains(stdout+stderr, want) {
			t.Errorf("%s: want %q, got %q", line, want, stdout+stderr)
		}
	}
}
