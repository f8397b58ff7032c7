package replay_test

import (
	"bytes"
	"os"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/released"
)

func TestBooksOfAnotherReleaseOutlastAFeeInAnotherFormat(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, released.Set("0.7.0")); err != nil {
		t.Fatal(err)
	}
	var r replay.Replayer
	outcomes := 0
	for rec, err := range ledger.Scan(dir+"/state/holder/paper-ETH-USD/ledger", 0) {
		if err != nil {
			t.Fatal(err)
		}
		changed := *rec
		if rec.Kind == ledger.KindOutcome {
			changed.Line = bytes.Replace(rec.Line, []byte(`"result":`), []byte(`"gas":"3 gwei","result":`), 1)
			outcomes++
		}
		if err := r.Apply(&changed); err != nil {
			t.Fatal(err)
		}
	}
	if outcomes == 0 || !r.State.Holds() {
		t.Errorf("want outcomes and a position, got %d and %+v", outcomes, r.State.Position)
	}
}
