package agent

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
)

func TestStateFolderKeepsWhyTheDaemonEndedUntilTheNextStart(t *testing.T) {
	dir := folder(t)
	c, err := loader(dir)()
	if err != nil {
		t.Fatal(err)
	}
	put(t, filepath.Dir(c.Paths.LedgerDir), "ledger", "a file in place of the ledger's folder")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	o := localOptions(listeningOn(dir, "127.0.0.1:0"))
	failure := Run(ctx, o)
	if got := state.Of(c).Daemon.Failure; failure == nil || got != failure.Error() {
		t.Fatalf("want the error %v in the record, got %q", failure, got)
	}

	if err := os.Remove(c.Paths.LedgerDir); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- Run(ctx, o) }()
	waitFor(t, "a record without the failure", func() bool { return state.Of(c).Daemon.Failure == "" })
	cancel()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
