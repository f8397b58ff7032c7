package loop_test

import (
	"os"
	"reflect"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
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

func TestTheJournalOfAnEarlierVersionIsCompleteOrSaysFromWhen(t *testing.T) {
	for rules, want := range map[int]struct {
		events   int
		complete bool
	}{
		4: {0, false}, // it ends with a snapshot, which has no journal
		6: {3, true},  // it has no snapshot
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(goldenDir(rules))); err != nil {
			t.Fatal(err)
		}
		r, err := replay.Head(dir)
		if err != nil {
			t.Fatal(err)
		}
		if got := r.State.Journal; len(got.Events) != want.events || (got.Horizon.MS == 0) != want.complete {
			t.Errorf("rules %d: want %+v, got %+v", rules, want, got)
		}
	}
}
