package ledger

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// probeBytes is how much ProbeWrite writes. The records of a start fit into it.
const probeBytes = 64 << 10

// ProbeWrite returns why the ledger could not be written if it were reopened now, or nil. It changes no
// record, and works after a failed Commit. A missing file is no error, because only Open can judge that.
func (l *Ledger) ProbeWrite() error {
	l.commit.Lock()
	defer l.commit.Unlock()
	segment, err := os.OpenFile(filepath.Join(l.dir, segmentName(l.first)), os.O_WRONLY, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer segment.Close()

	path := filepath.Join(l.dir, reserveName+tempSuffix) // Open removes this file if a crash leaves it.
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, filePerm)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(make([]byte, probeBytes), l.size)          // The offset finds a limit on a file's size.
	if err == nil && !exists(filepath.Join(l.dir, reserveName)) { // Open needs room to copy the last segment.
		err = osFile{f}.allocate(l.segmentBytes)
	}
	return errors.Join(err, f.Sync(), f.Close(), os.Remove(path))
}
