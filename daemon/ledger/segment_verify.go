package ledger

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/sumdb/tlog"
)

// part is one segment, as Verify and Scrub check it. Parts are checked independently, so they can
// be checked in parallel. A joiner then checks that each part follows from the one before it.
type part struct {
	dir   string
	name  string
	first uint64
	plain *segment // nil for a sealed segment
	entry *entry   // the manifest's entry of a sealed segment
	last  bool     // the part may end in a torn tail
	limit uint64   // records from this one on are not read
	sizes []uint64 // ledger sizes whose state is wanted, ascending
	slow  func(bytes int) error

	// Results of check.
	facts      entry
	prev       Hash   // of the first record
	firstEpoch uint64 // of the first record
	tree       frontier
	states     []state
	byKind     map[Kind]uint64
	founder    Hash // leaf hash of the newest founding record; zero if there is none
	torn       *TornTail
	read       int64
}

// state is the ledger's hash state after size records, computed from one segment alone.
type state struct {
	size uint64
	leaf Hash
	tree frontier // of the part's records alone
}

// check reads the part's records. It checks them against each other, the manifest and the tree
// file.
func (p *part) check() error {
	p.tree = frontier{from: p.first, size: p.first}
	p.byKind = map[Kind]uint64{}
	if p.entry != nil && p.entry.Pruned {
		return p.checkCollapsed()
	}
	stored, err := p.openTree()
	if err != nil {
		return err
	}
	if stored != nil {
		defer stored.close()
	}
	sum := sha256.New()
	var file io.ReadCloser
	if p.plain != nil {
		file, err = openSegment(p.dir, *p.plain)
	} else {
		file, err = openPacked(filepath.Join(p.dir, p.name), sum)
	}
	if err != nil {
		return err
	}
	defer file.Close()
	var in io.Reader = file
	if p.slow != nil {
		in = &slowReader{file, p.slow}
	}
	c := chain{next: p.first, free: true}
	whole, rest, err := readSegment(bufio.NewReaderSize(in, readBuffer), p.name, &c, func(r *Record) error {
		if r.Seq >= p.limit {
			return errStop
		}
		if r.Seq == p.first {
			p.prev = r.Prev
			p.firstEpoch = r.Epoch
		}
		p.facts.note(r)
		p.byKind[r.Kind]++
		if r.founds() {
			p.founder = r.Leaf
		}
		return p.push(r.Leaf, stored)
	})
	p.read = whole + rest
	if errors.Is(err, errStop) {
		return nil
	}
	if err != nil {
		return err
	}
	if rest > 0 {
		if !p.last {
			return unended(p.name, whole, rest, c.next)
		}
		p.torn = &TornTail{Segment: p.name, Offset: whole, Bytes: rest}
	}
	if p.entry == nil {
		return nil
	}
	p.facts.Packed = p.entry.Packed
	p.facts.SHA256 = Hash(sum.Sum(nil))
	got := p.facts.line()
	want := p.entry.line()
	if !bytes.Equal(got, want) {
		return &CorruptionError{
			Segment:  p.name,
			Seq:      p.first,
			Problem:  "segment does not match the manifest",
			Expected: string(want),
			Found:    string(got),
		}
	}
	return nil
}

// push takes the next record's leaf hash. It compares that hash, and each subtree that the record
// completes, with the tree file. stored is nil for an unsealed segment, which has no tree file.
func (p *part) push(leaf Hash, stored *treeFile) error {
	seq := p.tree.size
	if stored == nil {
		p.tree.push(leaf)
	} else {
		if err := stored.compare(tlog.Hash(leaf), 0, seq); err != nil {
			return err
		}
		var bad error
		level := uint8(0)
		p.tree.add(node{0, tlog.Hash(leaf)}, func(n node, _ uint64) {
			level = n.level
			if err := stored.compare(n.hash, n.level, seq); bad == nil {
				bad = err
			}
		})
		if bad != nil {
			return bad
		}
		// Subtrees that begin before this part are compared when the parts are joined.
		stored.skip(bits.TrailingZeros64(^seq) - int(level))
	}
	if slices.Contains(p.sizes, seq+1) {
		p.states = append(p.states, state{seq + 1, leaf, p.tree.clone()})
	}
	return nil
}

// checkCollapsed loads the subtree hashes that remain of a pruned range. They are checked against
// the root later, when the parts are joined. A head inside the range can no longer be checked.
func (p *part) checkCollapsed() error {
	e := p.entry
	for _, size := range append([]uint64{p.limit}, p.sizes...) {
		if e.First < size && size < e.next() {
			return errUncheckable(size, &PrunedError{From: e.First, To: e.next()})
		}
	}
	p.facts = *e
	p.founder = e.Tree.FounderLeaf
	p.tree, _ = e.frontier(e.First, e.next())
	p.states = []state{{e.next(), e.Leaf, p.tree.clone()}}
	return nil
}

func errUncheckable(size uint64, gone *PrunedError) error {
	return fmt.Errorf("the head at size %d cannot be checked: %w; use a head of at least %d records, "+
		"or an older backup", size, gone, gone.To)
}

func (p *part) openTree() (*treeFile, error) {
	if p.entry == nil {
		return nil, nil
	}
	f, err := os.Open(filepath.Join(p.dir, treeName(p.first)))
	if os.IsNotExist(err) {
		return nil, &CorruptionError{
			Segment:  treeName(p.first),
			Seq:      p.first,
			Problem:  "file missing",
			Expected: "the segment's stored hashes (the next start of taud rebuilds them)",
			Found:    "none",
		}
	}
	if err != nil {
		return nil, err
	}
	return &treeFile{name: treeName(p.first), file: f, in: bufio.NewReaderSize(f, 64<<10)}, nil
}

// treeFile is a tree file that is compared sequentially.
type treeFile struct {
	name string
	file *os.File
	in   *bufio.Reader
	at   int64
}

func (t *treeFile) close() { _ = t.file.Close() }

func (t *treeFile) peek() (h tlog.Hash, err error) {
	b, err := t.in.Peek(tlog.HashSize)
	if err != nil {
		return h, fmt.Errorf("read %s at offset %d: %w", t.name, t.at, err)
	}
	return tlog.Hash(b), nil
}

func (t *treeFile) compare(want tlog.Hash, level uint8, seq uint64) error {
	got, err := t.peek()
	if err != nil {
		return err
	}
	if got != want {
		return wrongNode(t.name, t.at, seq, level, want, got)
	}
	t.skip(1)
	return nil
}

func (t *treeFile) skip(n int) {
	_, _ = t.in.Discard(n * tlog.HashSize) // peek or the length check detects a truncated file
	t.at += int64(n) * tlog.HashSize
}

func wrongNode(name string, at int64, seq uint64, level uint8, want, got tlog.Hash) error {
	return &CorruptionError{Segment: name, Offset: at, Seq: seq, Problem: fmt.Sprintf("stored hash of level %d", level),
		Expected: Hash(want).String(), Found: Hash(got).String()}
}

// slowReader calls slow with the number of bytes read, and slow may block. This throttles Scrub so
// that it does not starve ticks of disk I/O.
type slowReader struct {
	in   io.Reader
	slow func(int) error
}

// Read reads and then pauses. It fails if the read does, or if the pause is interrupted.
func (s *slowReader) Read(b []byte) (int, error) {
	n, err := s.in.Read(b)
	if wait := s.slow(n); wait != nil {
		return n, wait
	}
	return n, err
}

// joiner joins checked parts, in the order of the ledger.
type joiner struct {
	dir        string
	tally      tally
	knownHeads []knownHead
}

// follows checks that the part's first record follows from the part before.
func (j *joiner) follows(p *part) error {
	if p.facts.Records == 0 || p.entry != nil && p.entry.Pruned {
		return nil
	}
	if p.prev != j.tally.leaf {
		return damagedLine(p.name, 0, p.first, wrongPrev(j.tally.leaf, p.prev))
	}
	if p.firstEpoch < j.tally.epoch {
		return damagedLine(p.name, 0, p.first, fallingEpoch(j.tally.epoch, p.firstEpoch))
	}
	return nil
}

// join adds the next part, which was checked and follows from the last one.
func (j *joiner) join(p *part) error {
	if p.facts.Records == 0 {
		return nil // a crash left an empty segment, or no record of it is wanted
	}
	for _, s := range p.states {
		whole := j.tally.tree.clone()
		whole.join(&s.tree, nil)
		root := whole.root()
		for i := range j.knownHeads {
			if j.knownHeads[i].size != s.size {
				continue
			}
			if err := j.knownHeads[i].compare(s.leaf, root); err != nil {
				return err
			}
		}
	}
	var bad error
	stored := hashes{dir: j.dir}
	if p.entry != nil {
		stored.sealed = []entry{*p.entry}
	}
	j.tally.tree.join(&p.tree, func(n node, start uint64) {
		if p.entry == nil || p.entry.Pruned || bad != nil {
			return
		}
		// These subtrees begin before this part. Each is stored with the record that completes it.
		index := tlog.StoredHashIndex(int(n.level), int64(start>>n.level))
		got, err := stored.ReadHashes([]int64{index})
		if err != nil {
			bad = err
		} else if got[0] != n.hash {
			bad = wrongNode(treeName(p.first), (index-storedIndex(p.first))*tlog.HashSize, start+1<<n.level-1, n.level,
				n.hash, got[0])
		}
	})
	if bad != nil {
		return bad
	}
	j.tally.leaf = p.facts.Leaf
	j.tally.epoch = p.facts.Epoch
	if !p.founder.IsZero() {
		j.tally.founder = p.founder
	}
	return nil
}

// complete checks, after the last segment, that the ledger has the size and origin that each known
// head requires.
func (j *joiner) complete() error {
	for i := range j.knownHeads {
		if err := j.knownHeads[i].complete(j.tally.tree.size, j.tally.founder); err != nil {
			return err
		}
	}
	return nil
}
