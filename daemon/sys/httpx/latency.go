package httpx

import (
	"math/bits"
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
	// Rare is true if such responses are spikes, which every exchange has. They are if they make up less than a
	// third of all within ResponseMemory. An idle client gets too few responses in that time, so up to longestSpike
	// they also are if fewer than four of the last eight were slow.
	Rare bool
}

const longestSpike = 5 * time.Second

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
	fewLately := bits.OnesCount8(log.lastEight) < 4 && l.Response <= longestSpike
	l.Rare = slow > 0 && (quick > 2*slow || fewLately)
	return l
}

// latencyLog remembers the latest requests. The zero value is ready, and safe for concurrent use.
type latencyLog struct {
	mu        sync.Mutex
	slowUntil time.Time
	responses []timedResponse
	// lastEight has a bit for each of the last eight responses, of any age. It is set if that one was slow.
	lastEight uint8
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
	l.lastEight <<= 1
	if took >= slowRequest {
		l.lastEight |= 1
	}
	l.responses = append(slices.DeleteFunc(l.responses, timedResponse.forgotten), timedResponse{time.Now(), took})
}
