package portfolio

import (
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

// othersAge is how long the results of the other ledgers are cached. They can change, because
// another process may still run those agents.
const othersAge = time.Minute

// Others returns a function that returns the results of [state.Others]. Any goroutine may call it.
func Others(root string, agents []*state.Agent) func() []report.Other {
	var mu sync.Mutex
	var results []report.Other
	var readAt time.Time
	return func() []report.Other {
		mu.Lock()
		defer mu.Unlock()
		if time.Since(readAt) < othersAge {
			return results
		}
		results = nil
		for _, o := range state.Others(root, agents) {
			other := report.OtherOf(o.Name, string(o.Market), o.State, time.Now())
			other.LedgerDir = o.LedgerDir
			results = append(results, other)
		}
		readAt = time.Now()
		return results
	}
}
