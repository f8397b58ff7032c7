package execution

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// Clock is the source of time for orders and ticks.
type Clock struct {
	// Wall is the wall clock, for records and for the age of prices.
	Wall func() time.Time
	// Boot is a monotonic clock: the time since the machine booted, including suspends.
	Boot func() time.Duration
	// Within adds a timeout on this clock to a context. Nil means context.WithTimeout. A backtest
	// needs one that never fires, or its records would depend on the machine's speed.
	Within func(context.Context, time.Duration) (context.Context, context.CancelFunc)
}

// WithTimeout adds a timeout on this clock to a context.
func (c *Clock) WithTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	if c.Within == nil {
		return context.WithTimeout(ctx, d)
	}
	return c.Within(ctx, d)
}

// Machine returns this clock in the form that a venue takes.
func (c *Clock) Machine() venue.Clock { return venue.Clock{Wall: c.Wall, Boot: c.Boot} }

// Pause waits for d, or until ctx is done. A simulated clock does not pause.
func (c *Clock) Pause(ctx context.Context, d time.Duration) {
	if c.Within != nil {
		return
	}
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
