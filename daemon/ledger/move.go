package ledger

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// movingSuffix ends the name of the folder that a ledger is being moved to.
const movingSuffix = ".moving"

// MoveDown moves a ledger stored directly in the parent folder of dir to dir. Versions before there
// was a ledger for each mode and market kept their only ledger there. MoveDown does nothing if dir
// has files already, or if belongs, given the ledger's first boot record, reports that the ledger
// is not for dir.
//
// The files first go to a temporary sibling of dir, which one rename then turns into dir. So dir
// has the whole ledger or none. If a crash interrupts the move, the next call finishes it, for
// whatever dir that call is.
//
// Errors are those of Open and Scan.
func MoveDown(dir string, belongs func(boot *Record) bool) error {
	return moveDown(osDisk{}, filepath.Clean(dir), belongs)
}

func moveDown(d disk, dir string, belongs func(boot *Record) bool) error {
	parent := filepath.Dir(dir)
	files, begun, err := movable(parent)
	if err != nil || len(files) == 0 && len(begun) == 0 {
		return err
	}
	lock, err := lockFolder(parent)
	if err != nil {
		return err
	}
	defer lock.Close()
	if _, begun, err = movable(parent); err != nil { // another process may have finished
		return err
	}
	for _, name := range begun {
		if err := finishMove(d, parent, strings.TrimSuffix(name, movingSuffix)); err != nil {
			return err
		}
	}
	if there, err := os.ReadDir(dir); len(there) > 0 || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	boot, err := firstBoot(parent)
	if err != nil || boot == nil || !belongs(boot) {
		return err
	}
	if err := makeFolder(d, dir+movingSuffix); err != nil {
		return err
	}
	return finishMove(d, parent, filepath.Base(dir))
}

// finishMove moves what is left of the parent's ledger, and gives the new folder its name.
func finishMove(d disk, parent, name string) error {
	to := filepath.Join(parent, name)
	files, _, err := movable(parent)
	if err != nil {
		return err
	}
	for _, file := range files {
		if err := d.rename(filepath.Join(parent, file), filepath.Join(to+movingSuffix, file)); err != nil {
			return err
		}
	}
	if err := errors.Join(d.syncDir(to+movingSuffix), d.syncDir(parent)); err != nil {
		return err
	}
	if err := d.rename(to+movingSuffix, to); err != nil {
		return err
	}
	return d.syncDir(parent)
}

// movable returns the files of the ledger stored directly in dir, without its lock, and the folders
// of moves that have begun.
func movable(dir string) (files, begun []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	for _, e := range entries {
		switch name := e.Name(); {
		case e.IsDir() && strings.HasSuffix(name, movingSuffix):
			begun = append(begun, name)
		case isPart(name):
			files = append(files, name)
		}
	}
	return files, begun, nil
}

// firstBoot returns the oldest boot record that the ledger in dir still has, or nil.
func firstBoot(dir string) (*Record, error) {
	for from := uint64(0); ; {
		var gap *PrunedError
		for r, err := range Scan(dir, from) {
			if errors.As(err, &gap) {
				break
			}
			if err != nil || r.Kind == KindBoot {
				return r, err
			}
		}
		if gap == nil {
			return nil, nil //nolint:nilnil // no record is none
		}
		from = gap.To
	}
}
