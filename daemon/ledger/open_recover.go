package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"

	"golang.org/x/mod/sumdb/tlog"
)

// Recovery is what Open found. Its records are copies and stay valid.
type Recovery struct {
	Head     Head
	Origin   string    // "" when the ledger is new
	Segments int       // number of segments, the unsealed one included
	TornTail *TornTail // the half-written record that Open truncated; nil if there was none
	Last     *Record   // the newest record; nil when the ledger is new
	Boot     *Record   // the newest boot record; nil when the ledger is new
	// Snapshot is the newest snapshot record, nil if there is none. The state is this record plus
	// those that Scan returns from the next one on.
	Snapshot     *Record
	HighestEpoch uint64 // the highest epoch in the ledger; a new boot takes a higher one
}

// TornTail is a last line that lacks its LF or has NUL bytes, as a crash leaves a record whose
// Commit never returned. If a checkpoint or a known head covers that record, it is corruption.
type TornTail struct {
	Segment string `json:"segment"`
	Offset  int64  `json:"offset"`         // where the line begins
	Bytes   int64  `json:"bytes"`          // its length
	Kept    string `json:"kept,omitempty"` // the file in the ledger's folder that holds the truncated line
}

// Open opens the ledger in dir for writing. It creates the folder, the key and the first segment
// if they are missing.
//
// Open takes the writer's lock and checks the signatures and every record from the newest snapshot
// to the head. It checks that these records end a tree that is consistent with the signed
// checkpoint and Options.Known. It then truncates a torn tail, which it saves to a .broken file,
// and rewrites the unsealed segment, so that all it reports is durable. The older sealed segments
// are left to Scrub and Verify.
//
// Errors: [*LockedError] if another writer has the ledger. [*CorruptionError] for corruption, or
// for a ledger that does not agree with Options.Known; then nothing was changed on disk.
// [*PrunedError] if Options.Known lies inside a pruned range. Anything else is an invalid option or
// a file system error.
func Open(dir string, o Options) (*Ledger, *Recovery, error) {
	l := &Ledger{
		dir:          dir,
		disk:         o.disk,
		segmentBytes: o.SegmentBytes,
		durability:   o.Durability,
		gathers:      o.Plain && o.Durability == AtSeal,
		onWarning:    o.Warn,
	}
	if l.disk == nil {
		l.disk = osDisk{}
	}
	if l.segmentBytes == 0 {
		l.segmentBytes = DefaultSegmentBytes
	}
	if l.segmentBytes < 0 {
		return nil, nil, fmt.Errorf("ledger: SegmentBytes: expected 0 or more, found %d", o.SegmentBytes)
	}
	if err := makeFolder(l.disk, dir); err != nil {
		return nil, nil, err
	}
	lock, err := lockFolder(dir)
	if err != nil {
		return nil, nil, err
	}
	l.lock = lock
	recovery, err := l.recover(&o)
	if err != nil {
		if l.out != nil {
			err = errors.Join(err, l.out.Close())
		}
		return nil, nil, errors.Join(err, lock.Close())
	}
	if o.Plain {
		o.sealing = sealNever
	}
	l.sealer.start(l, o.sealing)
	return l, recovery, nil
}

// Examine makes the checks of Open on an existing folder that no writer has open, and changes
// nothing. So it does not check the records while a tree file is missing, which Open would rebuild
// first. Its errors are those of [Open], except that it takes no lock.
func Examine(dir string, known Head) error {
	f, err := openFolder(dir)
	if err != nil {
		return err
	}
	l := &Ledger{dir: dir}
	if err := l.loadKey(f); err != nil || len(f.missing) > 0 {
		return err
	}
	_, err = l.examineAll(f, known, &Recovery{})
	return err
}

// recover checks the ledger and prepares it for Commit.
func (l *Ledger) recover(o *Options) (*Recovery, error) {
	f, err := openFolder(l.dir)
	if err != nil {
		return nil, err
	}
	if err := l.loadKey(f); err != nil {
		return nil, err
	}
	found := &Recovery{Segments: max(len(f.entries)+len(f.tail), 1)}
	torn, err := l.examineAll(f, o.Known, found)
	if err != nil {
		return nil, err
	}

	// Everything is checked. Only from here on does Open change the folder.
	if len(f.leftovers) > 0 {
		// Before deleting the leftover files, make sure that the manifest that supersedes them is
		// durable.
		if err := l.disk.syncDir(l.dir); err != nil {
			return nil, err
		}
	}
	for _, name := range f.leftovers {
		if err := l.disk.remove(filepath.Join(l.dir, name)); err != nil {
			return nil, err
		}
	}
	if err := l.makeKey(); err != nil {
		return nil, err
	}
	if err := l.space.start(l, o.Space); err != nil {
		return nil, err
	}
	if err := l.continueTail(f, torn, found); err != nil {
		return nil, err
	}
	l.synced = l.tally.head()
	if f.lostCheckpoint {
		l.warn("the ledger's checkpoint file was empty or had NUL bytes; the next checkpoint replaces it")
	}
	return found, nil
}

// examineAll runs the checks that Open documents. It fills found and the ledger's state.
func (l *Ledger) examineAll(f *folder, known Head, found *Recovery) (*TornTail, error) {
	j := joiner{dir: l.dir, knownHeads: []knownHead{known.knownHead()}}
	if f.checkpoint != nil {
		j.knownHeads = append(j.knownHeads, f.checkpoint.knownHead("signed checkpoint in the folder"))
		l.signed = *f.checkpoint
	}
	j.knownHeads = append(j.knownHeads, knownHead{origin: f.origin(), by: publicName})
	if err := l.rebuildTrees(f); err != nil {
		return nil, err
	}
	if err := f.startAt(len(f.entries), &j); err != nil {
		return nil, err
	}
	l.tally = j.tally
	l.entries = f.entries
	c := chain{next: f.sealedEnd(), leaf: j.tally.leaf, epoch: j.tally.epoch}
	torn, err := readAll(l.dir, f.tail, &c, func(r *Record) error {
		found.note(r)
		l.take(r)
		for i := range j.knownHeads {
			if j.knownHeads[i].size != l.tally.tree.size {
				continue
			}
			if err := j.knownHeads[i].compare(r.Leaf, l.tally.tree.root()); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	for i := range j.knownHeads {
		if err := j.knownHeads[i].complete(l.tally.tree.size, l.tally.founder); err != nil {
			return nil, err
		}
	}
	if err := f.findOlder(found); err != nil {
		return nil, err
	}
	found.settle(&l.tally)
	return torn, nil
}

// findOlder looks in the sealed segments for the newest snapshot and boot record, if the tail has
// none. It checks the sealed segments from that snapshot on.
func (f *folder) findOlder(found *Recovery) error {
	from := len(f.entries)
	if found.Snapshot == nil {
		for i := len(f.entries) - 1; i >= 0; i-- {
			if f.entries[i].Snapshot != nil {
				from = i
				break
			}
		}
	}
	for i := from; i < len(f.entries); i++ {
		if err := f.checkSealed(i, nil); err != nil {
			return err
		}
	}
	for i := len(f.entries) - 1; i >= 0; i-- {
		e := &f.entries[i]
		for _, want := range []struct {
			seq  *uint64
			into **Record
		}{{e.Boot, &found.Boot}, {e.Snapshot, &found.Snapshot}} {
			if want.seq == nil || *want.into != nil {
				continue
			}
			r, err := f.record(*want.seq)
			if err != nil {
				return err
			}
			*want.into = r
		}
		if found.Boot != nil && found.Snapshot != nil {
			break
		}
	}
	if n := len(f.entries); found.Last == nil && n > 0 {
		r, err := f.record(f.sealedEnd() - 1)
		if err != nil {
			return err
		}
		found.Last = r
	}
	return nil
}

// checkSealed checks the i-th sealed segment against the manifest and its tree file. It also
// checks that the segment follows from the one before.
func (f *folder) checkSealed(i int, slow func(int) error) error {
	e := &f.entries[i]
	p := part{dir: f.dir, name: packedName(e.First), first: e.First, entry: e, limit: math.MaxUint64, slow: slow}
	if err := p.check(); err != nil || i == 0 || p.entry.Pruned {
		return err
	}
	if before := &f.entries[i-1]; p.prev != before.Leaf {
		return damagedLine(p.name, 0, p.first, wrongPrev(before.Leaf, p.prev))
	}
	return nil
}

// rebuildTrees regenerates missing tree files from the records.
func (l *Ledger) rebuildTrees(f *folder) error {
	for i := range f.missing {
		e := &f.missing[i]
		tree, err := frontierAt(e.First, f.hashes())
		if err != nil {
			return err
		}
		var stored []tlog.Hash
		c := chain{next: e.First, free: true}
		_, err = readAll(l.dir, []segment{{packedName(e.First), e.First, e.Packed, true}}, &c, func(r *Record) error {
			stored = append(stored, tlog.Hash(r.Leaf))
			tree.add(node{0, tlog.Hash(r.Leaf)}, func(n node, _ uint64) { stored = append(stored, n.hash) })
			return nil
		})
		if err != nil {
			return err
		}
		if c.leaf != e.Leaf || c.next != e.next() {
			return &CorruptionError{
				Segment:  packedName(e.First),
				Seq:      c.next,
				Problem:  "segment does not match the manifest",
				Expected: e.Leaf.String(),
				Found:    c.leaf.String(),
			}
		}
		if err := replace(l.disk, l.dir, treeName(e.First), hashBytes(stored), sealedPerm); err != nil {
			return err
		}
	}
	return nil
}

// continueTail prepares the last segment for new records: it truncates a torn tail and rewrites the
// segment. The full segments before it wait for the sealer.
func (l *Ledger) continueTail(f *folder, torn *TornTail, found *Recovery) (err error) {
	n := len(f.tail)
	if n == 0 {
		l.first = f.sealedEnd()
		return l.makeRoom(func() (err error) {
			l.out, err = l.createSegment(l.first)
			return err
		})
	}
	last := f.tail[n-1]
	l.waiting = append(l.waiting, f.tail[:n-1]...)
	whole := last.size
	if torn != nil {
		whole = torn.Offset
		err = l.makeRoom(func() (err error) {
			torn.Kept, err = l.keepTail(torn)
			return err
		})
		if err != nil {
			return err
		}
		found.TornTail = torn
	}
	l.first = last.first
	l.size = whole
	old, err := os.Open(filepath.Join(l.dir, last.name))
	if err != nil {
		return err
	}
	defer old.Close()
	l.out, err = l.rewrite(last.name, old, whole)
	return err
}

// note remembers the newest record, boot and snapshot. It copies their lines, because the caller
// reuses the buffer.
func (f *Recovery) note(r *Record) {
	if f.Last == nil {
		f.Last = &Record{}
	}
	line := append(f.Last.Line[:0], r.Line...)
	*f.Last = *r
	f.Last.Line = line
	if r.Kind == KindBoot || r.Kind == KindSnapshot {
		kept := *r
		kept.Line = bytes.Clone(r.Line)
		if r.Kind == KindBoot {
			f.Boot = &kept
		} else {
			f.Snapshot = &kept
		}
	}
}

func (f *Recovery) settle(t *tally) {
	f.Head = t.head()
	f.HighestEpoch = t.epoch
	if t.tree.size > 0 {
		f.Origin = Origin(t.founder)
	}
}

// keepTail copies a torn tail to a file of its own. The file is durable before the tail is
// truncated. After a crash between these steps, the next Open finds the same tail and its file.
func (l *Ledger) keepTail(torn *TornTail) (string, error) {
	tail, err := readRange(filepath.Join(l.dir, torn.Segment), torn.Offset, torn.Bytes)
	if err != nil {
		return "", err
	}
	stem := fmt.Sprintf("%s-%d", torn.Segment[:nameDigits], torn.Offset)
	name := stem + brokenSuffix
	for n := 2; ; n++ {
		path := filepath.Join(l.dir, name)
		switch kept, err := os.ReadFile(path); {
		case errors.Is(err, os.ErrNotExist):
			return name, l.writeNew(path, bytes.NewReader(tail))
		case err != nil:
			return "", err
		case bytes.Equal(kept, tail):
			// An earlier Open saved this tail, but may have crashed before syncing the file. Write
			// it again.
			if err := l.disk.remove(path); err != nil {
				return "", err
			}
			return name, l.writeNew(path, bytes.NewReader(tail))
		}
		name = fmt.Sprintf("%s-%d%s", stem, n, brokenSuffix)
	}
}

// writeNew writes a file that does not exist yet. It makes the content and the name durable.
func (l *Ledger) writeNew(path string, content io.Reader) error {
	f, err := l.disk.create(path, filePerm)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.sync(), f.Close(), l.disk.syncDir(l.dir))
}

// rewrite replaces a segment by a durable copy of the first whole bytes of old, and returns the copy
// for appending. At a start the original cannot be trusted: after a failed sync, the page cache may
// hold bytes that the disk does not.
func (l *Ledger) rewrite(name string, old io.ReaderAt, whole int64) (_ file, err error) {
	path := filepath.Join(l.dir, name)
	temp := path + tempSuffix
	var out file
	err = l.makeRoom(func() (err error) {
		out, err = createTemp(l.disk, path, filePerm)
		return err
	})
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, out.Close())
		}
	}()
	if err := l.makeRoom(func() error { return out.allocate(l.segmentBytes) }); err != nil {
		return nil, err
	}
	n, err := io.CopyN(out, io.NewSectionReader(old, 0, whole), whole)
	if err != nil {
		return nil, fmt.Errorf("copy %s: %d of %d bytes: %w", name, n, whole, err)
	}
	if err := out.sync(); err != nil {
		return nil, err
	}
	if err := l.disk.rename(temp, path); err != nil {
		return nil, err
	}
	return out, l.disk.syncDir(l.dir)
}

func readRange(path string, offset, length int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	buf := make([]byte, length)
	_, err = io.ReadFull(io.NewSectionReader(f, offset, length), buf)
	return buf, err
}
