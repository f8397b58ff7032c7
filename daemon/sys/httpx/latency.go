package httpx

import (
	"slices"
	"sync"
	"time"
)

// Latency describes how long a server has lately taken. It is zero for a quick server.
type Latency struct {
	// Slow is true for a minute after a caller has waited a second for a request, answered or not.
	Slow bool
	// Response is the longest time that a response within ResponseMemory has taken, or 0 if that was
	// less than a second. A server error is no response, because a gateway may send it for a dead server.
	// A new connection's handshake has a timeout of its own, so it counts as another response.
	Response time.Duration
	// Rare is true if such responses are under a third of all within ResponseMemory. Every exchange has such spikes.
	Rare bool
}

// Latency returns how long the latest requests took.
func (o *Once) Latency() Latency {
	log := &o.latency
	log.mu.Lock()
	defer log.mu.Unlock()
	l := Latency{Slow: time.Now().Before(log.slowUntil)}
	var slow, quick int
	for _, r := range log.responses {
		switch {
		case r.forgotten():
		case r.took >= slowRequest:
			l.Response = max(l.Response, r.took)
			slow++
		default:
			quick++
		}
	}
	l.Rare = slow > 0 && quick > 2*slow
	return l
}

// latencyLog remembers the latest requests. The zero value is ready, and safe for concurrent use.
type latencyLog struct {
	mu        sync.Mutex
	slowUntil time.Time
	responses []timedResponse
}

type timedResponse struct {
	arrived time.Time
	took    time.Duration
}

func (r timedResponse) forgotten() bool { return time.Since(r.arrived) >= ResponseMemory }

// noteWait notes that a caller has waited from begun until now.
func (l *latencyLog) noteWait(begun time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(begun) >= slowRequest {
		l.slowUntil = time.Now().Add(slowMemory)
	}
}

// noteResponse notes that a response has arrived now, and how long it took.
func (l *latencyLog) noteResponse(took time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.responses = append(slices.DeleteFunc(l.responses, timedResponse.forgotten), timedResponse{time.Now(), took})
}
