package candle

import (
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// aggregator turns trades in any order into candles, with memory for the candles alone.
type aggregator struct {
	intervalMS int64
	byOpen     map[int64]*bucket
	// latest is the bucket of the previous trade, which opens at latestMS.
	latest   *bucket
	latestMS int64
}

// bucket is the trades of one interval.
type bucket struct {
	open, close moment
	high, low   fixed.Value
	// The volume is units plus overflow, in units of 1e-9.
	units    uint64
	overflow *big.Int
}

// moment has the prices of the first and the last row of one millisecond. Which of them traded first
// depends on the file's direction, which is known only at its end.
type moment struct {
	ms          int64
	first, last fixed.Value
}

func (a *aggregator) add(ms int64, price fixed.Value, quantity decimal) {
	now := moment{ms, price, price}
	if open := ms - ms%a.intervalMS; a.latest == nil || open != a.latestMS {
		if a.byOpen[open] == nil {
			a.byOpen[open] = &bucket{open: now, close: now, high: price, low: price}
		}
		a.latest = a.byOpen[open]
		a.latestMS = open
	}
	b := a.latest
	if ms < b.open.ms {
		b.open = now
	} else if ms == b.open.ms {
		b.open.last = price
	}
	if ms > b.close.ms {
		b.close = now
	} else if ms == b.close.ms {
		b.close.last = price
	}
	b.high = max(b.high, price)
	b.low = min(b.low, price)
	b.addVolume(quantity)
}

// addVolume adds a quantity, truncated to nine decimals.
func (b *bucket) addVolume(quantity decimal) {
	quantity.fraction = quantity.fraction[:min(len(quantity.fraction), fixed.Digits)]
	if units, fits := quantity.rounded(); fits && b.units < 1<<63 {
		b.units += uint64(units)
		return
	}
	padding := strings.Repeat("0", fixed.Digits-len(quantity.fraction))
	units, _ := new(big.Int).SetString(quantity.whole+quantity.fraction+padding, 10) // it has only digits
	if b.overflow != nil {
		units.Add(units, b.overflow)
	}
	b.overflow = units
}

// candles returns the candles in order of time. An interval without trades has no candle.
func (a *aggregator) candles(newestFirst bool) []Candle {
	candles := make([]Candle, 0, len(a.byOpen))
	var sum big.Int
	for _, open := range slices.Sorted(maps.Keys(a.byOpen)) {
		b := a.byOpen[open]
		c := Candle{MS: open, Open: b.open.first, High: b.high, Low: b.low, Close: b.close.last}
		if newestFirst {
			c.Open = b.open.last
			c.Close = b.close.first
		}
		sum.SetUint64(b.units)
		if b.overflow != nil {
			sum.Add(&sum, b.overflow)
		}
		volume, _ := parseDecimal(sum.String() + "e-9") // it has only digits
		c.Volume = volume.volume()
		candles = append(candles, c)
	}
	return candles
}

// joinTrades returns the candles of tables of trades that follow each other. Two tables may share a candle.
func joinTrades(tables []*table) (candles []Candle) {
	for _, t := range tables {
		next := t.trades.candles(t.sequence.newestFirst())
		t.trades = aggregator{}
		if last := len(candles) - 1; last >= 0 && candles[last].MS == next[0].MS {
			candles[last] = merge(next[0].MS, []Candle{candles[last], next[0]})
			next = next[1:]
		}
		candles = append(candles, next...)
	}
	return candles
}
