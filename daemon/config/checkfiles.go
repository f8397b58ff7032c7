package config

import (
	"fmt"
	"io/fs"
	"os"
)

// CheckFiles checks the files that the configuration names. The kernel's spec, recorded series and
// credentials must be there, as must the folder of the supporting specs if the file names one.
// Other users must not be able to read a credential, and its owner must allow its use. The error
// joins one *Error for each problem.
func (c *Config) CheckFiles() error {
	r := &reader{file: c.file, lines: c.lines, bad: map[string]bool{}}
	if c.given["paths.kernel_spec"] { // otherwise the bundled kernel serves
		r.needFile("paths.kernel_spec", c.Paths.KernelSpec)
	}
	if c.given["paths.specs_root"] {
		if info, err := os.Stat(c.Paths.SpecsRoot); err != nil || !info.IsDir() {
			r.problem("paths.specs_root", "a folder at "+c.Paths.SpecsRoot, found(info, err), "")
		}
	}
	for i, s := range c.Oracle.Sources {
		if s.Replay != nil && s.Replay.File != "" {
			r.needFile(element("oracle.sources", i)+".replay.file", s.Replay.File)
		}
	}
	for _, each := range c.Credentials() {
		r.needCredential(each)
	}
	return joinErrors(r.problems)
}

// needCredential checks a credential's file, its permissions and its owner's limits.
func (r *reader) needCredential(c Credential) {
	path := string(c.File)
	info, err := os.Stat(path)
	if c.Inbound && os.IsNotExist(err) {
		r.problem(c.Key, "a file with a token at "+path, "none", "make one: (umask 077; openssl rand -hex 20 > "+path+")")
		return
	}
	if c.Optional && os.IsNotExist(err) || !r.needFile(c.Key, path) {
		return
	}
	if err == nil && info.Mode().Perm()&0o007 != 0 {
		r.problem(c.Key, "a file that others cannot read or write", fmt.Sprintf("mode %04o of %s", info.Mode().Perm(), path),
			"run chmod o= on the file")
		return
	}
	if err := c.Check(); err != nil {
		r.problem(c.Key, "a credential that may be used as configured", "one that may not", err.Error())
	}
}

// needFile reports whether there is a file to read.
func (r *reader) needFile(key, path string) bool {
	info, err := os.Stat(path)
	if err == nil && info.Mode().IsRegular() {
		file, openErr := os.Open(path)
		if openErr == nil {
			_ = file.Close() // Nothing was written, so there is nothing to lose.
			return true
		}
		err = openErr
	}
	r.problem(key, "a readable file at "+path, found(info, err), "")
	return false
}

// found returns in words what is at a path.
func found(info fs.FileInfo, err error) string {
	switch {
	case os.IsNotExist(err):
		return "none"
	case os.IsPermission(err):
		return "one without permission to read it"
	case err != nil:
		return "an error (" + err.Error() + ")"
	}
	return kindOf(info)
}

func kindOf(info fs.FileInfo) string {
	switch {
	case info.IsDir():
		return "a folder"
	case info.Mode().IsRegular():
		return "a file"
	}
	return "a special file"
}
