package ledger

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// maxWaiting is how many full segments may be queued for sealing with AtSeal durability. Commit
// then blocks, because the queued segments' hashes take memory.
const maxWaiting = 4

// sealer compresses full segments concurrently with Commit. A segment that it could not seal stays
// intact and readable, and is retried with the next one. Sealing only saves space.
type sealer struct {
	mode  sealMode
	mu    sync.Mutex
	cond  *sync.Cond
	done  bool
	ended chan struct{}
	err   error // of the last attempt
}

func (s *sealer) start(l *Ledger, mode sealMode) {
	s.mode = mode
	s.cond = sync.NewCond(&s.mu)
	if mode != sealAsync {
		s.wake(l)
		return
	}
	s.ended = make(chan struct{})
	task.Go(func(p *task.PanicError) { s.failed(p) }, func() { s.run(l) })
}

// wake signals the sealer that a segment is queued.
func (s *sealer) wake(l *Ledger) {
	switch s.mode {
	case sealNever:
	case sealInLine:
		s.failed(l.sealWaiting())
	case sealAsync:
		s.mu.Lock()
		s.cond.Broadcast()
		for l.durability == AtSeal && s.err == nil && l.waitingCount() > maxWaiting && !s.done {
			s.cond.Wait()
		}
		s.mu.Unlock()
	}
}

func (s *sealer) run(l *Ledger) {
	defer close(s.ended)
	tried := -1
	for {
		s.mu.Lock()
		for !s.done && (l.waitingCount() == 0 || l.waitingCount() == tried) {
			s.cond.Wait()
		}
		end := s.done
		s.mu.Unlock()
		s.failed(l.sealWaiting())
		tried = l.waitingCount() // failed segments are retried with the next one
		if end {
			return
		}
	}
}

func (s *sealer) failed(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = err
	s.cond.Broadcast()
}

// stop waits until the sealer has tried every full segment once more.
func (s *sealer) stop(*Ledger) {
	if s.ended == nil {
		return
	}
	s.mu.Lock()
	s.done = true
	s.cond.Broadcast()
	s.mu.Unlock()
	<-s.ended
	s.ended = nil
}

// SealError returns why full segments are not compressed, or nil if they are. Their records are
// safe.
func (l *Ledger) SealError() error {
	l.sealer.mu.Lock()
	defer l.sealer.mu.Unlock()
	return l.sealer.err
}

func (l *Ledger) waitingCount() int {
	l.state.Lock()
	defer l.state.Unlock()
	return len(l.waiting)
}

// sealWaiting seals the queued segments, oldest first.
func (l *Ledger) sealWaiting() error {
	for {
		l.state.Lock()
		if len(l.waiting) == 0 {
			l.state.Unlock()
			return nil
		}
		s := l.waiting[0]
		l.state.Unlock()
		if err := l.seal(s); err != nil {
			return err
		}
		l.sealer.mu.Lock()
		l.sealer.cond.Broadcast()
		l.sealer.mu.Unlock()
	}
}

// seal compresses a full segment and writes its part of the tree. It writes these two files first,
// then the manifest that names them, and then removes the plain segment. After a crash in between,
// either the plain segment or the sealed one is authoritative.
func (l *Ledger) seal(s segment) error {
	lines, err := os.ReadFile(filepath.Join(l.dir, s.name))
	if err != nil {
		return err
	}
	e, err := l.examine(s, lines)
	if err != nil {
		return err
	}
	packed, err := pack(lines)
	if err != nil {
		return err
	}
	if err := unpacksTo(packed, lines); err != nil {
		return err
	}
	e.Packed = int64(len(packed))
	e.SHA256 = sha256.Sum256(packed)
	if err := l.writeCheckpoint(e.next()); err != nil {
		return err
	}
	if err := replace(l.disk, l.dir, treeName(s.first), l.treeBytes(&e), sealedPerm); err != nil {
		return err
	}
	if err := replace(l.disk, l.dir, packedName(s.first), packed, sealedPerm); err != nil {
		return err
	}
	l.manifest.Lock()
	defer l.manifest.Unlock()
	l.state.Lock()
	entries := slices.Concat(l.entries, []entry{e})
	l.state.Unlock()
	if err := l.writeManifest(entries); err != nil {
		return err
	}
	l.state.Lock()
	l.entries = entries
	l.hashes = append([]tlog.Hash(nil), l.hashes[storedIndex(e.next())-storedIndex(e.First):]...)
	l.waiting = l.waiting[1:]
	l.state.Unlock()
	return l.disk.remove(filepath.Join(l.dir, s.name))
}

// examine compares a segment's lines, as the disk has them, with the hashes in memory. So no line
// is sealed that the disk lost or changed.
func (l *Ledger) examine(s segment, lines []byte) (entry, error) {
	l.state.Lock()
	hashes := l.hashes
	l.state.Unlock()
	var e entry
	differs := func(offset int64, expected, found string) (entry, error) {
		return entry{}, &CorruptionError{Segment: s.name, Offset: offset, Seq: s.first + e.Records,
			Problem: "the data on disk differs from what was written", Expected: expected, Found: found}
	}
	if int64(len(lines)) != s.size {
		return differs(0, fmt.Sprintf("%d bytes", s.size), fmt.Sprint(len(lines)))
	}
	for at := 0; e.Bytes < s.size; {
		line, _, _ := bytes.Cut(lines[e.Bytes:], []byte("\n"))
		leaf := leafHash(line)
		if at >= len(hashes) || hashes[at] != tlog.Hash(leaf) {
			return differs(e.Bytes, "the leaf hash in memory", leaf.String())
		}
		r, bad := decodeHeader(line) // the body was checked when this hash was made
		if bad != nil {
			return entry{}, damagedLine(s.name, e.Bytes, s.first+e.Records, bad)
		}
		r.Leaf = leaf
		at += 1 + bits.TrailingZeros64(^r.Seq)
		e.note(&r)
	}
	return e, nil
}

// treeBytes returns the content of the tree file of the first unsealed segment.
func (l *Ledger) treeBytes(e *entry) []byte {
	l.state.Lock()
	defer l.state.Unlock()
	return hashBytes(l.hashes[:storedIndex(e.next())-storedIndex(e.First)])
}

func hashBytes(hashes []tlog.Hash) []byte {
	out := make([]byte, 0, len(hashes)*tlog.HashSize)
	for _, h := range hashes {
		out = append(out, h[:]...)
	}
	return out
}

// unpacksTo checks that a compressed segment gives the same lines, before the plain segment is
// removed.
func unpacksTo(packed, lines []byte) error {
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(unpackWindow),
		zstd.WithDecoderLowmem(true))
	if err != nil {
		return err
	}
	defer decoder.Close()
	back, err := decoder.DecodeAll(packed, make([]byte, 0, len(lines)))
	if err != nil {
		return err
	}
	if !bytes.Equal(back, lines) {
		return errors.New("zstd: the compressed data does not decompress to the original")
	}
	return nil
}

// removeIfThere removes a file. A file that does not exist is not an error.
func removeIfThere(d disk, path string) error {
	if err := d.remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
