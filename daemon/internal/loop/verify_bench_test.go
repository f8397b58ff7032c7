package loop_test

import (
	"crypto/sha256"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// BenchmarkVerifyAgainstSHA256 measures, in turns, a bare SHA-256 on one core, Verify with one
// worker, and Verify with two. of-sha256 is the share of the raw rate that one worker reaches by
// the wall clock, and of-sha256-cpu by processor time. two-over-one is how much faster two workers
// are. The best of all turns counts, because other work on the machine only slows a turn down.
func BenchmarkVerifyAgainstSHA256(b *testing.B) {
	for _, shape := range []struct {
		name  string
		plain bool
	}{{"unsealed", true}, {"sealed", false}} {
		b.Run(shape.name, func(b *testing.B) {
			dir := oneDay(b, walked(), 250*time.Millisecond, shape.plain).Dir
			block := make([]byte, 1<<20)
			var one, two, hashing best
			var bytes int64
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0)) // Verify starts a worker for each processor
			for b.Loop() {
				runtime.GOMAXPROCS(1)
				begun := spending(b)
				result, err := ledger.Verify(dir, ledger.VerifyOptions{})
				if err != nil {
					b.Fatal(err)
				}
				one.add(b, begun)
				begun = spending(b)
				for done := int64(0); done < result.Bytes; done += int64(len(block)) {
					sha256.Sum256(block)
				}
				hashing.add(b, begun)
				runtime.GOMAXPROCS(2)
				begun = spending(b)
				if _, err := ledger.Verify(dir, ledger.VerifyOptions{}); err != nil {
					b.Fatal(err)
				}
				two.add(b, begun)
				bytes = result.Bytes
			}
			b.ReportMetric(float64(hashing.wall)/float64(one.wall), "of-sha256")
			b.ReportMetric(float64(hashing.cpu)/float64(one.cpu), "of-sha256-cpu")
			b.ReportMetric(float64(one.wall)/float64(two.wall), "two-over-one")
			b.ReportMetric(float64(bytes)/1e6/one.wall.Seconds(), "MB/s-one")
			b.ReportMetric(float64(bytes)/1e6/hashing.cpu.Seconds(), "MB/s-sha256")
		})
	}
}

// spent is wall time and processor time. best returns the lowest value of each.
type (
	spent struct{ wall, cpu time.Duration }
	best  spent
)

func (s *best) add(b *testing.B, begun spent) {
	now := spending(b)
	now.wall -= begun.wall
	now.cpu -= begun.cpu
	if s.wall == 0 || now.wall < s.wall {
		s.wall = now.wall
	}
	if s.cpu == 0 || now.cpu < s.cpu {
		s.cpu = now.cpu
	}
}

var processBegun = time.Now()

func spending(b *testing.B) spent {
	var used unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return spent{time.Since(processBegun), time.Duration(used.Utime.Nano() + used.Stime.Nano())}
}
