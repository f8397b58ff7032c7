package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// summarize asks the agents' daemons for their status. It also returns a cli.CheckError if one is
// neither ready nor idle: see state.Selector.Idle. A suspended agent is no failure while another one runs.
func summarize(ctx context.Context, a *cli.AgentFlags, agents []*state.Agent) (_ report.Summary, notReady error) {
	statuses := make([]report.Status, len(agents))
	var asked task.Group
	for i, each := range agents {
		asked.Go(func() { statuses[i] = statusOf(ctx, a, each) })
	}
	asked.Wait()
	idle := state.Among(a.Idle(agents))
	anyRuns := slices.ContainsFunc(agents, (*state.Agent).Running)
	excused := func(each *state.Agent) bool { return idle(each) || anyRuns && a.Suspended(each) }
	for i := range statuses {
		if s := &statuses[i]; s.Failure() != "" && !excused(agents[i]) {
			notReady = cli.CheckError{Err: errors.Join(notReady, fmt.Errorf("%s: %s", s.Name, s.Failure()))}
		}
	}
	return report.Summarize(statuses, otherResults(a, agents)...), notReady
}

// otherResults returns the results of agents that share the data folder and mode but are not in the
// portfolio. It returns nil unless the command is for a whole portfolio.
func otherResults(a *cli.AgentFlags, agents []*state.Agent) []report.Other {
	if !a.NamesPortfolio() || len(agents) == 0 {
		return nil
	}
	return portfolio.Others(a.DataDir(), agents)()
}

// showJSON prints one report.Summary, whether the agents run or not.
func showJSON(c *cobra.Command, a *cli.AgentFlags, agents []*state.Agent) error {
	summary, notReady := summarize(c.Context(), a, agents)
	return errors.Join(json.NewEncoder(c.OutOrStdout()).Encode(summary), notReady)
}

// showPortfolio prints a row for each agent of a file, and their total. It returns a cli.CheckError
// if one is not ready.
func showPortfolio(c *cobra.Command, a *cli.AgentFlags, agents []*state.Agent) error {
	summary, notReady := summarize(c.Context(), a, agents)
	out := c.OutOrStdout()
	p := terminal.NewPrinter(out)
	started := func(row report.Row) bool { return row.State != status.StateStopped }
	if !slices.ContainsFunc(summary.Agents, started) { // every cell of the table would be unknown
		p.Linef("%d markets, %s, all stopped. taud run starts them.", len(agents), agents[0].Mode)
		return errors.Join(p.Err(), notReady)
	}
	simulated := slices.ContainsFunc(summary.Agents, func(row report.Row) bool { return row.SimulatedPrices })
	p.Linef("%d markets, %s%s", len(agents), agents[0].Mode, pricesNote(simulated))
	err := summary.Print(out)
	for i, row := range summary.Agents {
		if row.State == status.StateStopped && notReady == nil { // Otherwise the error has this line.
			p.Linef("%s: %s", row.Name, row.Problem)
		}
		if row.Status.Ready() {
			for _, note := range notesOn(a, agents[i], &row.Status, row.Problem) {
				p.Linef("%s: %s", row.Name, note)
			}
		}
	}
	return errors.Join(err, p.Err(), notReady)
}

// lastRun returns sentences on how a stopped agent's last daemon ended, and on what it held.
func lastRun(of *state.Agent) string {
	if failure := of.Daemon.Failure; failure != "" {
		return "Its last run ended with an error (" + strings.ReplaceAll(failure, "\n", "; ") + "). " + lastHeld(of)
	}
	return lastHeld(of)
}

// lastHeld returns a sentence on the position with which a stopped agent's ledger ends.
func lastHeld(of *state.Agent) string {
	head, err := replay.Head(of.LedgerDir)
	switch {
	case err != nil:
		return explain.Sentences(explain.WithDetail("what it last held is unknown", err.Error()))
	case head.Boot == nil:
		return "It has no ledger here."
	case ledger.Provisional(of.LedgerDir):
		return "Its restored ledger has not taken over, and may be another account's."
	}
	s := &head.State
	u := explain.UnitsOf(string(of.Market))
	text := "Its ledger ends with no position"
	if s.Position.Qty != 0 {
		text = "Its ledger ends with a position of " + u.Quantity(s.Position.Qty.String())
	}
	switch {
	case s.Protected() && !s.SaleRests():
		text += " and a stop order at the exchange, set at " + u.Price(s.Stop().Trigger.String()) +
			", which may have sold since"
	case s.Open != nil:
		text += " and an open order, which may have filled since"
	}
	if s.Halted != "" {
		text += ". It was halted (" + s.Halted + "), so run taud resume --agent " + of.Path() + " before taud run"
	}
	return text + "."
}

// statusOf returns an agent's status, or one with only the reason that there is none.
func statusOf(ctx context.Context, a *cli.AgentFlags, of *state.Agent) report.Status {
	none := report.Status{Name: of.Name, Mode: of.Mode, Market: string(of.Market)}
	s := none
	body, err := cli.AskStatus(ctx, of, a.Machine.Listen)
	if err == nil {
		decoder := json.NewDecoder(bytes.NewReader(body))
		decoder.UseNumber() // the detail keeps all its digits
		err = decoder.Decode(&s)
	}
	switch {
	case err == nil:
		return s
	case errors.Is(err, cli.ErrNotRunning) && a.Suspended(of):
		none.NotReady = status.NotReady{Code: status.Stopped, Detail: err.Error() + ". " + suspendedNote}
	case errors.Is(err, cli.ErrNotRunning):
		//nolint:contextcheck // it reads only local files
		none.NotReady = status.NotReady{Code: status.Stopped, Detail: err.Error() + ". " + lastRun(of)}
	default:
		none.NotReady = status.NotReady{Code: status.NoStatus, Detail: err.Error()}
	}
	return none
}

// notesOn returns what the owner should know about a ready agent besides its row. blocked is why it
// may not buy, or "".
func notesOn(a *cli.AgentFlags, of *state.Agent, s *report.Status, blocked string) (all []string) {
	for _, p := range (status.Told{s.Report.Blocked().Code}).Problems(s.Report.Problems) {
		all = append(all, status.Problem(&p))
	}
	if blocked != "" {
		all = append(all, blocked)
		if v := agentStatus(of, s).Verdict; v.Command != "" {
			all = append(all, v.NextStep())
		}
	}
	if r := s.Report.BuyRequest.At(time.Now()); r != nil {
		text := status.Request(explain.UnitsOf(string(of.Market)), r)
		if !r.Approved {
			text += " Run " + agentStatus(of, s).Command("approve", r.ID) + " (or deny in place of approve)"
		}
		all = append(all, text)
	}
	for _, warning := range []string{s.Report.LimitWarning, s.Report.StrategyWarning, s.Report.SecretWarning} {
		if warning != "" {
			all = append(all, warning)
		}
	}
	if old := status.OldPrice(&s.Report.Position, time.Now()); old != "" {
		all = append(all, "its amounts are "+old)
	}
	if left := s.Report.Position.Remainder; left != "" {
		all = append(all, "a remainder of "+explain.UnitsOf(s.Market).Quantity(left)+" is "+explain.RemainderNote)
	}
	switch see := "; see taud status --agent " + of.Name; {
	case s.Report.UnresolvedOrder.Progresses():
		all = append(all, "a transaction is not final yet")
	case s.Report.UnresolvedOrder != nil:
		all = append(all, "an order has no final status yet"+see)
	case s.Report.Position.Missing != "":
		all = append(all, "coins of its position are missing from the account, so nothing guards them"+see)
	case s.Report.Position.ExitPending:
		all = append(all, "it is trying to sell"+see)
	}
	return append(all, statusWarnings(resourceOf(a, of), of, s.Report)...)
}
