package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/overwrite"
)

// checkOutputs returns an error if a backtest or a search would write over one of its inputs, or write two outputs
// to one file.
func (f *backtestFlags) checkOutputs(markets []*testedMarket, files recordings, folders []string) error {
	inputs := overwrite.Files("the manifest", f.File)
	for _, r := range files {
		inputs = append(inputs, overwrite.Files("the price file", r.files...)...)
	}
	for _, m := range markets {
		if m.onLedger {
			dir, _ := findLedger(m.file.Identity(), folders, map[string]bool{}) // openLedgers reports the error.
			inputs = append(inputs, overwrite.Files("the ledger", dir)...)
		}
		inputs = append(inputs, overwrite.Files("the spec", matches(m.Config.Paths.SpecsRoot, "*.tau")...)...)
		seen := map[string]bool{} // The candidates of a search share most of their files.
		for i := range m.candidates {
			c := m.candidates[i].Config
			if i == 0 || m.candidates[i].Specs != m.Specs {
				inputs = append(inputs, overwrite.Files("the spec", specfiles.Of(c).Paths[:]...)...)
			}
			inputs = append(inputs, overwrite.Files("the strategy's file", strategyFiles(&c.Strategy, seen)...)...)
		}
	}
	outputs := []overwrite.File{{Role: "--html", Path: f.report}, {Role: "--ledger", Path: f.ledger}, overwrite.Stdout}
	return overwrite.Check(outputs, inputs)
}

// strategyFiles returns the files that a strategy's command and variables name, and the modules that its script may
// import. It skips the names in seen, and adds the others.
func strategyFiles(s *config.Strategy, seen map[string]bool) (files []string) {
	names := slices.Clone(s.Exec)
	for _, assignment := range slices.Concat(s.Exec, s.Env) { // An argument may be --model=FILE.
		_, value, _ := strings.Cut(assignment, "=")
		names = append(names, value)
	}
	for _, name := range append(names, string(s.HTTPToken)) {
		if seen[name] {
			continue
		}
		seen[name] = true
		if !filepath.IsAbs(name) {
			name = filepath.Join(s.Dir, name)
		}
		if info, err := os.Stat(name); err != nil || info.IsDir() {
			continue
		}
		files = append(files, name)
		if ext := filepath.Ext(name); ext != "" && ext != ".html" {
			files = slices.Concat(files, matches(filepath.Dir(name), "*"+ext), matches(filepath.Dir(name), "*/*"+ext))
		}
	}
	return files
}

// matches returns the files in a folder that match a pattern. Without a folder, there are none.
func matches(dir, pattern string) []string {
	names, _ := fs.Glob(os.DirFS(dir), pattern) // A malformed pattern matches nothing.
	for i, name := range names {
		names[i] = filepath.Join(dir, name)
	}
	return names
}
