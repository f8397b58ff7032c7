package main

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// filesHere returns the content of each file below the working directory.
func filesHere(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS("."), ".", func(path string, _ fs.DirEntry, err error) error {
		content, _ := os.ReadFile(path) // A folder has none.
		files[path] = string(content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestNoCommandOverwritesItsInput(t *testing.T) {
	enterTestedPortfolio(t)
	const one = "backtest --agent eth --data eth.csv "
	if code, _, stderr := runCLI(t, strings.Fields(one+"--ledger led --html r.html")...); code != 0 {
		t.Fatal(stderr)
	}
	for _, name := range []string{"s.py", "lib/helper.py", "model.bin", "specs/notes.txt"} {
		put(t, ".", name, "text")
	}
	put(t, ".", "specs/pause.tau", "in_quarantine")
	if err := errors.Join(os.Symlink("eth.csv", "soft"), os.Link("led/ledger.pub", "hard")); err != nil {
		t.Fatal(err)
	}
	const program = one + `--set strategy={"program":{"command":["./s.py"],"env":[{"name":"M","value":"model.bin"}]}} `
	if err := os.Chmod("s.py", 0o700); err != nil {
		t.Fatal(err)
	}
	before := filesHere(t)
	for line, want := range map[string]string{
		one + "--html eth.csv":                              "the price file",
		one + "--html soft --set risk.stopLossBps=100,200":  "the price file",
		bothMarkets + "--html ./led/../eth.csv":             "the price file",
		one + "--html agent.yaml":                           "the manifest",
		one + "--specs-dir specs --html specs/pause.tau":    "the spec",
		one + "--ledger new --html new":                     "--html and --ledger",
		one + "--ledger new --html new/checkpoint":          "--html and --ledger",
		program + "--html s.py":                             "the strategy's file",
		program + "--html lib/helper.py":                    "the strategy's file",
		program + "--html model.bin":                        "the strategy's file",
		"backtest --agent eth --data led --html led/r.html": "the ledger",
		"report led --html hard":                            "the ledger",
		"report led --html agent.yaml":                      "the manifest",
		"ledger prove led 0 --out led/checkpoint":           "the ledger",
		"ledger backup led led/copy":                        "the ledger",
		"ledger export led led/copy --last 1":               "the ledger",
		"ledger restore led ./led":                          "the ledger",
		"trial agent.yaml":                                  "the manifest",
	} {
		if code, _, stderr := runCLI(t, strings.Fields(line)...); code != 2 || !strings.Contains(stderr, want) {
			t.Errorf("%s: want exit 2 and %q, got %d, %s", line, want, code, stderr)
		}
	}
	if diff := cmp.Diff(before, filesHere(t)); diff != "" {
		t.Errorf("the files have changed (-before +after):\n%s", diff)
	}
	if code, _, stderr := runCLI(t, strings.Fields(one+"--html r.html")...); code != 0 {
		t.Errorf("want an earlier report to be replaced, got %s", stderr)
	}
}
