package exchange

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

const (
	// fetchDelay is the time from a candle's close to the first request for it, in addition to
	// Tick.CandleOffset. The tick follows a second later.
	fetchDelay = time.Second
	// firstRetry is the first pause after a request without the candle. It grows to maxRetry.
	firstRetry = 500 * time.Millisecond
	maxRetry   = 30 * time.Second
	// sparseFactor multiplies the time range of the initial history request if the exchange omits
	// some candles.
	sparseFactor = 4
)

// Feed follows a market's candles. Only Run waits for the exchange, so that a slow one never delays
// a tick or a stop check. It implements loop.LiveCandles.
type Feed struct {
	// OnWarmUp, if set, is called with the first candles that are fetched, and must not keep the slice.
	OnWarmUp func([]candle.Candle)

	client  *Client
	history int64
	log     logr.Logger
	arrived chan struct{}
	// seen is the open time of the newest candle of earlier runs, or 0.
	seen int64
	// retry is the last pause, or 0 after a success. Only the polling goroutine uses it.
	retry time.Duration
	// series is set if the feed serves an entry of strategy.series. pending then keeps its recent
	// candles, which the polling goroutine resamples from fetched.
	series  *config.Series
	fetched []candle.Candle

	mu sync.Mutex // guards the fields below; times are Unix milliseconds
	// started is the time of the first completed poll, and newest the open time of the newest
	// closed candle. Both are 0 until known.
	started, newest int64
	pending         []candle.Candle
	failure         error // of the last poll
	// reported is the number of the last interval in which Closed reported an overdue candle.
	reported int64
}

// NewFeed returns a feed that first delivers history candles as a warm-up, and every candle newer
// than seen. seen is the open time, in Unix milliseconds, of the last candle that is done, or 0.
func NewFeed(c *Client, history, seen int64, log logr.Logger) *Feed {
	return &Feed{client: c, history: history, seen: seen, log: log, arrived: make(chan struct{}, 1)}
}

// Run polls until ctx is done.
func (f *Feed) Run(ctx context.Context) {
	for {
		begun := time.Now()
		pause := f.Poll(ctx, begun.UnixMilli())
		if f.retry == 0 { // the next poll is due at a close, however long this one took
			pause -= time.Since(begun)
		}
		if f.sleep(ctx, pause) != nil {
			return
		}
	}
}

// sleep waits until the pause is over by a timer or by the wall clock. Timers stand still while the
// machine sleeps.
func (f *Feed) sleep(ctx context.Context, pause time.Duration) error {
	end := time.Now().Round(0).Add(pause)
	for pause > maxRetry {
		if err := f.client.Sleep(ctx, maxRetry); err != nil {
			return err
		}
		pause = min(pause-maxRetry, time.Until(end))
	}
	return f.client.Sleep(ctx, pause)
}

// Poll fetches the candles that have closed by the Unix time ms, and returns the pause before the
// next poll. Calls must not overlap.
func (f *Feed) Poll(ctx context.Context, ms int64) time.Duration {
	closed, err := f.fetch(ctx, ms)
	if f.OnWarmUp != nil && f.newest == 0 && len(closed) > 0 {
		f.OnWarmUp(closed)
	}
	var recent []candle.Candle
	if f.series != nil && len(closed) > 0 {
		recent = f.extendSeries(closed)
	}
	f.mu.Lock()
	f.failure = err
	if f.started == 0 {
		f.started = ms
	}
	if n := len(closed); n > 0 {
		if f.series == nil {
			f.pending = append(f.pending, closed...)
		} else {
			f.pending = recent
		}
		f.newest = closed[n-1].MS
		select {
		case f.arrived <- struct{}{}:
		default:
		}
	}
	overdue := f.overdue(ms)
	f.mu.Unlock()

	step := f.client.step
	untilNext := time.Duration(step-f.shifted(ms)%step)*time.Millisecond + fetchDelay
	if !overdue {
		f.retry = 0
		return untilNext
	}
	f.retry = min(max(f.retry+f.retry/2, firstRetry), maxRetry)
	if failure := new(remote.Failure); errors.As(err, &failure) && failure.After > 0 {
		return max(failure.After, f.retry)
	}
	return min(f.retry, untilNext)
}

// fetch returns the candles that have closed since f.newest, or the initial history. It never
// returns a partial result, whose last candle would be mistaken for the latest.
func (f *Feed) fetch(ctx context.Context, ms int64) ([]candle.Candle, error) {
	step := f.client.step
	oldest := ms - (candle.MaxMissed+2)*step
	if f.newest != 0 { // only this goroutine writes it
		return f.client.since(ctx, max(f.newest+1, oldest), ms)
	}
	from := ms - (f.history+2)*step
	if f.seen != 0 {
		from = min(from, max(f.seen+1, oldest))
	}
	closed, err := f.client.since(ctx, from, ms)
	wider := ms - sparseFactor*(f.history+2)*step
	if err == nil && int64(len(closed)) <= f.history && wider < from && !f.client.api.onlyLatest {
		closed, err = f.client.since(ctx, wider, ms)
	}
	if n := int64(len(closed)); n > 0 && n <= f.history && f.series == nil {
		logging.Warn(f.log, fmt.Sprintf("strategy.history is %d, but %s has only %d earlier candles",
			f.history, f.client.source.Exchange, n-1))
	}
	return closed, err
}

// shifted subtracts the agent's Tick.CandleOffset from the Unix time ms. The result decides which
// candles are due.
func (f *Feed) shifted(ms int64) int64 { return ms - f.client.source.Offset.Milliseconds() }

// overdue reports whether the candle after the newest is due by ms.
func (f *Feed) overdue(ms int64) bool {
	return max(f.newest, f.seen)+2*f.client.step <= f.shifted(ms)
}

// Failure returns why the last request for candles has failed, or nil.
func (f *Feed) Failure() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.failure
}

// Arrived returns a channel that fires when Ready may have become true.
func (f *Feed) Arrived() <-chan struct{} { return f.arrived }

// Ready reports whether Closed has a new candle.
func (f *Feed) Ready() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ready()
}

// ready reports whether a candle is pending that no earlier run has seen. So after a restart, the
// warm-up waits until the next candle closes.
func (f *Feed) ready() bool { return len(f.pending) > 0 && f.newest > f.seen }

// Closed returns the candles since its last call. The newest is stale if it closed more than an
// interval before ms, because no backtest buys that late. The limit is a tenth of an interval if
// the candle closed before the feed started. An overdue candle is reported once per interval.
func (f *Feed) Closed(ms int64) (closed []candle.Candle, stale bool, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	step := f.client.step
	if f.ready() {
		closed = f.pending
		f.pending = nil
		closedAt := f.newest + step
		limit := step
		if closedAt < f.started {
			limit /= 10
		}
		return closed, ms-closedAt > limit, nil
	}
	if f.started == 0 || !f.overdue(ms) || f.reported == f.shifted(ms)/step {
		return nil, false, nil
	}
	f.reported = f.shifted(ms) / step
	if f.failure != nil {
		return nil, false, fmt.Errorf("the candle of %s is late: %w", f.client.source.Exchange, f.failure)
	}
	return nil, false, fmt.Errorf("the candle of %s is late: no later one has begun", f.client.source.Exchange)
}
