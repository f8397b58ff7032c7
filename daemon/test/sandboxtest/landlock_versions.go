package sandboxtest

import (
	"fmt"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// newest is the last version of Landlock that the sandbox uses anything of.
const newest = 6

// Need calls [tier.Missing] unless this machine has a sandbox.
func Need(t testing.TB) {
	t.Helper()
	if err := sandbox.Check(); err != nil {
		tier.Missing(t, "a sandbox: %v", err)
	}
}

// EachVersion runs a subtest with each version of Landlock, from 1 to newest. The version holds
// for the whole process, so the test must not be parallel.
func EachVersion(t *testing.T, test func(t *testing.T, version int)) {
	t.Helper()
	Need(t)
	kernel := sandbox.Version
	defer func() { sandbox.Version = kernel }()
	for version := 1; version <= min(kernel(), newest); version++ {
		sandbox.Version = func() int { return version }
		t.Run(fmt.Sprint("Landlock ", version), func(t *testing.T) { test(t, version) })
	}
}
