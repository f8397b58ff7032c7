package replay_test

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/budget"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/released"
)

// After a crash, the derived state is all that a start has. Each snapshot shows what it should have been.
func TestDerivedStateMatchesEachSnapshot(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, released.Set("logic-4")); err != nil {
		t.Fatal(err)
	}
	derivable := func(s *core.State) *core.Books {
		b := s.BooksToRecord()
		b.RegularMS = 0
		b.Losses = budget.Window{}
		b.Words[contract.EchoCrossCheck] = nil
		return b
	}
	var r replay.Replayer
	holding := 0
	for rec, err := range ledger.Scan(dir+"/state/ledger", 0) {
		derived := derivable(&r.State)
		if err == nil {
			err = r.Apply(rec)
		}
		if err != nil {
			t.Fatal(err)
		}
		if rec.Kind != ledger.KindSnapshot {
			continue
		}
		if r.State.Holds() {
			holding++
		}
		want, _ := core.Encode(derivable(&r.State))
		got, err := core.Encode(derived)
		if diff := cmp.Diff(string(want), string(got)); diff != "" || err != nil {
			t.Errorf("before record %d (-snapshot +derived):\n%s%v", rec.Seq, diff, err)
		}
	}
	if holding == 0 {
		t.Error("want a snapshot with a position, got none")
	}
}
