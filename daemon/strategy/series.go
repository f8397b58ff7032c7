package strategy

import "sort"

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
