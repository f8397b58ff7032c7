package loop

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
)

// This file holds the loop's part of the rule for slow responses: see execution/slow_exchange.go.
//
//   - Without any price, no stop can be checked and no sell can be priced. So a position waits for a slow
//     price if it has no other.
//   - A tick never waits for long, and frequent ticks leave no time for the work between them. So what a
//     tick has given up on is read again right after it.

// blind reports whether a reading lacks the price that a position at a real venue needs. If the sources
// disagree, that is the bid of an exchange which is known to respond.
func (p *prices) blind(r core.Reading, found *core.Finding) bool {
	if p.state.Position.Qty == 0 || p.Check == nil || !p.executor.HasBid() {
		return false
	}
	return found.Mark == 0 || r.Bid == 0 && !found.Confirmed && p.executor.VenueLatency().Response > 0
}

// readSlowly makes a reading that waits for slow prices. If every source has responded, but late, the
// readings of the next slowPricesTime wait from the start.
func (p *prices) readSlowly(ctx context.Context) (core.Reading, core.Finding) {
	p.heartbeat()
	defer p.heartbeat()
	begun := p.Clock.Boot()
	r, found, timedOut := p.readWithin(ctx, p.slowReadingTime(p.executor.VenueLatency().Response))
	switch now := p.Clock.Boot(); {
	case found.Mark == 0 || timedOut || now-begun <= readingTime:
		p.slowUntil = 0
	case begun >= p.slowUntil:
		p.slowUntil = now + slowPricesTime
	}
	return r, found
}

// slow reports whether a short reading would only waste time.
func (p *prices) slow() bool { return p.Clock.Boot() < p.slowUntil }

// readForOrder is execution.Deps.ReadPrices.
func (p *prices) readForOrder(patient bool) (core.Reading, fixed.Value) {
	if p.Check != nil && !p.slow() {
		r, found, timedOut := p.readWithin(context.Background(), min(readingTime, p.InputTime()))
		if !timedOut || !p.blind(r, &found) {
			return r, found.Mark
		}
	}
	if p.Check == nil || !patient {
		return core.Reading{}, 0
	}
	r, found := p.readSlowly(context.Background())
	return r, found.Mark
}

// catchUp reads the status or the price that the last tick has given up on, and acts on it.
func (l *Loop) catchUp(ctx context.Context) error {
	if !l.prices.tickTimedOut || l.Leadership.Err() != nil || ctx.Err() != nil {
		return nil //nolint:nilerr // Run ends the loop for both
	}
	ctx = context.WithoutCancel(ctx) // A shutdown interrupts no work for a position.
	reading := l.obs.Reading()
	blind := l.prices.blind(reading, new(core.CheckReading(&l.boot.Params, &l.state, reading)))
	// The prices of a tick are old by the time that it has given up on a slow exchange, so its sell may miss.
	oldPrices := blind || l.Executor.VenueLatency().Response > 0
	switch patient := l.Executor.NeedsPatientPoll(); {
	case patient && l.Executor.Resolved():
		if err := l.queryStop(ctx); err != nil || l.state.Open != nil {
			return err
		}
		return l.retry(ctx)
	case patient, oldPrices && l.state.Exit != "":
		return l.retry(ctx)
	case blind:
		if breach, confirmed := l.prices.slowBreach(ctx); confirmed {
			return l.stopOut(breach) //nolint:contextcheck // an order has a deadline of its own
		}
	}
	return nil
}

// slowBreach checks the stops with slow prices. It confirms a breach at once, because the next tick would
// come between two readings.
func (p *prices) slowBreach(ctx context.Context) (_ watch.Breach, confirmed bool) {
	first, found := p.readSlowly(ctx)
	latest := first
	if found.Breach && !found.Corroborated {
		p.Clock.Pause(ctx, min(p.Clock.Machine().Until(first.MS+core.ConfirmMS), confirmPause))
		latest, found = p.readSlowly(ctx)
	}
	return watch.Breach{First: first, Latest: latest}, found.Breach
}

// shutdownClock knows when a daemon that was asked to stop is killed. The request may arrive while the loop
// waits for an exchange, so another goroutine notes it.
type shutdownClock struct{ killedAt atomic.Pointer[time.Time] }

// start notes that the daemon was asked to stop, and has that much time.
func (c *shutdownClock) start(grace time.Duration) { c.killedAt.Store(new(time.Now().Add(grace))) }

// left is execution.Deps.GraceLeft.
func (c *shutdownClock) left() time.Duration {
	if at := c.killedAt.Load(); at != nil {
		return time.Until(*at)
	}
	return Never
}
