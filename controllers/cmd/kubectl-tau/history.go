package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/story"
	"github.com/taudaemon/taudaemon/daemon/story/period"
)

func historyCommand(p *plugin) *cobra.Command {
	var flags period.Flags
	var full bool
	c := &cobra.Command{
		Use: "history NAME", Short: "Tell what happened in a period: trades, quarantines, blocks, starts and edits",
		Long: "Tell what happened in a period, with a sentence for each change, and then the period's result.\n" +
			"Repeats are folded so that the history fits a screen. --full and --output fold nothing.\n" +
			"The command reads the ledger in the agent's pod. If no pod is running, it reads the ledger's archive,\n" +
			"for which you need permission to get the archive's Secret.",
		Args: cobra.ExactArgs(1), ValidArgsFunction: p.names,
		Example: "  kubectl tau history eth --since 12h\n" +
			"  kubectl tau history eth --since 2026-01-02 --until 2026-01-03 --full",
		RunE: func(c *cobra.Command, args []string) (err error) {
			q := story.Query{Now: time.Now()}
			if q.Period, err = flags.Period(q.Now); err != nil {
				return err
			}
			s, err := p.history(c, args[0], q)
			if err != nil {
				return err
			}
			s.Result.Name = args[0] // A compromised daemon must not pose as another.
			if p.output.structured() {
				return p.output.write(c.OutOrStdout(), s)
			}
			return s.Print(c.OutOrStdout(), full)
		},
	}
	flags.AddTo(c, story.DefaultLength)
	c.Flags().BoolVar(&full, "full", false, story.FullUsage)
	p.outputFlag(c)
	return c
}

// history reads the ledger in the agent's pod, or else its archive.
func (p *plugin) history(c *cobra.Command, name string, q story.Query) (*story.Story, error) {
	pod, err := p.pod(c.Context(), name)
	if errors.Is(err, errNoPod) || err == nil && !daemonRuns(pod) {
		return p.archivedHistory(c, name, q)
	}
	if err != nil {
		return nil, err
	}
	s := &story.Story{}
	return s, p.readPeriod(c, name, "history", s)
}

func reportCommand(p *plugin) *cobra.Command {
	var flags period.Flags
	c := &cobra.Command{
		Use: "report NAME", Short: "Show the agent's returns and statistics, as a backtest does",
		Args: cobra.ExactArgs(1), ValidArgsFunction: p.names,
		Example: "  kubectl tau report eth\n  kubectl tau report eth --since 30d",
		RunE: func(c *cobra.Command, args []string) error {
			if _, err := flags.Period(time.Now()); err != nil {
				return err
			}
			if p.output.structured() {
				var summary json.RawMessage
				if err := p.readPeriod(c, args[0], "report", &summary); err != nil {
					return err
				}
				return p.output.write(c.OutOrStdout(), summary)
			}
			command, err := p.periodCommand(c, args[0], "report")
			if err != nil {
				return err
			}
			return p.taud(c, args[0], command...)
		},
	}
	flags.AddTo(c, "")
	p.outputFlag(c)
	return c
}

// periodCommand returns the arguments for a command of taud on the ledger in the agent's pod, with the
// period as the user typed it.
func (p *plugin) periodCommand(c *cobra.Command, name, verb string) ([]string, error) {
	dir, err := p.ledgerPath(c.Context(), name)
	return append([]string{verb, dir}, givenFlags(c, "since", "until")...), err
}

// readPeriod runs a periodCommand with --json, and decodes its output.
func (p *plugin) readPeriod(c *cobra.Command, name, verb string, into any) error {
	command, err := p.periodCommand(c, name, verb)
	if err != nil {
		return err
	}
	var response boundedBuffer
	if err := p.run(c.Context(), name, &response, c.ErrOrStderr(), append(command, "--json")...); err != nil {
		return err
	}
	if err := json.Unmarshal(response.data.Bytes(), into); err != nil {
		return fmt.Errorf("%s: expected the JSON of taud %s from its pod: %w", name, verb, err)
	}
	return nil
}
