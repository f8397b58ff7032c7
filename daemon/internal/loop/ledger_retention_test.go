package loop_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// commanded is a Leadership whose commands may change at any time.
type commanded struct {
	*lease.Unfenced
	commands atomic.Pointer[v1alpha1.Commands]
}

func (c *commanded) Commands() v1alpha1.Commands { return *c.commands.Load() }

func (c *commanded) order(r v1alpha1.RetentionCommand) {
	c.commands.Store(&v1alpha1.Commands{Retention: r})
}

// anchored returns the command that the operator gives when it has witnessed the agent's ledger as
// it is now.
func anchored(r *agenttest.Agent, keep time.Duration) v1alpha1.RetentionCommand {
	head := r.Ledger.Head()
	return v1alpha1.RetentionCommand{KeepMillis: keep.Milliseconds(), Origin: r.Ledger.Origin(), Size: int64(head.Size),
		Root: head.Root.String()}
}

// aged returns an agent whose ledger has many sealed segments. They are three hours old, and
// nothing happened for a day since.
func aged(t *testing.T) (*agenttest.Agent, *commanded) {
	r := agenttest.New(t)
	c := &commanded{Unfenced: lease.NewUnfenced(1)}
	c.order(v1alpha1.RetentionCommand{})
	r.Leadership = c
	r.Price = agenttest.Wave
	r.LedgerOptions.SegmentBytes = 20_000
	r.LedgerOptions.Durability = ledger.Always
	if dir, err := os.MkdirTemp("/dev/shm", "taud"); err == nil {
		t.Cleanup(func() { _ = os.RemoveAll(dir) })
		r.Dir = dir
	}
	r.Start()
	r.Tick(300)
	r.Crash() // all that is full is sealed
	r.Clock.Advance(3 * time.Hour)
	r.Start()
	return r, c
}

func verified(r *agenttest.Agent) ledger.VerifyResult {
	r.T.Helper()
	v, err := ledger.Verify(r.Dir, ledger.VerifyOptions{})
	r.Must(err)
	return v
}

// prunedAtLast ticks until the pruner has run in the background.
func prunedAtLast(r *agenttest.Agent) {
	r.T.Helper()
	for begun := time.Now(); verified(r).Pruned == 0; {
		if time.Since(begun) > time.Minute {
			r.T.Fatal("nothing was pruned in a minute")
		}
		r.Tick(10) // a snapshot
	}
}

func TestOldSegmentsArePrunedInTheBackgroundAndTheLedgerGoesOn(t *testing.T) {
	r, c := aged(t)
	o := &operator{}
	o.accepts(r, "before")
	c.order(anchored(r, time.Hour))
	stop := r.Loop.StartMaintenance(t.Context())
	prunedAtLast(r)
	stop()
	before := verified(r)
	o.accepts(r, "a proof that leads over what is pruned")

	// The remaining records are proven, scrubbed, replayed and continued.
	kept := 0
	for seq := range r.Ledger.Head().Size {
		p, err := ledger.Prove(r.Dir, seq)
		if errors.As(err, new(*ledger.PrunedError)) || seq >= before.Checkpoint.Size {
			continue
		}
		r.Must(err)
		if _, _, err := p.Verify(o.known.Key); err != nil {
			t.Fatalf("proof of record %d: %v", seq, err)
		}
		kept++
	}
	if kept < 20 {
		t.Errorf("only %d records have a proof", kept)
	}
	r.Must(r.Ledger.Scrub(t.Context(), 1<<40))
	for range 2 {
		r.Restart()
		r.Tick(25)
		o.accepts(r, "after another boot")
	}
	found, err := replay.Ledger(r.Dir, nil)
	r.Must(err)
	head := r.Ledger.Head().Size
	if found.Pruned != verified(r).Pruned || found.Records+found.Pruned+found.Passed != head ||
		len(found.Trusted) == 0 || found.Ticks == 0 {
		t.Errorf("replay of %d records: %+v", head, found)
	}
	inGaps := uint64(0)
	for _, gap := range found.Gaps {
		inGaps += gap.Last - gap.First + 1
	}
	if inGaps != found.Pruned+found.Passed {
		t.Errorf("want gaps of %d records, got %+v", found.Pruned+found.Passed, found.Gaps)
	}
	compared, err := replay.Edited(r.Dir, replay.Edit{
		Rules: func(*core.Boot) ([]rules.Rule, error) { return nil, nil },
		Specs: func(*core.Params) ([contract.Count]core.Spec, error) {
			return specfiles.Find(&config.Paths{}, false).Read()
		},
	}, nil)
	if err != nil || compared.Difference != nil || compared.Ticks != found.Ticks || compared.Pruned != found.Pruned {
		t.Errorf("expected unchanged specs to agree at %d ticks, found %+v, %v", found.Ticks, compared, err)
	}
	if a := r.LastTick().Anomalies; len(a) > 0 {
		t.Errorf("expected no anomaly of it, found %+v", a)
	}
	// Records that were kept for an earlier start may go now. Nothing old is left after that.
	c.order(anchored(r, time.Hour))
	_, err = r.Loop.Prune(t.Context(), r.Time.Wall().UnixMilli())
	r.Must(err)
	if done, err := r.Loop.Prune(t.Context(), r.Time.Wall().UnixMilli()); err != nil || done != (ledger.Pruned{}) {
		t.Errorf("expected nothing more to prune, found %+v, %v", done, err)
	}
	r.Crash()
}

func TestReplayGoesThroughAWholeLedgerAndStopsAtALie(t *testing.T) {
	r := agenttest.New(t)
	r.Price = agenttest.Wave
	r.Start()
	r.Tick(50)
	r.Crash()
	size := uint64(len(r.Records()))
	if found, err := replay.Ledger(r.Dir, nil); err != nil || found.Records != size || found.Ticks != 50 ||
		found.Pruned+found.Passed != 0 || found.Trusted != nil {
		t.Fatalf("%d records: %+v, %v", size, found, err)
	}
	r.Start()
	rec := r.Records()[2]
	_, err := r.Ledger.Commit(ledger.KindTick, rec.UnixMilli+500_000, 2,
		[]byte(strings.Replace(string(rec.Body()), `"tick":2`, `"tick":51`, 1)))
	r.Must(err)
	r.Crash()
	if _, err := replay.Ledger(r.Dir, nil); !errors.As(err, new(*replay.DivergedError)) {
		t.Fatalf("expected a replay.DivergedError, found %v", err)
	}
}

func TestNothingIsPrunedOnAnOrderThatCannotBeRight(t *testing.T) {
	r, c := aged(t)
	good := anchored(r, time.Hour)
	for name, x := range map[string]struct {
		change func(*v1alpha1.RetentionCommand)
		want   string
	}{
		"less than an hour": {func(o *v1alpha1.RetentionCommand) { o.KeepMillis = 3_599_999 },
			"at least 3600000 ms, found one for 3599999"},
		"less than nothing": {func(o *v1alpha1.RetentionCommand) { o.KeepMillis = -1 }, "found one for -1"},
		"no root":           {func(o *v1alpha1.RetentionCommand) { o.Root = "" }, "the root of the witnessed head"},
		"another root": {func(o *v1alpha1.RetentionCommand) { o.Root = strings.Repeat("0", 64) },
			"anchor: expected the root"},
		"another ledger": {func(o *v1alpha1.RetentionCommand) { o.Origin = "taudaemon.io/ledger/x" },
			"anchor: expected the origin"},
		"more than the ledger":  {func(o *v1alpha1.RetentionCommand) { o.Size += 1000 }, "at most the ledger's"},
		"a witness of nothing":  {func(o *v1alpha1.RetentionCommand) { o.Size = -1 }, "anchor: expected the root"},
		"longer than there are": {func(o *v1alpha1.RetentionCommand) { o.KeepMillis = 1 << 62 }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			bad := good
			x.change(&bad)
			c.order(bad)
			done, err := r.Loop.Prune(t.Context(), r.Time.Wall().UnixMilli())
			if (err == nil) != (x.want == "") || err != nil && !strings.Contains(err.Error(), x.want) ||
				done != (ledger.Pruned{}) {
				t.Errorf("expected %q and nothing pruned, found %v, %+v", x.want, err, done)
			}
		})
	}
	if v := verified(r); v.Pruned != 0 {
		t.Fatalf("%d records are gone", v.Pruned)
	}
	c.order(good)
	if done, err := r.Loop.Prune(t.Context(), r.Time.Wall().UnixMilli()); err != nil || done.Segments == 0 {
		t.Errorf("the good one: %+v, %v", done, err)
	}
	r.Crash()
}

// archivedUpTo is an archive that has the records up to a checkpoint.
type archivedUpTo struct{ head ledger.Checkpoint }

func (a *archivedUpTo) Await(context.Context, uint64) error { return nil }
func (a *archivedUpTo) Err() error                          { return nil }
func (a *archivedUpTo) Archived() ledger.Checkpoint         { return a.head }

func TestOutsideAPodOnlyArchivedRecordsArePruned(t *testing.T) {
	r, _ := aged(t)
	r.Crash()
	archive := &archivedUpTo{}
	r.Spec = agenttest.DefaultSpec + "ledger: {retention: 1h, archive: {secretRef: {name: a}}}\n"
	r.Archive = archive
	r.Start()
	if done, err := r.Loop.Prune(t.Context(), r.Time.Wall().UnixMilli()); err != nil || done != (ledger.Pruned{}) {
		t.Fatalf("with an empty archive: %+v, %v", done, err)
	}
	archive.head = ledger.Checkpoint{Origin: r.Ledger.Origin(), Size: r.Ledger.Head().Size, Root: r.Ledger.Head().Root}
	stop := r.Loop.StartMaintenance(t.Context())
	prunedAtLast(r)
	stop()
	r.Restart()
	r.Crash()
}

func TestDamagedSegmentIsNotPrunedButAnIncident(t *testing.T) {
	r, c := aged(t)
	names, err := filepath.Glob(filepath.Join(r.Dir, "*.zst"))
	r.Must(err)
	slices.Sort(names)
	content, err := os.ReadFile(names[1])
	r.Must(err)
	content[len(content)/2] ^= 1
	r.Must(errors.Join(os.Remove(names[1]), os.WriteFile(names[1], content, 0o600)))
	c.order(anchored(r, time.Hour))
	r.Tick(10)
	// Only the pruner runs here: the scrubber would find the damage too.
	r.Loop.Retain(t.Context())
	r.Tick(2)
	if q := r.State().Quarantine; q.Reason != core.LedgerDamaged || !q.Manual {
		t.Fatalf("%+v", q)
	}
	if now, err := os.ReadFile(names[1]); err != nil || string(now) != string(content) {
		t.Fatalf("the evidence: %v", err)
	}
	r.Crash()
}
