package cluster_test

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

// ownVersions are the modules of four programs that need the dependencies of their own makers: the
// linter, go-licenses, Alertmanager and the benchmark's etcd.
var ownVersions = []string{"hack/tools/lint", "hack/tools/licenses", "hack/tools/alertmanager", "hack/tools/etcd"}

// modules returns the folders of the project's other modules.
func modules(t *testing.T) (found []string) {
	t.Helper()
	if err := fs.WalkDir(os.DirFS("../.."), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "bin", "node_modules", "testdata"}, entry.Name()):
			return fs.SkipDir
		case slices.Contains(ownVersions, path):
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

func TestModulesAskForTheGoOfTheREADME(t *testing.T) {
	readme, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	wanted := regexp.MustCompile(`Go (1\.\d+\.\d+)`).FindSubmatch(readme)
	if wanted == nil {
		t.Fatal("expected the README to name a version of Go, found none")
	}
	for _, module := range slices.Concat(modules(t), ownVersions) {
		text, err := os.ReadFile(filepath.Join("../..", module, "go.mod"))
		if line := "\ngo " + string(wanted[1]) + "\n"; err != nil || !strings.Contains(string(text), line) {
			t.Errorf("%s/go.mod: expected the line %q, as the README has that version; error %v", module, line, err)
		}
	}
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
	delete(versions, "github.com/quic-go/quic-go") // go-ethereum does not compile with the version of CoreDNS
	older := map[string][]string{}                 // by module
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
