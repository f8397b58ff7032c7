package loop

import (
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/market/candle"
)

// Candles delivers closed candles, from an exchange or from a file.
type Candles interface {
	// Closed returns the candles that have closed since its last call, oldest first. The first
	// result begins with the warm-up. ms is the tick's Unix time in milliseconds. It must not block,
	// and the loop does not keep the slice.
	//
	// stale reports that the newest candle is too old for an entry. A result without candles has an
	// error if one is overdue.
	Closed(ms int64) (closed []candle.Candle, stale bool, err error)
}

// LiveCandles are Candles that arrive in real time. Run ticks at their closes.
type LiveCandles interface {
	Candles
	// Ready reports whether Closed has a new candle.
	Ready() bool
	// Arrived returns a channel that fires when Ready may have become true.
	Arrived() <-chan struct{}
}

const (
	// closeDelay is the time from a candle's close to its tick, besides the agent's offset.
	closeDelay = 2 * time.Second
	// candleWait is how long a tick waits for a late candle, if it has nothing to sell. So a slow
	// exchange does not add ticks, which the cooldown counts.
	candleWait = 30 * time.Second
)

// NextTick returns the time, by Clock.Boot, of the next scheduled tick. With LiveCandles, that is
// just after the next close, or as soon as a late candle has arrived.
func (l *Loop) NextTick() time.Duration {
	live, ok := l.Candles.(LiveCandles)
	interval := l.Config.Tick.Interval
	if !ok {
		return l.lastBoot + interval
	}
	delay := closeDelay + l.Config.Tick.CandleOffset()
	at := l.lastBoot + l.lastWall.Truncate(interval).Add(interval+delay).Sub(l.lastWall)
	switch wall := l.Clock.Wall(); {
	case live.Ready() && l.countsDown():
		return at
	case live.Ready():
		return min(at, l.Clock.Boot()+wall.Truncate(interval).Add(delay).Sub(wall))
	case l.Executor.Exposed() || l.Executor.Reconciling() != "":
		return at
	}
	return at + candleWait
}

// countsDown reports whether a flat agent waits out a cooldown, a failure echo or a quarantine. They
// are counted in ticks, so a late candle's extra tick would shorten them, and it could not buy.
func (l *Loop) countsDown() bool {
	s := &l.state
	return !l.Executor.Exposed() && l.Executor.Reconciling() == "" && (!s.Cooldown.Judge().OK || s.Echo.Left > 0 || s.Quarantine.Active)
}

// candleBeat returns a channel that fires at NextTick, and one that fires when that may have
// changed.
func (l *Loop) candleBeat(live LiveCandles) (beat <-chan time.Time, changed <-chan struct{}) {
	return time.After(l.NextTick() - l.Clock.Boot()), live.Arrived()
}

// takeCandles passes the candles since the last tick to the strategy's bars, and records the new
// ones in obs. An overdue candle counts as a missing response.
func (l *Loop) takeCandles(obs *core.Observation) {
	if l.Candles == nil || obs.Unlock {
		return
	}
	closed, stale, err := l.Candles.Closed(obs.MS)
	if err != nil {
		obs.Proposal = &core.Proposal{Missing: core.Clip(err.Error())}
	}
	if len(closed) == 0 {
		return
	}
	// The candles before this index are the warm-up: those that an earlier run has seen, or all but
	// the newest in a new ledger.
	unseen := len(closed) - 1
	if last := l.state.Strategy.CandleMS; last != 0 {
		for unseen = 0; unseen < len(closed) && closed[unseen].MS <= last; {
			unseen++
		}
	}
	for i, c := range closed {
		l.Bars.AddCandle(c, i < unseen)
	}
	newest := len(closed) - 1
	if unseen > newest {
		return
	}
	missed := max(unseen, newest-core.MaxMissedCandles)
	l.candles = core.Candles{Candle: recorded(closed[newest]), WarmUp: digest(closed[:missed]), Stale: stale}
	obs.Candles = &l.candles
	for _, c := range closed[missed:newest] {
		obs.Candles.Missed = append(obs.Candles.Missed, recorded(c))
	}
}

func recorded(c candle.Candle) core.Candle {
	return core.Candle{MS: c.MS, Open: c.Open, High: c.High, Low: c.Low, Close: c.Close, Volume: c.Volume.String()}
}

func digest(candles []candle.Candle) core.WarmUp {
	if len(candles) == 0 {
		return core.WarmUp{}
	}
	var text []byte
	for i := range candles {
		text = candles[i].AppendCSV(text)
	}
	return core.WarmUp{Count: len(candles), From: candles[0].MS, Digest: fmt.Sprintf("sha256:%x", sha256.Sum256(text))}
}
