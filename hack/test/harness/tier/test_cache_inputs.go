package tier

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Reads declares files or folders that a test depends on, although only another program, such as helm,
// kubectl or python3, opens them. Go caches a test's result until a file changes that the test's own
// process has opened, so Reads looks at each of them. Go ignores what lies outside the test's module,
// and what is opened before the tests begin.
func Reads(t testing.TB, paths ...string) {
	t.Helper()
	for _, path := range paths {
		// Go remembers the size and the time of each entry of a folder that is opened.
		if err := filepath.WalkDir(path, func(_ string, _ fs.DirEntry, err error) error { return err }); err != nil {
			t.Fatal(err)
		}
	}
}

// packageDir is the folder of the package under test. A test may change the working directory later.
var packageDir, _ = os.Getwd() // If it is unknown, no Python file is found.

// readsPython declares the project's Python files that tests run, and the package's test data.
func readsPython(t testing.TB) {
	t.Helper()
	if data := filepath.Join(packageDir, "testdata"); exists(data) {
		Reads(t, data)
	}
	for dir := packageDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if exists(filepath.Join(dir, "PROJECT")) {
			Reads(t, dir+"/daemon/internal/strategy/python", dir+"/config/samples", dir+"/docs/trust/verify.py",
				dir+"/hack/try")
			return
		}
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// Build compiles main packages of the project without cgo, as make build does. output is a file for one
// package, or a folder that ends in a slash. Build declares the sources as [Reads] does.
func Build(t testing.TB, output string, packages ...string) {
	t.Helper()
	run := func(args ...string) string {
		t.Helper()
		var problems strings.Builder
		cmd := exec.CommandContext(t.Context(), "go", append(args, packages...)...)
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
		cmd.Stderr = &problems
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%v: %v: %s", cmd.Args, err, &problems)
		}
		return string(out)
	}
	const sources = `{{with .Module}}{{if .Main}}{{println .GoMod}}{{println $.Dir}}` +
		`{{range $.EmbedFiles}}{{$.Dir}}/{{println .}}{{end}}{{end}}{{end}}`
	for line := range strings.Lines(run("list", "-deps", "-f", sources)) {
		// Opening a package's folder covers its files. Its subfolders are other packages.
		file, err := os.Open(strings.TrimSuffix(line, "\n"))
		if err != nil {
			t.Fatal(err)
		}
		_ = file.Close() // Nothing was written.
	}
	run("build", "-buildvcs=false", "-ldflags=-s -w", "-o", output)
}
