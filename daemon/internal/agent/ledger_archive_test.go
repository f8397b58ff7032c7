package agent

import (
	"context"
	"encoding/json"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/witness"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// runArchived runs a daemon with small segments in a pod, until a condition holds after its start.
// It returns the daemon's last report, and whether its ledger lacks older records.
func runArchived(t *testing.T, dir string, api *oneLease, until func(*daemon) bool) (v1alpha1.Report, bool) {
	t.Helper()
	d := podDaemon(t, dir, api)
	d.Config.Ledger.SegmentBytes = 8 << 10
	d.Config.Ledger.SnapshotTicks = 5
	d.Config.Tick.Interval = 10 * time.Millisecond
	l, err := d.start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	pruned := d.ledger.HasPruned()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- l.Run(ctx) }()
	waitFor(t, "the end of a run", func() bool { return len(ended) > 0 || until(d) })
	stop()
	if err := d.end(ctx, l, d.endArchive(ctx, <-ended)); err != nil {
		t.Fatal(err)
	}
	return api.report(t), pruned
}

func TestWitnessAcceptsARestoreFromABaseLong(t *testing.T) {
	tier.Long(t) // A base is written after 5 s.
	store := &archivetest.Store{}
	server := httptest.NewServer(store)
	defer server.Close()
	dir := folder(t, "ledger: {archive: {secretRef: {name: archive}}}",
		"strategy: {signal: null, inbox: {secretRef: {name: secret}}}")
	put(t, secretOf(dir), "token", inboxToken)
	if err := archivetest.WriteSecret(filepath.Join(dir, "secrets", "archive"), server.URL); err != nil {
		t.Fatal(err)
	}
	api := newLease(nil)
	hasRecords := func(n uint64) func(*daemon) bool {
		return func(d *daemon) bool { return d.ledger.Head().Size >= n }
	}
	early, _ := runArchived(t, dir, api, hasRecords(30))
	// A base keeps the last boot records, and every hash until it lacks 256 records in a row.
	runArchived(t, dir, api, hasRecords(270))
	runArchived(t, dir, api, hasRecords(300))
	bases := len(store.Names("/base/"))
	last, _ := runArchived(t, dir, api, func(*daemon) bool { return len(store.Names("/base/")) > bases })

	for _, c := range []struct {
		name      string
		witnessed *v1alpha1.LedgerReport
		fromBase  bool
	}{
		{"the operator has witnessed the last report", last.Ledger, true},
		{"the operator has missed the reports since before the base", early.Ledger, false},
	} {
		if err := os.RemoveAll(filepath.Join(dir, "data")); err != nil {
			t.Fatal(err)
		}
		reported, err := json.Marshal(last)
		if err != nil {
			t.Fatal(err)
		}
		api.annotate(v1alpha1.AnnotationReport, string(reported))
		api.annotate(v1alpha1.AnnotationWitnessed, witnessedJSON(t, c.witnessed, ""))
		next, pruned := runArchived(t, dir, api, hasRecords(0))
		v := witness.Judge(witness.Case{Before: c.witnessed, Head: next.Ledger, Proof: next.Proof})
		if v.Outcome != witness.Accepted || next.Ledger.Size <= last.Ledger.Size {
			t.Errorf("%s: expected an accepted head above %d records, found %d and %+v",
				c.name, last.Ledger.Size, next.Ledger.Size, v)
		}
		if c.fromBase && !pruned {
			t.Errorf("%s: expected a restore from a base, found every record", c.name)
		}
	}
}
