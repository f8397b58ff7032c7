package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/released"
	"github.com/taudaemon/taudaemon/daemon/trades"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The books of every released set, and the books after its position has been sold at 98.
const (
	releasedHolding = "position 2 for 204.204, cash 799.392, realized 3.596, kernel holds true, quarantined false"
	releasedStopped = "position 0 for 0, cash 995.196, realized -4.804, kernel holds false, quarantined false"
)

// releasedAgent is a copy of what a release has stored, with today's manifest.
type releasedAgent struct {
	*testing.T
	dir   string
	world *released.World
}

func newReleasedAgent(t *testing.T, name string) *releasedAgent {
	a := &releasedAgent{T: t, dir: t.TempDir(), world: released.NewWorld(102)}
	t.Cleanup(a.world.Close)
	stored, err := fs.Sub(released.Set(name), "state")
	a.must(err)
	a.must(os.CopyFS(filepath.Join(a.dir, "data"), stored))
	archived, err := a.world.LoadArchive(released.Set(name))
	a.must(err)
	a.must(a.world.WriteManifest(a.dir, archived))
	a.must(os.Chmod(filepath.Join(ledgerOf(t, a.dir), "ledger.key"), 0o600))
	return a
}

func (a *releasedAgent) must(err error) {
	a.Helper()
	if err != nil {
		a.Fatal(err)
	}
}

func (a *releasedAgent) config() string { return "--config=" + filepath.Join(a.dir, "agent.yaml") }

// books describes the books at the head of the agent's ledger, and returns its last tick.
func (a *releasedAgent) books() (string, uint64) {
	head, err := replay.Head(ledgerOf(a.T, a.dir))
	if err != nil {
		return err.Error(), 0
	}
	s := &head.State
	return fmt.Sprintf("position %s for %s, cash %s, realized %s, kernel holds %t, quarantined %t",
		s.Position.Qty, s.Position.Cost, s.Cash, s.RealizedPnL, s.Kernel.Holding, s.Quarantine.Active), s.Tick
}

// runUntil runs the daemon until its ledger has those books at that tick or later.
func (a *releasedAgent) runUntil(want string, tick uint64) {
	a.Helper()
	var log strings.Builder
	daemon := taud(a.T, "run", a.config(), "--listen", "127.0.0.1:0")
	daemon.Stdout = &log
	daemon.Stderr = &log
	a.must(daemon.Start())
	got, at := "", uint64(0)
	for end := time.Now().Add(time.Minute); time.Now().Before(end) && (got != want || at < tick); {
		time.Sleep(250 * time.Millisecond)
		got, at = a.books()
	}
	_ = daemon.Process.Signal(syscall.SIGTERM) // Wait reports a daemon that has ended already.
	if err := daemon.Wait(); err != nil || got != want || at < tick {
		a.Fatalf("want %s at tick %d\ngot  %s at tick %d, and %v\n%s", want, tick, got, at, err, &log)
	}
}

func (a *releasedAgent) expectTrades(want ...string) {
	a.Helper()
	list, err := trades.Read(a.Context(), ledgerOf(a.T, a.dir))
	a.must(err)
	var got []string
	for _, row := range list.Rows {
		got = append(got, fmt.Sprintf("%s from %s to %s", row.Status, row.Entry, row.Exit))
	}
	if diff := cmp.Diff(want, got); diff != "" || len(list.Warnings) > 0 {
		a.Errorf("trades (-want +got):\n%s\nwarnings: %v", diff, list.Warnings)
	}
}

func TestReleasedDataOpens(t *testing.T) {
	for _, name := range released.Names() {
		t.Run(name, func(t *testing.T) {
			a := newReleasedAgent(t, name)
			if got, _ := a.books(); got != releasedHolding {
				t.Errorf("want %s\ngot  %s", releasedHolding, got)
			}
			a.expectTrades("closed from 100 to 102", "open from 102 to 0")
			if sealed, _ := filepath.Glob(ledgerOf(t, a.dir) + "/*.log.zst"); len(sealed) == 0 {
				t.Error("want a sealed segment, got none")
			}
			for command, want := range map[string]string{
				"ledger verify": "records", "trades": "3.60", "report": "3.60", "history": "102",
				"why": "Holding 2 ETH",
			} {
				code, stdout, stderr := runCLI(t, append(strings.Fields(command), a.config())...)
				if code != 0 || !strings.Contains(stdout, want) {
					t.Errorf("%s: want %q, got exit code %d and\n%s%s", command, want, code, stdout, stderr)
				}
			}
		})
	}
}

// The position is kept through the upgrade, and is then sold at its stop-loss.
func TestReleasedDataContinuesLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for _, name := range released.Names() {
		for _, lost := range []bool{false, true} {
			if _, err := fs.Stat(released.Set(name), "archive"); lost && err != nil {
				continue
			}
			t.Run(fmt.Sprintf("%s, data folder lost %t", name, lost), func(t *testing.T) {
				t.Parallel()
				a := newReleasedAgent(t, name)
				before, err := ledger.Verify(ledgerOf(t, a.dir), ledger.VerifyOptions{})
				a.must(err)
				_, tick := a.books()
				if lost {
					a.must(os.RemoveAll(filepath.Join(a.dir, "data")))
				}
				a.runUntil(releasedHolding, tick+4)
				a.expectTrades("closed from 100 to 102", "open from 102 to 0")
				a.world.Price.Store(98)
				a.runUntil(releasedStopped, 0)
				a.expectTrades("closed from 100 to 102", "closed from 102 to 98")

				dir := filepath.Join(a.dir, "data", "holder", "paper-ETH-USD", "ledger")
				after, err := ledger.Verify(dir, ledger.VerifyOptions{})
				if err != nil || after.Origin != before.Origin {
					t.Errorf("want the ledger %s, got %s and %v", before.Origin, after.Origin, err)
				}
				if result, err := replay.Ledger(dir, nil); err != nil || result.Ticks < 4 {
					t.Errorf("want the new ticks to replay, got %d and %v", result.Ticks, err)
				}
			})
		}
	}
}
