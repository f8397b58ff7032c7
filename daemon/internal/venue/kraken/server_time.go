package kraken

import (
	"context"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// slowReading is the round-trip time above which a clock reading is imprecise. Such a reading
// replaces the current estimate only if it contradicts it.
const slowReading = time.Second

// reading relates the exchange's clock to ours: at our monotonic time at, the exchange's was at least server.
// The zero value means that the clock was never read.
type reading struct {
	server, at time.Time
	took       time.Duration
}

// reportClock sets a's clock fields from the latest reading, advanced to now. That reveals a jump
// of our wall clock without a request. It reads the exchange's clock if that is due, and leaves the
// fields unset on failure.
func (d *driver) reportClock(ctx context.Context, a *core.Account) {
	if d.due(d.lastClock.at, clockAge) && (d.tooSlowForClock() || d.readClock(ctx) != nil) {
		return
	}
	r := d.lastClock
	wall := d.client.machine.Wall()
	a.Asked = wall.Add(-r.took).UnixMilli()
	a.Received = wall.UnixMilli()
	a.Server = r.server.Add(d.client.now().Sub(r.at)).UnixMilli()
}

// ServerTime implements spot.Driver. Until the exchange's clock was read, our own has to do.
func (d *driver) ServerTime() time.Time {
	if d.clock.at.IsZero() {
		return d.client.machine.Wall()
	}
	return d.clock.server.Add(d.client.now().Sub(d.clock.at))
}

// tooSlowForClock reports whether readClock would only time out. It would then be repeated at each tick and
// before each order, and take that order's time and its open connection.
func (d *driver) tooSlowForClock() bool { return d.Latency().Response >= optionalTimeout }

// readClock is fetchClock with a short timeout, for a caller that can do without the clock.
func (d *driver) readClock(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, optionalTimeout)
	defer cancel()
	return d.fetchClock(ctx)
}

// fetchClock reads the exchange's time, which has whole seconds.
func (d *driver) fetchClock(ctx context.Context) error {
	var t serverTime
	asked := d.client.now()
	if f := d.paused(d.client.public(ctx, "Time", nil, &t)); f != nil {
		return fmt.Errorf("time: %w", f)
	}
	const farthest = 1 << 33 // the year 2242
	seconds, _ := t.UnixTime.Count()
	if seconds <= 0 || seconds > farthest {
		return fmt.Errorf("time: expected Unix seconds, found %d", seconds)
	}
	now := d.client.now()
	r := reading{server: time.Unix(seconds, 0), at: now, took: now.Sub(asked)}
	ahead := d.ServerTime().Sub(r.server)
	if d.clock.at.IsZero() || r.took <= slowReading || ahead < 0 || ahead >= r.took+time.Second {
		d.clock = r
	}
	d.lastClock = r
	return nil
}
