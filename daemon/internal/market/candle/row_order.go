package candle

import (
	"cmp"
	"slices"
	"sort"
)

// origin is the place of a row: the index of its table, and its line.
type origin struct{ table, line int32 }

// rows are candles and their origins. The candles have a slice of their own, so that it can become
// the series without a copy.
type rows struct {
	candles []Candle
	origins []origin
}

// Len implements sort.Interface.
func (r *rows) Len() int { return len(r.candles) }

// Less orders the rows by time.
func (r *rows) Less(i, j int) bool { return r.candles[i].MS < r.candles[j].MS }

// Swap implements sort.Interface.
func (r *rows) Swap(i, j int) {
	r.candles[i], r.candles[j] = r.candles[j], r.candles[i]
	r.origins[i], r.origins[j] = r.origins[j], r.origins[i]
}

// sequence summarizes the times of a table's rows, in the order of the file.
type sequence struct {
	count                int
	firstMS, lastMS      int64
	earliestMS, latestMS int64
	earliestLine         int
	// forward and backward are the rows that are later, and earlier, than the row above them.
	forward, backward steps
}

// steps counts rows, from firstLine on.
type steps struct{ count, firstLine int }

func (s *steps) add(line int) {
	s.count++
	s.firstLine = cmp.Or(s.firstLine, line)
}

func (s *sequence) add(ms int64, line int) {
	switch {
	case s.count == 0:
		s.firstMS = ms
	case ms > s.lastMS:
		s.forward.add(line)
	case ms < s.lastMS:
		s.backward.add(line)
	}
	if s.count == 0 || ms < s.earliestMS {
		s.earliestMS = ms
		s.earliestLine = line
	}
	s.latestMS = max(s.latestMS, ms)
	s.lastMS = ms
	s.count++
}

func (s *sequence) newestFirst() bool { return s.firstMS > s.lastMS }

// sort puts the rows in order of time. Trades of one millisecond keep their sequence.
func (t *table) sort() error {
	misplaced := t.sequence.backward
	if t.sequence.newestFirst() {
		misplaced = t.sequence.forward
		slices.Reverse(t.rows.candles)
		slices.Reverse(t.rows.origins)
		slices.Reverse(t.recorded)
		t.notes.add("the newest row came first")
	}
	if misplaced.count == 0 {
		return nil
	}
	t.notes.countMany("rows out of order sorted", misplaced.count, t.name, misplaced.firstLine)
	slices.SortStableFunc(t.recorded, func(a, b Trade) int { return cmp.Compare(a.MS, b.MS) })
	unsorted := roughness(t.rows.candles)
	sort.Stable(&t.rows)
	if t.rows.Len() >= 20 && roughness(t.rows.candles) > 1.5*unsorted {
		return refuse(t.name, 0, "the prices fit the order of the rows better than the order of their times; "+
			"check whether day and month are swapped in some rows")
	}
	return nil
}
