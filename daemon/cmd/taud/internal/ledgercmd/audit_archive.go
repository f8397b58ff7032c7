package ledgercmd

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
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
func auditArchive(c *cobra.Command, url, dir string, asJSON bool) error {
	var found archive.Audited
	err := downloadArchive(url, dir, func(a *archive.Archive) (err error) {
		found, err = a.Audit(c.Context(), dir, objectProgress(c.ErrOrStderr()))
		return err
	})
	if err != nil {
		return err
	}
	replayed, err := replay.Ledger(dir, progress(c))
	if err != nil {
		return cli.AsCheckFailure(err)
	}
	if err := checkURL(url, replayed.Money.Periods); err != nil {
		return err
	}
	v := verdictOn(&replayed)
	v.addArchive(&found)
	v.addSilence(replayed.Money.Position, time.Since(found.Last))
	if asJSON {
		return errors.Join(printJSON(c.OutOrStdout(), &replayed, &v, &found), v.err())
	}
	p := terminal.NewPrinter(c.OutOrStdout())
	p.Linef("key       %s", found.Key)
	p.Linef("head      %s is the hash of the last record", found.Head.Leaf)
	p.Linef("root      %s is a second hash, of all records, which signatures and proofs refer to", found.Head.Root)
	printObjects(p, &found.Fetched)
	printArrivals(p, &found.Arrivals)
	printReplayed(p, &replayed, replayedTheSame)
	return v.print(p, fmt.Sprintf("the archive holds one history of %d records up to %s",
		found.Head.Size, found.Last.UTC().Format(time.RFC3339)))
}

// checkURL returns a [cli.CheckError] unless every period belongs to the agent that an archive's URL names.
// An owner could otherwise copy a Paper agent's objects to the URL of a Live one.
func checkURL(url string, periods []audit.TermsPeriod) error {
	parsed, err := credential.ParseArchiveURL(url)
	if err != nil {
		return err
	}
	for i := range periods {
		t := &periods[i]
		// A name may begin with a namespace, which an archive's URL does not have.
		id := agentspec.Identity{Name: path.Base(t.Name), Mode: t.Mode, Market: v1alpha1.Market(t.Market)}
		_, wellFormed := agentspec.ParseIdentity(id.Path())
		if !wellFormed || !strings.HasSuffix(strings.TrimRight(parsed.Path, "/"), "/"+id.Path()) {
			return cli.CheckError{Err: fmt.Errorf(
				"records %d to %d belong to the agent %q, which this URL does not name",
				t.First, t.Last, id.Path())}
		}
	}
	return nil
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

// addSilence warns if an archive that ends with a position has been silent since. Its owner may be sitting out
// a loss right now.
func (v *verdict) addSilence(held *audit.Position, silence time.Duration) {
	if held != nil && silence >= max(audit.UnwatchedLimit, held.NextRecordWithin) {
		v.Warnings = append(v.Warnings, fmt.Sprint("a position is open, but no record has arrived for ",
			wholeSeconds(silence)))
	}
}

// addArchive adds what the store's history shows. A late order does not fail the audit, because an honest
// agent sells while the store is down.
func (v *verdict) addArchive(found *archive.Audited) {
	v.Incomplete = cmp.Or(found.Inconclusive, v.Incomplete)
	const late = "%s arrived %v from its recorded time, and may have been chosen with hindsight"
	if delay := wholeSeconds(found.Order); delay > punctualOrder {
		v.Warnings = append(v.Warnings, fmt.Sprintf(late, "an order", delay))
	} else if delay := wholeSeconds(found.Record); delay > punctualRecord { // Not to trade is a choice too.
		v.Warnings = append(v.Warnings, fmt.Sprintf(late, "a record", delay))
	}
}
