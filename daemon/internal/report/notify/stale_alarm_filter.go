package notify

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// alarm ties the warnings about one problem to their all-clear. If the problem ends before a
// destination has accepted any warning, that destination gets neither. Otherwise an outage of the
// network would end with a burst of warnings that are no longer true. A request for approval and a halt
// have an alarm too. It is safe for concurrent use.
type alarm struct {
	over atomic.Bool
	// warned has a key for each destination that has accepted a warning.
	warned sync.Map
}

// isStale reports whether n is a warning or a request for approval that is over, or an all-clear whose warning
// has not arrived at the endpoint.
func (e *endpoint) isStale(n Notification) bool {
	switch n.Event {
	case Approval:
		return time.Now().After(n.expires) || n.alarm.isOver()
	case Problem: // A later valid signal does not make up for a refused exit.
		return n.alarm.isOver() && n.Reason != string(fault.SignalRefused)
	case Resolved:
		_, warned := n.alarm.warned.Load(e.destination())
		return !warned
	default:
		return false
	}
}

// isOver reports whether the alarm has ended. A nil alarm never ends.
func (a *alarm) isOver() bool { return a != nil && a.over.Load() }

// arrived reports whether any destination has accepted a notification with the alarm.
func (a *alarm) arrived() (found bool) {
	for range a.warned.Range {
		found = true
	}
	return found
}
