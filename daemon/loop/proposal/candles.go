package proposal

import (
	"crypto/sha256"
	"fmt"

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

// TakeCandles passes the candles since the last tick to the strategy's bars, and records the new
// ones in obs. An overdue candle is recorded as a missing proposal, unless the venue is down too.
func (c *Collector) TakeCandles(obs *core.Observation) {
	if c.Candles == nil || obs.Unlock {
		return
	}
	closed, stale, err := c.Candles.Closed(obs.MS)
	if err != nil && obs.Account.Open() {
		obs.Proposal = &core.Proposal{Missing: core.Clip(err.Error())}
	}
	if len(closed) == 0 {
		return
	}
	// The candles before this index are the warm-up: those that an earlier run has seen, or all but
	// the newest in a new ledger.
	unseen := len(closed) - 1
	if last := c.State.Strategy.CandleMS; last != 0 {
		for unseen = 0; unseen < len(closed) && closed[unseen].MS <= last; {
			unseen++
		}
	}
	for i, bar := range closed {
		c.Bars.AddCandle(bar, i < unseen)
	}
	newest := len(closed) - 1
	if unseen > newest {
		return
	}
	missed := max(unseen, newest-core.MaxMissedCandles)
	c.latest = core.Candles{Candle: recorded(closed[newest]), WarmUp: digest(closed[:missed]), Stale: stale}
	obs.Candles = &c.latest
	c.takeSeries(obs.Candles)
	for _, bar := range closed[missed:newest] {
		obs.Candles.Missed = append(obs.Candles.Missed, recorded(bar))
	}
}

// recorded returns a candle in the form of a tick's record.
func recorded(c candle.Candle) core.Candle {
	return core.Candle{MS: c.MS, Open: c.Open, High: c.High, Low: c.Low, Close: c.Close, Volume: c.Volume.String()}
}

// digest summarizes the candles that a record does not list.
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
