package loop_test

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// BenchmarkLiveTick measures a tick of the running daemon, with three sources, nine specs in the
// embedded engine and the paper venue. The record goes to a file system in memory, if there is one.
// Status and metrics are on. It reports the median and the 99th percentile, with the built-in
// signal and with a strategy in Python.
//
//	go test ./daemon/internal/loop -run '^$' -bench LiveTick
func BenchmarkLiveTick(b *testing.B) {
	b.Run("signal", func(b *testing.B) { benchmarkLiveTick(b, agenttest.New(b)) })
	b.Run("python", func(b *testing.B) {
		r := agenttest.New(b)
		file, err := filepath.Abs("../../../config/samples/strategies/ema.py")
		r.Must(err)
		r.Spec += configtest.Program("python3")
		program := strategy.NewExec(strategy.Program{
			Command: []string{"python3", file},
			Timeout: time.Minute,
			Log:     logr.Discard(),
		})
		defer program.Close()
		r.Strategy = program
		benchmarkLiveTick(b, r)
	})
}

func benchmarkLiveTick(b *testing.B, r *agenttest.Agent) {
	r.Price = agenttest.Wave
	if dir, err := os.MkdirTemp("/dev/shm", "taud-bench"); err == nil {
		b.Cleanup(func() { _ = os.RemoveAll(dir) })
		r.Dir = dir
	}
	r.LedgerOptions.Durability = ledger.Always
	r.Edit = withDaemonSnapshots
	r.Start()
	r.Tick(500) // the windows are full, and the first collections over
	took := make([]time.Duration, 0, b.N)
	used := make([]time.Duration, 0, b.N)
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	threadCPU := func() time.Duration {
		var now unix.Timespec
		r.Must(unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now))
		return time.Duration(now.Nano())
	}
	for b.Loop() {
		begun := time.Now()
		before := threadCPU()
		r.Tick(1)
		used = append(used, threadCPU()-before)
		took = append(took, time.Since(begun))
	}
	slices.Sort(took)
	slices.Sort(used)
	b.ReportMetric(float64(used[len(used)*99/100].Microseconds()), "p99-cpu-µs")
	b.ReportMetric(float64(took[len(took)/2].Microseconds()), "p50-µs")
	b.ReportMetric(float64(took[len(took)*99/100].Microseconds()), "p99-µs")
	r.Crash()
}

// TestLiveTickAllocatesLittle does not depend on the machine's speed. Its ticks trade and report their
// books, and include two snapshots with a full journal. It must not run in parallel.
func TestLiveTickAllocatesLittle(t *testing.T) {
	race.Skip(t)
	const (
		ticks       = 2000
		mostObjects = 215
		mostBytes   = 35_000
	)
	r := agenttest.New(t)
	r.Price = agenttest.Wave
	r.Edit = withDaemonSnapshots
	r.Start()
	r.Tick(500)
	for journal := &r.Loop.State().Journal; len(journal.Events) < rules.MaxEvents; {
		journal.Note(rules.Event{Kind: rules.Won})
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	r.Tick(ticks)
	runtime.ReadMemStats(&after)
	r.Crash()
	objects := (after.Mallocs - before.Mallocs) / ticks
	bytes := (after.TotalAlloc - before.TotalAlloc) / ticks
	t.Logf("%d objects and %d bytes a tick", objects, bytes)
	if objects > mostObjects || bytes > mostBytes {
		t.Errorf("expected at most %d objects and %d bytes a tick", mostObjects, mostBytes)
	}
}

func withDaemonSnapshots(c *config.Config) { c.Ledger.SnapshotTicks = 1000 }

// TestHeapStaysFlatLong runs two and a half hours of 250 ms ticks.
func TestHeapStaysFlatLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	r := agenttest.New(t)
	r.Price = agenttest.Wave
	r.Start()
	const (
		all   = 36_000
		parts = 5
		most  = 34 << 20 // The agent needs 13 MiB, and the compression of a segment 17 MiB more.
	)
	var early uint64
	for part := range parts {
		r.Tick(all / parts)
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		t.Logf("after %5d ticks: heap %.1f MiB, %d objects",
			(part+1)*all/parts, float64(m.HeapAlloc)/(1<<20), m.HeapObjects)
		if m.HeapAlloc > most { // also while a segment is packed
			t.Fatalf("expected a heap of at most 34 MiB, found %d bytes", m.HeapAlloc)
		}
		switch {
		case part == parts/2: // by then the paper venue forgets as many orders as it learns
			early = m.HeapObjects
		case part > parts/2 && m.HeapObjects > early+early/10+10_000:
			t.Fatalf("expected a heap that stays at %d objects, found %d", early, m.HeapObjects)
		}
	}
	r.Crash()
}
