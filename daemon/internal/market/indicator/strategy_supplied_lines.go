package indicator

import (
	"encoding/json"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// With these bounds, ordinary lines fit into a live response of 64 KiB.
const (
	MaxLines = 8
	// MaxLive is the number of candles whose values a running agent asks for, and keeps.
	MaxLive = 400
	maxName = 24 // characters
)

// Value is a line's value at a candle. NaN is a gap.
type Value float32

// Gap returns the value of a candle that has none.
func Gap() Value { return Value(math.NaN()) }

// UnmarshalJSON reads anything but a number of a drawable size as a gap.
func (v *Value) UnmarshalJSON(text []byte) error {
	f := math.NaN()
	if json.Unmarshal(text, &f) != nil || math.Abs(f) > 1e18 {
		f = math.NaN()
	}
	*v = Value(f)
	return nil
}

// MarshalJSON writes a gap as null.
func (v Value) MarshalJSON() ([]byte, error) {
	if math.IsNaN(float64(v)) {
		return []byte("null"), nil
	}
	return json.Marshal(float32(v))
}

// Line is one indicator. Without a Pane, it is drawn over the prices.
type Line struct {
	Name   string  `json:"name"`
	Pane   string  `json:"pane"`
	Values []Value `json:"values"`
}

// Table has a value of each line for each of Times, which are candles' open times in
// ascending order. It is never modified.
type Table struct {
	Times []int64 `json:"times"`
	Lines []Line  `json:"lines"`
}

// Parse reads the lines that a strategy returned for times. It leaves out whatever is invalid.
func Parse(text []byte, times []int64) Table {
	var lines [MaxLines]Line
	_ = json.Unmarshal(text, &lines) // it skips a field of the wrong type, and surplus lines
	t := Table{Times: times}
	for _, l := range lines {
		l.Name = label(l.Name)
		l.Pane = label(l.Pane)
		if l.Name != "" && len(l.Values) == len(times) {
			t.Lines = append(t.Lines, l)
		}
	}
	return t
}

// Restore reads the JSON of a running agent's Table. A damaged text has no lines.
func Restore(text []byte) Table {
	var saved struct {
		Times []int64         `json:"times"`
		Lines json.RawMessage `json:"lines"`
	}
	if json.Unmarshal(text, &saved) != nil || len(saved.Times) > MaxLive {
		return Table{}
	}
	return Parse(saved.Lines, saved.Times)
}

func label(s string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, clip.Chars(s, maxName)))
}

// Then returns the lines of next, preceded by their values in t, up to MaxLive candles.
func (t Table) Then(next Table) Table {
	drop := max(len(t.Times)+len(next.Times)-MaxLive, 0)
	all := Table{Times: slices.Concat(t.Times, next.Times)[drop:]}
	unmatched := slices.Clone(t.Lines) // Two lines may have the same name.
	for _, l := range next.Lines {
		before := slices.Repeat([]Value{Gap()}, len(t.Times))
		same := func(old Line) bool { return old.Name == l.Name && old.Pane == l.Pane }
		if i := slices.IndexFunc(unmatched, same); i >= 0 {
			before = unmatched[i].Values
			unmatched = slices.Delete(unmatched, i, i+1)
		}
		l.Values = slices.Concat(before, l.Values)[drop:]
		all.Lines = append(all.Lines, l)
	}
	return all
}

// At returns the lines with their latest value at each of times, and gaps outside the table.
func (t Table) At(times []int64) []Line {
	lines := []Line{}
	for _, l := range t.Lines {
		values := slices.Repeat([]Value{Gap()}, len(times))
		for i, ms := range times {
			if after, _ := slices.BinarySearch(t.Times, ms+1); after > 0 && ms <= t.Times[len(t.Times)-1] {
				values[i] = l.Values[after-1]
			}
		}
		lines = append(lines, Line{l.Name, l.Pane, values})
	}
	return lines
}
