package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// action runs a command for one agent in p's namespace, and returns its result as a sentence. It
// calls warn with what the user must know before the command ends.
type action func(ctx context.Context, p *plugin, name string, warn func(string)) (string, error)

// skipError is the reason why a command does not apply to an agent. With --all and --selector, it
// is not a failure.
type skipError string

func (e skipError) Error() string { return string(e) }

// selectorFlag adds the flag --selector to a command.
func (p *plugin) selectorFlag(c *cobra.Command) {
	c.Flags().StringVarP(&p.selector, "selector", "l", "", "only the agents with these labels, such as desk=crypto")
}

// nameOrSelector checks the arguments of a command for one agent, the selected ones, or all.
func (p *plugin) nameOrSelector(c *cobra.Command, args []string) error {
	if len(args) > 0 && p.selector != "" {
		return errors.New("expected NAME or -l SELECTOR, found both")
	}
	return cobra.MaximumNArgs(1)(c, args)
}

var errNameEverywhere = errors.New("expected NAME or -A, found both")

// batchCommand returns a command that runs do for the agent that is named, or concurrently for all
// that --all or --selector select. A failure for one agent does not affect the others.
func (p *plugin) batchCommand(use, short string, do action) *cobra.Command {
	var all, everywhere bool
	c := &cobra.Command{
		Use: use + " (NAME | --all | -l SELECTOR)", Short: short, ValidArgsFunction: p.names,
		Args: func(_ *cobra.Command, args []string) error {
			if everywhere && len(args) > 0 {
				return errNameEverywhere
			}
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
				return p.batch(c, everywhere, do)
			}
			result, err := do(c.Context(), p, args[0], func(text string) {
				fmt.Fprintf(c.ErrOrStderr(), "warning for %s: %s\n", args[0], text)
			})
			if err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			return printResult(c, args[0], result)
		},
	}
	c.Flags().BoolVar(&all, "all", false, "all agents of the namespace")
	c.Flags().BoolVarP(&everywhere, "all-namespaces", "A", false, "with --all or -l, the agents of all namespaces")
	p.selectorFlag(c)
	return c
}

// printResult prints the result of a command to one agent. With --json, result is JSON.
func printResult(c *cobra.Command, name, result string) error {
	if asJSON, _ := c.Flags().GetBool("json"); !asJSON {
		result = name + ": " + result + "."
	}
	_, err := fmt.Fprintln(c.OutOrStdout(), result)
	return err
}

// batch runs do for the selected agents, and prints each result as it arrives.
func (p *plugin) batch(c *cobra.Command, everywhere bool, do action) error {
	agents, err := p.selected(c.Context(), everywhere)
	if err != nil {
		return err
	}
	var printing sync.Mutex
	var running sync.WaitGroup
	out := terminal.NewPrinter(c.OutOrStdout())
	var failed []string
	for i := range agents {
		name := agents[i].Name
		there := *p
		there.namespace = agents[i].Namespace
		if everywhere {
			name = there.namespace + "/" + name
		}
		running.Go(func() {
			result, err := do(c.Context(), &there, agents[i].Name, func(text string) {
				printing.Lock()
				defer printing.Unlock()
				fmt.Fprintf(c.ErrOrStderr(), "warning for %s: %s\n", name, inNamespace(text, &agents[i]))
			})
			printing.Lock()
			defer printing.Unlock()
			label := name
			if _, skipped := errors.AsType[skipError](err); skipped {
				label += " skipped"
				result = err.Error()
			} else if err != nil {
				label += " FAILED"
				result = err.Error()
				failed = append(failed, name)
			}
			out.Linef("%s: %s.", label, strings.ReplaceAll(inNamespace(result, &agents[i]), "\n", "; "))
		})
	}
	running.Wait()
	slices.Sort(failed)
	if len(failed) > 0 {
		return fmt.Errorf("%s failed for %d of %d agents: %s",
			c.Name(), len(failed), len(agents), strings.Join(failed, ", "))
	}
	return out.Err()
}
