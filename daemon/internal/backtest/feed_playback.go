package backtest

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
)

// feed plays a recording to the loop. It advances the clock, and stands in for the price sources and
// for the venue's market.
type feed interface {
	// beat runs what l has to do before the next tick, and moves the clock to that tick. It returns
	// false after the last one.
	beat(ctx context.Context, l *loop.Loop) bool
	// checkGap runs the stop checks that must precede the tick that is due.
	checkGap(ctx context.Context, l *loop.Loop)
	// gather and check are loop.Deps.Gather and Check, and market is paper.Config.Market.
	gather(ctx context.Context, tick uint64, ms int64) []guard.Quote
	check(ctx context.Context, ms int64) []guard.Quote
	market(left, arrives int64) (price fixed.Value, known int64)
	clock() loop.Clock
}

// sources holds a feed's clock, and the simulated price sources, which all quote the same price.
type sources struct {
	// begun and now are Unix milliseconds.
	begun, now int64
	quotes     []guard.Quote
}

// newFeed returns the feed for a recording. candles is nil unless the strategy reads the recorded
// candles directly.
func newFeed(c *config.Config, o *Options, b *book) (f feed, candles proposal.Candles) {
	s := sources{begun: o.Data.Rows[0].MS, now: o.Data.Rows[0].MS, quotes: make([]guard.Quote, len(c.Oracle.Sources))}
	for i := range s.quotes {
		s.quotes[i].Source = "backtest-" + strconv.Itoa(i+1)
	}
	if o.Data.Kind == Trades {
		return &tradeFeed{sources: s, rows: o.Data.Rows, step: c.Tick.Interval.Milliseconds()}, nil
	}
	byCandle := &candleFeed{sources: s, data: o.Data, book: b, atOpen: o.Strategy != nil && c.Strategy.Every <= 1}
	byCandle.latencyMS = c.Venue.Paper.Latency.Milliseconds()
	byCandle.checksGaps = byCandle.atOpen && c.Params.BurnShareBps > 0 && loop.ChecksPerTick(&c.Tick) > 0
	if byCandle.atOpen {
		candles = byCandle
	}
	return byCandle, candles
}

// clock returns the loop's clock. It is frozen within a tick, so no deadline within a tick ever
// passes.
func (s *sources) clock() loop.Clock {
	return loop.Clock{
		Wall: func() time.Time { return time.UnixMilli(s.now) },
		Boot: func() time.Duration { return time.Duration(s.now-s.begun) * time.Millisecond },
		Within: func(ctx context.Context, _ time.Duration) (context.Context, context.CancelFunc) {
			return ctx, func() {}
		},
	}
}

// quote returns the same quote from every source. The loop consumes them before the next call.
func (s *sources) quote(price, volume fixed.Value, published, ms int64) []guard.Quote {
	for i := range s.quotes {
		q := &s.quotes[i]
		q.Price = price
		q.Volume = volume
		q.Published = published
		q.Received = ms
	}
	return s.quotes
}

// tradeFeed plays trades, with ticks at the configured interval.
type tradeFeed struct {
	sources
	rows []Row
	// step is the tick's interval in milliseconds.
	step    int64
	started bool
	// next is the index of the first row that no tick knows yet. seen is the same for stop checks.
	next, seen int
}

func (f *tradeFeed) beat(ctx context.Context, l *loop.Loop) bool {
	if !f.started {
		f.started = true
		return true
	}
	tick := f.now + f.step
	if tick > f.rows[len(f.rows)-1].MS {
		return false
	}
	if f.rows[f.next].MS < tick {
		f.between(ctx, l, tick)
	}
	f.advance(l, tick)
	return true
}

// checkGap does nothing, because trades show when each price was reached.
func (*tradeFeed) checkGap(context.Context, *loop.Loop) {}

// advance moves the clock. It shows an exchange stop every trade on the way. Otherwise a gradual
// fall between two readings would look like a gap past the stop's limit price.
func (f *tradeFeed) advance(l *loop.Loop, to int64) {
	if l.State().Protected() {
		for i := f.unknown(); f.rows[i].MS < to; i++ {
			f.now = f.rows[i].MS
			l.Executor.SetPrice(f.rows[i].Price, 0)
		}
	}
	f.now = to
}

// between runs the loop's work before a tick. Each task is delayed until the next row, because it
// would see no new price earlier. The exception is work due within a second: a confirming reading
// or a first retry.
func (f *tradeFeed) between(ctx context.Context, l *loop.Loop, tick int64) {
	for task := l.Next(); task.At != loop.Never; task = l.Next() {
		at := max(f.begun+dueMS(task), f.now)
		if at-f.now > core.ConfirmMS {
			at = max(at, f.rows[f.unknown()].MS)
		}
		if at >= tick {
			return
		}
		f.advance(l, at)
		_ = l.Between(ctx) // the next tick returns the error
	}
}

// unknown returns the index of the first row after the current time. It is valid between ticks.
func (f *tradeFeed) unknown() int {
	f.seen = max(f.seen, f.next)
	for f.rows[f.seen].MS <= f.now {
		f.seen++
	}
	return f.seen
}

// gather returns the newest known trade, with the volume of all trades since the tick before.
func (f *tradeFeed) gather(_ context.Context, _ uint64, ms int64) []guard.Quote {
	var volume fixed.Value
	for ; f.next < len(f.rows) && f.rows[f.next].MS <= ms; f.next++ {
		volume += min(f.rows[f.next].Volume, fixed.Max-volume)
	}
	known := &f.rows[f.next-1] // the first tick is at the time of the first row
	return f.quote(known.Price, volume, known.MS, ms)
}

func (f *tradeFeed) check(_ context.Context, ms int64) []guard.Quote {
	known := &f.rows[f.unknown()-1]
	return f.quote(known.Price, 0, known.MS, ms)
}

// market fills an order at the first trade after it arrived. After the last trade no price is ever
// known.
func (f *tradeFeed) market(_, arrives int64) (price fixed.Value, known int64) {
	at, _ := slices.BinarySearchFunc(f.rows, arrives+1, func(r Row, ms int64) int { return cmp.Compare(r.MS, ms) })
	if at == len(f.rows) {
		return 0, math.MaxInt64
	}
	return f.rows[at].Price, f.rows[at].MS
}

// dueMS returns the first whole millisecond at which the task is due.
func dueMS(task loop.Task) int64 { return (task.At + time.Millisecond - 1).Milliseconds() }
