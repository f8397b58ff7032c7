package loop_test

import (
	"context"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// slowEngine gives no verdict, after its step has moved the clock.
type slowEngine struct {
	tau.Engine
	step func()
}

func (e slowEngine) Step(context.Context, []uint64, []uint64) error {
	e.step()
	return context.DeadlineExceeded
}

// holdingLab returns a lab with a position. Its interval and deadline are 1 s.
func holdingLab(t *testing.T) *lab {
	l := newLab(t)
	for l.State().Position.Qty == 0 {
		l.Tick(1)
	}
	l.Loop.Config.Tick.Interval = time.Second
	l.Loop.Config.Tick.Deadline = time.Second
	return l
}

// lifeLeft returns how long the last order has to live.
func (l *lab) lifeLeft() time.Duration {
	return time.UnixMilli(l.Market.Sent[len(l.Market.Sent)-1].Expires).Sub(l.Time.Wall())
}

func TestSlowSpecsDoNotShortenAnExitsLifeAndTheLeaseBoundsIt(t *testing.T) {
	for margin, want := range map[time.Duration]time.Duration{
		time.Hour:               time.Second,
		1300 * time.Millisecond: 300 * time.Millisecond,
	} {
		l := holdingLab(t)
		l.Lease.TimeLeft = margin
		kernel := l.engines[contract.Kernel]
		kernel.Engine = slowEngine{kernel.Engine,
			func() { l.Clock.Advance(time.Second); l.Lease.TimeLeft -= time.Second }}
		l.Tick(1)
		if got := l.lifeLeft(); got != want || l.State().Position.Qty != 0 {
			t.Errorf("margin %v: want a sell with %v to live, got %v and %+v", margin, want, got, l.State().Position)
		}
	}
}

func TestDiskThatIsSlowerThanAnOrdersLifeTrapsNoPosition(t *testing.T) {
	l := holdingLab(t)
	l.Disk.BeforeCommit = func() { l.Clock.Advance(3 * time.Second) }
	l.Price = func(uint64) string { return "" }
	l.Tick(2)
	if held := l.State().Position.Qty; held != 0 {
		t.Errorf("want a sell within two ticks, got a position of %s", held)
	}
}

// Kraken accepts this deadline, and rejects an order that has less than 2.5 s to live.
func TestFallbackExitLivesLongEnoughForKraken(t *testing.T) {
	l := holdingLab(t)
	l.Loop.Config.Tick = config.Tick{Interval: 5 * time.Second, Deadline: 2500 * time.Millisecond}
	l.Disk = agenttest.Disk{FailAt: 1}
	if err := l.TryTick(1); !ledgerFailed(err) {
		t.Fatalf("want a failed ledger, got %v", err)
	}
	side := l.Market.Sent[len(l.Market.Sent)-1].Side
	got := l.lifeLeft()
	if side != core.Sell || got != 5*time.Second {
		t.Errorf("want a sell with 5s to live, got a %s with %v", side, got)
	}
}

func TestHangingSourceLeavesTheBinaryItsMeasuredTime(t *testing.T) {
	for _, c := range []struct {
		engine         config.Engine
		deadline, need time.Duration
	}{
		{config.Engine{Type: config.EngineEmbedded}, time.Second, 250 * time.Millisecond},
		{config.Engine{Type: config.EngineBoth}, time.Second, 500 * time.Millisecond},
		{config.Engine{Type: config.EngineTau, FileProtocol: true, KernelOnly: true}, 5 * time.Second,
			2200 * time.Millisecond},
		{config.Engine{Type: config.EngineTau, FileProtocol: true}, 30 * time.Second, 16 * time.Second},
	} {
		l := holdingLab(t)
		l.Loop.Config.Engine = c.engine
		l.Loop.Config.Tick.Deadline = c.deadline
		type timeout struct{}
		l.Loop.Clock.Within = func(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
			return context.WithValue(ctx, timeout{}, d), func() {}
		}
		gather := l.Loop.Gather
		left := time.Duration(0)
		l.Loop.Gather = func(ctx context.Context, tick uint64, ms int64) []guard.Quote {
			left = c.deadline - ctx.Value(timeout{}).(time.Duration)
			return gather(ctx, tick, ms)
		}
		l.Tick(1)
		if left < c.need {
			t.Errorf("%+v: want %v for the specs after the sources' deadline, got %v", c.engine, c.need, left)
		}
	}
}
