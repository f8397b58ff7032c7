package ledgercmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

const replayedTheSame = "every decision came out exactly as recorded"

// replayGCPercent lets the heap grow further between collections, because a replay keeps only a few MiB.
const replayGCPercent = 300

// ReplayCommand returns taud replay.
func ReplayCommand() *cobra.Command {
	var asJSON bool
	var a cli.AgentFlags
	var inTau replay.TauOptions
	c := &cobra.Command{
		Use:   "replay LEDGER",
		Short: "Recompute every decision in a ledger byte for byte, and audit its money",
		Args:  cobra.ExactArgs(1),
		Long: "Recompute every decision in a ledger byte for byte, audit its money, and print a statement.\n" +
			"With --specs-dir, find the first tick at which those specs would have decided otherwise.\n" +
			"With --tau-bin, have the official Tau binary run the recorded specs and rules, at 0.1 to 0.5 s a tick.",
		RunE: func(c *cobra.Command, args []string) error {
			edited := a.Machine.SpecsDir != "" || a.Machine.Kernel != ""
			if err := checkTauFlags(c, &inTau, edited); err != nil {
				return err
			}
			if !state.InPod() { // There, garbage must not take the daemon's memory.
				defer debug.SetGCPercent(debug.SetGCPercent(replayGCPercent))
			}
			result := replayedTheSame
			if hasUntriedRules(&a, args[0], edited) {
				result = "the ledger agrees with its own rules, but those of " + a.File + " were not tried"
				fmt.Fprintf(c.ErrOrStderr(), "warning: the ledger was not written with the rules of %s, and a replay "+
					"does not try them; to try them, run %s\n", a.File, backtestOf(args[0], &a))
			}
			if inTau.Process.Binary != "" {
				return replayInTau(c, args[0], inTau, asJSON)
			}
			if edited {
				return replayEdited(c, args[0], &a, asJSON)
			}
			r, err := replay.Ledger(args[0], progress(c))
			if errors.As(err, new(*audit.Error)) || errors.As(err, new(*replay.DivergedError)) {
				return lastLineOf(cli.CheckError{Err: err})
			}
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			v := verdictOn(&r)
			if asJSON {
				return errors.Join(printJSON(c.OutOrStdout(), &r, &v, nil), lastLineOf(v.err()))
			}
			p := terminal.NewPrinter(c.OutOrStdout())
			printReplayed(p, &r, result)
			return lastLineOf(v.print(p, fmt.Sprintf("the money in %d records adds up", auditedRecords(&r))))
		},
	}
	cli.JSONFlag(c, &asJSON)
	addTauFlags(c, &inTau)
	c.Flags().StringVar(&a.Machine.SpecsDir, "specs-dir", "",
		"a folder of edited specs or rule files, to try on the recorded ticks")
	c.Flags().StringVar(&a.Machine.Kernel, "kernel", "", "an edited kernel, instead of kernel.tau in --specs-dir")
	return a.OnLedger(c, 1, 0)
}

// printReplayed prints what a replay has skipped, its result, and the audit of the money.
func printReplayed(p *terminal.Printer, r *replay.Result, result string) {
	if r.Pruned > 0 {
		p.Linef("%d records are pruned; the next %d precede the snapshot that the replay starts from, "+
			"and were only checked for corruption", r.Pruned, r.Passed)
	}
	for _, seq := range r.Trusted {
		p.Linef("the snapshot in record %d is trusted without replay: the records that led to it are pruned",
			seq)
	}
	printRanges(p, r)
	if r.Records > 0 {
		p.Linef("replayed %d records, %d ticks: %s", r.Records, r.Ticks, result)
	}
	if len(r.Money.Periods) > 0 {
		p.Linef("audited %d orders: the agent's accounts match its trades, and each order's size was allowed",
			r.Money.Orders)
		printStatement(p, explain.UnitsOf(r.Symbol), &r.Money)
	}
}

// replayEdited prints what the specs that a names would have changed in the ledger in dir.
func replayEdited(c *cobra.Command, dir string, a *cli.AgentFlags, asJSON bool) error {
	at, files, err := cli.FindEdited(a)
	if err != nil {
		return err
	}
	found, err := replay.Edited(dir, replay.Edit{
		Specs: func(p *core.Params) ([contract.Count]core.Spec, error) {
			return cli.ReadEdited(c.ErrOrStderr(), at, p.Strategy.Kind != "", len(files) > 0)
		},
		Rules: func(b *core.Boot) ([]rules.Rule, error) { return replaceRuleFiles(b, files) },
		Zone:  agentspec.LoadZone,
	}, progress(c))
	if err != nil {
		return cli.AsCheckFailure(err)
	}
	if asJSON {
		return json.NewEncoder(c.OutOrStdout()).Encode(found)
	}
	p := terminal.NewPrinter(c.OutOrStdout())
	if found.Pruned > 0 {
		p.Linef("%d records are pruned, so the edited specs continue from the recorded state after them. "+
			"An output that only they remember starts from its initial value.", found.Pruned)
	}
	for _, f := range found.Followed {
		p.Linef("Records %d to %d have %s, and were not compared.", f.First, f.Last, describeVersion(f))
	}
	d := found.Difference
	if d == nil && found.Ticks == 0 {
		return errors.Join(p.Err(), errors.New("the ledger has no tick that these specs can be compared with"))
	}
	if d == nil {
		p.Linef("The edited specs decide as recorded at all %d ticks that were compared.", found.Ticks)
		return p.Err()
	}
	u := explain.UnitsOf(found.Symbol)
	p.Linef("The edited specs first decide differently at tick %d, at %s.",
		d.Tick, time.UnixMilli(d.MS).UTC().Format(time.RFC3339))
	p.Linef("  recorded  %s", u.Tick(d.Recorded))
	if edited := u.Tick(d.Edited); edited != u.Tick(d.Recorded) {
		p.Linef("  edited    %s", edited)
	} else {
		p.Linef("  edited    The order is the same, but a signal of the kernel or an anomaly differs.")
	}
	printQuarantine(p, d)
	for i, change := range d.Changes {
		if i == 0 || change.Spec != d.Changes[i-1].Spec {
			p.Linef("%s", change.Spec)
		}
		p.Linef("  %-3s  %s is %s, and was %s", change.Direction, change.Stream, change.Edited, change.Recorded)
	}
	p.Linef("A replay ends here, because the agent would no longer be in the recorded state. "+
		"To see every trade that these specs change, run %s", backtestOf(dir, a))
	return p.Err()
}

// backtestOf returns the command that runs the agent and the specs that a names on the ledger in dir.
func backtestOf(dir string, a *cli.AgentFlags) string {
	flags := []suggest.Flag{
		{Name: "--data", Value: dir}, {Name: "--agent", Value: a.Agent},
		{Name: "--specs-dir", Value: a.Machine.SpecsDir}, {Name: "--kernel", Value: a.Machine.Kernel},
	}
	if a.FileGiven {
		flags = append(flags, suggest.Flag{Name: "--config", Value: a.File})
	}
	return "taud backtest" + suggest.Join(flags...)
}

// printQuarantine names the cause of a quarantine that only the edited specs begin.
func printQuarantine(p *terminal.Printer, d *replay.Difference) {
	q := &d.Edited.Quarantine
	if was := &d.Recorded.Quarantine; q.Active && (q.Incident != was.Incident || q.Reason != was.Reason) {
		spec, invariants := q.Culprit()
		p.Linef("            A quarantine begins: %s.", explain.QuarantineCause(q.Reason, spec, invariants))
	}
}
