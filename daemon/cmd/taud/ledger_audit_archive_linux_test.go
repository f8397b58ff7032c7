package main

import (
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/s3server"
)

// A month has an object a minute, and a tick every 15 s.
const (
	objectsOfAMonth  = 45_000
	recordsPerObject = 4
)

const monthPath = "month/test/paper"

// BenchmarkAuditOfAMonth measures the whole command against SeaweedFS. Filling the bucket takes
// minutes.
func BenchmarkAuditOfAMonth(b *testing.B) {
	bucket := newAuditedBucket(b, s3server.SeaweedFS(b))
	bucket.uploadMonth(bucket.backtestMonth())
	for b.Loop() {
		var out strings.Builder
		c, _ := bucket.command(monthPath)
		c.Stdout = &out
		c.Stderr = &out
		bucket.must(c.Start())
		peak := awaitPeakKiB(c.Process.Pid)
		err := c.Wait()
		want := regexp.MustCompile(`(?s)\d+ of 45000 objects.*one history of 180000 records`)
		if err != nil || !want.MatchString(out.String()) {
			b.Fatalf("expected progress and every record, found %v:\n%s", err, &out)
		}
		b.Log(out.String())
		b.ReportMetric(float64(peak)/1024, "peak-MiB")
		b.ReportMetric((c.ProcessState.UserTime() + c.ProcessState.SystemTime()).Seconds(), "cpu-s")
	}
}

// awaitPeakKiB returns a child's peak resident memory once it has ended. Its rusage would include
// the parent's peak.
func awaitPeakKiB(pid int) (peak int) {
	for ; ; time.Sleep(50 * time.Millisecond) {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		_, value, running := strings.Cut(string(status), "VmHWM:")
		if !running {
			return peak
		}
		fmt.Sscan(value, &peak)
	}
}

// backtestMonth returns the folder of a ledger with enough records for a month.
func (b *auditedBucket) backtestMonth() string {
	var candles []byte
	for i := range objectsOfAMonth * recordsPerObject {
		price := 2000 + 40*math.Sin(float64(i)/300)
		candles = fmt.Appendf(candles, "%d,%.2f,%.2[2]f,%.2[2]f,%.2[2]f,1\n", 1_704_067_200+60*i, price)
	}
	dir := b.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	b.must(os.WriteFile(in("a.csv"), candles, 0o600))
	b.must(os.WriteFile(in("agent.yaml"), []byte(configtest.Manifest(fastSpec)), 0o600))
	var errs strings.Builder
	args := []string{"backtest", "--config", in("agent.yaml"), "--data", in("a.csv"), "--ledger", in("ledger")}
	if execute(args, io.Discard, &errs) != 0 {
		b.Fatal(errs.String())
	}
	return in("ledger")
}

func (b *auditedBucket) uploadMonth(dir string) {
	l := b.ownersLedger(dir)
	var lines []byte
	for r, err := range ledger.Scan(dir, 0) {
		b.must(err)
		lines = append(append(lines, r.Line...), '\n')
		size := r.Seq + 1
		if size%recordsPerObject == 0 {
			b.upload(monthPath, archivetest.NewObject(l, archivetest.LogName(size-recordsPerObject), size, lines))
			lines = nil
		}
		if size == objectsOfAMonth*recordsPerObject {
			return
		}
	}
}
