package ledger

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// disk is the interface through which the ledger changes the file system. Each step that durability
// depends on is a separate method, so a test can inject a fault into any of them.
type disk interface {
	// create makes a new file to append to, and fails if the name is taken. Neither file nor name is
	// durable yet.
	create(path string, perm fs.FileMode) (file, error)
	// rename moves from to to atomically. The new name is durable after syncDir.
	rename(from, to string) error
	remove(path string) error
	// syncDir makes the names in a folder durable.
	syncDir(dir string) error
}

type file interface {
	io.Writer
	io.ReaderAt
	// Stat describes the file. It fails on a file system error.
	Stat() (fs.FileInfo, error)
	sync() error     // fsync: content and all metadata
	datasync() error // fdatasync: content and the size needed to read it back
	// allocate reserves space for n bytes without changing the length. It does nothing on a file
	// system that cannot do this.
	allocate(n int64) error
	io.Closer
}

type osDisk struct{}

func (osDisk) create(path string, perm fs.FileMode) (file, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL|os.O_APPEND, perm)
	if err != nil {
		return nil, err
	}
	return osFile{f}, nil
}

func (osDisk) rename(from, to string) error { return os.Rename(from, to) }
func (osDisk) remove(path string) error     { return os.Remove(path) }

func (osDisk) syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

type osFile struct{ *os.File }

func (f osFile) sync() error { return f.Sync() }

const (
	filePerm   fs.FileMode = 0o640
	sealedPerm fs.FileMode = 0o440 // for files that are never changed again
	keyPerm    fs.FileMode = 0o600
)

// replace writes a whole file atomically. After a crash the file has the old content or the new
// one. After replace has returned it has the new one.
func replace(d disk, dir, name string, content []byte, perm fs.FileMode) error {
	path := filepath.Join(dir, name)
	if err := writeTemp(d, path, content, perm); err != nil {
		return err
	}
	if err := d.rename(path+tempSuffix, path); err != nil {
		return err
	}
	return d.syncDir(dir)
}

// writeTemp writes the temporary file of path. The content is durable when it returns, the name
// is not. It removes what a failed attempt leaves, if it can.
func writeTemp(d disk, path string, content []byte, perm fs.FileMode) error {
	f, err := createTemp(d, path, perm)
	if err != nil {
		return err
	}
	if _, err = f.Write(content); err == nil {
		err = f.sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		_ = d.remove(path + tempSuffix) // the file would only waste space, and the first error is the one to return
	}
	return err
}

// createTemp creates the temporary file of path. It replaces the one that a failed attempt may
// have left.
func createTemp(d disk, path string, perm fs.FileMode) (file, error) {
	f, err := d.create(path+tempSuffix, perm)
	if !errors.Is(err, fs.ErrExist) {
		return f, err
	}
	if err := d.remove(path + tempSuffix); err != nil {
		return nil, err
	}
	return d.create(path+tempSuffix, perm)
}

// makeFolder creates dir and its missing parents. Each name is durable before the next folder is
// made.
func makeFolder(d disk, dir string) error {
	info, err := os.Stat(dir)
	if err == nil {
		if !info.IsDir() {
			return &fs.PathError{Op: "ledger folder", Path: dir, Err: unix.ENOTDIR}
		}
		return nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	parent := filepath.Dir(dir)
	if err := makeFolder(d, parent); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o750); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return d.syncDir(parent)
}

// Locked reports whether a writer has the ledger in dir open. It creates nothing.
func Locked(dir string) bool {
	f, err := os.Open(filepath.Join(dir, lockName))
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }() // releases the lock
	return errors.Is(unix.Flock(int(f.Fd()), unix.LOCK_SH|unix.LOCK_NB), unix.EWOULDBLOCK)
}

// lockFolder takes the writer's lock. The lock lasts until the file is closed or the process
// ends.
func lockFolder(dir string) (*os.File, error) {
	path := filepath.Join(dir, lockName)
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o640)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		_ = f.Close()
		if errors.Is(err, unix.EWOULDBLOCK) {
			return nil, &LockedError{Path: path}
		}
		return nil, &fs.PathError{Op: "flock", Path: path, Err: err}
	}
	return f, nil
}
