package strategy

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/taudaemon/taudaemon/config/samples/strategies"
)

// This file lets a script import the modules next to it, as it does in a cluster. The working folder
// holds the data and the secrets, so the sandbox does not let Python list it. The modules are
// readable one by one instead, and have links in a folder of PYTHONPATH.

// modules returns the absolute paths of the Python files in the working folder.
func (p *Program) modules() (paths []string) {
	entries, _ := os.ReadDir(p.Dir) // what cannot be listed stays denied
	for _, entry := range entries {
		if !entry.IsDir() && filepath.Ext(entry.Name()) == ".py" {
			paths = append(paths, filepath.Join(resolve(p.Dir), entry.Name()))
		}
	}
	return paths
}

// provideModules links the modules into the empty folder dir, and adds taud.py if it is not one of them.
func (p *Program) provideModules(dir string) error {
	for _, path := range p.modules() {
		if err := os.Symlink(path, filepath.Join(dir, filepath.Base(path))); err != nil {
			return err
		}
	}
	helper := filepath.Join(dir, "taud.py")
	if _, err := os.Lstat(helper); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.WriteFile(helper, strategies.Module, 0o600)
}

// pythonPath returns the folders in the program's PYTHONPATH, or else in the daemon's.
func (p *Program) pythonPath() []string {
	for _, v := range p.Env {
		if value, ok := strings.CutPrefix(v, "PYTHONPATH="); ok {
			return filepath.SplitList(value)
		}
	}
	return filepath.SplitList(os.Getenv("PYTHONPATH"))
}
