package ledger

import (
	"errors"
	"io/fs"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"
)

// SpaceOptions set the low-disk-space thresholds. A zero field means its default.
type SpaceOptions struct {
	// Warn is the free space in bytes below which Space.Warn is set. Default: 16 segments.
	Warn int64
	// Stop is the free space in bytes below which Space.Stop is set: no new risk. Default: 4 segments.
	Stop int64
	// NoReserve disables the reserve file. Use it for ledgers that can be regenerated.
	NoReserve bool
}

// Space describes the disk space left for the ledger.
type Space struct {
	Free    uint64 `json:"free"`    // bytes free on the file system
	Reserve int64  `json:"reserve"` // bytes that the reserve file holds; 0 after it was needed
	Warn    bool   `json:"warn"`    // free space is below the warning threshold
	// Stop is true if free space is below the stop threshold, or the reserve is in use. The caller
	// must then take no new risk.
	Stop bool `json:"stop"`
}

// space manages the reserve: a file that holds the space of one more segment. It is released when
// the disk is otherwise full, so that the exit and the shutdown record still fit.
type space struct {
	mu      sync.Mutex
	options SpaceOptions
	reserve int64 // bytes held back
	used    bool  // the reserve was released
}

// start makes the reserve file, if there is room for it.
func (s *space) start(l *Ledger, o SpaceOptions) error {
	s.options = o
	if s.options.Warn == 0 {
		s.options.Warn = 16 * l.segmentBytes
	}
	if s.options.Stop == 0 {
		s.options.Stop = 4 * l.segmentBytes
	}
	if o.NoReserve || l.durability == AtSeal {
		return removeIfThere(l.disk, filepath.Join(l.dir, reserveName))
	}
	return s.hold(l)
}

// hold recreates the reserve file. If the disk has no room for it, the reserve counts as used.
func (s *space) hold(l *Ledger) error {
	path := filepath.Join(l.dir, reserveName)
	if err := removeIfThere(l.disk, path); err != nil {
		return err
	}
	f, err := l.disk.create(path, keyPerm)
	if err == nil {
		err = errors.Join(f.allocate(l.segmentBytes+smallFiles), f.Close())
	}
	switch {
	case err == nil:
		s.reserve = l.segmentBytes + smallFiles
		s.used = false
		return nil
	case errors.Is(err, unix.ENOSPC):
		s.reserve = 0
		s.used = true
		return removeIfThere(l.disk, path)
	}
	return err
}

// smallFiles is the space needed for the checkpoint and manifest, in addition to the segment.
const smallFiles = 1 << 20

// Space returns the remaining disk space. A caller takes no new risk while Stop is set.
func (l *Ledger) Space() (Space, error) {
	var at unix.Statfs_t
	if err := unix.Statfs(l.dir, &at); err != nil {
		return Space{}, &fs.PathError{Op: "statfs", Path: l.dir, Err: err}
	}
	s := &l.space
	s.mu.Lock()
	defer s.mu.Unlock()
	if free := at.Bavail * uint64(at.Bsize); s.used && free >= uint64(s.options.Stop+l.segmentBytes+smallFiles) {
		// Space was freed elsewhere. The reserve is allocated again, and no longer counts as free.
		if err := s.hold(l); err != nil {
			return Space{}, err
		}
		if err := unix.Statfs(l.dir, &at); err != nil {
			return Space{}, &fs.PathError{Op: "statfs", Path: l.dir, Err: err}
		}
	}
	out := Space{Free: at.Bavail * uint64(at.Bsize), Reserve: s.reserve}
	out.Warn = out.Free < uint64(s.options.Warn) || s.used
	out.Stop = out.Free < uint64(s.options.Stop) || s.used
	return out, nil
}

// makeRoom runs a step. If the disk is full, it releases the reserve and retries once. A failed
// step must leave nothing behind.
func (l *Ledger) makeRoom(step func() error) error {
	err := step()
	if !errors.Is(err, unix.ENOSPC) && !errors.Is(err, unix.EDQUOT) {
		return err
	}
	s := &l.space
	s.mu.Lock()
	had := s.reserve > 0
	s.reserve = 0
	s.used = true
	s.mu.Unlock()
	if !had {
		return err
	}
	if err := removeIfThere(l.disk, filepath.Join(l.dir, reserveName)); err != nil {
		return err
	}
	return step()
}
