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
}

// Latency returns how long the latest requests took.
func (o *Once) Latency() Latency {
	log := &o.latency
	log.mu.Lock()
	defer log.mu.Unlock()
	l := Latency{Slow: time.Now().Before(log.slowUntil)}
	for _, r := range log.responses {
		if !r.forgotten() {
			l.Response = max(l.Response, r.took)
		}
	}
	return l
}

// latencyLog remembers the slow requests. The zero value is ready, and safe for concurrent use.
type latencyLog struct {
	mu        sync.Mutex
	slowUntil time.Time
	responses []slowResponse
}

type slowResponse struct {
	arrived time.Time
	took    time.Duration
}

func (r slowResponse) forgotten() bool { return time.Since(r.arrived) >= ResponseMemory }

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
	if took >= slowRequest {
		l.responses = append(slices.DeleteFunc(l.responses, slowResponse.forgotten), slowResponse{time.Now(), took})
	}
}
