package merkle

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

var hasher = rfc6962.DefaultHasher

func TestProofsPassAThirdPartyVerifier(t *testing.T) {
	for _, size := range []uint64{1, 2, 255, 256, 257, 700, 65_536, 66_000} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			dir := t.TempDir()
			l := write(t, dir, size)
			// The verifier computes each root itself, from the records alone.
			tree := testonly.New(hasher)
			for r, err := range ledger.Scan(dir, 0) {
				if err != nil {
					t.Fatal(err)
				}
				tree.AppendData(r.Line)
			}
			for _, seq := range []uint64{0, size / 3, size / 2, size - 1} {
				checkInclusion(t, dir, tree, seq)
				checkConsistency(t, l, tree, seq+1)
			}
		})
	}
}

// write returns an open ledger with a checkpoint of all its records.
func write(t *testing.T, dir string, size uint64) *ledger.Ledger {
	t.Helper()
	l, _, err := ledger.Open(dir, ledger.Options{SegmentBytes: max(20_000, 20*int64(size)), Durability: ledger.AtSeal})
	if err != nil {
		t.Fatal(err)
	}
	kind := ledger.KindBoot
	for i := range size {
		if _, err := l.Commit(kind, int64(i), 1, fmt.Appendf(nil, `{"tick":%d}`, i)); err != nil {
			t.Fatal(err)
		}
		kind = ledger.KindTick
	}
	if err := l.Close(); err != nil { // makes the last records durable, and signs them
		t.Fatal(err)
	}
	l, _, err = ledger.Open(dir, ledger.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

// checkInclusion verifies the proof that taud ledger prove writes.
func checkInclusion(t *testing.T, dir string, tree *testonly.Tree, seq uint64) {
	t.Helper()
	p, err := ledger.Prove(dir, seq)
	if err != nil {
		t.Fatal(err)
	}
	checkPath(t, fmt.Sprint("inclusion of record ", seq), p.Path, func(path [][]byte) error {
		return proof.VerifyInclusion(hasher, seq, tree.Size(), hasher.HashLeaf(p.Line), path, tree.Hash())
	})
}

// checkConsistency verifies the root and the proof that a daemon reports to the operator.
func checkConsistency(t *testing.T, l *ledger.Ledger, tree *testonly.Tree, from uint64) {
	t.Helper()
	a, err := l.Attest(tree.Size(), from)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(a.Root[:], tree.Hash()) {
		t.Errorf("expected the signed root %x, found %s", tree.Hash(), a.Root)
	}
	checkPath(t, fmt.Sprint("consistency with size ", from), a.Proof, func(path [][]byte) error {
		return proof.VerifyConsistency(hasher, from, tree.Size(), path, tree.HashAt(from), tree.Hash())
	})
}

// checkPath expects verify to accept the hashes, and to reject a flipped bit in any of them.
func checkPath(t *testing.T, name string, hashes []ledger.Hash, verify func([][]byte) error) {
	t.Helper()
	var path [][]byte
	for _, hash := range hashes {
		path = append(path, hash[:])
	}
	if err := verify(path); err != nil {
		t.Errorf("%s: %v", name, err)
	}
	for i, hash := range path {
		hash[0] ^= 1
		if verify(path) == nil {
			t.Errorf("%s: expected an error for a flipped bit in hash %d, found none", name, i)
		}
		hash[0] ^= 1
	}
}
