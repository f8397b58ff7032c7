package loop_test

import (
	"os"
	"reflect"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

func TestAnotherVersionFindsTheSameJournalAfterACrash(t *testing.T) {
	a, _ := goldenAgent(t)
	tradeGolden(a)
	want := a.State().Journal.Events
	a.Crash()
	r := replay.Replayer{FollowAll: true}
	for rec, err := range ledger.Scan(a.Dir, 0) {
		a.Must(err)
		a.Must(r.Apply(rec))
	}
	if got := r.State.Journal; len(want) != 3 || !reflect.DeepEqual(got.Events, want) || got.Horizon.MS != 0 {
		t.Errorf("want a complete journal with the three events %+v, got %+v", want, got)
	}
}

func TestJournalOfAnotherVersionIsCompleteOrSaysFromWhen(t *testing.T) {
	a, _ := goldenAgent(t)
	a.Must(os.CopyFS(a.Dir, os.DirFS(goldenDir(audit.OldestVersion)))) // it has no snapshot
	r, err := replay.Head(a.Dir)
	a.Must(err)
	if got := r.State.Journal; len(got.Events) != 3 || got.Horizon.MS != 0 {
		t.Errorf("want a complete journal with three events, got %+v", got)
	}

	appendRecord(a, ledger.KindSnapshot, []byte(`{"boot":0,"state":{"tick":20}}`))
	r, err = replay.Head(a.Dir)
	a.Must(err)
	if got := r.State.Journal; len(got.Events) != 0 || got.Horizon.MS == 0 {
		t.Errorf("after a snapshot without a journal: want an incomplete journal with no event, got %+v", got)
	}
}
