package overwrite_test

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/overwrite"
)

func TestCheckComparesFilesByIdentity(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	if err := errors.Join(
		os.MkdirAll("ledger/sub", 0o700), os.WriteFile("ledger/0.log", nil, 0o600),
		os.WriteFile("h.csv", nil, 0o600), os.WriteFile("old.html", nil, 0o600),
		os.Symlink("h.csv", "soft"), os.Link("h.csv", "hard"), os.Link("ledger/0.log", "segment"),
		os.Symlink("ledger/sub", "deep"), os.Symlink("ledger/1.log", "dangling"), os.Symlink("new", "to-new"),
		os.Symlink("loop", "loop"),
	); err != nil {
		t.Fatal(err)
	}
	inputs := overwrite.Files("the input", "h.csv", "ledger", "sp500-daily", "")
	for outputs, refused := range map[string]bool{
		"h.csv": true, "./ledger/../h.csv": true, dir + "/h.csv": true, "soft": true, "hard": true,
		"ledger": true, "ledger/new": true, "ledger/a/b/": true, "segment": true, "deep/../new": true, "dangling": true,
		"new ./new": true, "new to-new": true, "new/r.html new": true, "new new/r.html": true,
		"new " + dir + "/new": true,
		"new":                 false, "old.html": false, "ledger2": false, "new new.html": false, "sp500-daily": false,
		"/dev/null /dev/null": false, "loop": false, "h.csv.html": false,
	} {
		err := overwrite.Check(overwrite.Files("--out", strings.Fields(outputs)...), inputs)
		if (err != nil) != refused {
			t.Errorf("%s: want a refusal: %t, got %v", outputs, refused, err)
		}
	}
}
