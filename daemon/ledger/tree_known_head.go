package ledger

import (
	"strconv"

	"golang.org/x/mod/sumdb/tlog"
)

// tally computes a Head from records in their order.
type tally struct {
	tree    frontier
	leaf    Hash
	epoch   uint64
	founder Hash // leaf hash of the newest founding record
}

// push adds the next record.
func (t *tally) push(r *Record, joined func(n node, start uint64)) {
	t.tree.add(node{0, tlog.Hash(r.Leaf)}, joined)
	t.leaf = r.Leaf
	t.epoch = r.Epoch
	if r.founds() {
		t.founder = r.Leaf
	}
}

// knownHead is an earlier state that the ledger must have passed through. A zero leaf or root is not
// compared. A knownHead of size 0 requires nothing.
type knownHead struct {
	size       uint64
	leaf, root Hash
	origin     string // the ledger's origin at its end; "" is not compared
	by         string // where this state is known from, for errors

	saved *SavedHead // set for an auditor's head, whose failure need not be damage
}

func (h Head) knownHead() knownHead {
	return knownHead{size: h.Size, leaf: h.Leaf, root: h.Root, by: "trusted or requested head"}
}

func (c *Checkpoint) knownHead(by string) knownHead {
	return knownHead{size: c.Size, root: c.Root, origin: c.Origin, by: by}
}

// compare returns an error if the ledger's first size records differ from those of the known head.
func (k *knownHead) compare(leaf, root Hash) error {
	if !k.leaf.IsZero() && k.leaf != leaf {
		return k.differs("leaf hash", k.leaf, leaf)
	}
	if !k.root.IsZero() && k.root != root {
		return k.differs("root", k.root, root)
	}
	return nil
}

func (k *knownHead) differs(what string, want, got Hash) error {
	if k.saved != nil {
		return &missedHeadError{head: k.saved, records: k.size}
	}
	return &CorruptionError{
		Seq:      k.size - 1,
		Problem:  "the ledger was rewritten: " + what + " at size " + strconv.FormatUint(k.size, 10),
		Expected: want.String() + " (" + k.by + ")",
		Found:    got.String(),
	}
}

// compareSealed checks the earlier head m using only stored hashes, without reading records. m must
// not be larger than tree. The hashes must produce m's root, and prove that tree extends m.
func (k *knownHead) compareSealed(h *hashes, tree *frontier) error {
	leaf, err := h.leaf(k.size - 1)
	if err != nil {
		return err
	}
	root, err := h.root(k.size)
	if err != nil {
		return err
	}
	if err := k.compare(leaf, root); err != nil {
		return err
	}
	if k.root.IsZero() {
		return nil
	}
	proof, err := tlog.ProveTree(int64(tree.size), int64(k.size), h)
	if err != nil {
		return err
	}
	if tlog.CheckTree(proof, int64(tree.size), tlog.Hash(tree.root()), int64(k.size), tlog.Hash(k.root)) != nil {
		return &CorruptionError{
			Seq: k.size - 1,
			Problem: "stored hashes do not lead from size " + strconv.FormatUint(k.size,
				10) + " to " + strconv.FormatUint(tree.size, 10),
			Expected: "a tree that begins with " + k.root.String() + " (" + k.by + ")",
			Found:    tree.root().String(),
		}
	}
	return nil
}

// complete returns an error if the ledger is shorter than the known head m, or has another origin.
func (k *knownHead) complete(size uint64, founder Hash) error {
	if size < k.size && k.saved != nil {
		return &missedHeadError{head: k.saved, records: size}
	}
	if size < k.size {
		return &CorruptionError{
			Seq:      size,
			Problem:  "the ledger was truncated or rolled back",
			Expected: "at least " + strconv.FormatUint(k.size, 10) + " records (" + k.by + ")",
			Found:    strconv.FormatUint(size, 10),
		}
	}
	if k.origin != "" && k.origin != Origin(founder) {
		return &CorruptionError{
			Problem:  "origin mismatch",
			Expected: k.origin + " (" + k.by + ")",
			Found:    Origin(founder),
		}
	}
	return nil
}

func (t *tally) head() Head {
	return Head{Size: t.tree.size, Leaf: t.leaf, Root: t.tree.root(), Epoch: t.epoch}
}
