package candle

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"
)

const day = 24 * time.Hour

// note is a message about the files for the user. A counted note also has the place of its first
// occurrence.
type note struct {
	text, first string
	count       int
}

// notes are in order of first occurrence.
type notes []note

func (n *notes) find(text string) *note {
	i := slices.IndexFunc(*n, func(other note) bool { return other.text == text })
	if i < 0 {
		i = len(*n)
		*n = append(*n, note{text: text})
	}
	return &(*n)[i]
}

func (n *notes) add(text string) { n.find(text) }

func (n *notes) count(text, file string, line int) { n.countMany(text, 1, file, line) }

func (n *notes) countMany(text string, count int, file string, line int) {
	found := n.find(text)
	if found.count == 0 {
		found.first = place(file, line)
	}
	found.count += count
}

func (n note) String() string {
	if n.count == 0 {
		return n.text
	}
	return fmt.Sprintf("%s: %d (first at %s)", n.text, n.count, n.first)
}

// series joins the tables. name stands for all files.
func (r *reader) series(name string) (*Series, error) {
	tables, err := r.sortedTables(name)
	if err != nil {
		return nil, err
	}
	s := &Series{Digest: r.sum()}
	switch tables[0].kind {
	case recordedRows:
		s.Trades = tables[0].recorded
		for _, t := range tables[1:] {
			s.Trades = append(s.Trades, t.recorded...)
		}
	case tradeRows:
		s.Aggregated = true
		s.Interval = r.interval
		s.Candles = joinTrades(tables)
		r.notes.add(fmt.Sprintf("%d trades aggregated into %d candles of %s, which is spec.tick.interval",
			countRows(tables), len(s.Candles), IntervalName(r.interval)))
	case candleRows:
		all := joinCandles(tables)
		if err := r.deduplicate(&all); err != nil {
			return nil, err
		}
		s.Interval = commonestSpacing(all.candles)
		s.Candles = all.candles
		r.inspect(all, s.Interval)
	}
	if s.Trades == nil {
		if err := r.examine(name, s); err != nil {
			return nil, err
		}
	}
	for _, n := range r.notes {
		s.Notes = append(s.Notes, n.String())
	}
	return s, nil
}

func countRows(tables []*table) (n int) {
	for _, t := range tables {
		n += t.sequence.count
	}
	return n
}

// sortedTables returns the tables that have rows, sorted and in order of time, if they belong together.
func (r *reader) sortedTables(name string) ([]*table, error) {
	tables := slices.DeleteFunc(slices.Clone(r.tables), func(t *table) bool { return t.sequence.count == 0 })
	if len(tables) == 0 {
		return nil, refuse(name, 0, "expected at least one row with prices, found none")
	}
	for _, t := range tables {
		if err := t.sort(); err != nil {
			return nil, err
		}
	}
	if len(tables) == 1 {
		return tables, nil
	}
	slices.SortStableFunc(tables, func(a, b *table) int {
		return cmp.Compare(a.sequence.earliestMS, b.sequence.earliestMS)
	})
	var named, spaced *table // the latest tables that have a symbol, and enough rows for an interval
	var interval string
	for i, t := range tables {
		if t.kind != tables[0].kind {
			return nil, refuse(t.name, 0, "expected %s as in %s, found %s; pass files of one kind",
				tables[0].kind, tables[0].name, t.kind)
		}
		if t.market != "" {
			if named != nil && normalize(named.market) != normalize(t.market) {
				return nil, refuse(t.name, 0, "expected %s as in %s, found %s; pass files of one symbol",
					quote(named.market), named.name, quote(t.market))
			}
			named = t
		}
		if t.rows.Len() > 4 {
			own := IntervalName(commonestSpacing(t.rows.candles))
			if spaced != nil && own != interval {
				return nil, refuse(t.name, 0, "expected candles of %s as in %s, found %s; pass files of one interval",
					interval, spaced.name, own)
			}
			spaced = t
			interval = own
		}
		// Refuse overlapping trade files, because a duplicate looks the same as two identical
		// trades.
		if t.kind != candleRows && i > 0 && t.sequence.earliestMS < tables[i-1].sequence.latestMS {
			return nil, refuse(t.name, t.sequence.earliestLine,
				"the trades overlap those of %s; pass files of separate periods", tables[i-1].name)
		}
	}
	r.notes.add(fmt.Sprintf("%d files joined", len(tables)))
	return tables, nil
}

// joinCandles returns the rows of sorted tables in order of time.
func joinCandles(tables []*table) rows {
	if len(tables) == 1 {
		return tables[0].rows
	}
	n := countRows(tables)
	all := rows{make([]Candle, 0, n), make([]origin, 0, n)}
	for _, t := range tables {
		all.candles = append(all.candles, t.rows.candles...)
		all.origins = append(all.origins, t.rows.origins...)
		t.rows = rows{}
	}
	sort.Stable(&all)
	return all
}

// locate returns the file and the line of a row.
func (r *reader) locate(o origin) (file string, line int) { return r.tables[o.table].name, int(o.line) }

func (r *reader) countRow(note string, o origin) {
	file, line := r.locate(o)
	r.notes.count(note, file, line)
}

func (r *reader) deduplicate(all *rows) error {
	last := 0
	for i := 1; i < all.Len(); i++ {
		switch next := &all.candles[i]; {
		case next.MS != all.candles[last].MS:
			last++
			all.candles[last] = *next
			all.origins[last] = all.origins[i]
		case *next == all.candles[last]:
			r.countRow("repeated rows skipped", all.origins[i])
		default:
			file, line := r.locate(all.origins[i])
			return refuse(file, line, "the candle of %s differs from the one at %s; delete the "+
				"wrong one, and check for a second symbol, or local times that repeat when daylight saving ends",
				time.UnixMilli(next.MS).UTC().Format(time.RFC3339), place(r.locate(all.origins[last])))
		}
	}
	all.candles = all.candles[:last+1]
	all.origins = all.origins[:last+1]
	return nil
}

// commonestSpacing returns the most frequent time between sorted rows, or the shortest in a tie.
// Every calendar month counts as 31 days.
func commonestSpacing(rows []Candle) time.Duration {
	counts := map[time.Duration]int{}
	for i := 1; i < len(rows); i++ {
		if spacing := time.Duration(rows[i].MS-rows[i-1].MS) * time.Millisecond; monthly(spacing) {
			counts[31*day]++
		} else if spacing > 0 {
			counts[spacing]++
		}
	}
	var best time.Duration
	for spacing, count := range counts {
		if count > counts[best] || count == counts[best] && spacing < best {
			best = spacing
		}
	}
	return best
}

// monthly reports whether d is the length of a calendar month, give or take an hour for daylight
// saving.
func monthly(d time.Duration) bool { return d >= 28*day-time.Hour && d <= 31*day+time.Hour }

// IntervalName returns the length of a candle as 5m, 4h or 1d.
func IntervalName(d time.Duration) string {
	switch {
	case monthly(d):
		return "1 month"
	case d%day == 0:
		return fmt.Sprintf("%dd", d/day)
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	}
	return d.String()
}

// inspect notes the interval, and the spacings that differ from it.
func (r *reader) inspect(all rows, interval time.Duration) {
	r.notes.add("the interval is " + IntervalName(interval))
	var slack time.Duration
	if interval >= day {
		slack = time.Hour // daylight saving
	}
	for i := 1; i < all.Len(); i++ {
		before := &all.candles[i-1]
		next := &all.candles[i]
		switch spacing := time.Duration(next.MS-before.MS) * time.Millisecond; {
		case monthly(interval) && monthly(spacing):
		case spacing > interval+slack:
			r.countRow("gaps, read as a closed market", all.origins[i])
		case spacing < interval-slack:
			r.countRow("candles that begin less than an interval after the previous one", all.origins[i])
		}
	}
}
