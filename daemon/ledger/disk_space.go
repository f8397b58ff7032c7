package ledger

import (
	"errors"
	"io/fs"
	"os"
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
	// FewInodes is true if the file system can create only a few more files. It implies Warn.
	FewInodes bool `json:"fewInodes"`
	// Stop is true if free space is below the stop threshold, or the reserve is in use. The caller
	// must then take no new risk.
	Stop bool `json:"stop"`
}

// warnSegments is the default of SpaceOptions.Warn, in segments.
const warnSegments = 16

// The thresholds of free inodes, below which Space.Warn and Space.Stop are set.
const (
	warnInodes = 64
	stopInodes = 16
)

// space manages the reserve: a file that holds the space of one more segment, and empty files that
// hold inodes. It is released when the disk is otherwise full, so that a start, the exit and the
// shutdown record still fit.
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
		s.options.Warn = warnSegments * l.segmentBytes
	}
	if s.options.Stop == 0 {
		s.options.Stop = 4 * l.segmentBytes
	}
	if o.NoReserve || l.durability == AtSeal {
		return l.removeReserve()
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
	for _, name := range spareInodes {
		if spare := filepath.Join(l.dir, name); err == nil && !exists(spare) {
			err = os.WriteFile(spare, nil, keyPerm) // not through l.disk, because no record depends on it
		}
	}
	switch {
	case err == nil:
		s.reserve = l.segmentBytes + smallFiles
		s.used = false
		return nil
	case diskFull(err):
		s.reserve = 0
		s.used = true
		return l.removeReserve()
	}
	return err
}

func (l *Ledger) removeReserve() error {
	for _, name := range spareInodes {
		_ = os.Remove(filepath.Join(l.dir, name)) // it may be gone; the step that needs an inode reports its lack
	}
	return removeIfThere(l.disk, filepath.Join(l.dir, reserveName))
}

// diskFull reports whether err is for a lack of bytes or inodes.
func diskFull(err error) bool { return errors.Is(err, unix.ENOSPC) || errors.Is(err, unix.EDQUOT) }

// inodesBelow reports whether fewer than n inodes are free. A file system without a limit, such as
// btrfs, reports a total of 0.
func inodesBelow(at *unix.Statfs_t, n uint64) bool { return at.Files > 0 && at.Ffree < n }

// smallFiles is the space needed for the checkpoint and manifest, in addition to the segment.
const smallFiles = 1 << 20

// Space returns the remaining disk space. A caller takes no new risk while Stop is set. Space fails
// on a file system error, while it reads the free space or allocates the reserve again.
func (l *Ledger) Space() (Space, error) {
	var at unix.Statfs_t
	if err := unix.Statfs(l.dir, &at); err != nil {
		return Space{}, &fs.PathError{Op: "statfs", Path: l.dir, Err: err}
	}
	s := &l.space
	s.mu.Lock()
	defer s.mu.Unlock()
	hasRoom := at.Bavail*uint64(at.Bsize) >= uint64(s.options.Stop+l.segmentBytes+smallFiles)
	if s.used && hasRoom && !inodesBelow(&at, stopInodes) {
		// Space was freed elsewhere. The reserve is allocated again, and no longer counts as free.
		if err := s.hold(l); err != nil {
			return Space{}, err
		}
		if err := unix.Statfs(l.dir, &at); err != nil {
			return Space{}, &fs.PathError{Op: "statfs", Path: l.dir, Err: err}
		}
	}
	out := Space{Free: at.Bavail * uint64(at.Bsize), Reserve: s.reserve, FewInodes: inodesBelow(&at, warnInodes)}
	out.Warn = out.Free < uint64(s.options.Warn) || s.used || out.FewInodes
	out.Stop = out.Free < uint64(s.options.Stop) || s.used || inodesBelow(&at, stopInodes)
	return out, nil
}

// makeRoom runs a step. If the disk is full, it releases the reserve and retries once. A failed
// step must leave nothing behind.
func (l *Ledger) makeRoom(step func() error) error {
	err := step()
	if !diskFull(err) {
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
	if err := l.removeReserve(); err != nil {
		return err
	}
	return step()
}
