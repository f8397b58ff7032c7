package proposal

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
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
	if len(closed) > 0 {
		c.health.candles = candleWait{}
		c.addCandles(obs, closed, stale)
	} else if c.Live {
		c.noteNoCandle(obs.MS, err)
	}
	c.lookedForCandles = true
	if err != nil && obs.Account.Open() {
		obs.Response.NoCandle = true
		obs.Proposal = &core.Proposal{Missing: core.Clip(err.Error())}
	}
}

// addCandles is TakeCandles for at least one candle.
func (c *Collector) addCandles(obs *core.Observation, closed []candle.Candle, stale bool) {
	own := &c.State.Strategy
	newest := len(closed) - 1
	unanswered := firstAfter(closed, own.LastAnswered(c.IntervalMS))
	for i, bar := range closed {
		c.Bars.AddCandle(bar, i < unanswered)
	}
	if unanswered > newest {
		return
	}
	c.latest = core.Candles{Candle: recorded(closed[newest]), Stale: stale}
	c.takeSeries(&c.latest)
	if c.Live {
		c.latest.LengthMS = c.IntervalMS
		c.noteLateness(obs.MS)
		if c.wouldBuyBack(closed[newest]) {
			c.latest.Stale = true
			c.latest.Late = explain.SoldSinceCandle
		}
		c.awaitResponse(obs.MS)
	}
	unseen := firstAfter(closed, own.LastSeen(c.IntervalMS))
	if unseen > newest { // An earlier run has recorded the candle, and left it unanswered.
		return
	}
	missed := max(unseen, newest-core.MaxMissedCandles)
	c.latest.WarmUp = Digest(closed[:missed])
	for _, bar := range closed[missed:newest] {
		c.latest.Missed = append(c.latest.Missed, recorded(bar))
	}
	obs.Candles = &c.latest
}

// wouldBuyBack reports whether a live candle is asked about again after a sale that followed its close. A
// change of the logic version forgets which candles were answered, and an upgrade often follows a sale.
func (c *Collector) wouldBuyBack(bar candle.Candle) bool {
	if seen := c.State.Strategy.CandleMS; seen != 0 && seen < bar.MS {
		return false // The candle is known to be new.
	}
	return slices.ContainsFunc(c.State.Journal.Events, func(e rules.Event) bool {
		return e.Kind&(rules.Won|rules.Lost) != 0 && e.MS >= bar.MS+c.IntervalMS
	})
}

// firstAfter returns the index of the first candle that opened after the Unix time ms, or the number
// of candles if none did. In a new ledger ms is 0, and only the newest candle counts.
func firstAfter(candles []candle.Candle, ms int64) int {
	if ms == 0 {
		return len(candles) - 1
	}
	i := 0
	for i < len(candles) && candles[i].MS <= ms {
		i++
	}
	return i
}

// recorded returns a candle in the form of a tick's record.
func recorded(c candle.Candle) core.Candle {
	return core.Candle{MS: c.MS, Open: c.Open, High: c.High, Low: c.Low, Close: c.Close, Volume: c.Volume.String()}
}

// Digest summarizes the candles that a record does not list.
func Digest(candles []candle.Candle) core.WarmUp {
	if len(candles) == 0 {
		return core.WarmUp{}
	}
	var text []byte
	for i := range candles {
		text = candles[i].AppendCSV(text)
	}
	return core.WarmUp{Count: len(candles), From: candles[0].MS, Digest: fmt.Sprintf("sha256:%x", sha256.Sum256(text))}
}
