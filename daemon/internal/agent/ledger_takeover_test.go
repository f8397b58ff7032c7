package agent

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func TestOnlyAFolderWithoutRecordsNeedsARestore(t *testing.T) {
	withSegment := func(content string) string {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "0.log"), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	used := withSegment("{}\n")
	for name, c := range map[string]struct {
		archive credential.Dir
		dir     string
		want    bool
	}{
		"missing":      {"archive", filepath.Join(used, "missing"), true},
		"empty":        {"archive", t.TempDir(), true},
		"never booted": {"archive", withSegment(""), true},
		"used":         {"archive", used, false},
		"no archive":   {"", t.TempDir(), false},
	} {
		var settings config.Config
		settings.Ledger.Archive = c.archive
		settings.Paths.LedgerDir = c.dir
		if got := needsRestore(&settings); got != c.want {
			t.Errorf("%s: expected %t, found %t", name, c.want, got)
		}
	}
}
