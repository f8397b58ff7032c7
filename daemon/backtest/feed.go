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
	"github.com/taudaemon/taudaemon/daemon/loop"
)

// feed plays a recording to the loop. It advances the clock, and stands in for the sources.
type feed struct {
	rows []Row
	// spacing is the length of a row: that of a candle, or 0.
	spacing int64
	names   []string
	// begun and now are Unix milliseconds, step is the tick's interval.
	begun, now, step int64
	started          bool
	// next is the index of the first row that no tick knows yet. seen is the same for stop checks.
	next, seen int
	quotes     []guard.Quote
}

func newFeed(d *Data, sources int, interval time.Duration) *feed {
	f := &feed{rows: d.Rows, spacing: d.SpacingMS, begun: d.Rows[0].MS, now: d.Rows[0].MS, step: interval.Milliseconds(),
		quotes: make([]guard.Quote, sources)}
	for i := range sources {
		f.names = append(f.names, "backtest-"+strconv.Itoa(i+1))
	}
	return f
}

// beat moves the clock to the next tick, and runs what l has to do before it. It returns false after
// the last tick.
func (f *feed) beat(ctx context.Context, l *loop.Loop) bool {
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
	f.now = tick
	return true
}

// between plays the rows before a tick. Work that is due waits for the next row, because it would
// find nothing new. Only a second reading or a first retry, which are due within a second, does not.
func (f *feed) between(ctx context.Context, l *loop.Loop, tick int64) {
	for due, ok := l.Due(); ok; due, ok = l.Due() {
		at := max(f.begun+due.Milliseconds(), f.now)
		if at-f.now > core.ConfirmMS {
			at = max(at, f.rows[f.unknown()].MS)
		}
		if at >= tick {
			return
		}
		f.now = at
		_ = l.Between(ctx) // the next tick returns the error
	}
}

// unknown returns the index of the first row after the current time. It is valid between ticks.
func (f *feed) unknown() int {
	f.seen = max(f.seen, f.next)
	for f.rows[f.seen].MS <= f.now {
		f.seen++
	}
	return f.seen
}

// clock returns the loop's clock. It is frozen within a tick, so no deadline within a tick ever
// passes.
func (f *feed) clock() loop.Clock {
	return loop.Clock{
		Wall: func() time.Time { return time.UnixMilli(f.now) },
		Boot: func() time.Duration { return time.Duration(f.now-f.begun) * time.Millisecond },
		Within: func(ctx context.Context, _ time.Duration) (context.Context, context.CancelFunc) {
			return ctx, func() {}
		},
	}
}

// gather returns the sources' quotes at a tick. All of them give the newest known row, with the
// volume of all rows since the tick before. The loop consumes the quotes before the next call.
func (f *feed) gather(_ context.Context, _ uint64, ms int64) []guard.Quote {
	var volume fixed.Value
	for ; f.next < len(f.rows) && f.rows[f.next].MS <= ms; f.next++ {
		volume += min(f.rows[f.next].Volume, fixed.Max-volume)
	}
	return f.quote(&f.rows[f.next-1], volume, ms) // the first tick is at the time of the first row
}

// check returns the sources' quotes between ticks.
func (f *feed) check(_ context.Context, ms int64, _ []bool) []guard.Quote {
	return f.quote(&f.rows[f.unknown()-1], 0, ms)
}

func (f *feed) quote(known *Row, volume fixed.Value, ms int64) []guard.Quote {
	for i := range f.quotes {
		f.quotes[i] = guard.Quote{Source: f.names[i], Price: known.Price, Volume: volume, Published: known.MS, Received: ms}
	}
	return f.quotes
}

// market returns an order's fill price, and when that price is known. It is the first price of the
// first row that begins after the order was submitted and ends after the order arrived. So a candle
// gives its open. After the last row no price is ever known.
func (f *feed) market(left, arrives int64) (price fixed.Value, known int64) {
	at, _ := slices.BinarySearchFunc(f.rows, arrives+1, func(r Row, ms int64) int { return cmp.Compare(r.MS, ms) })
	for ; at < len(f.rows); at++ {
		if begins := f.rows[at].MS - f.spacing; begins >= left {
			return f.rows[at].Open, max(begins, left+1)
		}
	}
	return 0, math.MaxInt64
}
