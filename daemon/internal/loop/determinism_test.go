package loop_test

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// folderOf returns every file of the ledger's folder with its bytes, without the lock.
func folderOf(r *agenttest.Agent) map[string]string {
	r.T.Helper()
	files := map[string]string{}
	entries, err := os.ReadDir(r.Dir)
	r.Must(err)
	for _, e := range entries {
		b, err := os.ReadFile(filepath.Join(r.Dir, e.Name()))
		r.Must(err)
		files[e.Name()] = string(b)
	}
	return files
}

// TestLiveRunWithEveryFaultGivesTheSameFolder runs with one processor and with eight. Venue and
// sources are asked at the same time. The venue is late, fills in parts, refuses and loses replies.
// The user releases a quarantine, the daemon restarts, and segments are compressed during the
// ticks. The ledger's bytes must be the same.
func TestLiveRunWithEveryFaultGivesTheSameFolder(t *testing.T) {
	const key = "taudaemon ledger key v1 AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\n"
	before := runtime.GOMAXPROCS(0)
	defer runtime.GOMAXPROCS(before)
	var first map[string]string
	for _, n := range []int{1, 8} {
		runtime.GOMAXPROCS(n)
		r, data := ordering(t)
		// Real deadlines apply here, so that calls run at the same time. They are long enough for a
		// slow machine.
		r.Time.Within = nil
		r.Price = agenttest.Wave
		r.LedgerOptions.SegmentBytes = 64 << 10
		r.Spec += "tick: {deadline: 1m}\nlease: {duration: 5m}\n"
		r.Must(os.WriteFile(filepath.Join(r.Dir, "ledger.key"), []byte(key), 0o600))
		r.UseMarket(paper.Config{
			FeeBpsBuy:    10,
			FeeBpsSell:   10,
			SlippageBps:  3,
			Seed:         11,
			Latency:      1500 * time.Millisecond,
			PartialBps:   3000,
			RejectBps:    1500,
			AmbiguousBps: 500,
		})
		r.Start()
		for i := range 400 {
			if q := r.State().Quarantine; q.Manual && q.Clean > 3 {
				request(r, data, command.Request{Control: controlcmd.Resume, Argument: q.Incident})
			}
			if i == 200 {
				r.Stop()
				r.Start()
			}
			r.Tick(1)
		}
		r.Stop()
		r.CheckReplay()
		folder := folderOf(r)
		if first == nil {
			first = folder
			showsEveryFault(r)
			continue
		}
		for name, content := range first {
			if folder[name] != content {
				t.Errorf("with %d processors %s differs: %d bytes, then %d", n, name, len(content), len(folder[name]))
			}
		}
		if len(folder) != len(first) || len(folder) < 8 {
			t.Errorf("expected the same files, and segments among them, found %d and %d", len(first), len(folder))
		}
	}
}

// showsEveryFault fails if the records lack a fault that the venue can have.
func showsEveryFault(r *agenttest.Agent) {
	r.T.Helper()
	seen := map[core.Result]int{}
	twoFills := 0
	for _, out := range r.Outcomes() {
		if seen[out.Result]++; len(out.Fills) > 0 && out.Result == core.Pending {
			twoFills++
		}
	}
	for _, want := range []core.Result{core.Filled, core.Partial, core.Rejected, core.Pending, core.Ambiguous} {
		if seen[want] == 0 {
			r.T.Errorf("the run has no outcome %s: it shows nothing: %v", want, seen)
		}
	}
	r.T.Logf("outcomes %v, of which %d tell of a first part", seen, twoFills)
}
