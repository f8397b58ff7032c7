package datetime

import (
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/taudaemon/taudaemon/daemon/sys/numeral"
)

// Stamp is a parsed time.
type Stamp struct {
	MS int64
	// Notation names how the time was written, for the notes.
	Notation string
}

// DayOrder is the order of day and month in a date that ends with the year.
type DayOrder uint8

// The orders of a date.
const (
	UnknownOrder DayOrder = iota
	DayFirst
	MonthFirst
	// YearFirst has a year of two digits. It only serves to find files that are ambiguous.
	YearFirst
)

// firstMS and LastMS are the start of the years 1800 and 2200. A time outside them is a misread number.
const (
	firstMS = -5_364_662_400_000
	LastMS  = 7_258_118_400_000
)

// Parse returns the Unix time in milliseconds of a time in any notation that a price file may have. It
// rejects a date such as 01/02/2026, whose order of day and month is unknown.
func Parse(s string) (ms int64, ok bool) {
	t, ok := new(Parser).Parse(s)
	return t.MS, ok
}

// Parser reads times in one order of day and month.
type Parser struct {
	Order DayOrder
	// The next row is likely of the same day, so only what follows prefix needs to be read, by
	// clockLayout. prefix is empty if the latest date had no time of day.
	prefix, clockLayout string
	day                 Stamp
}

// Parse reads a Unix time, or a date with an optional time of day and zone.
func (p *Parser) Parse(s string) (Stamp, bool) {
	if (len(s) == 8 || len(s) == 12 || len(s) == 14) && s >= "18" && s < "22" {
		// Try a compact date such as 20240131 first. As Unix times, such numbers are before 1977 or
		// after 2500.
		if t, ok := p.Date(s); ok {
			return t, true
		}
	}
	if whole, fraction, ok := numeral.Split(s); ok {
		return unixTime(whole, fraction)
	}
	return p.Date(s)
}

// unixTime detects the unit by magnitude, row by row: some archives changed it over the years.
func unixTime(whole, fraction string) (Stamp, bool) {
	n := int64(numeral.Value(whole))
	var t Stamp
	switch {
	case len(whole) > 19 || n < 1e8: // a row number, or a spreadsheet's day number
		return t, false
	case n < 1e10:
		ms := int64(numeral.Value((fraction + "000")[:3]))
		t = Stamp{1000*n + ms, "Unix seconds"}
	case n < 1e14:
		t = Stamp{n, "Unix milliseconds"}
	case n < 1e17:
		t = Stamp{n / 1e3, "Unix microseconds"}
	default:
		t = Stamp{n / 1e6, "Unix nanoseconds"}
	}
	return t, t.MS < LastMS
}

// Each part of a date has its own list of layouts, because files have every combination.
var (
	plainDates = []string{
		"2006-1-2", "2006/1/2", "2006.1.2", "20060102", "2 Jan 2006", "2 Jan 06", "Jan 2 2006", "Jan 2 06",
	}
	// A year of two digits is accepted only with slashes. With other separators, it is often the first field.
	dateLayouts = [...][]string{
		UnknownOrder: plainDates,
		DayFirst:     slices.Concat(plainDates, []string{"2/1/2006", "2.1.2006", "2-1-2006", "2/1/06"}),
		MonthFirst:   slices.Concat(plainDates, []string{"1/2/2006", "1.2.2006", "1-2-2006", "1/2/06"}),
		YearFirst:    {"06/1/2", "06 Jan 2"},
	}
	clockLayouts = []string{"15:04:05", "15:04", "", "15", "150405", "1504"}
	// halfDayLayouts are followed by AM or PM.
	halfDayLayouts = []string{"3:04:05", "3:04", "3", "030405", "0304"}
	offsetLayouts  = []string{"", "Z07:00", "Z0700", "Z07", "Z07:00:00"}
)

// dateParts splits a date into the day, a separator, the time of day, a space or the name of UTC, the
// offset from UTC, and that name again.
var dateParts = regexp.MustCompile(`^(\d{8}|\d+[-./]\d+[-./]\d+|(?:\d\d?[ -][A-Za-z]+|[A-Za-z]+[ -]\d\d?),?[ -]\d+)` +
	`([ T,]*)(\d[\d:.]*(?:[ -]*[AaPp][Mm])?)?( *(?:UTC|GMT)?)(Z|[-+][\d:]+)?( UTC)?$`)

// parseAny reads text by the first layout that fits.
func parseAny(layouts []string, text string) (t time.Time, layout string, ok bool) {
	for _, layout := range layouts {
		if t, err := time.Parse(layout, text); err == nil {
			return t, layout, true
		}
	}
	return t, "", false
}

// shortMonth turns September 2, 2024 and Sept-2-2024 into Sep 2 2024. It leaves a date of digits alone.
func shortMonth(date string) string {
	if !strings.ContainsFunc(date, unicode.IsLetter) {
		return date
	}
	words := strings.FieldsFunc(date, func(r rune) bool { return strings.ContainsRune(" ,-", r) })
	for i, word := range words {
		if !numeral.IsDigit(word[0]) {
			words[i] = word[:min(len(word), 3)]
		}
	}
	return strings.Join(words, " ")
}

// findClockLayout returns the layout of a time of day in upper case.
func findClockLayout(clock string) (string, bool) {
	digits := strings.TrimRight(clock, " -APM")
	if digits == clock {
		_, layout, ok := parseAny(clockLayouts, clock)
		return layout, ok
	}
	_, layout, ok := parseAny(halfDayLayouts, digits)
	return layout + strings.Replace(clock[len(digits):], "AM", "PM", 1), ok
}

const (
	withoutZone = "dates without a time zone, read as UTC"
	withZone    = "dates with a time zone, converted to UTC"
)

// Date reads a date with an optional time of day and zone.
func (p *Parser) Date(s string) (Stamp, bool) {
	if clock, ok := strings.CutPrefix(s, p.prefix); ok && p.prefix != "" {
		if t, ok := p.day.at(p.clockLayout, clock); ok {
			return t, true
		}
	}
	m := dateParts.FindStringSubmatch(s)
	if m == nil {
		month, err := time.Parse("2006-01", s)
		t := Stamp{month.UnixMilli(), withoutZone}
		return t, err == nil && p.Order != YearFirst && t.inRange()
	}
	clock := strings.ToUpper(m[3])
	offset := m[5]
	if len(offset) == 2 || strings.Index(offset, ":") == 2 { // time.Parse needs +01 for +1
		offset = offset[:1] + "0" + offset[1:]
	}
	day, _, isDay := parseAny(dateLayouts[p.Order], shortMonth(m[1]))
	clockLayout, isClock := findClockLayout(clock)
	_, offsetLayout, isOffset := parseAny(offsetLayouts, offset)
	if !isDay || !isClock || !isOffset {
		return Stamp{}, false
	}
	p.day = Stamp{day.UnixMilli(), withoutZone}
	if strings.TrimSpace(m[4]+offset+m[6]) != "" {
		p.day.Notation = withZone
	}
	p.clockLayout = clockLayout + m[4] + offsetLayout + m[6]
	p.prefix = ""
	if clock != "" {
		p.prefix = s[:len(m[1])+len(m[2])]
	}
	return p.day.at(p.clockLayout, clock+m[4]+offset+m[6])
}

// yearZeroMS is the day on which time.Parse puts a time without a date.
const yearZeroMS = -62_167_219_200_000

// at returns a time of day, with its zone, on the day that begins at s.
func (s Stamp) at(layout, clock string) (Stamp, bool) {
	t, err := time.ParseInLocation(layout, clock, time.UTC)
	s.MS += t.UnixMilli() - yearZeroMS
	return s, err == nil && s.inRange()
}

func (s Stamp) inRange() bool { return s.MS >= firstMS && s.MS < LastMS }
