package backtest

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"time"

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
	// next is the index of the first row that is not known yet.
	next   int
	quotes []guard.Quote
}

func newFeed(d *Data, sources int, interval time.Duration) *feed {
	f := &feed{rows: d.Rows, spacing: d.SpacingMS, begun: d.Rows[0].MS, now: d.Rows[0].MS, step: interval.Milliseconds(),
		quotes: make([]guard.Quote, sources)}
	for i := range sources {
		f.names = append(f.names, "backtest-"+strconv.Itoa(i+1))
	}
	return f
}

// beat moves the clock to the next tick. It returns false after the last one.
func (f *feed) beat() bool {
	if !f.started {
		f.started = true
		return true
	}
	if f.now+f.step > f.rows[len(f.rows)-1].MS {
		return false
	}
	f.now += f.step
	return true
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
		volume += f.rows[f.next].Volume // bounded by Read
	}
	known := &f.rows[f.next-1] // the first tick is at the time of the first row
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
