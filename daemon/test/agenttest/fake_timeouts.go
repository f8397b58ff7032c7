package agenttest

import (
	"context"
	"sync"
	"time"
)

// Deadlines lets a fake that has received a request make it time out, without waiting. The zero value
// is ready, and safe for concurrent use.
type Deadlines struct {
	mu      sync.Mutex
	pending []context.CancelFunc
}

// Within is a loop.Clock.Within whose contexts also end with Expire.
func (d *Deadlines) Within(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pending = append(d.pending, cancel)
	return ctx, cancel
}

// Expire ends all contexts that Within has returned so far.
func (d *Deadlines) Expire() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, cancel := range d.pending {
		cancel()
	}
	d.pending = nil
}
