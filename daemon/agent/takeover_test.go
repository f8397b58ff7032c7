package agent

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func TestOnlyAFolderWithoutRecordsNeedsARestore(t *testing.T) {
	used := t.TempDir()
	if err := os.WriteFile(filepath.Join(used, "0.log"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		archive credential.Dir
		dir     string
		want    bool
	}{
		"missing":    {"archive", filepath.Join(used, "missing"), true},
		"empty":      {"archive", t.TempDir(), true},
		"used":       {"archive", used, false},
		"no archive": {"", t.TempDir(), false},
	} {
		var settings config.Config
		settings.Ledger.Archive = c.archive
		settings.Paths.LedgerDir = c.dir
		if got := needsRestore(&settings); got != c.want {
			t.Errorf("%s: expected %t, found %t", name, c.want, got)
		}
	}
}
