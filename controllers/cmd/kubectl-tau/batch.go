package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// action runs a command for one agent, and returns its result as a sentence. It calls warn with
// what the user must know before the command ends.
type action func(ctx context.Context, name string, warn func(string)) (string, error)

// skipError is the reason why a command does not apply to an agent. With --all and --selector, it
// is not a failure.
type skipError string

func (e skipError) Error() string { return string(e) }

// selectorFlag adds the flag --selector to a command.
func (p *plugin) selectorFlag(c *cobra.Command) {
	c.Flags().StringVarP(&p.selector, "selector", "l", "", "only the agents with these labels, such as desk=crypto")
}

// batchCommand returns a command that runs do for the agent that is named, or concurrently for all
// that --all or --selector select. A failure for one agent does not affect the others.
func (p *plugin) batchCommand(use, short string, do action) *cobra.Command {
	var all bool
	c := &cobra.Command{
		Use: use + " (NAME | --all | -l SELECTOR)", Short: short, ValidArgsFunction: p.names,
		Args: func(_ *cobra.Command, args []string) error {
			given := len(args)
			for _, set := range []bool{all, strings.TrimSpace(p.selector) != ""} {
				if set {
					given++
				}
			}
			if given != 1 {
				return fmt.Errorf("expected exactly one of NAME, --all and -l SELECTOR, found %d", given)
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return p.batch(c, do)
			}
			result, err := do(c.Context(), args[0], func(text string) {
				fmt.Fprintf(c.ErrOrStderr(), "warning for %s: %s\n", args[0], text)
			})
			if err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			_, err = fmt.Fprintf(c.OutOrStdout(), "%s: %s.\n", args[0], result)
			return err
		},
	}
	c.Flags().BoolVar(&all, "all", false, "all agents of the namespace")
	p.selectorFlag(c)
	return c
}

// batch runs do for the selected agents, and prints each result as it arrives.
func (p *plugin) batch(c *cobra.Command, do action) error {
	agents, err := p.agents(c.Context(), false)
	if err != nil {
		return err
	}
	if len(agents) == 0 {
		return fmt.Errorf("no TauDaemon is selected in namespace %q; "+
			"list them with kubectl get taudaemons --show-labels", p.namespace)
	}
	var printing sync.Mutex
	var running sync.WaitGroup
	out := terminal.NewPrinter(c.OutOrStdout())
	failures := make([]bool, len(agents))
	for i := range agents {
		name := agents[i].Name
		running.Go(func() {
			result, err := do(c.Context(), name, func(text string) {
				printing.Lock()
				defer printing.Unlock()
				fmt.Fprintf(c.ErrOrStderr(), "warning for %s: %s\n", name, text)
			})
			label := name
			if _, skipped := errors.AsType[skipError](err); skipped {
				label += " skipped"
				result = err.Error()
			} else if err != nil {
				label += " FAILED"
				result = err.Error()
				failures[i] = true
			}
			printing.Lock()
			defer printing.Unlock()
			out.Linef("%s: %s.", label, strings.ReplaceAll(result, "\n", "; "))
		})
	}
	running.Wait()
	var failed []string
	for i := range agents {
		if failures[i] {
			failed = append(failed, agents[i].Name)
		}
	}
	if len(failed) > 0 {
		return fmt.Errorf("%s failed for %d of %d agents: %s",
			c.Name(), len(failed), len(agents), strings.Join(failed, ", "))
	}
	return out.Err()
}
