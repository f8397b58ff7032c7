package loop

import (
	"crypto/sha256"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/candle"
	"github.com/taudaemon/taudaemon/daemon/core"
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
	if unseen > newest { // a restart within the candle: the warm-up waits for the next request
		l.warmUp = append(l.warmUp, closed...)
		return
	}
	missed := max(unseen, newest-core.MaxMissedCandles)
	obs.Candles = &core.Candles{Candle: recorded(closed[newest]), WarmUp: digest(append(l.warmUp, closed[:missed]...)), Stale: stale}
	l.warmUp = nil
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
	for _, c := range candles {
		text = fmt.Appendf(text, "%d,%s,%s,%s,%s,%s\n", c.MS, c.Open, c.High, c.Low, c.Close, c.Volume)
	}
	return core.WarmUp{Count: len(candles), From: candles[0].MS, Digest: fmt.Sprintf("sha256:%x", sha256.Sum256(text))}
}
