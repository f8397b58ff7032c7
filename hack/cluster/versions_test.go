package cluster_test

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

// modules returns the folders of the project's modules, but for three programs that need the versions
// of their own makers: the linter, Alertmanager and the benchmark's etcd.
func modules(t *testing.T) (found []string) {
	t.Helper()
	if err := fs.WalkDir(os.DirFS("../.."), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "bin", "node_modules", "testdata"}, entry.Name()):
			return fs.SkipDir
		case path == "hack/tools/lint" || path == "hack/tools/alertmanager" || path == "hack/tools/etcd":
			return fs.SkipDir
		case entry.Name() == "go.mod":
			found = append(found, filepath.Dir(path))
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return found
}

// Go compiles a package once for all modules, if the versions of all its dependencies are the same.
// Otherwise a first `make demo` compiles the client of Kubernetes four times, which takes minutes.
func TestModulesShareTheirVersions(t *testing.T) {
	versions := map[string]map[string]string{} // by dependency and module
	for _, module := range modules(t) {
		file := filepath.Join("../..", module, "go.mod")
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		parsed, err := modfile.Parse(file, text, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range parsed.Require {
			if versions[r.Mod.Path] == nil {
				versions[r.Mod.Path] = map[string]string{}
			}
			versions[r.Mod.Path][module] = r.Mod.Version
		}
		for _, r := range parsed.Replace {
			if _, ok := versions[r.Old.Path][module]; ok {
				versions[r.Old.Path][module] = r.New.Version
			}
		}
	}
	older := map[string][]string{} // by module
	for dependency, in := range versions {
		newest := slices.MaxFunc(slices.Collect(maps.Values(in)), semver.Compare)
		for module, version := range in {
			if version != newest {
				older[module] = append(older[module], dependency+"@"+newest)
			}
		}
	}
	for _, module := range slices.Sorted(maps.Keys(older)) {
		slices.Sort(older[module])
		t.Errorf("%s has older versions than other modules. Run: go -C %s get %s && go -C %[1]s mod tidy",
			module, module, strings.Join(older[module], " "))
	}
}
