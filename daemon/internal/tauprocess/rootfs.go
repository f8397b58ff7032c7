package tauprocess

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"
)

const (
	maxLinks   = 40      // symbolic links in one path, as on Linux
	maxLookups = 500_000 // file system operations for one start
	maxConfig  = 16 << 10
)

var errTooManyLookups = errors.New("too many libraries, folders or links to search")

// rootFS reads a mounted image or claim as a process would after chroot. A restricted pod cannot
// call chroot. Paths are absolute and relative to the root. The content is untrusted: os.Root keeps
// every access inside, even if links change during a search, and maxLookups bounds the work.
type rootFS struct {
	*os.Root
	lookups int
}

// spend counts one operation, and reports whether it is within the limit.
func (r *rootFS) spend() bool {
	r.lookups++
	return r.lookups <= maxLookups
}

// resolve returns name without symbolic links. An absolute link starts at the root, and ".." stops
// there.
func (r *rootFS) resolve(name string) (string, error) {
	resolved := "/"
	for links := 0; name != ""; {
		r.lookups += strings.Count(resolved, "/") // os.Root opens each parent
		if !r.spend() {
			return "", errTooManyLookups
		}
		var part string
		part, name, _ = strings.Cut(name, "/")
		next := path.Join(resolved, part)
		info, err := r.Lstat("." + next)
		if err != nil {
			return "", errno(err)
		}
		if info.Mode()&fs.ModeSymlink == 0 {
			resolved = next
			continue
		}
		if links++; links > maxLinks {
			return "", syscall.ELOOP
		}
		target, err := r.Readlink("." + next)
		if err != nil {
			return "", errno(err)
		}
		if path.IsAbs(target) {
			resolved = "/"
		}
		name = target + "/" + name
	}
	return resolved, nil
}

// open opens a file or folder, and returns its resolved path. O_NONBLOCK keeps a named pipe from
// blocking the caller.
func (r *rootFS) open(name string) (f *os.File, resolved string, err error) {
	if resolved, err = r.resolve(name); err != nil {
		return nil, "", err
	}
	f, err = r.OpenFile("."+resolved, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	return f, resolved, errno(err)
}

// text returns the start of a regular file, or "" if it cannot be read.
func (r *rootFS) text(name string) string {
	f, _, err := r.open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	data, _ := io.ReadAll(io.NewSectionReader(f, 0, maxConfig)) // fails for a pipe or a folder
	return string(data)
}

// errno drops the path from an error. The caller names the path as the user wrote it.
func errno(err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		return e.Err
	}
	return err
}
