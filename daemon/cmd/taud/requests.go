package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	requests "github.com/taudaemon/taudaemon/daemon/command"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/lease"
)

const requestHelp = "\n\nThe request is left in the data folder of the configuration, for the daemon that runs there, or in a pod:" +
	"\n  kubectl exec NAME-taud-0 -- /taud %s --config /etc/taud/taud.toml" +
	"\nIt prints the daemon's answer in one line. Exit code 0: carried out. 1: nothing changed, and the answer says why." +
	"\n2: no daemon, or no answer in time; the request then waits, and the next start of the daemon takes it up."

func haltCommand() *cobra.Command {
	var f requestFlags
	var r requests.Request
	c := &cobra.Command{
		Use: "halt", Short: "End the ticking of the daemon on this machine, and keep it from starting again until it is released",
		Args: cobra.NoArgs,
		Long: "End the ticking of the daemon on this machine. Open orders are settled, the position is KEPT and no longer watched, and the" +
			"\nledger says so. A start is refused, also after a crash, until taud release." + fmt.Sprintf(requestHelp, "halt"),
		RunE: func(c *cobra.Command, _ []string) error { return f.give(c.Context(), c.OutOrStdout(), r) },
	}
	f.flags(c)
	c.Flags().StringVar(&r.Halt, "reason", "ordered on this machine", "why, for the ledger and the status; one line of at most 500 bytes")
	return c
}

func flattenCommand() *cobra.Command {
	var f requestFlags
	c := &cobra.Command{
		Use: "flatten", Short: "Sell the position now, and buy nothing until it is released", Args: cobra.NoArgs,
		Long: "Sell the position now, and buy nothing until taud release. The daemon goes on ticking." + fmt.Sprintf(requestHelp, "flatten"),
		RunE: func(c *cobra.Command, _ []string) error {
			return f.give(c.Context(), c.OutOrStdout(), requests.Request{Flatten: true})
		},
	}
	f.flags(c)
	return c
}

func releaseCommand() *cobra.Command {
	var f requestFlags
	r := requests.Request{Release: true}
	c := &cobra.Command{
		Use: "release", Short: "End what taud halt or taud flatten ordered, and release the quarantine's incident", Args: cobra.NoArgs,
		Long: "End what taud halt or taud flatten ordered, and release the incident of the quarantine that is on. With --incident, only that" +
			"\nincident is released, and not one that nobody has looked at yet. A halt that the operator ordered stays: see docs/witness.md." +
			fmt.Sprintf(requestHelp, "release"),
		RunE: func(c *cobra.Command, _ []string) error { return f.give(c.Context(), c.OutOrStdout(), r) },
	}
	f.flags(c)
	c.Flags().StringVar(&r.Incident, "incident", "", "the incident to release, such as q41 (default: the present one, unless it is PositionGone)")
	return c
}

// requestFlags are the flags of every request.
type requestFlags struct {
	config string
	wait   time.Duration
	json   bool
}

func (f *requestFlags) flags(c *cobra.Command) {
	configFlag(c, &f.config)
	c.Flags().DurationVar(&f.wait, "wait", 30*time.Second, "how long to wait for the daemon's answer")
	c.Flags().BoolVar(&f.json, "json", false, "print the answer as JSON")
}

// give submits the request and prints the daemon's response.
func (f *requestFlags) give(ctx context.Context, out io.Writer, r requests.Request) error {
	cfg, err := config.Load(f.config)
	if err != nil {
		return err
	}
	given, err := requests.Submit(cfg.Paths.DataDir, r)
	if err != nil {
		return err
	}
	// In a pod, a daemon is always restarted.
	if os.Getenv(lease.EnvPodUID) == "" && !requests.DaemonRuns(cfg.Paths.DataDir) {
		return fmt.Errorf("no daemon runs on %s: the request waits, and the next taud run takes it up; delete %s to take it back",
			cfg.Paths.DataDir, given.Path())
	}
	ctx, cancel := context.WithTimeout(ctx, f.wait)
	defer cancel()
	answer, err := given.Wait(ctx)
	switch {
	case errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled):
		return fmt.Errorf("expected an answer within %v, found none: no daemon ticks on %s, or it is halted for something else; the request "+
			"waits for its next start in %s; delete that file to take it back",
			f.wait, cfg.Paths.DataDir, given.Path())
	case err != nil:
		return err
	case !answer.Done:
		err = wrongError{errors.New(answer.Text)}
		if !f.json {
			return err
		}
	}
	if f.json {
		return errors.Join(err, json.NewEncoder(out).Encode(answer))
	}
	_, err = fmt.Fprintln(out, answer.Text)
	return err
}
