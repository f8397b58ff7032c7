package ledger

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// smallDisk returns the folder of a new file system of that size.
func smallDisk(t *testing.T, size string) string {
	t.Helper()
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size="+size); err != nil {
		tier.Missing(t, "the right to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, 0); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// TestFullDiskIsMetWithTheReserveLong fills a disk. The ledger must say stop, and go on for one more
// segment with its reserve.
func TestFullDiskIsMetWithTheReserveLong(t *testing.T) {
	tier.Long(t)
	dir := smallDisk(t, "6m")
	const segment = 256 << 10
	l, _ := open(t, filepath.Join(dir, "ledger"), Options{SegmentBytes: segment, sealing: sealNever,
		Space: SpaceOptions{Warn: 3 << 20, Stop: 2 << 20}})
	t.Cleanup(func() { l.Close() })
	commit(t, l, KindBoot, 1, ``)
	body := `{"pad":"` + strings.Repeat("x", 4000) + `"}`
	var warned, stopped uint64
	for {
		s, err := l.Space()
		if err != nil {
			t.Fatal(err)
		}
		if s.Warn && warned == 0 {
			warned = l.Head().Size
		}
		if s.Stop && stopped == 0 {
			stopped = l.Head().Size
		}
		if _, err := l.Commit(KindTick, testMs, 1, []byte(body)); err != nil {
			if !errors.Is(err, unix.ENOSPC) {
				t.Fatal(err)
			}
			break
		}
	}
	end := l.Head().Size
	if warned == 0 || stopped <= warned || end < stopped+100 {
		t.Errorf("warned at %d, stopped at %d, full at %d records: expected them in this order, "+
			"and room for 100 records after the stop", warned, stopped, end)
	}
	if s, err := l.Space(); err != nil || s.Reserve != 0 || !s.Stop {
		t.Errorf("at the end: %+v, %v", s, err)
	}
	if err := l.ProbeWrite(); !errors.Is(err, unix.ENOSPC) {
		t.Errorf("expected a probe to find no room for a segment, found %v", err)
	}
	l.Close()
	if result, err := Verify(filepath.Join(dir, "ledger"), VerifyOptions{}); err != nil || result.Head.Size != end {
		t.Errorf("expected a whole ledger of %d records, found %+v, %v", end, result, err)
	}
	t.Logf("warned at %d, stopped at %d, full at %d records", warned, stopped, end)
}

func TestDiskWithoutInodesStopsBuysAndStillOpensLong(t *testing.T) {
	tier.Long(t)
	disk := t.TempDir()
	if err := unix.Mount("tmpfs", disk, "tmpfs", 0, "nr_inodes=100"); err != nil {
		tier.Missing(t, "the right to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(disk, 0); err != nil {
			t.Error(err)
		}
	})
	dir := filepath.Join(disk, "ledger")
	o := Options{SegmentBytes: 1000}
	l, _ := open(t, dir, o)
	commit(t, l, KindBoot, 1, ``)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	l, _ = open(t, dir, o)
	want := map[uint64][2]bool{64: {false, false}, 63: {true, false}, 16: {true, false}, 15: {true, true}}
	for n := 0; os.WriteFile(filepath.Join(disk, fmt.Sprint(n)), nil, 0o600) == nil; n++ {
		var at unix.Statfs_t
		s, err := l.Space()
		if err := errors.Join(err, unix.Statfs(disk, &at)); err != nil {
			t.Fatal(err)
		}
		if w, listed := want[at.Ffree]; listed && w == [2]bool{s.Warn, s.Stop} {
			delete(want, at.Ffree)
		}
	}
	if len(want) > 0 {
		t.Errorf("want warning and stop by free inodes %v, got others", want)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	tear(dir)
	l, _ = open(t, dir, o)
	for range 8 { // into the next segment
		commit(t, l, KindSnapshot, 1, ``)
	}
}

func TestRestoreToAFullDiskSaysSoLong(t *testing.T) {
	tier.Long(t)
	backup := t.TempDir()
	l, _ := open(t, backup, Options{})
	fill(t, l, 10)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	_, _, err := Restore(backup, filepath.Join(smallDisk(t, "1m"), "ledger"), testMs, nil)
	if !errors.Is(err, unix.ENOSPC) {
		t.Errorf("expected %v, found %v", unix.ENOSPC, err)
	}
}

func TestBackupLeavesRoomOnTheLedgersDiskLong(t *testing.T) {
	tier.Long(t)
	disk := smallDisk(t, "72m")
	dir := filepath.Join(disk, "ledger")
	l, _ := open(t, dir, Options{SegmentBytes: 100_000, sealing: sealNever})
	defer l.Close()
	fill(t, l, 1)
	for range 20 {
		commit(t, l, KindTick, 1, `{"text":"`+strings.Repeat("x", 50_000)+`"}`)
	}
	var err error
	var out string
	copies := 0
	for ; err == nil; copies++ {
		out = filepath.Join(disk, fmt.Sprint("copy", copies))
		_, err = Backup(dir, out, nil)
	}
	if copies < 2 || !strings.Contains(err.Error(), "Choose a folder on another disk") || exists(out) {
		t.Errorf("expected some backups, and then a refusal that leaves no folder, found %d and %v", copies-1, err)
	}
	if space, err := l.Space(); err != nil || space.Free < 16*DefaultSegmentBytes {
		t.Errorf("expected no less free space than a default ledger warns of, found %+v and %v", space, err)
	}
	if _, err := Backup(dir, filepath.Join(smallDisk(t, "4m"), "copy"), nil); err != nil {
		t.Errorf("expected a backup to another disk that is just large enough, found %v", err)
	}
}
