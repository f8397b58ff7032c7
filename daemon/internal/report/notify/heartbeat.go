package notify

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// beatInterval is the least time between two heartbeats. It is half of Uptime Kuma's default.
const beatInterval = 30 * time.Second

// monitor is the URL of a heartbeat. The agents of a process share it, so that they send only one
// heartbeat per interval. It is safe for concurrent use.
type monitor struct {
	endpoint
	// failure is nil if the last heartbeat has arrived, whichever agent has sent it.
	failure atomic.Pointer[failure]

	mu   sync.Mutex
	last time.Time
}

// Works reports whether a running agent has ticked, has enough prices, could sell, and has a
// strategy that responds. An agent that may not buy still works.
func Works(r *v1alpha1.Report) bool {
	return (r.OracleFresh || r.Sources.Confirmed) && !slices.ContainsFunc(r.Problems, stopsHeartbeat)
}

// stopsHeartbeat reports whether an agent with that problem does not work. Report.OracleFresh is not
// enough, because it is as old as the last tick.
func stopsHeartbeat(p v1alpha1.Problem) bool {
	onlyTestCall := p.Code == string(fault.StrategyDown) && !p.NeedsFix
	return fault.Of(p.Code).Consequence.StopsHeartbeat && !onlyTestCall
}

// take reports whether a heartbeat is due and allowed, and then counts it as sent.
func (m *monitor) take(shared *Shared) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Since(m.last) < beatInterval || shared.AllWork != nil && !shared.AllWork() || shared.anyUnheard() {
		return false
	}
	m.last = time.Now()
	return true
}

// ping sends a request for each heartbeat, without retries: a late one would not prove liveness. It
// uses GET, the one method that all versions of Uptime Kuma accept. Each request opens a new
// connection, because an outage may have silently broken the old one.
func (m *monitor) ping(ctx context.Context, beats <-chan struct{}, log logr.Logger) {
	for range beats {
		err := m.request(ctx, http.MethodGet, nil, func(r *http.Request) { r.Close = true })
		switch earlier := m.failure.Load(); {
		case err == nil:
			m.failure.Store(nil)
		case ctx.Err() == nil:
			failed := m.failedAgain(earlier, err)
			m.failure.Store(failed)
			if failed.isNews(earlier) {
				logging.Warn(log, "a request of spec.notifications failed", "to", m.Field, "why", err.Error())
			}
		}
	}
}

// beat requests a heartbeat if one is due and the agent works.
func (n *Notifier) beat(r *v1alpha1.Report) {
	if n.beats == nil || !Works(r) || !n.monitor.take(n.shared) {
		return
	}
	select {
	case n.beats <- struct{}{}:
	default:
	}
}

// Hung announces that the agent's loop has stopped responding. It is called from outside the loop.
func (n *Notifier) Hung() {
	if n != nil {
		n.post(Notification{
			Event: Problem, Reason: "Hung",
			Text: "It has stopped responding, and will not sell at its stop. Restart taud run, unless systemd does.",
		})
	}
}
