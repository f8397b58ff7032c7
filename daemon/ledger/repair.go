package ledger

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Repaired is the result of Repair.
type Repaired struct {
	Trees    []string `json:"trees"`    // tree files regenerated from the records
	Segments []string `json:"segments"` // sealed segments taken from the backup
	Kept     []string `json:"kept"`     // damaged files, set aside
	Head     Head     `json:"head"`
}

// Repair fixes the sealed part of the ledger in dir, as far as it can prove the result correct. It
// regenerates a damaged tree file from the segment's records. It restores a damaged sealed segment
// from the directory backup ("" for none), if the copy there matches the signed manifest exactly.
// Damaged files are renamed to end in .broken.
//
// Repair does not fix other damage: in the unsealed records, the manifest, the checkpoint or the
// key. For that, Restore makes a new lineage from a backup. Repair verifies the whole ledger at the
// end. progress tracks the verification, and restarts after each repaired file.
func Repair(dir, backup string, progress Progress) (Repaired, error) {
	lock, err := lockFolder(dir)
	if err != nil {
		return Repaired{}, err
	}
	defer lock.Close()
	var done Repaired
	// Each round repairs one file, and no file is repaired twice.
	repaired := map[string]bool{}
	for {
		result, err := Verify(dir, VerifyOptions{Progress: progress})
		if err == nil {
			done.Head = result.Head
			return done, nil
		}
		var damage *CorruptionError
		if !errors.As(err, &damage) || repaired[damage.Segment] {
			return done, err
		}
		repaired[damage.Segment] = true
		first, suffix, numbered := parseName(damage.Segment)
		switch {
		case numbered && suffix == treeSuffix:
			err = done.remakeTree(dir, first, err)
		case numbered && suffix == packedSuffix && backup != "":
			err = done.fetchSegment(dir, backup, first, err)
		}
		if err != nil {
			return done, err
		}
	}
}

// setAside renames a damaged file and keeps it as evidence.
func (r *Repaired) setAside(dir, name string) error {
	path := filepath.Join(dir, name)
	if !exists(path) {
		return nil
	}
	kept := fmt.Sprintf("%s-%d%s", name[:nameDigits], time.Now().UnixMilli(), brokenSuffix)
	r.Kept = append(r.Kept, kept)
	return errors.Join(osDisk{}.rename(path, filepath.Join(dir, kept)), osDisk{}.syncDir(dir))
}

func (r *Repaired) remakeTree(dir string, first uint64, why error) error {
	if err := r.setAside(dir, treeName(first)); err != nil {
		return err
	}
	f, err := openFolder(dir)
	if err != nil {
		return errors.Join(why, err)
	}
	l := &Ledger{dir: dir, disk: osDisk{}}
	if err := l.rebuildTrees(f); err != nil {
		return errors.Join(why, err)
	}
	r.Trees = append(r.Trees, treeName(first))
	return nil
}

func (r *Repaired) fetchSegment(dir, backup string, first uint64, why error) error {
	name := packedName(first)
	e, err := manifestEntry(dir, first)
	if err != nil {
		return errors.Join(why, err)
	}
	copied := part{dir: backup, name: name, first: first, entry: e, limit: 1<<63 - 1}
	if err := copied.check(); err != nil {
		return errors.Join(why, fmt.Errorf("and the backup's copy does not match the manifest: %w", err))
	}
	if err := r.setAside(dir, name); err != nil {
		return err
	}
	content, err := os.ReadFile(filepath.Join(backup, name))
	if err != nil {
		return err
	}
	r.Segments = append(r.Segments, name)
	return replace(osDisk{}, dir, name, content, sealedPerm)
}
