package ledger

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strconv"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// sealAtOnce seals the full segments of a ledger that was opened with sealNever, and closes it. It
// writes the manifest once, where the sealer would write it for each segment.
func sealAtOnce(t *testing.T, l *Ledger) {
	entries := l.entries
	for _, s := range l.waiting {
		path := filepath.Join(l.dir, s.name)
		lines, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		e, err := l.examine(s, lines)
		if err != nil {
			t.Fatal(err)
		}
		packed, err := pack(lines)
		e.Packed = int64(len(packed))
		e.SHA256 = sha256.Sum256(packed)
		err = errors.Join(err, os.Remove(path),
			os.WriteFile(filepath.Join(l.dir, packedName(s.first)), packed, sealedPerm),
			os.WriteFile(filepath.Join(l.dir, treeName(s.first)), l.treeBytes(&e), sealedPerm))
		if err != nil {
			t.Fatal(err)
		}
		entries = append(entries, e)
		l.hashes = l.hashes[storedIndex(e.next())-storedIndex(e.First):]
	}
	if err := errors.Join(l.Close(), l.writeManifest(entries)); err != nil {
		t.Fatal(err)
	}
}

// The environment of a child of TestFiftyThousandSegmentsFitInThePodsMemoryLong.
const (
	memoryRole = "LEDGER_MEMORY_ROLE"
	memoryDir  = "LEDGER_MEMORY_DIR"
)

const manySegments = 50_000

// The writer and a reader share a container. Each runs in a process of its own, with the GOMEMLIMIT
// that the operator sets, and their peaks together must be below the container's default limit.
func TestFiftyThousandSegmentsFitInThePodsMemoryLong(t *testing.T) {
	roles := map[string]func(*testing.T, string){"writer": openAndSeal, "reader": searchOldTick}
	if role := roles[os.Getenv(memoryRole)]; role != nil {
		role(t, os.Getenv(memoryDir))
		status, err := os.ReadFile("/proc/self/status")
		fmt.Println(string(status), err)
		return
	}
	tier.Long(t)
	race.Skip(t)
	dir := fastDir(t)
	l, _ := open(t, dir, Options{SegmentBytes: 1, Durability: AtSeal, sealing: sealNever, disk: unsyncedDisk{}})
	fill(t, l, manySegments+1)
	sealAtOnce(t, l)

	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	totalKiB := 0
	for role := range roles {
		child := exec.CommandContext(t.Context(), self, "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), memoryRole+"="+role, memoryDir+"="+dir, "GOMEMLIMIT=64MiB", "GOGC=100")
		out, err := child.CombinedOutput()
		peak := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(out)
		if err != nil || peak == nil {
			t.Fatalf("%s: %v: %s", role, err, out)
		}
		kib, _ := strconv.Atoi(string(peak[1]))
		t.Logf("%s: peak RSS %d MiB", role, kib>>10)
		totalKiB += kib
	}
	if totalKiB > 128<<10 {
		t.Errorf("expected at most 128 MiB for both, found %d", totalKiB>>10)
	}
}

// openAndSeal does what a daemon does: it opens the ledger, reads from the newest snapshot on, and
// seals a segment of the default size.
func openAndSeal(t *testing.T, dir string) {
	l, found := open(t, dir, Options{Durability: AtSeal, sealing: sealInLine})
	records(t, dir, found.Snapshot.Seq)
	fill(t, l, manySegments+25_000)
	records(t, dir, l.Head().Size-1)
	if err := l.SealError(); err != nil || len(l.entries) != manySegments+1 {
		t.Fatalf("expected %d sealed segments, found %d, %v", manySegments+1, len(l.entries), err)
	}
}

// searchOldTick does what taud why --tick does.
func searchOldTick(t *testing.T, dir string) {
	debug.SetGCPercent(10)
	const seq = 31_337
	compared := 0
	r, err := Newest(dir, KindTick, func(r *Record) bool {
		compared++
		return r.Seq <= seq
	})
	if err != nil || r == nil || r.Seq != seq || compared > 20 {
		t.Fatalf("expected record %d after at most 20 comparisons, found %+v after %d, %v", seq, r, compared, err)
	}
}
