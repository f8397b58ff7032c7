package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/agent/state"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/report"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
	"github.com/taudaemon/taudaemon/daemon/task"
)

// showAccount prints a row for each agent of a file, and their total. It returns a wrongError if one
// is not ready.
func (a *agentFlags) showAccount(c *cobra.Command, agents []*state.Agent, asJSON bool) error {
	statuses := make([]report.Status, len(agents))
	var asked task.Group
	for i, each := range agents {
		asked.Go(func() { statuses[i] = statusOf(c.Context(), each) })
	}
	asked.Wait()
	summary := report.Summarize(statuses)
	var notReady error
	for _, row := range summary.Rows {
		if !row.Ready {
			notReady = wrongError{errors.Join(notReady, fmt.Errorf("%s: %s", row.Name, row.Why))}
		}
	}
	out := c.OutOrStdout()
	if asJSON {
		return errors.Join(json.NewEncoder(out).Encode(summary), notReady)
	}
	p := terminal.NewPrinter(out)
	p.Linef("%d markets, %s", len(agents), agents[0].Mode)
	err := printSummary(out, &summary)
	for i, row := range summary.Rows {
		if row.Ready {
			for _, note := range a.notes(agents[i], &statuses[i], row.Why) {
				p.Linef("%s: %s", row.Name, note)
			}
		}
	}
	return errors.Join(err, p.Err(), notReady)
}

// statusOf returns an agent's status, or one with only the reason that there is none.
func statusOf(ctx context.Context, of *state.Agent) (s report.Status) {
	body, err := askStatus(ctx, of, "")
	if err := cmp.Or(err, json.Unmarshal(body, &s)); err != nil {
		return report.Status{Name: of.Name, Market: string(of.Market), NotReady: err.Error()}
	}
	return s
}

func printSummary(out io.Writer, s *report.Summary) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	amounts := func(u explain.Units, a *report.Amounts) string {
		return strings.Join([]string{
			u.Money(a.Equity), u.Money(a.Held), u.PnL(a.PnLToday), u.PnL(a.PnL), u.Money(a.MaxLossPerDay),
		}, "\t")
	}
	fmt.Fprintln(w, "NAME\tMARKET\tSTATE\tSTOP\tEQUITY\tHELD\tTODAY\tPNL\tDAILY LIMIT")
	var u explain.Units
	for _, row := range s.Rows {
		u = explain.UnitsOf(row.Market)
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n",
			row.Name, row.Market, row.State, cmp.Or(u.Price(row.StopPrice), "none"), amounts(u, &row.Amounts))
	}
	fmt.Fprintf(w, "total\t\t\t\t%s\n", amounts(u, &s.Total))
	return w.Flush()
}

// notes returns what the owner should know about a ready agent besides its row. blocked is why it
// may not buy, or "".
func (a *agentFlags) notes(of *state.Agent, s *report.Status, blocked string) (all []string) {
	if blocked != "" {
		all = append(all, blocked)
	}
	if r := s.Report; r.BuyRequest != nil || r.UnresolvedOrder != nil || r.Position.ExitPending {
		all = append(all, "an order is waiting; see taud status --agent "+of.Name)
	}
	return append(all, troubles(a.manifestOf(of), of, s.Report)...)
}
