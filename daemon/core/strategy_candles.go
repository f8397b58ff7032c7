package core

import "github.com/taudaemon/taudaemon/daemon/fixed"

// Candle is a closed candle, as a tick records it. Candles inform the strategy, and no guard reads
// their prices.
type Candle struct {
	// MS is the open time, in Unix milliseconds.
	MS    int64       `json:"time"`
	Open  fixed.Value `json:"open"`
	High  fixed.Value `json:"high"`
	Low   fixed.Value `json:"low"`
	Close fixed.Value `json:"close"`
	// Volume is a decimal text in base units, because it may exceed a fixed.Value.
	Volume string `json:"volume"`
}

// PriceRange is the highest and the lowest price of some bars. It is zero if there are none.
type PriceRange struct {
	High fixed.Value `json:"high"`
	Low  fixed.Value `json:"low"`
}

// MaxMissedCandles is the most missed candles that a tick records in full. A tick with candles has
// no proposals from the inbox, so the candles can use that space in the record.
const MaxMissedCandles = 32

// Candles holds the candles that arrived since the last tick.
type Candles struct {
	// Candle is the newest one.
	Candle
	// LengthMS is the length of a live candle in milliseconds. It is 0 in a backtest.
	LengthMS int64 `json:"length,omitzero"`
	// Missed are the earlier candles that no tick has seen, oldest first.
	Missed []Candle `json:"missed,omitempty"`
	// WarmUp summarizes the candles that are older than Missed.
	WarmUp WarmUp `json:"warm_up,omitzero"`
	// Stale is true if the newest candle closed too long ago for an entry, or if Late is set.
	Stale bool `json:"stale,omitempty"`
	// Late is any other reason why the candle can't buy: an additional series (strategy.series) lacks its
	// latest candle, or a position was sold since the close.
	Late string `json:"late,omitempty"`
}

// oldestMS returns the open time of the oldest candle that is not part of the warm-up.
func (c *Candles) oldestMS() int64 {
	if len(c.Missed) > 0 {
		return c.Missed[0].MS
	}
	return c.MS
}

// WarmUp summarizes the older candles that a strategy received, which are too many to record in
// full.
type WarmUp struct {
	Count int `json:"count"`
	// From is the open time of the oldest candle, in Unix milliseconds.
	From int64 `json:"from"`
	// Digest is "sha256:" and the hex digest of one line for each candle, oldest first:
	// "time,open,high,low,close,volume\n", with the numbers formatted as in a request to the
	// strategy.
	Digest string `json:"digest"`
}
