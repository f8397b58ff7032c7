package ledger

import (
	"errors"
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
