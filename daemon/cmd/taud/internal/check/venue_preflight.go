package check

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/rehearsal"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// checkVenues runs the preflights of some agents of a file. They take turns, because they may share a
// key. One that fails does not hide the others. What several have in common is printed once.
func checkVenues(ctx context.Context, p *terminal.Printer, setups []*agent.Setup, file []*config.Config) error {
	siblings := agent.NewSiblings(file)
	p.Linef("")
	if len(setups) == 1 {
		return checkVenue(ctx, p, setups[0], siblings)
	}
	var failed []error
	var all preflight.Result
	var notes, problems Findings
	for _, s := range setups {
		result, note, err := venueChecks(ctx, s, siblings)
		if err == nil && !result.Passed() {
			err = errPreflight
		}
		if err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", s.Config.Resource.Name, err))
		}
		all = append(all, result...)
		notes.Add(s.Config, note...)
		for _, c := range result {
			if c.Verdict != preflight.Pass {
				problems.Add(s.Config, describeCheck(c))
			}
		}
	}
	for _, line := range notes.Lines(len(setups)) {
		p.Linef("%s", line)
	}
	if passed := passedByAll(all); len(passed) > 0 {
		p.Linef("%-8s %s", preflight.Pass, strings.Join(passed, ", "))
	}
	for _, text := range problems.texts {
		if names := problems.agents[text]; len(names) < len(setups) {
			text = explain.WithDetail(text, strings.Join(names, ", "))
		}
		p.Linef("%s", text)
	}
	if len(failed) > 0 {
		return errors.Join(failed...)
	}
	return printPassed(p, setups[0].Config, all)
}

// passedByAll returns the names of the checks that passed wherever they ran, each once.
func passedByAll(all preflight.Result) (names []string) {
	for _, c := range all {
		differs := func(other preflight.Check) bool { return other.Name == c.Name && other.Verdict != preflight.Pass }
		if !slices.Contains(names, c.Name) && !slices.ContainsFunc(all, differs) {
			names = append(names, c.Name)
		}
	}
	return names
}

var errPreflight = cli.CheckError{Err: errors.New(
	"the agent is not ready to trade, because a check failed; correct each row marked failed")}

// checkVenue prints every check of one agent, and returns errPreflight if one failed.
func checkVenue(ctx context.Context, p *terminal.Printer, s *agent.Setup, siblings *agent.Siblings) error {
	result, notes, err := venueChecks(ctx, s, siblings)
	if err != nil {
		return err
	}
	for _, note := range notes {
		p.Linef("%s", note)
	}
	printChecks(p, result)
	if !result.Passed() {
		return errPreflight
	}
	return printPassed(p, s.Config, result)
}

// venueChecks returns the preflight of an agent, and the checks of its streams and candles.
func venueChecks(
	ctx context.Context, s *agent.Setup, siblings *agent.Siblings,
) (result preflight.Result, notes []string, err error) {
	result, byDaemon, err := preflightOf(ctx, s, siblings)
	if err != nil {
		return nil, nil, err
	}
	if byDaemon {
		notes = []string{"a daemon is using this key, so these are the results of its last account check"}
	}
	result = withFeeds(ctx, s.Config, result)
	if rehearsal.Unfinished(s.Config.Paths.StateDir) {
		result = append(result, preflight.Check{Name: "rehearsal", Verdict: preflight.Warn, Text: rehearsal.Leftovers})
	}
	return result, notes, ctx.Err()
}

func printPassed(p *terminal.Printer, c *config.Config, checks preflight.Result) error {
	verdict := "the checks passed, so the exchange account is ready for this agent; nothing was traded"
	if c.Params.Pool {
		verdict = "the checks passed, so the wallet is ready for this agent; nothing was traded"
	}
	if c.Mode == config.ModePaper {
		verdict = "the checks passed for paper trading; your API key, fees and balance are checked only with mode: Live"
	}
	p.Linef("%s", verdict)
	streamDown := func(c preflight.Check) bool { return c.Name == rehearsal.StreamCheck && c.Verdict == preflight.Warn }
	if slices.ContainsFunc(checks, streamDown) {
		p.Linef("but a price stream does not work, so stops would react later")
	}
	return p.Err()
}

func describeCheck(c preflight.Check) string {
	return fmt.Sprintf("%-8s %-15s %s", c.Verdict, c.Name, terminal.Line(c.Text))
}

func printChecks(p *terminal.Printer, checks preflight.Result) {
	for _, c := range checks {
		p.Linef("%s", describeCheck(c))
	}
}

// preflightOf runs the preflight, unless a Live daemon is running. A request with that daemon's key
// could overtake its nonce and get an exit rejected, so the daemon's own result is returned.
func preflightOf(
	ctx context.Context, s *agent.Setup, siblings *agent.Siblings,
) (result preflight.Result, byDaemon bool, err error) {
	c := s.Config
	own := state.Of(c)
	var status report.Status
	if body, err := cli.AskStatus(ctx, own, c.Report.Listen); err != nil || json.Unmarshal(body, &status) != nil {
		status = report.Status{}
	}
	sameManifest := status.Report != nil && status.Report.ConfigDigest == "sha256:"+c.Digest
	if status.Report != nil && status.Report.Phase == v1alpha1.PhaseHalted {
		return agent.RefusedStart(status.Report.Reason + ": " + status.Report.Message), false, nil
	}
	head, err := replay.Head(c.Paths.LedgerDir) //nolint:contextcheck // it is whole or nothing
	paperLedger := err == nil && head.Boot != nil && head.Boot.Mode == string(config.ModePaper)
	if c.Mode == config.ModeLive && (sameManifest || !paperLedger && ledger.Locked(c.Paths.LedgerDir)) {
		switch {
		case !sameManifest:
			return nil, false, errors.New("a daemon is using this ledger and its key, " +
				"and does not report this manifest; " +
				"restart it to check the account, or stop it and check again")
		case status.Preflight == nil || status.Report.Preflight == v1alpha1.PreflightPending:
			return nil, false, errors.New("a daemon is using this key, " +
				"and checks the account once no position is held and no order is open; check again then")
		}
		return status.Preflight, true, nil
	}
	result, err = s.Preflight(ctx, siblings)
	return result, false, err
}
