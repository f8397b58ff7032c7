package ledger

import (
	"cmp"
	"fmt"
	"iter"

	"golang.org/x/mod/sumdb/tlog"
)

// A pruned range keeps the hashes of every eighth level of the tree.
const (
	levelStep = 8
	fanOut    = 1 << levelStep
)

// prunedTree holds the Merkle tree hashes that the manifest keeps for a pruned range, in place of
// its tree files.
type prunedTree struct {
	Subtrees    []Hash `json:"subtrees"`              // the roots of the subtrees that divide returns
	FounderLeaf Hash   `json:"founder_leaf,omitzero"` // leaf hash of the entry's Founder
}

// divide splits the records first to next-1 into the fewest subtrees of 256^k records. It yields
// each subtree's first record and level, in order. This division is part of the manifest's format.
func divide(first, next uint64) iter.Seq2[uint64, uint8] {
	return func(yield func(uint64, uint8) bool) {
		for start := first; start < next; {
			level := uint8(0)
			for size := uint64(fanOut); start%size == 0 && start+size <= next; size *= fanOut {
				level += levelStep
			}
			if !yield(start, level) {
				return
			}
			start += 1 << level
		}
	}
}

// treeFits reports whether e.Tree is valid: nil for an unpruned entry, and the right number of
// hashes for a pruned one.
func (e *entry) treeFits() bool {
	if e.Tree == nil {
		return !e.Pruned
	}
	want := 0
	for range divide(e.First, e.next()) {
		want++
	}
	hasFounder := !e.Tree.FounderLeaf.IsZero()
	return e.Pruned && len(e.Tree.Subtrees) == want && hasFounder == (e.Founder != nil)
}

// frontier returns the subtree roots that cover the records `from` to next-1 of a pruned range. ok
// is false if the range's stored subtrees do not cover exactly these records.
func (e *entry) frontier(from, next uint64) (f frontier, ok bool) {
	f = frontier{from: from, size: from}
	i := 0
	for start, level := range divide(e.First, e.next()) {
		if start == f.size && start+1<<level <= next {
			f.add(node{level, tlog.Hash(e.Tree.Subtrees[i])}, nil)
		}
		i++
	}
	return f, f.size == next
}

// collapsedHash returns the tree hash with that index from the pruned range e. It returns a
// *PrunedError if pruning deleted that hash.
func (h *hashes) collapsedHash(e *entry, index int64) (tlog.Hash, error) {
	level, n := tlog.SplitStoredHashIndex(index)
	start := uint64(n) << level
	if start < e.First {
		halves, err := h.ReadHashes([]int64{tlog.StoredHashIndex(level-1, 2*n), tlog.StoredHashIndex(level-1, 2*n+1)})
		if err != nil {
			return tlog.Hash{}, err
		}
		return tlog.NodeHash(halves[0], halves[1]), nil
	}
	f, ok := e.frontier(start, start+1<<level)
	switch {
	case ok:
		return f.nodes[0].hash, nil
	case level == 0 && start == e.next()-1:
		return tlog.Hash(e.Leaf), nil
	case level == 0 && e.Founder != nil && start == *e.Founder:
		return tlog.Hash(e.Tree.FounderLeaf), nil
	}
	return tlog.Hash{}, &PrunedError{From: e.First, To: e.next()}
}

// collapse returns the one entry that replaces a run of consecutive entries. Their tree files are
// about to be deleted, so it checks that the hashes that it keeps lead to the anchor's root.
func (h *hashes) collapse(run []entry, anchor Checkpoint) (entry, error) {
	e := entry{First: run[0].First, FromMS: run[0].FromMS, ToMS: run[0].ToMS, Pruned: true, Tree: &prunedTree{}}
	for i := range run {
		s := &run[i]
		e.Records += s.Records
		e.Bytes += s.Bytes
		e.Leaf = s.Leaf
		e.Epoch = s.Epoch
		e.FromMS = min(e.FromMS, s.FromMS)
		e.ToMS = max(e.ToMS, s.ToMS)
		e.Boot = cmp.Or(s.Boot, e.Boot)
		e.Snapshot = cmp.Or(s.Snapshot, e.Snapshot)
		e.Founder = cmp.Or(s.Founder, e.Founder)
	}
	var indexes []int64
	for start, level := range divide(e.First, e.next()) {
		indexes = append(indexes, tlog.StoredHashIndex(int(level), int64(start>>level)))
	}
	subtrees, err := h.ReadHashes(indexes)
	if err != nil {
		return entry{}, err
	}
	e.Tree.Subtrees = toHashes(subtrees)
	if e.Founder != nil {
		e.Tree.FounderLeaf, err = h.leaf(*e.Founder)
		if err != nil {
			return entry{}, err
		}
	}
	return e, h.leadsTo(&e, anchor)
}

// leadsTo checks that the subtrees of a collapsed entry are part of the anchor's tree.
func (h *hashes) leadsTo(e *entry, anchor Checkpoint) error {
	tree, err := frontierAt(e.First, h)
	if err != nil {
		return err
	}
	own, _ := e.frontier(e.First, e.next())
	tree.join(&own, nil)
	proof, err := tlog.ProveTree(int64(anchor.Size), int64(e.next()), h)
	if err != nil {
		return err
	}
	if err := CheckConsistency(toHashes(proof), e.next(), tree.root(), anchor.Size, anchor.Root); err != nil {
		return &CorruptionError{
			Seq:      e.First,
			Problem:  fmt.Sprintf("stored hashes of records %d to %d", e.First, e.next()-1),
			Expected: "hashes that lead to the root of the anchor",
			Found:    err.Error(),
		}
	}
	return nil
}
