// Package durable writes small files atomically, so that a power failure neither loses nor tears
// them.
package durable

import (
	"errors"
	"os"
	"path/filepath"
)

// Replace writes a file atomically: it writes a temporary file, syncs it and renames it. Only its
// owner can read the file. The new name is durable after SyncFolder.
func Replace(path string, data []byte) error {
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".tmp-*")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return os.Rename(f.Name(), path)
}

// SyncFolder fsyncs a directory, which makes its entries durable.
func SyncFolder(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
