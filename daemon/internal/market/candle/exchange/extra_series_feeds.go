package exchange

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// spareCandles is how many candles a series keeps beyond its history. The first resampled one may be
// incomplete, and the newest may have closed after the strategy's bar.
const spareCandles = 2

// Feeds follows the strategy's own candles and each further series. Each has its own goroutine and
// connection, so none waits for another. It implements loop.LiveCandles and proposal.SeriesSource.
type Feeds struct {
	*Feed
	// Series has a feed for each of strategy.series.
	Series []*Feed
}

// NewFeeds returns the feeds of a strategy that has an exchange's candles. seen is as for [NewFeed].
func NewFeeds(s *config.Strategy, seen int64, log logr.Logger) *Feeds {
	all := &Feeds{Feed: NewFeed(NewClient(s.Candles), s.History, seen, log)}
	for _, series := range s.Series {
		client := NewClient(series.Source)
		client.pause *= time.Duration(len(s.Series)) // the warm-ups share the rate limit
		f := NewFeed(client, (series.History+spareCandles)*int64(series.Interval/series.Source.Interval), 0, log)
		f.series = &series
		f.arrived = all.arrived
		all.Series = append(all.Series, f)
	}
	return all
}

// Run polls until ctx is done.
func (all *Feeds) Run(ctx context.Context) {
	for _, f := range all.Series {
		task.Go(task.Supervisor(ctx), func() { f.Run(ctx) })
	}
	all.Feed.Run(ctx)
}

// Ready reports whether Closed has a new candle.
func (all *Feeds) Ready() bool { return all.emptySeries() == nil && all.Feed.Ready() }

// Closed is [Feed.Closed], but holds the candles back until every series has its warm-up. A strategy
// would take an empty series for a reason to sell. A candle that is held back counts as overdue.
func (all *Feeds) Closed(ms int64) (closed []candle.Candle, stale bool, err error) {
	empty := all.emptySeries()
	if empty == nil {
		return all.Feed.Closed(ms)
	}
	empty.mu.Lock()
	polled := empty.started != 0
	cause := cmp.Or(empty.failure, errors.New("the exchange has none"))
	empty.mu.Unlock()

	all.mu.Lock()
	defer all.mu.Unlock()
	due := all.ready() || all.overdue(ms)
	interval := all.shifted(ms) / all.client.step
	if !polled || !due || all.reported == interval {
		return nil, false, nil
	}
	all.reported = interval
	return nil, false, fmt.Errorf("the series %s has no candles yet: %w", empty.series.Name, cause)
}

// emptySeries returns the first series without candles, or nil.
func (all *Feeds) emptySeries() *Feed {
	for i, f := range all.Series {
		if candles, _ := all.SeriesCandles(i); len(candles) == 0 {
			return f
		}
	}
	return nil
}

// SeriesCandles returns the recent closed candles of a series, and the error of its last poll.
func (all *Feeds) SeriesCandles(i int) ([]candle.Candle, error) {
	f := all.Series[i]
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.pending, f.failure
}

// AwaitsSeries reports whether a series is late for the newest of the strategy's own candles.
func (all *Feeds) AwaitsSeries() bool {
	all.mu.Lock()
	closeMS := all.newest + all.client.step
	all.mu.Unlock()
	for i, f := range all.Series {
		if candles, _ := all.SeriesCandles(i); candle.Overdue(candles, f.series.Interval.Milliseconds(), closeMS) {
			return true
		}
	}
	return false
}

// extendSeries adds fetched candles, and returns the recent ones, resampled to the series'
// interval. It does not modify slices that it returned earlier.
func (f *Feed) extendSeries(closed []candle.Candle) []candle.Candle {
	f.fetched = append(f.fetched, closed...)
	f.fetched = f.fetched[max(0, len(f.fetched)-int(f.history)):]
	recent := candle.Resample(f.fetched, f.client.step, f.series.Interval.Milliseconds())
	if f.newest == 0 && int64(len(recent)) < f.series.History {
		logging.Warn(f.log, fmt.Sprintf("the history of the series %s is %d, but %s has only %d of its candles",
			f.series.Name, f.series.History, f.client.source.Exchange, len(recent)))
	}
	return recent
}
