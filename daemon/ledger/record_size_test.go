package ledger

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// bodyFor returns a body that makes record 1, a tick at time 1 in epoch 1, size bytes long.
func bodyFor(size int) []byte {
	const line = len(`{"v":1,"seq":1,"prev":"","kind":"tick","ms":1,"epoch":1,"x":"","y":1}`) + 64
	return []byte(`{"x":"` + strings.Repeat("x", size-line) + `","y":1}`)
}

// withRecordOf returns a closed ledger whose record 1 has size bytes, and is sealed if size is
// above segmentBytes.
func withRecordOf(t *testing.T, size int, segmentBytes int64) string {
	t.Helper()
	dir := fastDir(t)
	l, _ := open(t, dir, Options{SegmentBytes: segmentBytes, sealing: sealInLine})
	commit(t, l, KindBoot, 1, ``)
	if _, err := l.Commit(KindTick, 1, 1, bodyFor(size)); err != nil {
		t.Fatal(err)
	}
	commit(t, l, KindShutdown, 1, ``)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestLargestRecordIsReadBack(t *testing.T) {
	for name, segmentBytes := range map[string]int64{"plain": 1 << 20, "sealed": 64 << 10} {
		t.Run(name, func(t *testing.T) {
			dir := withRecordOf(t, 256_000, segmentBytes)
			if got := len(records(t, dir, 1)[0].Line); got != 256_000 {
				t.Errorf("expected a line of 256000 bytes, found %d", got)
			}
			if _, err := Verify(dir, VerifyOptions{}); err != nil {
				t.Error(err)
			}
			proof, err := Prove(dir, 1)
			if err == nil {
				_, err = ParseProof(proof.Marshal())
			}
			if err != nil {
				t.Errorf("its proof: %v", err)
			}
			if _, found := open(t, dir, Options{}); found.Last.Seq != 2 {
				t.Errorf("expected to open at record 2, found %d", found.Last.Seq)
			}
		})
	}
}

func TestRecordOfOneByteMoreIsRefused(t *testing.T) {
	l, _ := open(t, fastDir(t), Options{})
	commit(t, l, KindBoot, 1, ``)
	_, err := l.Commit(KindTick, 1, 1, bodyFor(256_001))
	want := RecordError{"line", "at most 256000 bytes", "256001"}
	if got, ok := errors.AsType[*RecordError](err); !ok || *got != want {
		t.Errorf("expected %+v, found %v", want, err)
	}
}

func TestTornTailIsNoLongerThanARecord(t *testing.T) {
	for size, damaged := range map[int]bool{256_000: false, 256_001: true} {
		dir := withRecordOf(t, 200, 1<<20)
		text := contents(t, dir)[segmentName(0)] + strings.Repeat("x", size)
		if err := os.WriteFile(filepath.Join(dir, segmentName(0)), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Verify(dir, VerifyOptions{}); errors.As(err, new(*CorruptionError)) != damaged {
			t.Errorf("a tail of %d bytes: expected damaged to be %t, found %v", size, damaged, err)
		}
	}
}

func TestDuplicateNameIsFoundLateInALargeRecord(t *testing.T) {
	members := `"x":"` + strings.Repeat("x", 200_000) + `","a":1,"a":2}`
	if err := checkMembers([]byte(members)); err == nil || !strings.Contains(err.Expected, "a unique name") {
		t.Errorf("expected the duplicate name to be refused, found %v", err)
	}
}

func TestVerifyPyReadsTheLargestRecordLong(t *testing.T) {
	tier.Long(t)
	if out, code := verifyPy(t)(withRecordOf(t, 256_000, 1<<20)); code != 0 {
		t.Errorf("expected exit code 0, found %d, %s", code, out)
	}
}
