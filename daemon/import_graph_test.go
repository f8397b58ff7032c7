package daemon_test

import (
	"errors"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const module = "github.com/taudaemon/taudaemon/"

// graph has the direct imports of each package, without those of its tests. The project's own
// packages are named by their folders, such as ./daemon/core.
type graph map[string][]string

var goList = sync.OnceValues(func() ([]byte, error) {
	cmd := exec.Command("go", "list", "-deps", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./...")
	cmd.Dir = ".."
	return cmd.Output()
})

// imports returns the packages of the module, and all that they depend on.
func imports(t *testing.T) graph {
	t.Helper()
	tier.Reads(t, "../go.mod", "../api", "../config", "../controllers", "../daemon", "../hack", "../specs")
	out, err := goList()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		t.Fatalf("go list: %v\n%s", err, exit.Stderr)
	} else if err != nil {
		t.Fatal(err)
	}
	g := graph{}
	for line := range strings.Lines(strings.ReplaceAll(string(out), module, "./")) {
		paths := strings.Fields(line)
		g[paths[0]] = paths[1:]
	}
	return g
}

// match returns the packages that the patterns name. As for the go command, a pattern may end in
// "/...". A pattern for the project's own folders must match, because the rule of a renamed folder
// would guard nothing.
func (g graph) match(t *testing.T, patterns ...string) (paths []string) {
	t.Helper()
	for _, pattern := range patterns {
		folder, recursive := strings.CutSuffix(pattern, "/...")
		before := len(paths)
		for path := range g {
			if path == folder || recursive && strings.HasPrefix(path, folder+"/") {
				paths = append(paths, path)
			}
		}
		if len(paths) == before && ours(pattern) {
			t.Errorf("%s matches no package", pattern)
		}
	}
	slices.Sort(paths)
	return paths
}

// linked returns every package that the roots import, however indirectly, with one of its importers.
func (g graph) linked(roots ...string) map[string]string {
	importer := map[string]string{}
	for queue := slices.Clone(roots); len(queue) > 0; queue = queue[1:] {
		for _, path := range g[queue[0]] {
			if importer[path] == "" {
				importer[path] = queue[0]
				queue = append(queue, path)
			}
		}
	}
	return importer
}

// forbid fails the test if one of the roots links a package that the patterns name.
func (g graph) forbid(t *testing.T, roots []string, patterns ...string) {
	t.Helper()
	forbidden := g.match(t, patterns...)
	for _, root := range g.match(t, roots...) {
		linked := g.linked(root)
		for _, path := range slices.Sorted(maps.Keys(linked)) {
			if slices.Contains(forbidden, path) && !slices.Contains(forbidden, linked[path]) {
				t.Errorf("%s must not link %s, which %s imports", root, path, linked[path])
			}
		}
	}
}

func ours(path string) bool { return strings.HasPrefix(path, "./") }
