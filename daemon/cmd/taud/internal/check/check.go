package check

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// checkFlags are the flags of taud check.
type checkFlags struct {
	cli.AgentFlags
	atVenue, trade, manifestOnly bool
	// secrets is nil unless --secrets-dir is "-". The agent then runs in a cluster.
	secrets pipedSecrets
}

// Command returns taud check.
func Command() *cobra.Command {
	var a checkFlags
	c := &cobra.Command{
		Use:   "check",
		Short: "Validate and summarize the manifest without trading",
		Args:  cli.NoProgram(cobra.NoArgs),
		Long: "Validate the manifest without trading, and show what its settings mean in money.\n" +
			"If the file has several agents, each gets one row. Use --agent to see one of them in full.\n\n" +
			"The command also tries what the manifest names. It calls a strategy program once with made-up prices,\n" +
			"contacts the ledger's archive, and compares a Tau binary with the built-in engine.\n" +
			"If the file has a RiskPolicy, each agent is checked against it.\n" +
			"The exit code is 1 if taud run would hold back an edit of the file.\n\n" +
			"--venue also checks your API key, fees and balance at the exchange, and exits with 1 if that fails.\n" +
			"If you add --trade, it then offers one small trade with real money, and shows the cost first.\n" +
			"With --secrets-dir -, a cluster's Secrets are read from the standard input, and stay off the disk.",
		RunE: func(c *cobra.Command, _ []string) error { return a.run(c) },
	}
	a.AddTo(c, cli.SelectionFlags, cli.InputFlags, cli.DaemonFlags)
	c.Flags().BoolVar(&a.atVenue, "venue", false,
		"also check the price sources, the key, the fee and the balance at the venue")
	c.Flags().BoolVar(&a.trade, "trade", false,
		"with --venue: buy the market's minimum, place and move a stop, and sell; asks first")
	c.Flags().BoolVar(&a.manifestOnly, "manifest-only", false,
		"don't require the secrets, and run neither the strategy's program nor the Tau binary, as in CI")
	c.MarkFlagsMutuallyExclusive("venue", "manifest-only")
	return c
}

// run validates the whole file, as taud run does, and then checks the selected agents.
func (f *checkFlags) run(c *cobra.Command) error {
	if f.trade && !f.atVenue {
		return errors.New("--trade needs --venue")
	}
	if f.Machine.SecretsDir == "-" {
		secrets, err := readSecrets(c.InOrStdin())
		if err != nil {
			return err
		}
		f.secrets = secrets
	}
	whole, err := f.Manifests.Select(f.File, f.Machine, "")
	if err != nil {
		return err
	}
	configs, err := whole.Configs()
	if err != nil {
		return err
	}
	if err := errors.Join(whole.CheckPolicy(), portfolio.Check(configs)); err != nil {
		return err
	}
	selected, err := whole.Select(f.Agent)
	if err != nil {
		return err
	}
	var setups []*agent.Setup
	var problems Findings
	for _, file := range selected.Agents {
		cfg := configs[slices.Index(whole.Agents, file)]
		s, err := f.setup(cfg)
		if err != nil {
			problems.Add(cfg, strings.Split(err.Error(), "\n")...)
			continue
		}
		s.InCluster = f.secrets != nil || state.InPod()
		setups = append(setups, s)
	}
	if lines := problems.Lines(len(setups)); len(lines) > 0 {
		return errors.New(strings.Join(lines, "\n"))
	}
	f.warn(c, setups, configs)
	binaries, err := f.tryBinaries(c.Context(), setups)
	if err != nil {
		return err
	}
	p := terminal.NewPrinter(c.OutOrStdout())
	p.Linef("%s is valid", f.File)
	p.Linef("%s", portfolio.DescribeSums(configs))
	if rise := portfolio.DescribeRise(f.File, f.Machine, configs); rise != "" {
		p.Linef("%s", rise)
	}
	p.Linef("")
	if len(setups) == 1 && !f.atVenue {
		err = f.describeAgent(c.Context(), p, selected.Agents[0], setups[0])
	} else {
		err = f.describePortfolio(c.Context(), p, setups)
	}
	if err != nil {
		return err
	}
	var held error
	if f.secrets == nil { // otherwise the ledgers are in a cluster
		held = f.printEdits(p, c.ErrOrStderr(), setups)
	}
	printTopics(p, binaries)
	printTopics(p, sharedKeyLines(configs))
	printTopics(p, f.tryPrograms(c.Context(), c.ErrOrStderr(), setups))
	if f.secrets != nil {
		p.Linef("%-15s %s", "not checked", "the strategy's program, the archive, and whether a pod is using this key")
	}
	return errors.Join(f.tryVenues(c, p, setups, configs), held)
}

// tryVenues runs the checks of --venue and --trade, if they were asked for.
func (f *checkFlags) tryVenues(
	c *cobra.Command, p *terminal.Printer, setups []*agent.Setup, configs []*config.Config,
) error {
	if f.trade {
		answers := c.InOrStdin()
		if f.secrets != nil {
			tty, err := os.Open("/dev/tty")
			if err != nil {
				return fmt.Errorf("--trade needs a terminal to ask on, as the Secrets take the input (%w)", err)
			}
			defer func() { _ = tty.Close() }() // nothing was written
			answers = tty
		}
		return checkTrade(c.Context(), answers, p, setups, configs)
	}
	if f.atVenue {
		return checkVenues(c.Context(), p, setups, configs)
	}
	return p.Err()
}

// setup checks an agent's trading hours, and what it needs besides its manifest.
func (f *checkFlags) setup(c *config.Config) (*agent.Setup, error) {
	if err := c.CheckHours(); err != nil {
		return nil, err
	}
	if f.secrets != nil {
		if err := f.secrets.provide(c); err != nil {
			return nil, err
		}
		return agent.NewUncheckedSetup(c)
	}
	if f.manifestOnly {
		return agent.NewUncheckedSetup(c)
	}
	return agent.NewSetup(c)
}

// tryBinaries runs the Tau binary of each agent that has one, and returns a line for each.
func (f *checkFlags) tryBinaries(ctx context.Context, setups []*agent.Setup) (lines [][2]string, _ error) {
	const topic = "Tau binary"
	for _, s := range setups {
		c := s.Config
		if c.Engine.Type == config.EngineEmbedded {
			continue
		}
		if f.manifestOnly || f.secrets != nil || state.InPod() { // A pod has no memory for a second set of processes.
			return [][2]string{{topic, "not tried"}}, nil
		}
		t, err := engine.Try(ctx, c, s.Texts)
		if err != nil {
			return nil, fmt.Errorf("%s can't trade with its Tau binary: %w", c.Name, err)
		}
		lines = append(lines, [2]string{topic, fmt.Sprintf(
			"%s starts in %v, takes %v a tick, and agreed with the embedded engine in %d ticks",
			t.Version, t.Start, t.Tick, t.Ticks)})
	}
	return lines, nil
}

// warn prints the warnings about some agents of a file.
func (f *checkFlags) warn(c *cobra.Command, setups []*agent.Setup, file []*config.Config) {
	readsLedgers := !f.atVenue && !state.InPod() // the preflight has a row for them
	var found Findings
	for _, s := range setups {
		found.Add(s.Config, Warnings(c.Context(), s)...)
		if err := state.CheckBudget(s.Config); err != nil && readsLedgers {
			found.Add(s.Config, err.Error())
		}
	}
	lines := slices.Concat(found.Lines(len(setups)), unusedAllocations(file))
	if readsLedgers {
		for _, stray := range state.Strays(f.DataDir(), file[0].Paths.LedgerDir, file[0].Portfolio...) {
			lines = append(lines, stray.Text)
		}
	}
	for _, line := range lines {
		fmt.Fprintln(c.ErrOrStderr(), "warning:", line)
	}
}

// describeAgent prints one agent in full, and tries its archive.
func (f *checkFlags) describeAgent(
	ctx context.Context, p *terminal.Printer, file *manifest.File, s *agent.Setup,
) error {
	c := s.Config
	td, err := file.Unvalidated() // run has validated it
	if err != nil {
		return err
	}
	printTopics(p, meaning(ctx, s, budgetUsedLines(c))) //nolint:contextcheck // a partial replay is of no use
	if !f.manifestOnly {
		printTopics(p, credentialLines(c))
	}
	p.Linef("%-15s %s", "state folder", c.Paths.StateDir)
	p.Linef("%-15s %s", "ledger", ledgerGrowth(c, &td.Spec.Ledger))
	if c.Ledger.Archive != "" && !f.manifestOnly && f.secrets == nil {
		if err := checkArchive(ctx, p, c); err != nil {
			return err
		}
	}
	printTopics(p, policyLines(s))
	printTopics(p, specLines(s))
	return nil
}

func printTopics(p *terminal.Printer, lines [][2]string) {
	for _, line := range lines {
		p.Linef("%-15s %s", line[0], line[1])
	}
}
