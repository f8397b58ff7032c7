package ledger

import (
	"errors"
	"fmt"
)

var (
	// ErrPoisoned is returned by every Commit after a failed write or sync. Whether the last record
	// reached the disk is then unknown; reopen the ledger to find out.
	ErrPoisoned = errors.New("ledger is poisoned by a failed write")

	// ErrClosed is returned by Commit after Close.
	ErrClosed = errors.New("ledger is closed")
)

// CorruptionError reports corruption that a crash of the daemon cannot explain. Nothing was changed
// on disk.
type CorruptionError struct {
	Segment string // file name; "" if the problem concerns the whole ledger
	// byte offset in the segment; for a damaged line, of its first byte
	Offset   int64
	Seq      uint64 // the record that was expected at this position
	Problem  string
	Expected string
	Found    string
}

// Error returns the location, the problem, and what was expected and found.
func (e *CorruptionError) Error() string {
	where := e.Segment
	if where == "" {
		where = "the folder"
	}
	return fmt.Sprintf("ledger damaged at record %d (%s, offset %d): %s: expected %s, found %s",
		e.Seq, where, e.Offset, e.Problem, e.Expected, e.Found)
}

// LockedError reports that another process, or another Ledger of this process, has the ledger
// open for writing.
type LockedError struct {
	Path string // the lock file
}

// Error names the lock file.
func (e *LockedError) Error() string {
	return fmt.Sprintf("ledger is in use: %s is locked by another writer; stop that one first", e.Path)
}
