package loop_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/controllers/witness"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// backedUp makes a backup while the agent ticks, with a position or without one.
func backedUp(r *agenttest.Agent) (dir string, result ledger.VerifyResult) {
	r.T.Helper()
	dir = filepath.Join(r.T.TempDir(), "backup")
	type answer struct {
		ledger.VerifyResult
		err error
	}
	done := make(chan answer)
	go func() {
		result, err := ledger.Backup(r.Dir, dir, nil)
		done <- answer{result, err}
	}()
	for {
		select {
		case a := <-done:
			r.Must(a.err)
			return dir, a.VerifyResult
		default:
			r.Tick(1)
		}
	}
}

// restore makes a ledger from the backup, with a new origin.
func restore(r *agenttest.Agent, backup string) (dir string) {
	r.T.Helper()
	dir = filepath.Join(r.T.TempDir(), "restored")
	was, _, err := ledger.Restore(backup, dir, r.Time.Wall().UnixMilli(), nil)
	r.Must(err)
	recs := (&agenttest.Agent{T: r.T, Dir: dir}).Records()
	last := recs[len(recs)-1]
	var body struct{ Restore ledger.Restored }
	if r.Must(json.Unmarshal(last.Body(), &body)); body.Restore != was || last.Kind != ledger.KindCommand ||
		was.Size != last.Seq {
		r.T.Fatalf("expected a last record that names the backup's head %+v, found %s", was, last.Body())
	}
	return dir
}

// TestBackupOfTheRunningDaemonIsRestoredUnderANewLineageThroughTheLoop makes backups at several
// moments, until one had a position and one had none. The machine decides how many ticks pass
// during a backup.
func TestBackupOfTheRunningDaemonIsRestoredUnderANewLineageThroughTheLoop(t *testing.T) {
	held := map[bool]bool{}
	for after := 25; after < 29 || len(held) < 2 && after < 60; after++ {
		t.Run(fmt.Sprint(after, " ticks"), func(t *testing.T) {
			r := durableAgent(t)
			o := &operator{}
			r.LedgerOptions.SegmentBytes = 20_000
			r.Start()
			r.Tick(after)
			o.accepts(r, "the original")
			backup, found := backedUp(r)
			dir := restore(r, backup)

			// The copy begins with the original's state at the backup's end.
			before := &replay.Replayer{}
			for _, rec := range (&agenttest.Agent{T: t, Dir: backup}).Records() {
				r.Must(before.Apply(rec))
			}
			held[before.State.Position.Qty > 0] = true
			restored := startOn(r, dir)
			if s := restored.State(); s.Tick != before.State.Tick || s.Position != before.State.Position ||
				s.RealizedPnL != before.State.RealizedPnL {
				t.Fatalf("expected the state of tick %d, %+v, found that of tick %d, %+v",
					before.State.Tick, before.State.Position, s.Tick, s.Position)
			}
			if restored.Ledger.Origin() == r.Ledger.Origin() {
				t.Fatal("the copy passes for the original by its name")
			}
			restored.Tick(40)
			replayed, err := replay.Ledger(dir, nil)
			if err != nil || replayed.Records != restored.Ledger.Head().Size ||
				replayed.Records <= found.Head.Size {
				t.Fatalf("replay of the copy: %+v, %v", replayed, err)
			}

			// Both ledgers go on. The operator accepts one of them at any time, whichever it knew
			// before.
			r.Tick(5)
			o.accepts(r, "the original goes on")
			o.refuses(restored, "the copy, which nobody has accepted", witness.ReasonNewOrigin)
			other := &operator{}
			other.accepts(restored, "the copy, to one who knows nothing")
			other.refuses(r, "the original, to who knows the copy", witness.ReasonNewOrigin)
			o.accept = restored.Ledger.Origin()
			o.accepts(restored, "the copy, by name")
			r.Tick(5)
			o.refuses(r, "the original, once the copy has its place", witness.ReasonNewOrigin)
			restored.Tick(5)
			o.accepts(restored, "the copy goes on")
			twice := startOn(r, restore(r, backup))
			o.refuses(twice, "a second copy of the same backup", witness.ReasonNewOrigin)
			for _, x := range []*agenttest.Agent{r, restored, twice} {
				x.Restart() // and each is whole by itself
				x.Crash()
			}
		})
	}
	if !held[true] || !held[false] {
		t.Errorf("expected backups with a position and without, found %v", held)
	}
}

func TestPrunedLedgerIsBackedUpRestoredAndReplayed(t *testing.T) {
	r, c := aged(t)
	c.order(anchored(r, time.Hour))
	r.Tick(10)
	done, err := r.Loop.Prune(t.Context(), r.Time.Wall().UnixMilli())
	r.Must(err)
	backup, found := backedUp(r)
	if found.Pruned != done.Records || done.Records == 0 {
		t.Fatalf("%d records were pruned, the backup lacks %d", done.Records, found.Pruned)
	}
	dir := filepath.Join(t.TempDir(), "restored")
	_, _, err = ledger.Restore(backup, dir, r.Time.Wall().UnixMilli(), nil)
	r.Must(err)
	restored := startOn(r, dir)
	restored.Tick(40)
	if reflect.DeepEqual(restored.Ledger.Head(), r.Ledger.Head()) || restored.Ledger.Origin() == r.Ledger.Origin() {
		t.Fatal("the copy is the original")
	}
	replayed, err := replay.Ledger(dir, nil)
	if err != nil || replayed.Pruned != done.Records || replayed.Records == 0 ||
		replayed.Records+replayed.Passed+replayed.Pruned != restored.Ledger.Head().Size {
		t.Fatalf("replay of the copy: %+v, %v", replayed, err)
	}
	restored.Crash()
	r.Crash()
}
