package tier

import (
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// quarterVariable names the quarter to run, from 0 to 3. .ci/run derives it from the date, so that
// a new commit does not invalidate Go's test cache. Without it a test runs everything.
const quarterVariable = "TAUDAEMON_QUARTER"

// withRepeatCommand has the tests that will log how to repeat their quarter, so that each does so once.
var withRepeatCommand sync.Map

// Quarter returns the part of the seeds from first to end, without end, that t runs. That is all of
// them, except for a Long test in CI, which runs one of four consecutive ranges. A failure then logs the
// command that repeats it. make test-full runs all seeds.
//
// Use it only for further seeds of a test that has a sample in make test. A seed that has found a
// fault belongs in that sample, or in a test of its own.
func Quarter[Seed int | uint64](t testing.TB, first, end Seed) (from, to Seed) {
	t.Helper()
	n, chosen := quarter(t)
	if !chosen {
		return first, end
	}
	count := end - first
	return first + count*Seed(n)/4, first + count*Seed(n+1)/4
}

// QuarterOf is [Quarter] for the cases of a sweep. It takes every fourth case, because neighbours are
// alike: a consecutive range might have only one venue.
func QuarterOf[T any](t testing.TB, cases []T) (own []T) {
	t.Helper()
	n, chosen := quarter(t)
	if !chosen {
		return cases
	}
	for i := n; i < len(cases); i += 4 {
		own = append(own, cases[i])
	}
	return own
}

// InQuarter is [QuarterOf] for cases that nested loops or a map produce. The case's name decides.
func InQuarter(t testing.TB, name string) bool {
	t.Helper()
	n, chosen := quarter(t)
	return !chosen || int(crc32.ChecksumIEEE([]byte(name))%4) == n
}

// OneQuarter skips a slow test that can't be divided, unless its name is [InQuarter].
func OneQuarter(t testing.TB) {
	t.Helper()
	if !InQuarter(t, t.Name()) {
		t.Skip("runs in another quarter")
	}
}

// quarter returns the quarter that t runs, or false if t runs everything.
func quarter(t testing.TB) (n int, chosen bool) {
	t.Helper()
	value := os.Getenv(quarterVariable)
	if value == "" || !isLong(t) || os.Getenv("TAUDAEMON_FULL") != "" {
		return 0, false
	}
	n = slices.Index([]string{"0", "1", "2", "3"}, value)
	if n < 0 {
		t.Fatalf("%s must be 0 to 3 or empty, got %q", quarterVariable, value)
	}
	if _, noted := withRepeatCommand.LoadOrStore(t, true); noted {
		return n, true
	}
	t.Cleanup(func() {
		if t.Failed() {
			test, _, _ := strings.Cut(t.Name(), "/")
			t.Logf("to repeat this quarter: %s=%d go test %s -run '^%s$'", quarterVariable, n, packagePath(), test)
		}
	})
	return n, true
}

// packagePath returns the package under test as go test takes it in the project's top folder.
func packagePath() string {
	for dir := packageDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if exists(filepath.Join(dir, "PROJECT")) {
			return "." + strings.TrimPrefix(packageDir, dir)
		}
	}
	return packageDir
}
