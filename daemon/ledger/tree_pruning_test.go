package ledger

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// aged opens a ledger of 1,400 records in segments of about 100. Its boot records are 0 and 450,
// so retention must keep a segment in the middle. heads[n] is the head after n records.
func aged(t *testing.T) (l *Ledger, heads []Head) {
	l, _ = open(t, fastDir(t), Options{SegmentBytes: 20_000, sealing: sealInLine, disk: unsyncedDisk{}})
	for n := range 1401 {
		if n == 451 {
			commit(t, l, KindBoot, 1, ``)
		}
		fill(t, l, n)
		heads = append(heads, l.Head())
	}
	return l, heads
}

// unsyncedDisk skips every sync, for tests that write many files and never lose power.
type unsyncedDisk struct{ osDisk }

type unsyncedFile struct{ file }

func (d unsyncedDisk) create(path string, perm os.FileMode) (file, error) {
	f, err := d.osDisk.create(path, perm)
	return unsyncedFile{f}, err
}

func (unsyncedDisk) syncDir(string) error { return nil }
func (unsyncedFile) sync() error          { return nil }
func (unsyncedFile) datasync() error      { return nil }

func pruneTo(t *testing.T, l *Ledger, size uint64) Pruned {
	t.Helper()
	done, err := l.Prune(t.Context(), PruneOptions{BeforeMS: maxNumber, Anchor: stateAt(t, l, size)})
	if err != nil {
		t.Fatal(err)
	}
	return done
}

// shape has a letter for each entry: c if it is collapsed, and - otherwise.
func shape(entries []entry) (s string) {
	for i := range entries {
		if entries[i].Pruned {
			s += "c"
		} else {
			s += "-"
		}
	}
	return s
}

func TestUnderRetentionNeitherManifestNorFolderGrows(t *testing.T) {
	l, _ := open(t, fastDir(t), Options{SegmentBytes: 20_000, sealing: sealInLine, disk: unsyncedDisk{}})
	for size := 500; size <= 3000; size += 500 {
		fill(t, l, size)
		pruneTo(t, l, uint64(size))
		f := mustFolder(t, l.dir)
		found := mustList(t, l.dir)
		if got := shape(f.entries); got != "-c-" || len(found.trees) != 2 || len(found.packed) != 2 {
			t.Fatalf("at %d records: expected the segments of the boot and of a snapshot, and one entry between, "+
				"found %s, %+v", size, got, found)
		}
	}
}

func TestEveryRetainedRecordAndLaterHeadIsProvenAfterACollapse(t *testing.T) {
	l, heads := aged(t)
	head := l.Head()
	for _, anchor := range []uint64{300, 800, 1200} { // later runs merge with earlier ones
		pruneTo(t, l, anchor)
	}
	if got := shape(l.entries); !strings.HasPrefix(got, "c-c-") {
		t.Fatalf("expected a collapsed entry on each side of the boot's segment, found %s", got)
	}
	for _, e := range l.entries {
		for size := e.First + 1; size <= e.next(); size++ {
			if e.Pruned && size < e.next() {
				continue
			}
			a, err := l.Attest(head.Size, size)
			if err != nil || CheckConsistency(a.Proof, size, heads[size].Root, head.Size, head.Root) != nil {
				t.Fatalf("no valid consistency proof from size %d: %v", size, err)
			}
			if e.Pruned {
				continue
			}
			path, err := l.ProveInclusion(size-1, head.Size)
			if err != nil || CheckInclusion(path, head.Size, head.Root, size-1, heads[size].Leaf) != nil {
				t.Fatalf("no valid inclusion proof of record %d: %v", size-1, err)
			}
		}
	}
	edge := heads[l.entries[2].next()]
	if err := errors.Join(l.Scrub(t.Context(), 1<<40), l.Close()); err != nil {
		t.Fatal(err)
	}
	for _, o := range []VerifyOptions{{Known: edge}, {Known: edge, SinceMS: testMs + 1300}} {
		result, err := Verify(l.dir, o)
		if err != nil || result.Head != head || result.Origin != Origin(heads[1].Leaf) {
			t.Errorf("%+v: expected head %+v and the same origin, found %+v, %v", o, head, result, err)
		}
	}
	open(t, l.dir, Options{Known: edge})
}

func TestHeadInsideACollapsedRangeIsNeverAccepted(t *testing.T) {
	l, heads := aged(t)
	pruneTo(t, l, 1200)
	_, attest := l.Attest(1400, 901)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	_, known := Verify(l.dir, VerifyOptions{Known: heads[901]})
	_, since := Verify(l.dir, VerifyOptions{Known: heads[901], SinceMS: testMs + 1300})
	_, size := Verify(l.dir, VerifyOptions{Size: 901})
	_, _, opened := Open(l.dir, Options{Known: heads[901]})
	for name, err := range map[string]error{
		"attest":        attest,
		"verify":        known,
		"verify since":  since,
		"verify a size": size,
		"open":          opened,
	} {
		if !errors.As(err, new(*PrunedError)) {
			t.Errorf("%s: expected a PrunedError, found %v", name, err)
		}
	}
}

func TestCollapsedLedgerIsBackedUpRestoredRebuiltAndRotated(t *testing.T) {
	l, _ := aged(t)
	pruneTo(t, l, 1200)
	head := l.Head()
	work := fastDir(t)
	backup := filepath.Join(work, "backup")
	restored := filepath.Join(work, "restored")
	if result, err := Backup(l.dir, backup, nil); err != nil || result.Head != head {
		t.Fatalf("backup: expected head %+v, found %+v, %v", head, result, err)
	}
	if _, _, err := Restore(backup, restored, testMs, nil); err != nil {
		t.Fatal(err)
	}
	after := l.entries[3].First // its tree file has hashes that span the collapsed range
	if err := os.Remove(filepath.Join(restored, treeName(after))); err != nil {
		t.Fatal(err)
	}
	rebuilt, _ := open(t, restored, Options{})
	if err := rebuilt.Close(); err != nil {
		t.Fatal(err)
	}
	_, key, err := RotateKey(restored)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Verify(restored, VerifyOptions{Known: head, Key: key}); err != nil {
		t.Fatal(err)
	}
}

func TestFilesThatAnInterruptedPruneLeftAreRemoved(t *testing.T) {
	l, _ := aged(t)
	files := contents(t, l.dir)
	pruneTo(t, l, 1200)
	maps.Copy(files, contents(t, l.dir)) // the new manifest, and all the old files
	dir := place(t, files)
	if _, err := Verify(dir, VerifyOptions{Known: l.Head()}); err != nil {
		t.Fatal(err)
	}
	open(t, dir, Options{Known: l.Head()})
	got := mustList(t, dir)
	want := mustList(t, l.dir)
	if !slices.Equal(got.trees, want.trees) || !slices.Equal(got.packed, want.packed) {
		t.Errorf("expected the files %+v, found %+v", want, got)
	}
}

func TestEntryHasATreeExactlyIfItIsPruned(t *testing.T) {
	tree := &prunedTree{Subtrees: []Hash{{1}}}
	for _, c := range []struct {
		name     string
		entry    entry
		accepted bool
	}{
		{"sealed", entry{Records: 1}, true},
		{"pruned", entry{Records: 1, Pruned: true, Tree: tree}, true},
		{"pruned without a tree", entry{Records: 1, Pruned: true}, false},
		{"sealed with a tree", entry{Records: 1, Tree: tree}, false},
	} {
		_, err := parseManifestText(manifestText("origin", []entry{c.entry}), "origin")
		if (err == nil) != c.accepted {
			t.Errorf("%s: expected accepted to be %t, found %v", c.name, c.accepted, err)
		}
	}
}

// A hash that spans segments is not checked with either of them, and would be signed into the
// manifest.
func TestDamagedHashIsNotCollapsed(t *testing.T) {
	l, _ := aged(t)
	anchor := stateAt(t, l, 1200)
	before := shape(l.entries)
	first := l.entries[entryOf(l.entries, 1023)].First
	path := filepath.Join(l.dir, treeName(first))
	tree := []byte(contents(t, l.dir)[treeName(first)])
	tree[(tlog.StoredHashIndex(8, 3)-storedIndex(first))*tlog.HashSize] ^= 1 // of records 768 to 1023
	if err := errors.Join(os.Remove(path), os.WriteFile(path, tree, 0o600)); err != nil {
		t.Fatal(err)
	}
	_, err := l.Prune(t.Context(), PruneOptions{BeforeMS: maxNumber, Anchor: anchor})
	if after := shape(mustFolder(t, l.dir).entries); !errors.As(err, new(*CorruptionError)) || after != before {
		t.Fatalf("expected corruption and nothing pruned, found %s, %v", after, err)
	}
}

func TestWrongCollapsedEntryIsFoundThoughItIsSigned(t *testing.T) {
	l, _ := aged(t)
	pruneTo(t, l, 1200)
	for name, change := range map[string]func(*prunedTree){
		"a changed subtree": func(p *prunedTree) { p.Subtrees[1][0] ^= 1 },
		"a missing subtree": func(p *prunedTree) { p.Subtrees = p.Subtrees[1:] },
		"another founder":   func(p *prunedTree) { p.FounderLeaf[0] ^= 1 },
	} {
		entries := slices.Clone(l.entries)
		entries[0].Tree = &prunedTree{slices.Clone(entries[0].Tree.Subtrees), entries[0].Tree.FounderLeaf}
		change(entries[0].Tree)
		if err := l.writeManifest(entries); err != nil {
			t.Fatal(err)
		}
		lastManifest.Store(nil)
		if _, err := Verify(l.dir, VerifyOptions{}); !errors.As(err, new(*CorruptionError)) {
			t.Errorf("%s: expected corruption, found %v", name, err)
		}
	}
}

func TestVerifyPyReadsCollapsedLedgersLong(t *testing.T) {
	tier.Long(t)
	run := verifyPy(t)
	withoutZstd(t)
	small, _ := aged(t)
	pruneTo(t, small, 1200)
	// This one loses a whole subtree of 65,536 records too.
	large, _ := open(t, fastDir(t), Options{SegmentBytes: 1 << 20, Durability: AtSeal, sealing: sealInLine})
	fill(t, large, 150_000)
	pruneTo(t, large, 140_000)
	if err := errors.Join(small.Close(), large.Close()); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{small.dir, large.dir} {
		result, err := Verify(dir, VerifyOptions{})
		if err != nil {
			t.Fatal(err)
		}
		out, code := run(dir, "--key", result.Key)
		if code != 0 || !strings.HasSuffix(out, said(result.Head, 0)) {
			t.Errorf("%s: expected\n%sfound (exit code %d)\n%s", dir, said(result.Head, 0), code, out)
		}
	}
	if out, code := run(small.dir, "901"); code != 2 {
		t.Errorf("a size inside a collapsed range: expected exit code 2, found %d, %s", code, out)
	}
}

func TestNewestFindsEveryRetainedTick(t *testing.T) {
	l, _ := aged(t)
	pruneTo(t, l, 300)
	pruneTo(t, l, 800)
	boot := l.entries[1]
	after := l.entries[3]
	lastBeforeGap := boot.next() - 1
	if lastBeforeGap%10 == 0 { // a snapshot
		lastBeforeGap--
	}
	for most, want := range map[uint64]uint64{
		451:             451,
		460:             459,
		after.First - 1: lastBeforeGap,
		1001:            1001,
		1399:            1399,
		5000:            1399,
	} {
		r, err := Newest(l.dir, KindTick, func(r *Record) bool { return r.Seq <= most })
		if err != nil || r == nil || r.Seq != want {
			t.Errorf("the newest tick up to record %d: expected %d, found %+v, %v", most, want, r, err)
		}
	}
	if r, err := Newest(l.dir, KindTick, func(r *Record) bool { return r.Seq < boot.First }); r != nil || err != nil {
		t.Errorf("expected no tick among the pruned records, found %+v, %v", r, err)
	}
	if r, err := Newest(l.dir, KindBoot, func(*Record) bool { return true }); err != nil || r == nil || r.Seq != 450 {
		t.Errorf("expected boot record 450, found %+v, %v", r, err)
	}
}

func TestScrubBeginsAtDifferentSegments(t *testing.T) {
	l, _ := aged(t)
	for _, e := range l.entries {
		if err := os.Remove(filepath.Join(l.dir, packedName(e.First))); err != nil {
			t.Fatal(err)
		}
	}
	firstFound := map[string]bool{}
	for range 8 {
		commit(t, l, KindTick, 1, ``)
		firstFound[fmt.Sprint(l.Scrub(t.Context(), 1<<40))] = true
	}
	if len(firstFound) < 3 || firstFound["<nil>"] {
		t.Errorf("expected eight scrubs to fail at three or more segments, found %v", firstFound)
	}
}
