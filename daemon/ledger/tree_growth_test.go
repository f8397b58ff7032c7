package ledger

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// grown writes 1,400 records in segments that begin in the middle of subtrees. It returns the
// folder and the head after each record.
func grown(t *testing.T, sealing sealMode) (dir string, heads []Head) {
	dir = t.TempDir()
	l, _ := open(t, dir, Options{SegmentBytes: 80_000, Durability: AtSeal, sealing: sealing})
	for n := range 1401 {
		fill(t, l, n)
		heads = append(heads, l.Head())
	}
	if err := errors.Join(l.Close(), l.SealError()); err != nil {
		t.Fatal(err)
	}
	return dir, heads
}

func TestVerifyFindsTheHeadOfEverySize(t *testing.T) {
	for name, sealing := range map[string]sealMode{"sealed": sealInLine, "unsealed": sealNever} {
		dir, heads := grown(t, sealing)
		for size := 1; size < len(heads); size += 1 + size%7*8 {
			result, err := Verify(dir, VerifyOptions{Size: uint64(size), Known: heads[(size+1)/2]})
			if err != nil || result.Head != heads[size] {
				t.Fatalf("%s, %d records: expected %+v, found %+v, %v", name, size, heads[size], result.Head, err)
			}
		}
	}
}

func TestEveryWrongStoredHashIsNamed(t *testing.T) {
	dir, _ := grown(t, sealInLine)
	trees := mustList(t, dir).trees
	if len(trees) < 2 {
		t.Fatalf("expected sealed segments, found %d", len(trees))
	}
	for _, s := range trees {
		path := filepath.Join(dir, s.name)
		good, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(path, 0o600); err != nil {
			t.Fatal(err)
		}
		for at := 0; at < len(good); at += 13 * tlog.HashSize {
			if !tier.Runs(t, at%7 == 0) {
				continue
			}
			good[at+5] ^= 1
			if err := os.WriteFile(path, good, 0o600); err != nil {
				t.Fatal(err)
			}
			var damage *CorruptionError
			_, err := Verify(dir, VerifyOptions{})
			if !errors.As(err, &damage) || damage.Segment != s.name || damage.Offset != int64(at) {
				t.Fatalf("%s, a bit flipped at %d: %v", s.name, at, err)
			}
			good[at+5] ^= 1
		}
		if err := os.WriteFile(path, good, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Verify(dir, VerifyOptions{}); err != nil {
		t.Fatal(err)
	}
}

func TestEveryWrongStoredHashIsNamedLong(t *testing.T) {
	tier.Long(t)
	TestEveryWrongStoredHashIsNamed(t)
}
