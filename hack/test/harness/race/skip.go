package race

import "testing"

// Skip skips a test under the race detector. It is for a long test with one goroutine, which would
// take ten times as long there and has nothing to race.
func Skip(t testing.TB) {
	t.Helper()
	if Enabled {
		t.Skip("runs without the race detector, in make test or make test-long")
	}
}
