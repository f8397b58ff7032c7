package strategy

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy/python"
)

// This file lets a script import the modules next to it, as it does in a cluster. The working folder
// holds the data and the secrets, so the sandbox does not let Python list it. The modules are
// readable one by one instead, and have links in a folder of PYTHONPATH.

// modules returns the Python files in a folder and below it, relative to the working folder. The
// search ends at a hidden folder and at one without such a file, so it stays out of a venv. A link is
// no module: it could come with a stranger's strategy, and point to any file.
func (p *Program) modules(folder string) (paths []string) {
	entries, _ := os.ReadDir(filepath.Join(resolve(p.Dir), folder)) // what cannot be listed stays denied
	for _, entry := range entries {
		if entry.Type().IsRegular() && filepath.Ext(entry.Name()) == ".py" {
			paths = append(paths, filepath.Join(folder, entry.Name()))
		}
	}
	if len(paths) == 0 {
		return nil
	}
	for _, entry := range entries {
		if entry.IsDir() && !strings.HasPrefix(entry.Name(), ".") {
			paths = append(paths, p.modules(filepath.Join(folder, entry.Name()))...)
		}
	}
	return paths
}

// provideModules links the modules into the empty folder dir, and adds taud.py if it is not one of them.
func (p *Program) provideModules(dir string) error {
	for _, path := range p.modules(".") {
		link := filepath.Join(dir, path)
		if err := os.MkdirAll(filepath.Dir(link), 0o700); err != nil {
			return err
		}
		if err := os.Symlink(filepath.Join(resolve(p.Dir), path), link); err != nil {
			return err
		}
	}
	helper := filepath.Join(dir, "taud.py")
	if _, err := os.Lstat(helper); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.WriteFile(helper, python.Module, 0o600)
}

// pythonPath returns the folders in the program's own PYTHONPATH, or nil if it has no such variable.
// The daemon's PYTHONPATH does not count. The program may read these folders, and a shell often has
// that variable for another purpose.
func (p *Program) pythonPath() []string {
	for _, v := range p.Env {
		if value, ok := strings.CutPrefix(v, "PYTHONPATH="); ok {
			return filepath.SplitList(value)
		}
	}
	return nil
}

// lacksShellPath reports whether only the daemon has a PYTHONPATH, which the user may have meant for
// the program.
func (p *Program) lacksShellPath() bool {
	return os.Getenv("PYTHONPATH") != "" && p.pythonPath() == nil
}
