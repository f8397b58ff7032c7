package ledger

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The ledger has pruned, sealed and open segments, and its writer is running.
func TestCopyOfEachPrefixIsALedgerWithThatHead(t *testing.T) {
	dir := t.TempDir()
	buildSealed(t, dir, 45, 2000)
	l, _ := open(t, dir, Options{SegmentBytes: 2000, sealing: sealInLine})
	_, pruneErr := l.Prune(t.Context(), PruneOptions{BeforeMS: testMs + 1000, Anchor: stateAt(t, l, 30)})
	if err := errors.Join(pruneErr, l.Close()); err != nil {
		t.Fatal(err)
	}
	l, _ = open(t, dir, Options{SegmentBytes: 2000, sealing: sealNever})
	defer l.Close()
	fill(t, l, 60)
	if f := mustFolder(t, dir); collapsedRecords(f.entries) == 0 || len(f.tail) < 2 {
		t.Fatalf("want pruned records and two open segments, got %+v", f)
	}
	for last := range uint64(60) {
		out := filepath.Join(t.TempDir(), "part")
		head, err := CopyPrefix(dir, out, last, nil)
		if _, gone := mustFolder(t, dir).record(last); gone != nil {
			if !errors.As(err, new(*PrunedError)) || exists(out) {
				t.Errorf("record %d: want an error about the pruning and no copy, got %v", last, err)
			}
			continue
		}
		want, wantErr := Verify(dir, VerifyOptions{Size: last + 1})
		got, gotErr := Verify(out, VerifyOptions{})
		if err := errors.Join(err, wantErr, gotErr); err != nil || head != want.Head || got.Head != want.Head {
			t.Errorf("record %d: want the head %+v, got %+v, %+v and %v", last, want.Head, head, got.Head, err)
		}
		if exists(filepath.Join(out, keyName)) || got.Key == want.Key {
			t.Errorf("record %d: want a copy without a signing key, and with another public key", last)
		}
	}
}

func TestCopyOfAPrefixIsRefused(t *testing.T) {
	dir := t.TempDir()
	build(t, dir, 10, 1<<20)
	files := contents(t, dir)
	files[segmentName(0)] = strings.Replace(files[segmentName(0)], `"seq":8,`, `"seq":7,`, 1)
	for _, c := range []struct {
		dir  string
		last uint64
		want string
	}{
		{dir, 10, "expected a number below 10"},
		{dir, 1<<64 - 1, "expected a number below 10"},
		{place(t, files), 2, "ledger damaged"}, // The damage lies after the prefix.
		{t.TempDir(), 0, "no ledger in"},
	} {
		out := filepath.Join(t.TempDir(), "part")
		if _, err := CopyPrefix(c.dir, out, c.last, nil); err == nil || !strings.Contains(err.Error(), c.want) ||
			exists(out) {
			t.Errorf("want %q and no copy, got %v", c.want, err)
		}
	}
	if _, err := CopyPrefix(dir, dir, 2, nil); !errors.Is(err, os.ErrExist) || !exists(filepath.Join(dir, keyName)) {
		t.Errorf("want an existing folder to be refused and kept, got %v", err)
	}
}
