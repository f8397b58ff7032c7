package loop

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// LiveCandles are Candles that arrive in real time. Run ticks at their closes.
type LiveCandles interface {
	proposal.Candles
	// Ready reports whether a newly closed candle is waiting to be read.
	Ready() bool
	// Arrived returns a channel that fires when Ready may have become true.
	Arrived() <-chan struct{}
}

const (
	// closeDelay is the time from a candle's close to its tick. Tick.CandleOffset is added to it.
	closeDelay = 2 * time.Second
	// candleWait is how long a flat agent delays its tick for a late candle. Otherwise a slow
	// exchange would cause two ticks for one candle.
	candleWait = 30 * time.Second
)

// NextTick returns the time, by Clock.Boot, of the next scheduled tick. With LiveCandles, that is
// just after the next close, or as soon as a late candle has arrived.
func (l *Loop) NextTick() time.Duration {
	live, ok := l.Candles.(LiveCandles)
	interval := l.Config.Tick.Interval
	if !ok {
		passedMS := min(max(l.lastTick.wall.UnixMilli()-l.state.RegularMS, 0), interval.Milliseconds())
		return l.lastTick.boot + interval - time.Duration(passedMS)*time.Millisecond
	}
	delay := closeDelay + l.Config.Tick.CandleOffset()
	at := l.lastTick.boot + l.lastTick.wall.Truncate(interval).Add(interval+delay).Sub(l.lastTick.wall)
	switch wall := l.Clock.Wall(); {
	case live.Ready() && l.rechecker.barsWait():
		return at + l.seriesWait()
	case live.Ready():
		return min(at, l.Clock.Boot()+wall.Truncate(interval).Add(delay).Sub(wall)) + l.seriesWait()
	case l.Executor.Exposed() || l.Executor.Reconciling() != "":
		return at
	}
	return at + candleWait
}

// seriesWait returns how long a tick waits for a late candle of the strategy's additional series,
// which a buy needs. An agent that may have something to sell never waits.
func (l *Loop) seriesWait() time.Duration {
	feeds, ok := l.Candles.(interface{ AwaitsSeries() bool })
	if !ok || l.Executor.Exposed() || l.Executor.Reconciling() != "" {
		return 0
	}
	if feeds.AwaitsSeries() {
		return candleWait
	}
	return 0
}

// emptySeries returns the strategy's additional candle series, with no candles in them.
func emptySeries(c *config.Config) (all []strategy.Series) {
	for _, s := range c.Strategy.Series {
		all = append(all, strategy.Series{Name: s.Name, IntervalMS: s.Interval.Milliseconds(), History: int(s.History)})
	}
	return all
}

// candleBeat returns two channels. beat fires at NextTick, and changed fires when a new candle may
// have moved that time.
func (l *Loop) candleBeat(live LiveCandles) (beat <-chan time.Time, changed <-chan struct{}) {
	return time.After(l.NextTick() - l.Clock.Boot()), live.Arrived()
}
