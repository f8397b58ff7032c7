package notify

import (
	"sync"
	"sync/atomic"
)

// alarm ties the warnings about one problem to their all-clear. If the problem ends before a
// destination has accepted any warning, that destination gets neither. Otherwise an outage of the
// network would end with a burst of warnings that are no longer true. It is safe for concurrent use.
type alarm struct {
	over atomic.Bool
	// warned has a key for each destination that has accepted a warning.
	warned sync.Map
}

// destination identifies where the endpoint's notifications arrive. Several agents may share it.
func (e *endpoint) destination() string { return string(e.Format) + e.Key() }

// isStale reports whether n is a warning whose problem is over, or an all-clear whose warning has
// not arrived at the endpoint.
func (e *endpoint) isStale(n Notification) bool {
	if n.alarm == nil {
		return false
	}
	if n.Event == Problem {
		return n.alarm.over.Load()
	}
	_, warned := n.alarm.warned.Load(e.destination())
	return !warned
}
