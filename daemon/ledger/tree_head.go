package ledger

import (
	"crypto/sha256"

	"golang.org/x/mod/sumdb/tlog"
)

// Head identifies a ledger's state. Two ledgers with equal Size and Root hold the same records.
type Head struct {
	Size  uint64 `json:"size"`  // number of records
	Leaf  Hash   `json:"leaf"`  // leaf hash of the last record; zero when Size is 0
	Root  Hash   `json:"root"`  // RFC 6962 Merkle tree hash over all records
	Epoch uint64 `json:"epoch"` // epoch of the last record
}

// Origin returns a ledger's name, made from the leaf hash of its founding record. It has the URL
// form without a scheme that C2SP checkpoints require. The founding record is record 0, or the
// newest restore record of a restored ledger.
func Origin(founder Hash) string { return originPrefix + founder.String() }

const originPrefix = "taudaemon.io/ledger/"

// frontier is the right edge of the RFC 6962 tree over the records from `from` to size-1. Its
// nodes are the roots of the perfect subtrees that these records divide into, in order. If from
// is 0, the frontier is all that a root needs. Otherwise it is what one part of a ledger adds to
// the tree.
type frontier struct {
	from, size uint64
	nodes      []node
}

// node is the root of the perfect subtree over 2^level records.
type node struct {
	level uint8
	hash  tlog.Hash
}

// push adds the next record's leaf hash.
func (f *frontier) push(leaf Hash) { f.add(node{0, tlog.Hash(leaf)}, nil) }

// add adds the subtree over the next 2^level records, and joins it with the subtrees that it
// completes. It calls joined with each new subtree, smallest first. This is the order in which
// tlog stores them.
func (f *frontier) add(n node, joined func(n node, start uint64)) {
	start := f.size
	f.size += 1 << n.level
	for last := len(f.nodes) - 1; last >= 0 && f.nodes[last].level == n.level && start>>n.level&1 == 1; last-- {
		start -= 1 << n.level
		n = node{n.level + 1, tlog.NodeHash(f.nodes[last].hash, n.hash)}
		f.nodes = f.nodes[:last]
		if joined != nil {
			joined(n, start)
		}
	}
	f.nodes = append(f.nodes, n)
}

// join adds the frontier of the records that follow.
func (f *frontier) join(next *frontier, joined func(n node, start uint64)) {
	for _, n := range next.nodes {
		f.add(n, joined)
	}
}

func (f *frontier) clone() frontier {
	return frontier{f.from, f.size, append([]node(nil), f.nodes...)}
}

// root returns the tree's root. It needs from to be 0.
func (f *frontier) root() Hash {
	if f.size == 0 {
		return sha256.Sum256(nil)
	}
	last := len(f.nodes) - 1
	h := f.nodes[last].hash
	for i := last - 1; i >= 0; i-- {
		h = tlog.NodeHash(f.nodes[i].hash, h)
	}
	return Hash(h)
}

// frontierAt returns the frontier of the first size records.
func frontierAt(size uint64, r tlog.HashReader) (frontier, error) {
	f := frontier{size: size}
	var indexes []int64
	for level, start := 63, uint64(0); level >= 0; level-- {
		if size>>level&1 == 1 {
			f.nodes = append(f.nodes, node{level: uint8(level)})
			indexes = append(indexes, tlog.StoredHashIndex(level, int64(start>>level)))
			start += 1 << level
		}
	}
	hashes, err := r.ReadHashes(indexes)
	if err != nil {
		return frontier{}, err
	}
	for i := range f.nodes {
		f.nodes[i].hash = hashes[i]
	}
	return f, nil
}
