package command

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// A spare is a file that the daemon creates in advance. On a full disk, a request or a response
// takes over its inode and its block, so that the kill switch still works.
const (
	spareEnd = ".spare"
	// spares is the number of preallocated files for a full disk: enough for two requests and their
	// responses.
	spares     = 4
	spareBytes = 4096
)

func sparePath(dir string, n int) string { return filepath.Join(dir, fmt.Sprint(n, spareEnd)) }

// restock recreates the missing preallocated files, until the disk is full.
func (i *Inbox) restock() {
	for n := range spares {
		path := sparePath(i.dir, n)
		if _, err := os.Lstat(path); err == nil {
			continue
		}
		temp := path + tempEnd
		if os.WriteFile(temp, make([]byte, spareBytes), 0o600) != nil || os.Rename(temp, path) != nil {
			_ = os.Remove(temp) // The next response or start tries again.
			return
		}
	}
}

// create writes a new file. If the disk is full, it uses a spare in the same folder.
func create(path string, content []byte) error {
	err := os.WriteFile(path, content, 0o600)
	if !errors.Is(err, unix.ENOSPC) && !errors.Is(err, unix.EDQUOT) {
		return err
	}
	for n := range spares {
		if os.Rename(sparePath(filepath.Dir(path), n), path) == nil { // Only one process wins a spare.
			return overwrite(path, content)
		}
	}
	return err
}

// overwrite replaces a file's content without releasing its first block.
func overwrite(path string, content []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	return errors.Join(err, f.Truncate(int64(len(content))), f.Close())
}
