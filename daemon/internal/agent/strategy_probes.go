package agent

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// This file keeps the status of a strategy's service and of its candles current, although the next
// request may be a day away. Only the list of problems reads the results.

// probePause is the time between two probes. All agents behind one address share the exchange's rate
// limit, so it is as long as still shows a fault within three minutes.
const probePause = 45 * time.Second

// probeStrategy starts the probes, unless the agent's ticks are frequent enough to replace them.
func (d *daemon) probeStrategy(ctx context.Context) {
	c := d.Config
	if c.Tick.Interval <= time.Minute {
		return
	}
	reporter := d.reporter
	// The operator watches the agent's own strategy pod. Any other service gets a connection but no
	// request, which could change its state, or keep a service running that is billed by the second.
	if c.Strategy.HTTP != "" && c.Strategy.Image == "" {
		connect := httpx.NewConnectProbe(c.Strategy.HTTP)
		reporter.AwaitStrategyProbe()
		d.closers.startJob(ctx, strategyProbe, repeatProbe(0, func(ctx context.Context) time.Duration {
			if err := connect(ctx); ctx.Err() == nil {
				reporter.NoteStrategyProbe(err)
			}
			return probePause
		}))
	}
	if c.Strategy.Candles != nil {
		reporter.CandleSource = strings.ToLower(c.Strategy.Candles.Exchange)
		client := exchange.NewClient(c.Strategy.Candles)
		first := c.Tick.Phase.Of(probePause)
		d.closers.startJob(ctx, candleProbe, repeatProbe(first, func(ctx context.Context) time.Duration {
			err := client.Probe(ctx)
			// A rate limit shows neither a fault nor its end. The probes must not use up what the
			// next candle needs.
			if failure, found := errors.AsType[*remote.Failure](err); found && failure.After > 0 {
				return max(failure.After, probePause)
			}
			if ctx.Err() == nil {
				reporter.NoteCandleProbe(err)
			}
			return probePause
		}))
	}
}

// repeatProbe returns a job that calls probe after the first pause, and then after each pause that
// probe returns.
func repeatProbe(first time.Duration, probe func(context.Context) time.Duration) func(context.Context) {
	return func(ctx context.Context) {
		for pause := first; ; pause = probe(ctx) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(pause):
			}
		}
	}
}
