// Package tier assigns tests to the tiers that CONTRIBUTING.md describes, and decides whether a
// test may skip on a machine that lacks something.
package tier

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
)

// Long moves a test from `make test`, which passes -short, to `make test-long`.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("runs in make test-long")
	}
}

// Missing ends a test that needs something which this machine lacks, such as root or python3. It
// skips the test, or fails it if TAUDAEMON_NO_SKIPS is set, as it is in CI.
func Missing(t testing.TB, format string, args ...any) {
	t.Helper()
	need := "needs " + fmt.Sprintf(format, args...)
	if os.Getenv("TAUDAEMON_NO_SKIPS") != "" {
		t.Fatal(need + " (TAUDAEMON_NO_SKIPS is set)")
	}
	t.Skip(need + "; .ci/run provides it")
}

// Program returns the path of a system program such as python3. Without one it calls Missing.
func Program(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		Missing(t, "%s in PATH", name)
	}
	return path
}

// Root calls Missing unless the test runs as root.
func Root(t testing.TB) {
	t.Helper()
	if os.Geteuid() != 0 {
		Missing(t, "root")
	}
}

// Full skips a test unless TAUDAEMON_FULL is set, as it is in make test-full.
func Full(t testing.TB) {
	t.Helper()
	if os.Getenv("TAUDAEMON_FULL") == "" {
		t.Skip("runs in make test-full, or with TAUDAEMON_FULL=1")
	}
}
