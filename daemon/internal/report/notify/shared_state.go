package notify

import (
	"sync"
)

// Shared is what the agents of one process, and all their runs, have in common. Its zero value is ready, and
// safe for concurrent use.
type Shared struct {
	// AllWork, if set, reports whether every agent of the process works. While it returns false no
	// heartbeat is sent, so that a healthy agent can't mask a failed one.
	AllWork func() bool

	outages outages

	mu sync.Mutex
	// senders and monitors are keyed by destination.
	senders  map[string]*sender
	monitors map[string]*monitor
	// cursors is keyed by file.
	cursors map[string]*cursor
	// open has the Notifiers that are not closed yet.
	open map[*Notifier]bool
}

// entry returns the value of a key in a map of s, which create makes at its first use.
func entry[K comparable, V any](s *Shared, m *map[K]V, key K, create func() V) V {
	s.mu.Lock()
	defer s.mu.Unlock()
	if *m == nil {
		*m = map[K]V{}
	}
	if _, found := (*m)[key]; !found {
		(*m)[key] = create()
	}
	return (*m)[key]
}

func (s *Shared) join(n *Notifier) { entry(s, &s.open, n, func() bool { return true }) }

func (s *Shared) leave(n *Notifier) {
	s.outages.leave(n)
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, n)
}

// anyUnheard reports whether any agent of the process can't reach its owner.
func (s *Shared) anyUnheard() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for n := range s.open {
		if n.unheard() {
			return true
		}
	}
	return false
}
