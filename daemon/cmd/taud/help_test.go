package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/version"
	"github.com/taudaemon/taudaemon/daemon/sys/usage"
)

func TestEveryCommandHasAGroupAndAnExample(t *testing.T) {
	root := rootCommand()
	usage.Walk(root, func(c *cobra.Command) {
		if c == root || c.Hidden {
			return
		}
		if c.Parent() == root && c.GroupID == "" {
			t.Errorf("%s: want it in helpGroups", c.CommandPath())
		}
		if c.Example == "" {
			t.Errorf("%s: want it in examples", c.CommandPath())
		}
	})
}

func TestEveryExampleIsAValidCommandLine(t *testing.T) {
	usage.Walk(rootCommand(), func(owner *cobra.Command) {
		for line := range strings.Lines(owner.Example) {
			words := strings.Fields(line)
			if i := slices.IndexFunc(words, func(w string) bool { return w == "#" || w == ">" || w == "|" }); i >= 0 {
				words = words[:i]
			}
			if len(words) == 0 || words[0] != "taud" {
				continue
			}
			c, rest, err := rootCommand().Find(words[1:])
			if err != nil || !c.Runnable() || !strings.HasPrefix(c.CommandPath(), owner.CommandPath()) {
				t.Errorf("%s: want the command %s, got %s, %v", line, owner.CommandPath(), c.CommandPath(), err)
				continue
			}
			for _, err := range []error{
				c.ParseFlags(rest), c.ValidateArgs(c.Flags().Args()), c.ValidateRequiredFlags(), c.ValidateFlagGroups(),
			} {
				if err != nil {
					t.Errorf("%s: %v", line, err)
				}
			}
		}
	})
}

func TestMistakeOnTheCommandLineGetsOneLineThatSaysWhatWasMeant(t *testing.T) {
	file := filepath.Join(folder(t), "agent.yaml")
	for line, want := range map[string]string{
		"init --market BTC/USD": "unknown flag --market; did you mean --markets?",
		"statsu --json":         `unknown command "statsu"; did you mean taud status?`,
		"start":                 `unknown command "start"; did you mean taud run?`,
		"verify":                `unknown command "verify"; did you mean taud ledger verify?`,
		"ledger shwo":           `unknown command "shwo"; did you mean taud ledger show?`,
		"kill-switch":           `unknown command "kill-switch"; did you mean taud flatten? That sells the position.`,
		"stop":                  `unknown command "stop"; did you mean taud flatten? That sells`,
		"xyzzy":                 `unknown command "xyzzy"; taud --help lists the commands`,
		"run --conifg a.yaml":   "unknown flag --conifg; did you mean --config?",
		"run -config a.yaml":    "unknown flag -config; did you mean --config?",
		"run --xyzzy":           "unknown flag --xyzzy; taud run --help lists the flags",
		"why live.yaml":         `unexpected argument "live.yaml"; did you mean taud why --config live.yaml?`,
		"why ./ledger":          `unexpected argument "./ledger"; write --ledger ./ledger if`,
		"flatten eth":           `unexpected argument "eth"; to name an agent, write --agent eth`,
		"spec check": "an argument is missing; usage: taud spec check FILE...; for example: " +
			"taud spec check kernel.tau",
		"init --markets OP/USD ETH/USD": "expected a folder, found the market ETH/USD; separate markets with a comma",
		"backtest -c FILE":              "missing --data; run taud download in this folder first",
		"backtest --data":               "--data needs a value: files of candles",
		"backtest --from 2010":          "--from: expected an age such as 12h or 7d, or a time such as 2026-01-02",
		"pause --wait 5":                `--wait: expected a duration in s, m, h or d, such as 30s or 2d, found "5"`,
		"resolve a --quantity 1":        "missing --price; for example: taud resolve ORDER-ID --quantity",
		"spec check gone.tau":           "gone.tau: no such file or directory",
		"backtest -c FILE --data sp500": "--data: found no file sp500; did you mean sp500-daily?",
		"backtest -f FILE --data sp500-daily --from 2030-01-01": "--from and --to: " +
			"expected a period within the data, which is from 2000-01-03",
		"resolve a --quantity 1 --price 1":                "missing --fee or --base-fee; for example:",
		"resolve a --fee 1 --not-executed":                "use only one of --fee and --not-executed",
		"resolve a --quantity 0 --price 1 --base-fee 1":   "the order's result is missing",
		"resolve a --quantity 1 --price 1 --not-executed": "use only one of --not-executed and --quantity",
	} {
		code, stdout, stderr := runCLI(t, strings.Fields(strings.Replace(line, "FILE", file, 1))...)
		if code != 2 || stdout != "" || strings.Count(stderr, "\n") != 1 || !strings.HasPrefix(stderr, want) {
			t.Errorf("taud %s: want exit 2 and one line with %q, got %d, %q and %q", line, want, code, stdout, stderr)
		}
	}
}

func TestHelpAndVersion(t *testing.T) {
	for line, want := range map[string]string{
		"":              "First steps",
		"ledger":        "rotate-key",
		"--version":     "taud v" + version.Release + "+source",
		"help backtest": "--from",
	} {
		code, stdout, stderr := runCLI(t, append([]string{}, strings.Fields(line)...)...)
		if code != 0 || !strings.Contains(stdout, want) || strings.Contains(stdout, "--listen") {
			t.Errorf("taud %s: want %q and no --listen, got %d, %s%s", line, want, code, stdout, stderr)
		}
	}
}

func TestLimitInPercentGetsAWarning(t *testing.T) {
	const costs = "economics: {capital: 1000, tradeQuantity: null, tradeShareBps: 5000}\n" // a round trip of 80.33 bps
	for risk, want := range map[string]string{
		"stopLossBps: 3": "spec.risk.stopLossBps: 3 is only 0.03 %, " +
			"and a round trip costs up to 0.8 % of the price. For 3 %, write 300",
		"trailingStopBps: 40": "spec.risk.trailingStopBps: 40 is only",
		"takeProfitBps: 5":    "spec.risk.takeProfitBps: 5 is only",
		"maxDrawdownBps: 2": "spec.risk.maxDrawdownBps: 2 is only 0.02 %, " +
			"and a round trip costs up to 0.4 % of equity",

		"stopLossBps: 41, maxDrawdownBps: 21": "",
		// A buy that is cut to 30 costs less.
		"maxDrawdownBps: 2, maxLossPerDay: 30, maxTotalLoss: 150": "",
	} {
		code, _, stderr := runCLI(t, "check", "-f", filepath.Join(folder(t, costs+"risk: {"+risk+"}"), "agent.yaml"))
		if code != 0 || !strings.Contains(stderr, want) || strings.Contains(stderr, "spec.risk.") != (want != "") {
			t.Errorf("%s: want the warning %q, got %d, %q", risk, want, code, stderr)
		}
	}
}
