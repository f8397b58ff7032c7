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

// mark is an earlier state that the ledger must have passed through. A zero leaf or root is not
// compared. A mark of size 0 requires nothing.
type mark struct {
	size       uint64
	leaf, root Hash
	origin     string // the ledger's origin at its end; "" is not compared
	by         string // where this state is known from, for errors

	saved *SavedHead // set for an auditor's head, whose failure need not be damage
}

func (h Head) mark() mark {
	return mark{size: h.Size, leaf: h.Leaf, root: h.Root, by: "trusted or requested head"}
}

func (c *Checkpoint) mark(by string) mark {
	return mark{size: c.Size, root: c.Root, origin: c.Origin, by: by}
}

// compare returns an error if the ledger's first size records differ from those of the mark.
func (m *mark) compare(leaf, root Hash) error {
	if !m.leaf.IsZero() && m.leaf != leaf {
		return m.differs("leaf hash", m.leaf, leaf)
	}
	if !m.root.IsZero() && m.root != root {
		return m.differs("root", m.root, root)
	}
	return nil
}

func (m *mark) differs(what string, want, got Hash) error {
	if m.saved != nil {
		return &missedHeadError{head: m.saved, records: m.size}
	}
	return &CorruptionError{
		Seq:      m.size - 1,
		Problem:  "the ledger was rewritten: " + what + " at size " + strconv.FormatUint(m.size, 10),
		Expected: want.String() + " (" + m.by + ")",
		Found:    got.String(),
	}
}

// compareSealed checks the earlier head m using only stored hashes, without reading records. m must
// not be larger than tree. The hashes must produce m's root, and prove that tree extends m.
func (m *mark) compareSealed(h *hashes, tree *frontier) error {
	leaf, err := h.leaf(m.size - 1)
	if err != nil {
		return err
	}
	root, err := h.root(m.size)
	if err != nil {
		return err
	}
	if err := m.compare(leaf, root); err != nil {
		return err
	}
	if m.root.IsZero() {
		return nil
	}
	proof, err := tlog.ProveTree(int64(tree.size), int64(m.size), h)
	if err != nil {
		return err
	}
	if tlog.CheckTree(proof, int64(tree.size), tlog.Hash(tree.root()), int64(m.size), tlog.Hash(m.root)) != nil {
		return &CorruptionError{
			Seq: m.size - 1,
			Problem: "stored hashes do not lead from size " + strconv.FormatUint(m.size,
				10) + " to " + strconv.FormatUint(tree.size, 10),
			Expected: "a tree that begins with " + m.root.String() + " (" + m.by + ")",
			Found:    tree.root().String(),
		}
	}
	return nil
}

// complete returns an error if the ledger is shorter than the known head m, or has another origin.
func (m *mark) complete(size uint64, founder Hash) error {
	if size < m.size && m.saved != nil {
		return &missedHeadError{head: m.saved, records: size}
	}
	if size < m.size {
		return &CorruptionError{
			Seq:      size,
			Problem:  "the ledger was truncated or rolled back",
			Expected: "at least " + strconv.FormatUint(m.size, 10) + " records (" + m.by + ")",
			Found:    strconv.FormatUint(size, 10),
		}
	}
	if m.origin != "" && m.origin != Origin(founder) {
		return &CorruptionError{
			Problem:  "origin mismatch",
			Expected: m.origin + " (" + m.by + ")",
			Found:    Origin(founder),
		}
	}
	return nil
}

func (t *tally) head() Head {
	return Head{Size: t.tree.size, Leaf: t.leaf, Root: t.tree.root(), Epoch: t.epoch}
}
