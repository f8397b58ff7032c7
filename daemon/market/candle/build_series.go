package candle

import (
	"cmp"
	"fmt"
	"math/big"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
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

func (n *notes) count(text, file string, line int) {
	found := n.find(text)
	if found.count++; found.count == 1 {
		found.first = place(file, line)
	}
}

func (n note) String() string {
	if n.count == 0 {
		return n.text
	}
	return fmt.Sprintf("%s: %d (first at %s)", n.text, n.count, n.first)
}

func byTime(a, b row) int { return cmp.Compare(a.MS, b.MS) }

// sort puts the rows in order of time. Trades of one millisecond keep their sequence.
func (t *table) sort() error {
	if t.rows[0].MS > t.rows[len(t.rows)-1].MS {
		slices.Reverse(t.rows)
		t.notes.add("the newest row came first")
	}
	for i := 1; i < len(t.rows); i++ {
		if t.rows[i].MS < t.rows[i-1].MS {
			t.notes.count("rows out of order sorted", t.name, t.rows[i].line)
		}
	}
	if slices.IsSortedFunc(t.rows, byTime) {
		return nil
	}
	unsorted := roughness(t.rows)
	slices.SortStableFunc(t.rows, byTime)
	if t.kind == candleRows && len(t.rows) >= 20 && roughness(t.rows) > 1.5*unsorted {
		return refuse(t.name, 0, "the prices fit the order of the rows better than the order of their times; "+
			"check whether day and month are swapped in some rows")
	}
	return nil
}

// series joins the tables. name stands for all files.
func (r *reader) series(name string, interval time.Duration) (*Series, error) {
	if maxBytes-r.budget > largeBytes {
		runtime.GC() // the candles then reuse the memory of the text, which lowers the peak
	}
	rows, err := r.join(name)
	if err != nil {
		return nil, err
	}
	s := &Series{Digest: r.sum()}
	switch rows[0].table.kind {
	case recordedRows:
		for _, row := range rows {
			s.Trades = append(s.Trades, Trade{MS: row.MS, Price: row.Close, Quantity: row.Volume})
		}
	case tradeRows:
		if interval < time.Millisecond {
			return nil, refuse(name, 0, "trades need an interval to become candles; set spec.tick.interval")
		}
		s.Aggregated = true
		s.Interval = interval
		s.Candles = aggregate(rows, interval.Milliseconds())
		r.notes.add(fmt.Sprintf("%d trades aggregated into %d candles of %s, which is spec.tick.interval",
			len(rows), len(s.Candles), IntervalName(interval)))
	case candleRows:
		if rows, err = r.deduplicate(rows); err != nil {
			return nil, err
		}
		s.Interval = commonestSpacing(rows)
		s.Candles = make([]Candle, len(rows))
		for i := range rows {
			s.Candles[i] = rows[i].Candle
		}
		r.inspect(rows, s.Interval)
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

// join returns the rows of all tables in order of time, if the tables belong together.
func (r *reader) join(name string) ([]row, error) {
	tables := slices.DeleteFunc(r.tables, func(t *table) bool { return len(t.rows) == 0 })
	if len(tables) == 0 {
		return nil, refuse(name, 0, "expected at least one row with prices, found none")
	}
	for _, t := range tables {
		if err := t.sort(); err != nil {
			return nil, err
		}
	}
	if len(tables) == 1 {
		return tables[0].rows, nil
	}
	slices.SortStableFunc(tables, func(a, b *table) int { return byTime(a.rows[0], b.rows[0]) })
	var rows []row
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
		if t.kind == candleRows && len(t.rows) > 4 {
			own := IntervalName(commonestSpacing(t.rows))
			if spaced != nil && own != interval {
				return nil, refuse(t.name, 0, "expected candles of %s as in %s, found %s; pass files of one interval",
					interval, spaced.name, own)
			}
			spaced = t
			interval = own
		}
		// Refuse overlapping trade files, because a duplicate looks the same as two identical
		// trades.
		if t.kind != candleRows && i > 0 && t.rows[0].MS < rows[len(rows)-1].MS {
			return nil, refuse(t.name, t.rows[0].line, "the trades overlap those of %s; pass files of separate periods",
				tables[i-1].name)
		}
		rows = append(rows, t.rows...)
		t.rows = nil
	}
	slices.SortStableFunc(rows, byTime)
	r.notes.add(fmt.Sprintf("%d files joined", len(tables)))
	return rows, nil
}

func (r *reader) deduplicate(rows []row) ([]row, error) {
	kept := rows[:1]
	for _, next := range rows[1:] {
		switch last := &kept[len(kept)-1]; {
		case next.MS != last.MS:
			kept = append(kept, next)
		case next.Candle == last.Candle:
			r.notes.count("repeated rows skipped", next.table.name, next.line)
		default:
			return nil, refuse(next.table.name, next.line, "the candle of %s differs from the one at %s; delete the "+
				"wrong one, and check for a second symbol, or local times that repeat when daylight saving ends",
				time.UnixMilli(next.MS).UTC().Format(time.RFC3339), place(last.table.name, last.line))
		}
	}
	return kept, nil
}

// commonestSpacing returns the most frequent time between sorted rows, or the shortest in a tie.
// Every calendar month counts as 31 days.
func commonestSpacing(rows []row) time.Duration {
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
func (r *reader) inspect(rows []row, interval time.Duration) {
	r.notes.add("the interval is " + IntervalName(interval))
	var slack time.Duration
	if interval >= day {
		slack = time.Hour // daylight saving
	}
	for i := 1; i < len(rows); i++ {
		before := &rows[i-1]
		next := &rows[i]
		switch spacing := time.Duration(next.MS-before.MS) * time.Millisecond; {
		case monthly(interval) && monthly(spacing):
		case spacing > interval+slack:
			r.notes.count("gaps, read as a closed market", next.table.name, next.line)
		case spacing < interval-slack:
			r.notes.count("candles that begin less than an interval after the previous one", next.table.name, next.line)
		}
	}
}

// aggregate turns sorted trades into candles. An interval without trades has no candle.
func aggregate(trades []row, intervalMS int64) (candles []Candle) {
	var sum, quantity big.Int // in units of 1e-9
	for i, trade := range trades {
		open := trade.MS - trade.MS%intervalMS
		if i == 0 || candles[len(candles)-1].MS != open {
			candles = append(candles, trade.Candle)
			sum.SetInt64(0)
		}
		c := &candles[len(candles)-1]
		c.MS = open
		c.High = max(c.High, trade.High)
		c.Low = min(c.Low, trade.Low)
		c.Close = trade.Close
		whole, fraction, _ := strings.Cut(string(trade.Volume), ".")
		quantity.SetString(whole+(fraction + "000000000")[:fixed.Digits], 10)
		sum.Add(&sum, &quantity)
		if i == len(trades)-1 || trades[i+1].MS >= open+intervalMS {
			d, _ := parseDecimal(sum.String() + "e-9")
			c.Volume = d.volume()
		}
	}
	return candles
}
