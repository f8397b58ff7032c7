package ledger

import (
	"errors"

	"golang.org/x/mod/sumdb/tlog"
)

// ProveInclusion returns the RFC 6962 audit path of record seq in the tree of the first size
// records. It returns a [*RecordError] if size exceeds the ledger's or seq is not below size, and a
// [*PrunedError] if retention has deleted hashes that it needs. It also fails if a tree file can't
// be read.
func (l *Ledger) ProveInclusion(seq, size uint64) ([]Hash, error) {
	l.treeFiles.RLock()
	defer l.treeFiles.RUnlock()
	h, err := l.tree(size)
	if err != nil {
		return nil, err
	}
	if seq >= size {
		return nil, &RecordError{"seq", "less than the size", quote([]byte(segmentName(seq)[:nameDigits]))}
	}
	p, err := tlog.ProveRecord(int64(size), int64(seq), h)
	return toHashes(p), err
}

// ProveConsistency returns the RFC 6962 proof that the tree of the first size records extends the
// tree of the first old ones. The proof is empty if old is 0 or equals size. It returns a
// [*RecordError] if size exceeds the ledger's, and a [*PrunedError] if retention has deleted hashes
// that it needs. It also fails if old exceeds size, or if a tree file can't be read.
func (l *Ledger) ProveConsistency(old, size uint64) ([]Hash, error) {
	l.treeFiles.RLock()
	defer l.treeFiles.RUnlock()
	h, err := l.tree(size)
	if err != nil || old == 0 || old == size {
		return nil, err
	}
	if old > size {
		return nil, errors.New("consistency: the older size must not exceed the newer one")
	}
	p, err := tlog.ProveTree(int64(size), int64(old), h)
	return toHashes(p), err
}

// tree returns a reader of the ledger's stored hashes, which cover at least size records.
func (l *Ledger) tree(size uint64) (*hashes, error) {
	l.state.Lock()
	defer l.state.Unlock()
	if size > l.tally.tree.size {
		return nil, &RecordError{"size", "at most the ledger's size", quote([]byte(segmentName(size)[:nameDigits]))}
	}
	return &hashes{dir: l.dir, sealed: l.entries, tail: l.hashes}, nil
}

func toHashes(in []tlog.Hash) []Hash {
	var out []Hash
	for _, h := range in {
		out = append(out, Hash(h))
	}
	return out
}

// CheckInclusion checks that proof shows the record with leaf hash leaf at index seq of the tree
// with this size and root. It returns a [*SignatureError] if the proof does not show that.
func CheckInclusion(proof []Hash, size uint64, root Hash, seq uint64, leaf Hash) error {
	if size > maxNumber || seq >= size {
		return &SignatureError{"inclusion proof", "a sequence number below the size",
			quote([]byte(segmentName(seq)[:nameDigits]))}
	}
	if tlog.CheckRecord(fromHashes(proof), int64(size), tlog.Hash(root), int64(seq), tlog.Hash(leaf)) != nil {
		return &SignatureError{"inclusion proof", "a path from the record to the root " + root.String(),
			"an invalid path"}
	}
	return nil
}

// CheckConsistency checks that the tree of the newer size and root extends the older tree. Every
// tree extends the empty tree and itself; both cases need an empty proof. It returns a
// [*SignatureError] if the sizes or the proof are invalid.
func CheckConsistency(proof []Hash, older uint64, olderRoot Hash, newer uint64, newerRoot Hash) error {
	bad := &SignatureError{"consistency proof",
		"a proof that the tree " + newerRoot.String() + " begins with " + olderRoot.String(), "an invalid proof"}
	switch {
	case older > newer || newer > maxNumber:
		return bad
	case older == 0 || older == newer:
		if len(proof) > 0 || older == newer && olderRoot != newerRoot {
			return bad
		}
		return nil
	}
	if tlog.CheckTree(fromHashes(proof), int64(newer), tlog.Hash(newerRoot), int64(older),
		tlog.Hash(olderRoot)) != nil {
		return bad
	}
	return nil
}

func fromHashes(in []Hash) []tlog.Hash {
	var out []tlog.Hash
	for _, h := range in {
		out = append(out, tlog.Hash(h))
	}
	return out
}
