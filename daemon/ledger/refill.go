package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const (
	// provisionalName marks a folder that Refill has filled, until Confirm.
	provisionalName = "PROVISIONAL"
	// refillName is the subfolder in which Refill builds the new ledger.
	refillName = "refill"
)

// Builder puts a ledger together in an empty folder, from what [Ledger.Base], [Ledger.Lines] and
// [Ledger.Signed] have returned. It checks only the names of the files, so Verify must follow.
type Builder struct {
	Dir   string
	first uint64
	lines bytes.Buffer
}

// Write ends the current segment, and writes files. It fails if a name is not that of a ledger's
// file, and on a file system error.
func (b *Builder) Write(files Files) error {
	if err := b.endSegment(); err != nil {
		return err
	}
	for name, content := range files {
		_, _, numbered := parseName(name)
		signed := name == checkpointName || name == publicName || name == rotationName || name == manifestName
		if !numbered && !signed || name != filepath.Base(name) {
			return fmt.Errorf("expected the name of a ledger's file, found %.64q", name)
		}
		if err := replace(osDisk{}, b.Dir, name, content, filePerm); err != nil {
			return err
		}
	}
	return nil
}

// Append buffers lines, of which the first is record number first. Call Write afterwards to flush
// the buffer. Append fails if the buffer is full and can't be written as a segment.
func (b *Builder) Append(first uint64, lines []byte) error {
	if b.lines.Len()+len(lines) > DefaultSegmentBytes {
		if err := b.endSegment(); err != nil {
			return err
		}
	}
	if b.lines.Len() == 0 {
		b.first = first
	}
	b.lines.Write(lines)
	return nil
}

func (b *Builder) endSegment() error {
	if b.lines.Len() == 0 {
		return nil
	}
	defer b.lines.Reset()
	return replace(osDisk{}, b.Dir, segmentName(b.first), b.lines.Bytes(), filePerm)
}

// Refill replaces the ledger in dir by the one that fill builds in an empty folder. If fill fails,
// nothing is changed. The old files move to the new subfolder keepIn, or are deleted if that is "".
//
// The folder is then [Provisional] until [Confirm]. So is a folder whose Refill was interrupted, and
// which may be incomplete. A [*LockedError] means that the ledger is open. Any other error comes
// from fill or from the file system.
func Refill(dir, keepIn string, fill func(dir string) error) error {
	lock, err := lockFolder(dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	work := filepath.Join(dir, refillName)
	if err := errors.Join(os.RemoveAll(work), os.Mkdir(work, 0o750)); err != nil {
		return err
	}
	defer os.RemoveAll(work) //nolint:errcheck // the next Refill tries again
	if err := fill(work); err != nil {
		return err
	}
	if err := replace(osDisk{}, dir, provisionalName, nil, filePerm); err != nil {
		return err
	}
	old := filepath.Join(work, "old")
	if keepIn != "" {
		old = filepath.Join(dir, keepIn)
	}
	if err := os.Mkdir(old, 0o750); err != nil {
		return err
	}
	if err := moveFiles(dir, old); err != nil {
		return err
	}
	return moveFiles(work, dir)
}

// moveFiles durably moves a ledger's files to another folder. The lock, the reserve of disk space
// and the mark of Refill belong to the folder, and stay.
func moveFiles(from, to string) error {
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, e := range entries {
		name := e.Name()
		if e.IsDir() || name == lockName || strings.HasPrefix(name, reserveName) || name == provisionalName {
			continue
		}
		if err := os.Rename(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return osDisk{}.syncDir(to)
}

// Provisional reports whether Refill has filled dir, and Confirm has not followed.
func Provisional(dir string) bool { return exists(filepath.Join(dir, provisionalName)) }

// Confirm durably ends the provisional state of dir, if it has one. It fails on a file system
// error.
func Confirm(dir string) error {
	if !Provisional(dir) {
		return nil
	}
	return errors.Join(os.Remove(filepath.Join(dir, provisionalName)), osDisk{}.syncDir(dir))
}
