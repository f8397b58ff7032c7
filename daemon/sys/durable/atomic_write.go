package durable

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/google/renameio/v2"
)

// Replace writes a file atomically: it writes a temporary file, syncs it and renames it. Only its
// owner can read the file. The new name is durable after SyncFolder.
func Replace(path string, data []byte) error {
	// renameio.WriteFile would keep the permissions of an existing file, which others may be able to read.
	f, err := renameio.NewPendingFile(path, renameio.WithTempDir(filepath.Dir(path)))
	if err != nil {
		return err
	}
	if _, err = f.Write(data); err == nil {
		err = f.CloseAtomicallyReplace()
	}
	return errors.Join(err, f.Cleanup())
}

// SyncFolder fsyncs a directory, which makes its entries durable.
func SyncFolder(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
