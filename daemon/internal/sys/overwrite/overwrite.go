package overwrite

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// File is a file or a folder of a command. A folder includes all that is in it, now or later.
type File struct {
	// Role names the file in an error, such as "--html" or "the manifest".
	Role string
	// Path may be empty, as for a flag that was not given. The file is then ignored.
	Path string
}

// Stdout is the standard output, which a shell may have redirected to a file.
var Stdout = File{Role: "the standard output", Path: "/dev/stdout"}

// Files returns a File with that role for each path.
func Files(role string, paths ...string) (all []File) {
	for _, path := range paths {
		all = append(all, File{role, path})
	}
	return all
}

// Check returns an error if an output is an input or another output, or is inside one. It ignores an input that
// does not exist, and an output that stores nothing, such as a terminal or a pipe.
func Check(outputs, inputs []File) error {
	var earlier []File
	for _, out := range outputs {
		info, err := os.Stat(out.Path)
		if out.Path == "" || err == nil && !info.IsDir() && !info.Mode().IsRegular() {
			continue
		}
		for _, in := range inputs {
			if _, err := os.Stat(in.Path); err == nil && holds(in.Path, out.Path) {
				return fmt.Errorf("%s: writing to %s would change %s, %s, which this command reads; choose another "+
					"path", out.Role, out.Path, in.Role, in.Path)
			}
		}
		for _, other := range earlier {
			if holds(other.Path, out.Path) || holds(out.Path, other.Path) {
				return fmt.Errorf("%s and %s: expected separate paths, found %s and %s, which overlap",
					other.Role, out.Role, other.Path, out.Path)
			}
		}
		earlier = append(earlier, out)
	}
	return nil
}

// holds reports whether inner is outer, or a file in the folder outer. Neither has to exist.
func holds(outer, inner string) bool {
	outer = resolve(outer, maxLinks)
	inner = resolve(inner, maxLinks)
	for path := inner; ; path = filepath.Dir(path) {
		if path == outer || same(path, outer) {
			return true
		}
		if path == filepath.Dir(path) {
			return hasLinkTo(outer, inner)
		}
	}
}

// hasLinkTo reports whether a folder has the file under another name.
func hasLinkTo(folder, file string) (found bool) {
	if _, err := os.Stat(file); err != nil {
		return false
	}
	// The command can't read a part of the folder that can't be listed.
	_ = filepath.WalkDir(folder, func(path string, _ fs.DirEntry, _ error) error {
		found = same(path, file)
		if found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

func same(a, b string) bool {
	first, _ := os.Stat(a) // SameFile is false for nil.
	second, _ := os.Stat(b)
	return os.SameFile(first, second)
}

// maxLinks ends a loop of symbolic links.
const maxLinks = 40

// resolve returns the absolute path, without links, of the file that a write to path would change or create. It
// never cleans a path before its links are resolved, because "link/.." is the parent of the link's target.
func resolve(path string, links int) string {
	if !filepath.IsAbs(path) {
		dir, _ := os.Getwd() // Without a working directory, the write fails too.
		path = dir + "/" + path
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	dir, name := filepath.Split(strings.TrimRight(path, "/"))
	dir = resolve(dir, links)
	path = filepath.Join(dir, name)
	target, err := os.Readlink(path)
	if err != nil || links == 0 {
		return path
	}
	if !filepath.IsAbs(target) {
		target = dir + "/" + target
	}
	return resolve(target, links-1)
}
