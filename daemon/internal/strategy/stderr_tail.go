package strategy

import (
	"slices"
	"strings"
	"sync"
)

// tailLines is enough for a traceback through a few libraries.
const tailLines = 40

// Tail is a [Program.Stderr] that keeps the last lines. The zero value is empty.
type Tail struct {
	mu           sync.Mutex // A program's standard error and its stray output arrive concurrently.
	lines        []string
	deniedSocket bool
}

// Write takes one line.
func (t *Tail) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	line := strings.TrimSuffix(string(b), "\n")
	t.deniedSocket = t.deniedSocket || mayBeDeniedSocket(line)
	t.lines = append(t.lines, shorten(line))
	t.lines = t.lines[max(0, len(t.lines)-tailLines):]
	return len(b), nil
}

// Lines returns the last lines, which are safe to print on a terminal.
func (t *Tail) Lines() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.lines)
}

// DeniedSocket reports whether any line so far suggests that the program was denied the network.
func (t *Tail) DeniedSocket() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.deniedSocket
}
