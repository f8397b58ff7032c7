package agent

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// historyRetry is the pause after no exchange has served the chart's history.
const historyRetry = 10 * time.Minute

// startChart gives the dashboard's chart what the ledger lacks: the lines of the strategy s, or the
// market's history if signals are pushed to the agent.
func (d *daemon) startChart(ctx context.Context, s Strategy) {
	c := d.Config
	if plotter, ok := s.(strategy.Plotter); ok {
		d.drawLines(ctx, plotter)
	} else if needsHistory(c) {
		d.closers.startJob(ctx, chartJob, func(ctx context.Context) { d.showHistory(ctx, c) })
	}
}

// needsHistory reports whether signals are pushed to an agent whose ticks can continue an
// exchange's candles: their prices are real, and several of them fall into a candle.
func needsHistory(c *config.Config) bool {
	realPrices := len(c.Exchanges) > 0 && !c.SimulatedPrices()
	return c.Strategy.Inbox != nil && realPrices && c.Tick.Interval < dashboard.PastCandle
}

func (d *daemon) drawLines(ctx context.Context, s strategy.Plotter) {
	var tick time.Duration
	if c := d.Config; c.Strategy.Candles == nil && c.Strategy.Every > 1 {
		tick = c.Tick.Interval
	}
	s.PlotTo(d.page.ShowLines, tick)
	ctx, cancel := context.WithCancel(ctx)
	keeper := &task.Group{OnPanic: task.Supervisor(ctx)}
	keeper.Go(func() {
		if err := d.page.KeepLines(ctx); err != nil {
			logging.Warn(d.log, "the strategy's lines can't be saved, so the chart will lack them after a restart: "+
				err.Error())
		}
	})
	d.closers.addStop(chartJob, func() {
		cancel()
		keeper.Wait()
	})
}

// showHistory fetches the history once. It waits until someone looks at the chart, so that many
// agents that start together don't use up an exchange's rate limit.
func (d *daemon) showHistory(ctx context.Context, c *config.Config) {
	for {
		select {
		case <-d.page.Viewed():
		case <-ctx.Done():
			return
		}
		candles, err := pastCandles(ctx, c)
		if err == nil || ctx.Err() != nil {
			d.page.ShowHistory(candles)
			return
		}
		d.log.Info("the dashboard's chart has no earlier prices, because no exchange served them", "cause", err.Error())
		select {
		case <-time.After(historyRetry):
		case <-ctx.Done():
			return
		}
	}
}

// pastCandles returns the history from the first of the agent's exchanges that serves it.
func pastCandles(ctx context.Context, c *config.Config) (candles []candle.Candle, failures error) {
	for _, name := range c.Exchanges {
		source, err := config.NewCandleSource(name, v1alpha1.Market(c.Venue.Symbol()), dashboard.PastCandle)
		if err == nil {
			candles, err = exchange.NewClient(source).Latest(ctx, time.Now(), dashboard.PastCandles)
		}
		if err == nil {
			return candles, nil
		}
		failures = errors.Join(failures, fmt.Errorf("%s: %w", name, err))
	}
	return nil, failures
}
