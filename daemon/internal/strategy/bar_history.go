package strategy

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

// Bar is a closed candle, or the aggregate of the prices of some ticks. The open time of the latter
// is the time of its first tick.
type Bar = candle.Candle

// sample is a bar that is being aggregated.
type sample struct {
	Bar
	volume fixed.Value
}

func (s *sample) add(ms int64, price, volume fixed.Value) {
	if s.Open == 0 {
		s.MS = ms
		s.Open = price
		s.High = price
		s.Low = price
	}
	s.High = max(s.High, price)
	s.Low = min(s.Low, price)
	s.Close = price
	s.volume += volume
}

// take returns the bar, and begins a new one.
func (s *sample) take() Bar {
	bar := s.Bar
	bar.Volume = candle.Volume(s.volume.String())
	*s = sample{}
	return bar
}

// Bars holds the recent bars for a strategy's requests. It gets either the prices of ticks through
// Add, or closed candles through AddCandle.
type Bars struct {
	// every is the number of ticks in a bar, and keep how many bars are kept.
	every, keep int64
	since       sample // since the last request
	open        sample // not complete yet
	last        []Bar  // complete, oldest first
	room        []Bar  // empty; its capacity is the memory of last
	// unsent is the number of candles at the end of last that were in no request yet.
	unsent int
	// priced is true if there was a price at the last regular tick, or since.
	priced bool
	held   positionRange
}

// NewBars returns an aggregator with bars of the given number of ticks. It keeps as many bars as
// the first request needs for its history.
func NewBars(every, history int64) *Bars { return &Bars{every: every, keep: history + 1} }

// Sampled returns the price to pass to Add for a tick, or 0 for none. An extra tick's price is used
// only if the last regular tick had none. Call it once for each tick.
func (b *Bars) Sampled(price fixed.Value, extra bool) fixed.Value {
	if extra && b.priced {
		return 0
	}
	b.priced = price != 0
	return price
}

// Add adds the price and volume of a tick at the Unix time ms. A price of 0 means that there was
// none.
func (b *Bars) Add(tick uint64, ms int64, price, volume fixed.Value) {
	if price != 0 {
		b.since.add(ms, price, volume)
		b.open.add(ms, price, volume)
	}
	if tick%uint64(b.every) == 0 && b.open.Open != 0 {
		if b.unsent > 0 { // since a Skip
			b.unsent = min(b.unsent+1, candle.MaxMissed+1)
		}
		b.push(b.open.take())
	}
}

// EndHistory marks the ticks so far as those of an earlier run. The next request then waits for a new
// price, which an extra tick may supply, so that no old bar is answered twice.
func (b *Bars) EndHistory() {
	b.since = sample{}
	b.priced = false
}

// AddCandle adds a closed candle. A candle of the warm-up is sent only as history.
func (b *Bars) AddCandle(c Bar, warmUp bool) {
	if !warmUp {
		b.unsent = min(b.unsent+1, candle.MaxMissed+1)
	}
	b.push(c)
}

func (b *Bars) push(bar Bar) {
	if len(b.last) == cap(b.last) { // move the bars to the start of room, and leave as much space again
		b.room = slices.Grow(b.room[:0], 2*len(b.last)+1)
		b.last = append(b.room, b.last...)
	}
	b.last = append(b.last, bar)
	b.held.unseen++
	b.last = b.last[max(0, len(b.last)-max(int(b.keep), b.unsent)):]
}

// Due reports whether the strategy should be called at a tick that was added.
func (b *Bars) Due(tick uint64) bool { return tick%uint64(b.every) == 0 && b.since.Open != 0 }

// Skip skips a request that is due. The next request reports the skipped bar as missed, instead of
// merging it into its own bar.
func (b *Bars) Skip() {
	b.since = sample{}
	b.unsent = max(b.unsent, 1)
}

// Resend takes back a request that has failed, so that the next request has its n new candles too.
func (b *Bars) Resend(n int) { b.unsent = min(b.unsent+n, candle.MaxMissed+1, len(b.last)) }

// Next returns the bar and the history for a request. history ends with the missed candles, which
// missed counts. With wantsHistory, the recent bars precede them. history is valid until the next
// bar is added.
func (b *Bars) Next(wantsHistory bool) (bar Bar, history []Bar, missed int) {
	n := len(b.last)
	unsent := b.unsent
	since := b.since
	b.since = b.open // A request that was skipped may be made up for when the next bar has begun.
	b.unsent = 0
	missed = max(unsent-1, 0)
	switch {
	case wantsHistory && n > 0:
		return b.last[n-1], b.last[:n-1], missed
	case missed > 0:
		return b.last[n-1], b.last[n-unsent : n-1], missed
	case unsent > 0:
		return b.last[n-1], nil, 0
	}
	return since.take(), nil, 0
}
