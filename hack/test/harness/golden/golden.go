package golden

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// Compare fails the test if the file does not hold exactly what was found, and shows the first line
// that differs. With -update it writes the file instead.
func Compare(t testing.TB, file, found string) {
	t.Helper()
	if *update {
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(found), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	expected, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	if line, want, got := difference(string(expected), found); line > 0 {
		t.Errorf("%s, line %d:\nexpected %q\nfound    %q\nIf this is meant, run the test with -update.",
			file, line, want, got)
	}
}

// difference returns the number of the first line that differs, and that line of both texts. It
// returns 0 if the texts are equal.
func difference(expected, found string) (line int, want, got string) {
	if expected == found {
		return 0, "", ""
	}
	e := strings.SplitAfter(expected, "\n")
	f := strings.SplitAfter(found, "\n")
	for i := 0; ; i++ {
		if i >= len(e) {
			return i + 1, "", f[i]
		}
		if i >= len(f) {
			return i + 1, e[i], ""
		}
		if e[i] != f[i] {
			return i + 1, e[i], f[i]
		}
	}
}
