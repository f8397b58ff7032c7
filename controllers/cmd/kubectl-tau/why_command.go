package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

// explanation is what `why` prints as JSON.
type explanation struct {
	Name string `json:"name"`
	// Tick is absent if no report could be read.
	Tick uint64 `json:"tick,omitempty"`
	// State is absent with --tick or --specs, because the ledger does not have it.
	State v1alpha1.State `json:"state,omitempty"`
	Why   string         `json:"why"`
	// Trace is the daemon's trace.Tick, and present only with --specs.
	Trace json.RawMessage `json:"trace,omitempty"`
}

func whyCommand(p *plugin) *cobra.Command {
	var tick uint64
	var specs bool
	c := &cobra.Command{
		Use: "why NAME", Short: "Explain a tick: the strategy's signal, and what the agent did or why it did nothing",
		Args: cobra.ExactArgs(1), ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			if tick != 0 || specs {
				return p.whyAt(c, args[0], tick, specs)
			}
			td, err := p.agent(c.Context(), args[0])
			if err != nil {
				return err
			}
			v := p.view(c.Context(), td)
			if p.output.structured() {
				return p.output.write(c.OutOrStdout(), explanation{
					Name:  td.Name,
					Tick:  uint64(v.report.Tick),
					State: td.Status.State,
					Why:   withUnusedSources(explainState(v, time.Now()), v),
				})
			}
			if v.report.Decision == "" || td.Status.State != v1alpha1.StateRunning ||
				td.Status.UnresolvedOrder != nil || v.stale(time.Now()) {
				return describe(c.OutOrStdout(), v, time.Now())
			}
			_, err = fmt.Fprintln(c.OutOrStdout(), withUnusedSources(v.report.Decision, v))
			return err
		},
	}
	c.Flags().Uint64Var(&tick, "tick", 0, "tick number (default: the last reported tick)")
	c.Flags().BoolVar(&specs, "specs", false, "also show the guards, and the inputs and outputs of each spec")
	p.outputFlag(c)
	return c
}

// withUnusedSources ends an explanation with the price sources that fail or disagree, if there are any.
func withUnusedSources(why string, v *view) string {
	return strings.TrimSpace(why + " " + status.UnusedSources(&v.report))
}

// whyAt prints the explanation of a tick from the agent's ledger.
func (p *plugin) whyAt(c *cobra.Command, name string, tick uint64, specs bool) error {
	args := []string{"why", "--tick", strconv.FormatUint(tick, 10)}
	if specs {
		args = append(args, "--specs")
	}
	if !p.output.structured() {
		return p.run(c.Context(), name, c.OutOrStdout(), c.ErrOrStderr(), args...)
	}
	args = append(args, "--json")
	var text bytes.Buffer
	if err := p.run(c.Context(), name, &text, c.ErrOrStderr(), args...); err != nil {
		return err
	}
	var e explanation
	if err := json.Unmarshal(text.Bytes(), &e); err != nil {
		return fmt.Errorf("the response of the daemon of %s: %w", name, err)
	}
	e.Name = name
	return p.output.write(c.OutOrStdout(), e)
}
