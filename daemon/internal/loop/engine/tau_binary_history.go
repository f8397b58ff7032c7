package engine

import (
	"sync"
	"time"
)

const (
	// steadyTime is how long the Tau binary must run before its earlier failures are forgotten. A verdict
	// is not enough, because a binary that dies after each verdict would then never back off.
	steadyTime = time.Minute
	// repeatedFailures is the number of failures in a row from which the binary counts as failing, even
	// while it runs.
	repeatedFailures = 3
)

// history remembers how the starts of the Tau binary have ended. It is safe for concurrent use.
type history struct {
	mu sync.Mutex
	// failures counts the failures since the binary last ran for steadyTime, and last is the latest one.
	failures int
	last     error
	// runsSince is when the running processes were ready. It is zero from a failure until the next start.
	runsSince time.Time
	// worked is true once the binary has been up to date after a tick.
	worked bool
	// version is what the binary printed for --version at its latest start.
	version string
}

func (h *history) noteStart(version string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.runsSince = time.Now()
	h.version = version
}

func (h *history) noteTick() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.worked = true
}

func (h *history) noteFailure(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.failures = h.recent() + 1
	h.last = err
	h.runsSince = time.Time{}
}

// recent returns the number of failures that are not forgotten. The caller holds h.mu.
func (h *history) recent() int {
	if !h.runsSince.IsZero() && time.Since(h.runsSince) >= steadyTime {
		return 0
	}
	return h.failures
}

// backoff returns the delay of the next start: 50 ms after one failure, doubling up to 30 s.
func (h *history) backoff() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	failures := h.recent()
	if failures == 0 {
		return 0
	}
	return min(50*time.Millisecond<<min(failures-1, 10), 30*time.Second)
}

// repeatedFailure returns the last failure of a binary that keeps failing, or nil.
func (h *history) repeatedFailure() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.recent() < repeatedFailures {
		return nil
	}
	return h.last
}

func (h *history) hasWorked() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.worked
}

func (h *history) latestVersion() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.version
}
