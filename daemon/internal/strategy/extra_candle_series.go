package strategy

import (
	"fmt"
	"slices"
	"sort"
)

// Series is a further series of candles that a strategy reads, such as a longer interval or another
// market.
type Series struct {
	Name       string
	IntervalMS int64
	// History is the most candles that a request has.
	History int
	// Bars are oldest first. There may be none.
	Bars []Bar
}

// At returns the series with only the last History candles that had closed by a Unix time in
// milliseconds.
func (s Series) At(ms int64) Series {
	s = s.closedBy(ms)
	s.Bars = s.Bars[max(0, len(s.Bars)-s.History):]
	return s
}

func (s Series) closedBy(ms int64) Series {
	s.Bars = s.Bars[:sort.Search(len(s.Bars), func(i int) bool { return s.Bars[i].MS+s.IntervalMS > ms })]
	return s
}

// recording holds the candles that a backtest sends to a strategy in one request. It has at least
// one.
type recording struct {
	plot       []int64 // as in Request
	candles    []Bar
	intervalMS int64
	series     []Series
	// first is the index of candles[0] in the Batch's candles.
	first int
	// offerKeep asks the program to keep the candles, which must be all of the Batch's.
	offerKeep bool
}

// upTo returns the recording with only the candles that had closed when row closed.
func (r recording) upTo(row int) recording { return r.cut(0, row, Series.closedBy) }

// live returns the candles that a strategy with a window of n would see at row in live trading.
func (r recording) live(row, n int) recording { return r.cut(max(0, row+1-n), row, Series.At) }

func (r recording) cut(first, last int, at func(Series, int64) Series) recording {
	part := recording{candles: r.candles[first : last+1], intervalMS: r.intervalMS, first: r.first + first}
	for _, s := range r.series {
		part.series = append(part.series, at(s, r.candles[last].MS+r.intervalMS))
	}
	return part
}

// warm returns the first row with a full window and the full history of each series, or the middle
// row if that is earlier.
func (r recording) warm(window int) int {
	return sort.Search(len(r.candles)/2, func(row int) bool {
		short := func(s Series) bool { return len(s.Bars) < s.History }
		return row >= window-1 && !slices.ContainsFunc(r.upTo(row).series, short)
	})
}

// failure adds the candles to a strategy's error.
func (r recording) failure(err error) error {
	n := len(r.candles)
	return fmt.Errorf("the strategy failed on the %d candles up to %s: %w", n, openTime(&r.candles[n-1]), err)
}
