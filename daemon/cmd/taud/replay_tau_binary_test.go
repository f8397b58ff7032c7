package main

import (
	"strings"
	"testing"
)

func TestReplayNeverIgnoresAFlagOfTheTauBinary(t *testing.T) {
	recorded := losingLedger(t)
	t.Setenv("TAUD_TAU_BIN", "/missing")
	for _, c := range []struct {
		flags string
		code  int
		want  string
	}{
		{"", 0, replayedTheSame},
		{"--tau-bin /missing", 2, "could not check: "},
		{"--tau-bin /missing --json", 2, `"outcome":"unchecked"`},
		{"--tau-bin=", 2, "expected the path of a Tau binary"},
		{"--tau-bin /missing --to-tick 0", 2, "--to-tick must be at least 1"},
		{"--tau-bin /missing --specs-dir .", 2, "leave out --specs-dir"},
		{"--from-tick 3", 2, "--from-tick needs --tau-bin"},
	} {
		code, out, stderr := runCLI(t, append([]string{"replay", recorded}, strings.Fields(c.flags)...)...)
		if code != c.code || !strings.Contains(out+stderr, c.want) {
			t.Errorf("%s: want exit code %d and %q, got %d and %s%s", c.flags, c.code, c.want, code, out, stderr)
		}
	}
}

func TestSpecCommandsShowHowAFileRunsInTau(t *testing.T) {
	for _, c := range []struct {
		subcommand, text string
		code             int
		want             string
	}{
		{"show", twoLosses(), 0, "(om_iwon[t] = iwon[t])"},
		{"show", counter, 0, "-B false -b false <spec.tau\n"},
		{"show", counter, 0, "\nrun always "},
		{"show", counter, 0, `in file("itwo")`},
		{"show", "ofire (", 1, "a.tau:1:"},
		{"check", twoLosses(), 0, "engines embedded, tau (only in taud replay --tau-bin)\n"},
		{"check", counter, 0, "taud spec show"},
	} {
		code, out, stderr := runCLI(t, "spec", c.subcommand, write(t, "a.tau", c.text))
		if code != c.code || !strings.Contains(out+stderr, c.want) {
			t.Errorf("%s: want exit code %d and %q, got %d and %s%s", c.subcommand, c.code, c.want, code, out, stderr)
		}
	}
}
