package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/usagetest"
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
		if _, stdout, stderr := runCLI(t, strings.Fields(line)...); !strings.Contains(stdout+stderr, want) {
			t.Errorf("%s: want %q, got %q", line, want, stdout+stderr)
		}
	}
}

func TestHelpListsOnlyTheFlagsThatAUserNeeds(t *testing.T) {
	for line, want := range map[string]string{
		"check": "accept-limits agent config help manifest-only secrets-dir specs-dir tau-bin trade " +
			"unconfined-strategy venue",
		"download":          "agent config dir exchange from help to",
		"spec show":         "agent config help",
		"ledger rotate-key": "agent config help json",
	} {
		_, help, _ := runCLI(t, strings.Fields(line+" --help")...)
		var names []string
		for _, match := range regexp.MustCompile(`(?m)^  (?:-\w,|   ) --(\S+)`).FindAllStringSubmatch(help, -1) {
			names = append(names, match[1])
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("taud %s: want %s, got %s", line, want, got)
		}
	}
}

func TestDurationsTakeDays(t *testing.T) {
	t.Chdir(folder(t, "tick: {interval: 1d}", "ledger: {retention: 30d12h}", "risk: {approval: {timeout: 1d}}"))
	for line, want := range map[string]string{
		"check":                         "8 days",
		"check --tau-start-deadline 2d": "got 48h",
		"ledger show gone --since 7d":   "gone",
	} {
		if _, stdout, stderr := runCLI(t, strings.Fields(line)...); !strings.Contains(stdout+stderr, want) {
			t.Errorf("%s: want %q, got %q", line, want, stdout+stderr)
		}
	}
}

func TestAdviceRepeatsTheFlagsThatFindTheAgent(t *testing.T) {
	dir := folder(t)
	file := dir + "/agent.yaml"
	if _, _, got := runCLI(t, "status", "-f", file); strings.Contains(got, "taud why") {
		t.Errorf("want no taud why without a ledger, got %q", got)
	}
	if err := os.MkdirAll(ledgerOf(t, dir), 0o700); err != nil {
		t.Fatal(err)
	}
	_, _, got := runCLI(t, "status", "-f", file, "--agent", "test")
	for _, want := range []string{"taud run --config " + file + ",", "taud why --agent test --config " + file} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
