package agent

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/specs"
)

// folder returns a folder with a valid configuration, changed by the edit, and the kernel next to
// it.
func folder(t *testing.T, edit func(string) string) string {
	t.Helper()
	dir := t.TempDir()
	src, err := specs.FS.ReadFile("kernel/v35_integrated.tau")
	if err != nil {
		t.Fatal(err)
	}
	text := edit("[paths]\nkernel_spec = \"kernel.tau\"\n[economics]\ntrade_qty = 1_000_000_000\n[tick]\ninterval_ms = " +
		"50\n[report]\nlisten = \"127.0.0.1:0\"\n")
	for name, b := range map[string][]byte{"kernel.tau": src, "taud.toml": []byte(text)} {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// krakenVenue returns the table of the venue at a URL. Its credentials lie in the configuration's
// folder.
const krakenVenue = `[venue.kraken]
url = %q
pair = "ETHUSD"
secret_dir = "."
`

// waitFor waits until a condition holds. It fails the test after two minutes.
func waitFor(t *testing.T, what string, so func() bool) {
	t.Helper()
	for begun := time.Now(); !so(); time.Sleep(20 * time.Millisecond) {
		if time.Since(begun) > 2*time.Minute {
			t.Fatalf("not within two minutes: %s", what)
		}
	}
}
