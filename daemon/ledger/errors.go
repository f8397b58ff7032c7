package ledger

import (
	"errors"
	"fmt"
	"strings"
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
func (e *CorruptionError) Error() string { return e.Describe(": ") }

// Describe returns where the damage is and what it is, with separator between the two.
func (e *CorruptionError) Describe(separator string) string {
	where := e.Segment
	if where == "" {
		where = "the folder"
	}
	return fmt.Sprintf("ledger damaged at record %d (%s, offset %d)%s%s: expected %s, found %s",
		e.Seq, where, e.Offset, separator, e.Problem, e.Expected, e.Found)
}

// DescribeError returns the text of any error for a terminal. Damage to a ledger gets one line for
// where it is, and one for what it is.
func DescribeError(err error) string {
	if damage, ok := errors.AsType[*CorruptionError](err); ok {
		return strings.Replace(err.Error(), damage.Error(), damage.Describe("\n"), 1)
	}
	return err.Error()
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
