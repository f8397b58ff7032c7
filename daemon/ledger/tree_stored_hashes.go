package ledger

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sort"

	"golang.org/x/mod/sumdb/tlog"
)

// storedIndex returns the index of record seq's leaf hash in tlog's order of stored hashes. This is
// also the number of hashes that are stored with the records before it.
func storedIndex(seq uint64) int64 { return tlog.StoredHashCount(int64(seq)) }

// treeFileSize returns the length in bytes of the tree file for the records first to next-1.
func treeFileSize(first, next uint64) int64 {
	return (storedIndex(next) - storedIndex(first)) * tlog.HashSize
}

// hashes reads the tree's stored hashes: those of sealed segments from their tree files or their
// collapsed entry, the later ones from memory. It reads only what is asked for, so a proof takes
// O(log n) reads.
type hashes struct {
	dir    string
	sealed []entry
	tail   []tlog.Hash // hashes after the sealed segments
}

// ReadHashes implements tlog.HashReader. It returns a [*PrunedError] for a hash that retention has
// deleted. It also fails if an index is beyond the tree, or if a tree file can't be read.
func (h *hashes) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	sealedEnd := int64(0)
	if n := len(h.sealed); n > 0 {
		sealedEnd = storedIndex(h.sealed[n-1].next())
	}
	out := make([]tlog.Hash, len(indexes))
	var open *os.File // stays open, because the next hash is often in the same file
	openFirst := uint64(0)
	defer func() {
		if open != nil {
			_ = open.Close()
		}
	}()
	for i, index := range indexes {
		if index >= sealedEnd {
			if index-sealedEnd >= int64(len(h.tail)) {
				return nil, fmt.Errorf("tree: expected an index below %d, found %d",
					sealedEnd+int64(len(h.tail)), index)
			}
			out[i] = h.tail[index-sealedEnd]
			continue
		}
		at := sort.Search(len(h.sealed), func(k int) bool { return storedIndex(h.sealed[k].next()) > index })
		e := &h.sealed[at]
		if e.Pruned {
			hash, err := h.collapsedHash(e, index)
			if err != nil {
				return nil, err
			}
			out[i] = hash
			continue
		}
		if open == nil || openFirst != e.First {
			if open != nil {
				_ = open.Close()
			}
			var err error
			if open, err = os.Open(filepath.Join(h.dir, treeName(e.First))); err != nil {
				return nil, err
			}
			openFirst = e.First
		}
		if _, err := open.ReadAt(out[i][:], (index-storedIndex(e.First))*tlog.HashSize); err != nil {
			if err == io.EOF {
				err = io.ErrUnexpectedEOF
			}
			return nil, fmt.Errorf("read %s: %w", treeName(e.First), err)
		}
	}
	return out, nil
}

// leaf returns the leaf hash of one record.
func (h *hashes) leaf(seq uint64) (Hash, error) {
	got, err := h.ReadHashes([]int64{tlog.StoredHashIndex(0, int64(seq))})
	if err != nil {
		return Hash{}, err
	}
	return Hash(got[0]), nil
}

// root returns the root of the first size records.
func (h *hashes) root(size uint64) (Hash, error) {
	root, err := tlog.TreeHash(int64(size), h)
	return Hash(root), err
}
