package backtest

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

// candleFeed makes one tick of each candle. The tick comes when the next candle opens, so a gap is
// a closed market in which nothing happens. Within a candle, the price is assumed to go from the open
// to the low, and then to the high.
type candleFeed struct {
	sources
	data *Data
	book *book
	// atOpen is true if the strategy reads the recorded candles. A tick's price is then the next
	// candle's open, as in live trading. Otherwise the strategy's bars are built from tick prices,
	// so a tick's price is the close.
	atOpen bool
	// checksGaps is true if it matters for a burn whether a stop check or a tick sells: see checkGap.
	checksGaps bool
	// latencyMS is venue.paper.latency.
	latencyMS int64
	// closed counts the candles that have closed. The one at that index is forming.
	closed int
	// price is the market's price now. Orders fill at it.
	price fixed.Value
	// forming is true while the loop works within a candle. A tick then has no new candle.
	forming bool
	// omitter is nil if every tick must run.
	omitter *omitter
}

// begin returns the open time of candle i, or the end of the last candle if there is no such one.
func (f *candleFeed) begin(i int) int64 {
	if i < len(f.data.Candles) {
		return f.data.Candles[i].MS
	}
	return f.data.Rows[len(f.data.Rows)-1].MS
}

// beat simulates the stop checks within the current candle, and moves the clock to the tick at its
// end.
func (f *candleFeed) beat(ctx context.Context, l *loop.Loop) bool {
	candles := f.data.Candles
	if f.closed == len(candles) {
		return false
	}
	c := &candles[f.closed]
	s := l.State()
	f.book.begin(c, s)
	// Apart from the tick that resets its kernel, a flat agent whose orders are resolved has no work between ticks.
	if f.closed > 0 && (f.omitter == nil || !f.omitter.unlock(s)) {
		f.play(ctx, l, c, s)
	}
	f.close(s)
	return true
}

// close books the forming candle, and moves the clock to its tick.
func (f *candleFeed) close(s *core.State) {
	candles := f.data.Candles
	f.book.end(s)
	f.price = candles[f.closed].Close
	f.closed++
	f.now = f.begin(f.closed)
	if f.closed < len(candles) {
		f.price = candles[f.closed].Open
	}
}

// play runs the loop's work between two ticks. Of the stop checks it runs only those that find a
// breach, because the others leave no trace.
func (f *candleFeed) play(ctx context.Context, l *loop.Loop, c *candle.Candle, s *core.State) {
	end := f.begin(f.closed + 1)
	breached := false
	f.forming = true
	for task := l.Next(); task.At != loop.Never; task = l.Next() {
		if !breached && task.Work == loop.CheckStops {
			if price := firstBreach(c, l); price > 0 {
				breached = true
				f.price = price
			} else if task = l.EndOfHours(); task.At == loop.Never {
				break
			}
		}
		at := max(f.begun+dueMS(task), f.now)
		if at >= end {
			break
		}
		f.now = at
		if task.Work == loop.EndHours && !breached {
			f.fillExchangeStop(ctx, l, c, s)
			f.price = f.interpolate(c)
		}
		_ = l.Between(ctx) // the next tick returns the error
	}
	f.forming = false
	if s.Protected() { // A stop order that is still on its way must arrive before the candle's low.
		f.now = max(f.now, min(f.now+f.latencyMS, end-1))
	}
	f.fillExchangeStop(ctx, l, c, s)
}

// fillExchangeStop triggers a resting stop that the candle reaches, if no stop check came before it.
func (f *candleFeed) fillExchangeStop(ctx context.Context, l *loop.Loop, c *candle.Candle, s *core.State) {
	if s.Protected() && c.Low <= s.Open.Trigger {
		f.price = min(s.Open.Trigger, c.Open)
		l.Executor.SetPrice(f.price, 0)
		_ = l.Executor.Poll(ctx) // a failed ledger fails the next tick too
	}
}

// interpolate estimates the price now, on a straight line from the forming candle's open to its close.
func (f *candleFeed) interpolate(c *candle.Candle) fixed.Value {
	elapsedBps := min((f.now-c.MS)*10_000/f.data.SpacingMS, 10_000)
	move, _ := (c.Close - c.Open).MulBps(elapsedBps, fixed.Floor) // A share of the move can't overflow.
	return c.Open + move
}

// checkGap lets the stop check begin the exit if a candle opens beyond a stop or a target, and
// delays the tick by the second that this takes. In a market that never closes, the price has passed
// that level between two ticks, where an agent sells without a burn. A sale by the tick would burn.
// In a file that has only closes, every move is such a gap.
func (f *candleFeed) checkGap(ctx context.Context, l *loop.Loop) {
	if !f.checksGaps || f.closed == len(f.data.Candles) || !l.Breaches(f.price) {
		return
	}
	end := f.now + core.ConfirmMS
	for task := l.Next(); task.At != loop.Never && f.begun+dueMS(task) <= end; task = l.Next() {
		f.now = max(f.begun+dueMS(task), f.now)
		if l.Between(ctx) != nil || l.State().StoppedOut.Reason != "" { // the tick returns the error
			return
		}
	}
}

// firstBreach returns the first price of a candle at which the stop check sells, or 0.
func firstBreach(c *candle.Candle, l *loop.Loop) fixed.Value {
	safe := c.Open
	breach := c.Low
	if !l.Breaches(breach) {
		if breach = c.High; !l.Breaches(breach) {
			return 0
		}
	}
	if l.Breaches(c.Open) {
		return c.Open
	}
	for half := (breach - safe) / 2; half != 0; half = (breach - safe) / 2 {
		if l.Breaches(safe + half) {
			breach = safe + half
		} else {
			safe += half
		}
	}
	return breach
}

// Closed implements proposal.Candles.
func (f *candleFeed) Closed(int64) (closed []candle.Candle, stale bool, err error) {
	if f.forming {
		return nil, false, nil
	}
	return f.data.Candles[f.closed-1 : f.closed], false, nil
}

func (f *candleFeed) gather(_ context.Context, _ uint64, ms int64) []guard.Quote {
	if f.atOpen || f.forming {
		return f.quote(f.price, 0, ms, ms)
	}
	row := &f.data.Rows[f.closed-1]
	return f.quote(row.Price, row.Volume, ms, ms)
}

func (f *candleFeed) check(_ context.Context, ms int64) []guard.Quote {
	return f.quote(f.price, 0, ms, ms)
}

// market returns an order's fill price: the current price if it arrives within the current candle,
// or else the open of the candle in which it arrives. After the last candle, no order fills.
func (f *candleFeed) market(_, arrives int64) (price fixed.Value, known int64) {
	candles := f.data.Candles
	switch {
	case arrives >= f.begin(len(candles)):
		return 0, math.MaxInt64
	case arrives < f.begin(f.closed+1):
		return f.price, arrives
	}
	after, _ := slices.BinarySearchFunc(candles, arrives+1, func(c candle.Candle, ms int64) int {
		return cmp.Compare(c.MS, ms)
	})
	return candles[after-1].Open, arrives
}
