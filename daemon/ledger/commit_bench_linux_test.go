package ledger

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// BenchmarkCommitAgainstRaw alternates a Commit with a plain write and fdatasync of as many
// bytes. Both use the same disk in the same run, so both meet the disk when it is slow. times-raw
// is the ratio of the medians.
func BenchmarkCommitAgainstRaw(b *testing.B) {
	dir := onDisk(b)
	b.Logf("on %s", device(b, dir))
	l, _ := open(b, dir, Options{})
	commit(b, l, KindBoot, 1, ``)
	raw, err := os.OpenFile(filepath.Join(dir, "raw"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		b.Fatal(err)
	}
	defer raw.Close()
	line := make([]byte, len(benchBody)+150)
	var ours, theirs []time.Duration
	for b.Loop() {
		begun := time.Now()
		if _, err := raw.Write(line); err != nil {
			b.Fatal(err)
		}
		if err := unix.Fdatasync(int(raw.Fd())); err != nil {
			b.Fatal(err)
		}
		middle := time.Now()
		if _, err := l.Commit(KindTick, testMs, 1, benchBody); err != nil {
			b.Fatal(err)
		}
		theirs = append(theirs, middle.Sub(begun))
		ours = append(ours, time.Since(middle))
	}
	slices.Sort(ours)
	slices.Sort(theirs)
	b.ReportMetric(float64(ours[len(ours)/2])/float64(theirs[len(theirs)/2]), "times-raw")
	b.ReportMetric(float64(theirs[len(theirs)/2].Nanoseconds()), "raw-ns/op")
}

// onDisk returns a folder on a file system with a disk. If the temporary folder is in memory, it
// makes one in the working directory.
func onDisk(b *testing.B) string {
	dir := b.TempDir()
	var at unix.Statfs_t
	if err := unix.Statfs(dir, &at); err != nil {
		b.Fatal(err)
	}
	if at.Type != unix.TMPFS_MAGIC {
		return dir
	}
	dir, err := os.MkdirTemp(".", "bench")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// device returns what the folder is mounted from, as the kernel reports it.
func device(b *testing.B, dir string) string {
	var at unix.Stat_t
	if err := unix.Stat(dir, &at); err != nil {
		b.Fatal(err)
	}
	mounts, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return "a device that nobody names"
	}
	for line := range strings.SplitSeq(string(mounts), "\n") {
		mount, source, found := strings.Cut(line, " - ")
		if fields := strings.Fields(mount); found && len(fields) > 2 &&
			fields[2] == fmt.Sprintf("%d:%d", unix.Major(at.Dev), unix.Minor(at.Dev)) {
			return source
		}
	}
	return fmt.Sprintf("device %d:%d", unix.Major(at.Dev), unix.Minor(at.Dev))
}
