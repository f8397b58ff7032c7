package simulation

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// whileStopped calls f between two processes of the daemon.
func (w *world) whileStopped(f func()) {
	w.stop()
	for w.process != nil {
		w.sleep(100 * time.Millisecond)
	}
	f()
	w.pass(5 * time.Second)
}

// applyAll applies the events of a script.
func (w *world) applyAll(events string) {
	for field := range strings.FieldsSeq(events) {
		name, arg, _ := strings.Cut(field, "=")
		w.apply(event{name, arg})
	}
}

// backUp copies the data folder. The result puts that copy back, and can be called once.
func (w *world) backUp() (restore func()) {
	backup := filepath.Join(w.dir, "backup")
	w.whileStopped(func() { check(os.CopyFS(backup, os.DirFS(w.dataDir()))) })
	return func() {
		check(os.RemoveAll(w.dataDir()))
		check(os.Rename(backup, w.dataDir()))
		check(os.Chmod(filepath.Join(w.ledgerDir(), "ledger.key"), 0o600))
	}
}

func TestOldDataFolderOnAChainBlocksBuysButNotExits(t *testing.T) {
	const (
		flat      = "1m: want=flat wait=70s"
		roundTrip = "want=flat sent=2 booked want=long wait=6m"
	)
	for i, c := range []struct{ name, copied, lacked, afterwards, history string }{
		{"an open position", flat, "want=long hold booked", "wait=3m", "buy"},
		{"a position that was bought again", "1m: hold booked", roundTrip, "fall=350 wait=3m", "buy sell buy sell"},
		{"a closed trade", flat, "want=long hold booked want=flat wait=5m", "want=long wait=3m", "buy sell"},
		{"the node is down at the start", flat, "want=long hold booked outage=90s", "wait=4m", "buy"},
	} {
		if !tier.Runs(t, i < 2) {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			unjudged := func(w *world) { w.invariants = nil } // They assume a ledger that has every order.
			runOnChain(t, blockTimes[0], c.copied, unjudged, func(r chainRun) {
				restore := r.backUp()
				r.applyAll(c.lacked)
				r.whileStopped(restore)
				r.applyAll(c.afterwards)
				r.expectHistory(c.history)
				r.expectMessage(`wallet has sent a transaction that this agent had not recorded, in block \d+ or later`)
				if c.history == "buy sell" {
					r.request(command.Request{Control: controlcmd.Resume})
					r.applyAll("wait=5s restart wait=3m")
					r.expectHistory("buy sell buy")
				}
			})
		})
	}
}

func TestOldDataFolderOnAChainBlocksBuysButNotExitsLong(t *testing.T) {
	tier.Long(t)
	TestOldDataFolderOnAChainBlocksBuysButNotExits(t)
}

func TestOwnersTransactionOnAChainPausesNothing(t *testing.T) {
	runOnChain(t, blockTimes[0], "1m: want=flat wait=70s", nil, func(r chainRun) {
		r.whileStopped(func() { r.chain().Head().Nonce++ }) // as taud allowance does
		r.applyAll("want=long wait=3m")
		r.expectHistory("buy")
	})
}
