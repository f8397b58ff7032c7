package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// An audit warns of longer delays than these. An agent uploads an order's record at once and any
// other within a minute, and retries after 5 s.
const (
	punctualOrder  = 10 * time.Second
	punctualRecord = 2 * time.Minute
)

// auditArchive copies the archive at url to the new folder dir, checks the bucket's history, and
// replays the copy. It keeps a copy that fails only the replay, as evidence.
func auditArchive(c *cobra.Command, url, dir string) error {
	var found archive.Audited
	err := downloadArchive(url, dir, func(a *archive.Archive) (err error) {
		found, err = a.Audit(c.Context(), dir, objectProgress(c.ErrOrStderr()))
		return err
	})
	if err != nil {
		return err
	}
	p := terminal.NewPrinter(c.OutOrStdout())
	p.Linef("key       %s", found.Key)
	p.Linef("head      %s is the hash of the last record", found.Head.Leaf)
	p.Linef("root      %s is a second hash, of all records, which signatures and proofs refer to", found.Head.Root)
	printObjects(p, &found.Fetched)
	printArrivals(p, &found.Arrivals)
	replayed, err := replay.Ledger(dir, progress(c.ErrOrStderr()))
	if err != nil {
		return cli.AsCheckFailure(err)
	}
	printReplayed(p, &replayed, replayedTheSame)
	switch {
	case found.Inconclusive != "":
		return errors.New(found.Inconclusive)
	case len(replayed.Followed) > 0:
		return errors.New("the archive holds one history, but some records have another logic version " +
			"and were not replayed")
	}
	p.Linef("%s", auditPassed(&found))
	return p.Err()
}

func printArrivals(p *terminal.Printer, a *archive.Arrivals) {
	if a.First.IsZero() {
		return
	}
	orders := "there was no order, every record arrived"
	if a.HasOrders {
		orders = fmt.Sprintf("an order arrived within %v, every record", wholeSeconds(a.Order))
	}
	p.Linef("stored    from %s to %s; %s within %v, and the longest silence was %v",
		a.First.UTC().Format(time.RFC3339), a.Last.UTC().Format(time.RFC3339), orders,
		wholeSeconds(a.Record), wholeSeconds(a.Silence))
}

// wholeSeconds rounds a duration to the resolution of a store's clock.
func wholeSeconds(d time.Duration) time.Duration { return max(d.Round(time.Second), time.Second) }

// auditPassed returns the last line of an audit that has passed. A late order does not fail the
// audit, because an honest agent sells while the store is down.
func auditPassed(found *archive.Audited) string {
	history := fmt.Sprintf("the archive holds one history of %d records up to %s",
		found.Head.Size, found.Last.UTC().Format(time.RFC3339))
	const warning = "The audit passed with a warning: %s, but %s arrived %v from its recorded time, " +
		"and may have been chosen with hindsight."
	if delay := wholeSeconds(found.Order); delay > punctualOrder {
		return fmt.Sprintf(warning, history, "an order", delay)
	}
	if delay := wholeSeconds(found.Record); delay > punctualRecord { // Not to trade is a choice too.
		return fmt.Sprintf(warning, history, "a record", delay)
	}
	return "The audit passed: " + history + ", and every decision in it replays."
}

// auditNotPassed turns an audit's error into its last line. It keeps only the text of the cause,
// which describeWrong would split into two lines.
func auditNotPassed(err error) error {
	switch {
	case err == nil, errors.Is(err, context.Canceled):
		return err
	case errors.As(err, new(cli.CheckError)):
		return cli.CheckError{Err: errors.New("The audit failed: " + err.Error() + ".")}
	}
	return errors.New("The audit is incomplete: " + err.Error() + ".")
}
